package dev.isochrone.server.access;

import static dev.isochrone.server.access.AccessFixture.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.server.audit.AuditEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class LoginsTest {
  private final AccessFixture node;

  LoginsTest(@TempDir Path dir) throws IOException {
    node = new AccessFixture(dir, Optional.empty());
  }

  @AfterEach
  void close() {
    node.close();
  }

  /** The key was computed with the reference implementation of Argon2 and with libsodium. */
  @Test
  void open_keyOfReferenceImplementations_acceptsThePasswordInEitherUnicodeForm() {
    PasswordKey key =
        new PasswordKey(
            PasswordKey.Cost.DEFAULT,
            hex("000102030405060708090a0b0c0d0e0f"),
            hex("060cff34ac0e7887bc9c2c6cf1d5711f02361ada8fcb08b64cf085d2d484dcc8"));

    assertThat(
            Passwords.open(key, Normalizer.normalize("crème brûlée à deux", Normalizer.Form.NFD)))
        .isPresent();
    assertThat(Passwords.open(key, "creme brulee a deux")).isEmpty();
  }

  @Test
  void login_unknownUser_isRefusedLikeAWrongPassword_andItsNameIsNotRecorded() {
    assertThat(login("swordfish", PASSWORD, "a"))
        .isEqualTo(login("alice", "wrong password!", "a"))
        .contains("wrong");
    assertThat(node.events).extracting(AuditEvent::principal).containsExactly("", "alice");
  }

  @Test
  void login_afterFiveWrongPasswords_waitsAMinute_butOnlyAtThatAddress() {
    for (int i = 0; i < 5; i++) {
      assertThat(login("alice", "wrong password!", "a")).contains("the password is wrong");
    }

    assertThat(login("alice", PASSWORD, "a")).contains("wait a minute");
    assertThat(login("alice", PASSWORD, "b")).isEqualTo("token");
    node.millis.addAndGet(61_000);
    assertThat(login("alice", PASSWORD, "a")).isEqualTo("token");
  }

  @Test
  void logIn_ofAPoolLargerThanTheQueue_admitsAndRecordsEveryConnection() {
    var logins =
        Stream.generate(() -> node.caller("").logIn("alice", PASSWORD)).limit(200).toList();

    assertThat(logins).allSatisfy(login -> assertThat(login.join()).isEmpty());
    assertThat(node.durableEvents).hasSize(200);
  }

  @Test
  void logIn_outlastsATokensLifetime_butNotANewPassword() {
    Caller caller = node.caller("");
    assertThat(caller.logIn("alice", PASSWORD).join()).isEmpty();
    node.millis.addAndGet(2 * UserTokens.LIFETIME.toMillis());
    assertThat(caller.authenticate("call")).isEmpty();
    assertThat(node.caller("").logIn("alice", PASSWORD).join()).isEmpty();

    node.policy = AccessFixture.policy(Map.of("alice", Passwords.newKey(PASSWORD + "!")));

    assertThat(caller.authenticate("call")).isPresent();
    assertThat(node.caller("").logIn("alice", PASSWORD).join()).isPresent();
  }

  @Test
  void logIn_afterFiveWrongPasswords_refusesTheRememberedOne() {
    assertThat(node.caller("").logIn("alice", PASSWORD).join()).isEmpty();
    for (int i = 0; i < 5; i++) {
      assertThat(node.caller("").logIn("alice", "wrong password!").join()).isPresent();
    }

    assertThat(node.caller("").logIn("alice", PASSWORD).join().orElseThrow().message())
        .contains("wait a minute");
  }

  @Test
  void login_auditLogFails_givesNoToken() {
    node.isAuditBroken = true;
    assertThat(login("alice", PASSWORD, "a")).contains("audit log");
  }

  @Test
  void changePassword_isRecordedDurablyOnlyWithTheRightPassword() throws Exception {
    Caller caller = node.caller(node.login());
    node.events.clear();
    node.durableEvents.clear();

    assertThat(changePassword(caller, "wrong")).contains("wrong");
    assertThat(node.events).extracting(AuditEvent::result).containsExactly("NOT_AUTHENTICATED");
    assertThat(changePassword(caller, PASSWORD)).isEqualTo("stored");
    assertThat(node.durableEvents)
        .extracting(event -> event.principal() + " " + event.call() + " " + event.result())
        .containsExactly("alice Access/ChangePassword started", "alice Access/ChangePassword done");
    node.isAuditBroken = true;
    assertThat(changePassword(caller, PASSWORD)).contains("audit log");
  }

  private String changePassword(Caller caller, String old) {
    return node.control
        .logins()
        .changePassword(
            caller,
            old,
            PASSWORD + "!",
            change -> CompletableFuture.completedFuture(Outcome.done(2L)))
        .join()
        .fold(version -> "stored", Refusal::message);
  }

  @Test
  void newKey_shortPassword_isRefused() {
    String answer =
        node.control.logins().newKey("eleven char").join().fold(key -> "key", Refusal::message);

    assertThat(answer).contains("12 to 256");
  }

  private String login(String user, String password, String address) {
    return node.control
        .logins()
        .login(user, password, address)
        .join()
        .fold(token -> "token", Refusal::message);
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }
}

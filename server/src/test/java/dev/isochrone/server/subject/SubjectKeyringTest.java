package dev.isochrone.server.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.VaultServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class SubjectKeyringTest {
  private static final StoredKey ROW = new StoredKey(hex("000000070100000246520001"));
  private static final Bytes DOCUMENT = hex("0100");
  private static final Duration OFTEN = Duration.ofMillis(5);

  @TempDir Path dir;

  private volatile Subjects subjects = Subjects.NONE;

  @Test
  void seal_knownKey_matchesGoldenFileAndOpensOnlyForItsRow() throws Exception {
    byte[] secret = new byte[64];
    IntStream.range(0, 64).forEach(i -> secret[i] = (byte) i);
    SubjectKey key = new SubjectKey(0x0102030405060708L, secret);
    Bytes golden =
        hex(
            Files.readString(Path.of("src/test/resources/golden/sealed-document.hex"))
                .replaceAll("#.*|\\s", ""));

    assertThat(key.seal(ROW, DOCUMENT).encode()).isEqualTo(golden);
    assertThat(golden.length()).isEqualTo(DOCUMENT.length() + SealedPayload.OVERHEAD);
    assertThat(key.open(ROW, SealedPayload.decode(golden))).isEqualTo(DOCUMENT);
    assertThatThrownBy(() ->
            key.open(new StoredKey(hex("000000070100000246530001")), SealedPayload.decode(golden)))
        .isInstanceOf(FormatException.class);
  }

  @Test
  void key_fileArrivesLate_isRefusedUntilThen() throws Exception {
    try (SubjectKeyring keyring =
        new SubjectKeyring(() -> subjects, subject -> true, SubjectKeyringTest::open)) {
      Subject subject = create(keyring, WrappingKeys.createFile(dir.resolve("key")));
      Files.move(dir.resolve("key"), dir.resolve("aside"));
      keyring.refresh();

      eventually().until(() -> keyring.problem(subject).orElseThrow().contains("no such file"));
      assertThat(keyring.key(subject).<Object>fold(key -> key, Refusal::kind))
          .isEqualTo(RefusalKind.LATER);

      Files.move(dir.resolve("aside"), dir.resolve("key"));
      eventually().until(() -> keyring.key(subject) instanceof Outcome.Done<SubjectKey>);

      subjects = subjects.erase(subject.name()).orThrow();
      keyring.refresh();
      assertThat(keyring.key(subject)).isInstanceOf(Outcome.Refused.class);
    }
  }

  @Test
  void problem_wrappingKeyIsLost_saysSoWhileTheKeyStillServes() throws Exception {
    try (SubjectKeyring keyring =
        new SubjectKeyring(() -> subjects, subject -> true, SubjectKeyringTest::open, OFTEN)) {
      Subject subject = create(keyring, WrappingKeys.createFile(dir.resolve("key")));
      keyring.refresh();
      eventually().until(() -> keyring.problem(subject).isEmpty());

      Files.move(dir.resolve("key"), dir.resolve("aside"));
      eventually().until(() -> keyring.failing() == 1);
      assertThat(keyring.problem(subject).orElseThrow()).contains("until it stops", "no such file");
      assertThat(keyring.key(subject)).isInstanceOf(Outcome.Done.class);

      Files.move(dir.resolve("aside"), dir.resolve("key"));
      eventually().until(() -> keyring.problem(subject).isEmpty());
    }
  }

  @Test
  void key_erasedWhileTheServiceHangs_neverBlocksAndIsNotKept() throws Exception {
    CompletableFuture<Thread> asked = new CompletableFuture<>();
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    Function<WrappingKeyUri, WrappingKey> hanging =
        uri -> {
          asked.complete(Thread.currentThread());
          var _ = answer.join();
          return open(uri);
        };
    SubjectKeyring keyring = new SubjectKeyring(() -> subjects, subject -> true, hanging);
    Subject subject;
    try (SubjectKeyring creator =
        new SubjectKeyring(() -> subjects, any -> false, SubjectKeyringTest::open)) {
      subject = create(creator, WrappingKeys.createFile(dir.resolve("key")));
    }
    keyring.refresh();
    Thread loader = asked.join();

    assertThat(keyring.key(subject)).isInstanceOf(Outcome.Refused.class);
    subjects = subjects.erase(subject.name()).orThrow();
    keyring.refresh();
    answer.complete(true);
    eventually()
        .until(() ->
            Arrays.stream(loader.getStackTrace())
                .noneMatch(frame -> frame.getMethodName().equals("load")));
    keyring.close();

    assertThat(keyring.key(subject)).isInstanceOf(Outcome.Refused.class);
  }

  @Test
  @Tag("ci")
  void keyring_withTheDocumentedPolicyOfVault_noticesAnEndedTokenAndADeletedKey() throws Exception {
    try (VaultServer vault = VaultServer.start(dir)) {
      KeyServiceConfig services =
          new KeyServiceConfig(
              Optional.of(
                  new KeyServiceConfig.Vault(vault.address(), vault.tokenFile(), Optional.empty())),
              Optional.empty());
      try (SubjectKeyring keyring =
          new SubjectKeyring(
              () -> subjects, subject -> true, uri -> WrappingKeys.open(uri, services), OFTEN)) {
        vault.createTransitKey("c42");
        vault.useDocumentedPolicy("c42");
        Subject subject = create(keyring, WrappingKeyUri.parse("vault:transit/c42"));
        assertThat(keyring.wrappingKeyExists(subject)).isTrue();

        keyring.refresh();
        eventually().until(() -> keyring.problem(subject).isEmpty());

        vault.call(
            "POST",
            "auth/token/revoke",
            "{\"token\":\"" + Files.readString(vault.tokenFile()) + "\"}");
        eventually().until(() -> keyring.problem(subject).orElse("").contains("403"));
        assertThatThrownBy(() -> keyring.wrappingKeyExists(subject)).hasMessageContaining("403");

        vault.useDocumentedPolicy("c42");
        vault.deleteTransitKey("c42");

        assertThat(keyring.wrappingKeyExists(subject)).isFalse();
        assertThat(keyring.wrappingKeyExists(subject)).isFalse();
        eventually().until(() -> keyring.problem(subject).orElse("").contains("does not exist"));
      }
    }
  }

  private Subject create(SubjectKeyring keyring, WrappingKeyUri key) throws Exception {
    Subject subject =
        keyring.withNewKey(
            new Subject(1, "c42", List.of(SubjectScope.all(7)), key.toString(), Bytes.EMPTY));
    subjects = subjects.add(subject).orThrow();
    return subject;
  }

  private static WrappingKey open(WrappingKeyUri uri) {
    return WrappingKeys.open(uri, KeyServiceConfig.DEFAULT);
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(60));
  }

  private static Bytes hex(String text) {
    return Bytes.wrap(HexFormat.of().parseHex(text));
  }
}

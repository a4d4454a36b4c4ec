package dev.isochrone.server.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.server.encryption.WrappingKeyException.Kind;
import dev.isochrone.testing.VaultServer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrappingKeysTest {

  private static final byte[] SECRET = "a secret key".getBytes(StandardCharsets.UTF_8);
  private static final byte[] PURPOSE = {1, 2};

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:/etc/isochrone/key",
        "vault:team/transit/eu-west",
        "aws-kms://arn:aws:kms:eu-west-1:111122223333:key/12ab-34"
      })
  void parse_validUri_printsTheSame(String text) {
    assertThat(WrappingKeyUri.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/etc/key",
        "file:key",
        "vault:key",
        "vault:transit/../sys/key",
        "vault://host:8200/transit/key",
        "aws-kms://arn:aws:kms:eu-west-1:111122223333:alias/a"
      })
  void parse_invalidUri_isRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> WrappingKeyUri.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://vault.example", "http://127.0.0.1.example", "https://a:b@vault"})
  void config_addressThatExposesTheToken_isRefused(String address) {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> new KeyServiceConfig.Vault(URI.create(address), directory, Optional.empty()));
  }

  @Test
  void file_eachFailure_hasItsKind() throws Exception {
    Path file = Files.createDirectory(directory.resolve("keys")).resolve("key");
    WrappingKey key = WrappingKeys.open(WrappingKeys.createFile(file), KeyServiceConfig.DEFAULT);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> WrappingKeys.createFile(file))
        .isInstanceOf(FileAlreadyExistsException.class);
    byte[] wrapped = roundTrip(key);

    Files.writeString(file, "c2hvcnQ=");
    assertFails(Kind.UNAVAILABLE, () -> key.unwrap(wrapped, PURPOSE));
    Files.delete(file);
    assertFails(Kind.MISSING, () -> key.unwrap(wrapped, PURPOSE));
    WrappingKeys.createFile(file);
    assertFails(Kind.WRONG, () -> key.unwrap(wrapped, PURPOSE));
    Files.move(directory.resolve("keys"), directory.resolve("unmounted"));
    assertFails(Kind.UNAVAILABLE, () -> key.unwrap(wrapped, PURPOSE));
  }

  @Test
  @Tag("ci")
  void vault_eachFailure_hasItsKind() throws Exception {
    WrappingKey key;
    byte[] wrapped;
    try (VaultServer vault = VaultServer.start(directory)) {
      vault.createTransitKey("a");
      key =
          WrappingKeys.open(
              WrappingKeyUri.parse("vault:transit/a"),
              new KeyServiceConfig(
                  Optional.of(
                      new KeyServiceConfig.Vault(
                          vault.address(), vault.tokenFile(), Optional.empty())),
                  Optional.empty()));
      wrapped = roundTrip(key);
      vault.call("POST", "transit/keys/a/rotate", "{}");
      assertThat(key.unwrap(wrapped, PURPOSE)).isEqualTo(SECRET);

      vault.useDocumentedPolicy("a");
      assertThat(key.unwrap(roundTrip(key), PURPOSE)).isEqualTo(SECRET);

      Files.writeString(vault.tokenFile(), "expired");
      assertFails(Kind.UNAVAILABLE, () -> key.unwrap(wrapped, PURPOSE));
      Files.writeString(vault.tokenFile(), VaultServer.ROOT_TOKEN);
      vault.deleteTransitKey("a");
      assertFails(Kind.MISSING, () -> key.wrap(SECRET, PURPOSE)); // Root could create it.
      vault.useDocumentedPolicy("a");
      assertFails(Kind.MISSING, () -> key.wrap(SECRET, PURPOSE));
      assertFails(Kind.MISSING, () -> key.unwrap(wrapped, PURPOSE));
      vault.createTransitKey("a");
      assertFails(Kind.WRONG, () -> key.unwrap(wrapped, PURPOSE));
    }
    assertFails(Kind.UNAVAILABLE, () -> key.unwrap(wrapped, PURPOSE));
  }

  private static byte[] roundTrip(WrappingKey key) throws WrappingKeyException {
    byte[] wrapped = key.wrap(SECRET, PURPOSE);
    assertThat(key.unwrap(wrapped, PURPOSE)).isEqualTo(SECRET);
    assertFails(Kind.WRONG, () -> key.unwrap(wrapped, new byte[] {1, 3}));
    return wrapped;
  }

  private static void assertFails(Kind kind, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            WrappingKeyException.class,
            e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind))
        .hasMessageNotContaining(VaultServer.ROOT_TOKEN);
  }
}

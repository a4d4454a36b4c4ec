package dev.isochrone.cli.backup;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.encryption.KeyOption;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the wrapping keys of backups, and the services that hold keys. */
final class KeyOptions {
  @Option(
      names = "--key",
      required = true,
      paramLabel = "URI",
      description =
          "The backup's wrapping key: file:PATH, vault:MOUNT/KEY or aws-kms://ARN. A restore takes one for all backups, or one for each.")
  private List<String> keys = List.of();

  @Option(names = "--vault", paramLabel = "URL", description = "The address of Vault.")
  private @Nullable URI vault;

  @Option(
      names = "--vault-token-file",
      paramLabel = "FILE",
      description = "Has the token for Vault.")
  private @Nullable Path vaultToken;

  @Option(
      names = "--vault-ca",
      paramLabel = "FILE",
      description = "The authorities of Vault's certificate (default: those of Java).")
  private @Nullable Path vaultAuthorities;

  @Option(
      names = "--kms-endpoint",
      paramLabel = "URL",
      description = "Replaces the regional endpoint of AWS KMS.")
  private @Nullable URI kmsEndpoint;

  /** Returns the key of the backup with this index. A single {@code --key} serves all backups. */
  WrappingKey key(int index, int backups) throws InputException {
    if (keys.size() != 1 && keys.size() != backups) {
      throw new InputException("--key: give one key, or one for each backup");
    }
    return wrappingKeys().apply(KeyOption.parse(keys.get(keys.size() == 1 ? 0 : index)));
  }

  /** Opens keys by their names, also those of subjects. */
  Function<WrappingKeyUri, WrappingKey> wrappingKeys() throws InputException {
    if ((vault == null) != (vaultToken == null)) {
      throw new InputException("--vault and --vault-token-file need each other");
    }
    KeyServiceConfig services =
        Inputs.parse(() ->
            new KeyServiceConfig(
                Optional.ofNullable(vault)
                    .map(address ->
                        new KeyServiceConfig.Vault(
                            address,
                            Objects.requireNonNull(vaultToken),
                            Optional.ofNullable(vaultAuthorities))),
                Optional.ofNullable(kmsEndpoint)));
    return uri -> WrappingKeys.open(uri, services);
  }
}

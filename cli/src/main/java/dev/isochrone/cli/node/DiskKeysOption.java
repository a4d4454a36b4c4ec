package dev.isochrone.cli.node;

import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.zone.config.NodeFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of the commands that read a stopped node's encrypted files. */
public final class DiskKeysOption {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The node's configuration, if its settings are needed to unwrap the disk's keys.")
  private @Nullable Path config;

  public EncryptionConfig encryption() throws Exception {
    return config == null
        ? EncryptionConfig.DEFAULT
        : NodeFile.read(config, EnvironmentOverrides.of(System.getenv()))
            .config()
            .security()
            .encryption();
  }
}

package dev.isochrone.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;

/** Backups that releases have written. */
public final class GoldenBackups {
  private GoldenBackups() {}

  /** Each line of the file is a name and its bytes. */
  public static Archive unpack(String name, Path dir) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(GoldenBackups.class.getResourceAsStream("/golden/" + name))) {
      ObjectStore store = ObjectStore.at(dir.toString());
      for (String line :
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(it -> !it.startsWith("#"))
              .toList()) {
        String[] parts = line.split(" ", 2);
        assertThat(store.create(parts[0], HexFormat.of().parseHex(parts[1]))).isTrue();
      }
      return Archive.open(
          store,
          WrappingKeys.open(
              new WrappingKeyUri.File(dir.resolve("wrapping.key")), KeyServiceConfig.DEFAULT));
    }
  }
}

package dev.isochrone.server.encryption;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The data keys of a region in a file, for a cluster without controllers. They are <b>wrapped</b>:
 * encrypted by the operator's wrapping key, which a URI names.
 */
public final class RegionKeysFile {
  private RegionKeysFile() {}

  /**
   * Creates data key 1 as the primary key, the one that encrypts new data, and writes it to a new
   * file.
   */
  public static void create(Path file, Region region, WrappingKeyUri uri, KeyServiceConfig services)
      throws IOException, WrappingKeyException {
    Bytes key = DataKey.generate(1).wrap(WrappingKeys.open(uri, services), region);
    Files.write(
        file,
        RegionKeys.first(uri, key).activating(1).encode().shared(),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
  }

  public static RegionKeys read(Path file) throws IOException {
    try {
      return RegionKeys.decode(Bytes.wrap(Files.readAllBytes(file)));
    } catch (FormatException | IOException e) {
      throw new IOException("could not read the region's keys in " + file + ": " + e, e);
    }
  }
}

package dev.isochrone.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Files that are written once, and appear whole or not at all. A name is {@code FILE} or {@code
 * FOLDER/FILE}.
 */
public interface ObjectStore extends Closeable {
  /**
   * Opens a directory, or {@code s3://BUCKET/PREFIX}. Reads and writes nothing yet.
   *
   * @throws IllegalArgumentException the text names neither
   */
  static ObjectStore at(String location) {
    if (location.startsWith("s3://")) {
      return S3Store.at(location);
    } else if (location.isEmpty() || location.contains("://")) {
      throw new IllegalArgumentException("a backup is in a directory, or at s3://BUCKET/PREFIX");
    }
    return new DirectoryStore(Path.of(location));
  }

  /** Writes a file durably. Returns false, and changes nothing, if it exists. */
  boolean create(String name, byte[] content) throws IOException;

  /** Empty if there is no such file. */
  Optional<byte[]> read(String name) throws IOException;

  /** The names of the files in a folder, ascending. */
  List<String> list(String folder) throws IOException;

  /** Does nothing if there is no such file. */
  void delete(String name) throws IOException;

  @Override
  void close();
}

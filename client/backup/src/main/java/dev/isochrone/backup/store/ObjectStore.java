package dev.isochrone.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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

  /**
   * Writes a file durably. Returns false, and changes nothing, if it exists. A file with this very
   * content may count as written, because a store can repeat a request.
   */
  boolean create(String name, byte[] content) throws IOException;

  /** Empty if there is no such file. */
  Optional<byte[]> read(String name) throws IOException;

  /** The names of the files in a folder, ascending. */
  List<String> list(String folder) throws IOException;

  /** Does nothing if there is no such file. */
  void delete(String name) throws IOException;

  /**
   * Destroys what the store still keeps of deleted files, as a bucket with versions does. Call it
   * after a {@link #delete}, whose answer tells whether the store keeps anything.
   *
   * @param isObsolete by name; other files were deleted by mistake, and stay recoverable
   * @return why some remain
   */
  default Optional<String> purge(String folder, Predicate<String> isObsolete) throws IOException {
    return Optional.empty();
  }

  @Override
  void close();
}

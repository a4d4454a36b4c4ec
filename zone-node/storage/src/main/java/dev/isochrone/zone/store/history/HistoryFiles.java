package dev.isochrone.zone.store.history;

import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;
import java.util.Map;

/**
 * The directory on disk in which a replica keeps its history, the former versions of its rows. It
 * exists from the first write on. Thread-safe. Methods throw {@link NoSuchFileException} for a file
 * that they need and don't find.
 */
public interface HistoryFiles {
  /** The sizes of all files, by name. */
  Map<String, Integer> list() throws IOException;

  /**
   * Reads a part of a file.
   *
   * @throws EOFException if the file ends earlier
   */
  Bytes read(String name, int offset, int length) throws IOException;

  /** Writes at the end of a file, which is created if the offset is 0. Not yet durable. */
  void write(String name, int offset, Bytes content) throws IOException;

  /**
   * Adds a durable file of {@code owner}, another directory of the same kind, in place of any file
   * with this name. The child of a split shares its parent's history that way. Neither directory
   * may write the file afterwards.
   */
  void link(HistoryFiles owner, String name) throws IOException;

  /** Makes the content of a file durable. */
  void sync(String name) throws IOException;

  /** Replaces a file atomically. Makes it durable, and with it the names of all files. */
  void replace(String name, Bytes content) throws IOException;

  /** Deletes a file; no error if it does not exist. */
  void delete(String name) throws IOException;
}

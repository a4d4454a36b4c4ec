package dev.isochrone.zone.store.checkpoint;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * File operations of checkpoints and runs, one step each, so that a test can simulate a crash
 * between any two. Nothing is durable before {@link #sync}.
 */
public interface FileOperations {
  /** Creates the directory and its parents; no error if it exists. */
  void makeDirectory(Path directory) throws IOException;

  /** Creates a hard link. The file must not be written any more under either name. */
  void link(Path file, Path name) throws IOException;

  /** Copies a file to a new name. */
  void copy(Path file, Path to) throws IOException;

  /** Creates or replaces a small file. */
  void write(Path file, byte[] content) throws IOException;

  /** Creates a file that does not exist yet. */
  default OutputStream create(Path file) throws IOException {
    return Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
  }

  /** Renames a file or directory, on the same file system; a file at the target is replaced. */
  void move(Path from, Path to) throws IOException;

  /** Deletes a file, or a directory with its content; no error if it does not exist. */
  void delete(Path tree) throws IOException;

  /**
   * Makes the content of a file, or the entries of a directory, durable.
   *
   * @throws java.io.SyncFailedException if that failed. Do not retry: a second attempt may succeed
   *     without writing anything
   */
  void sync(Path fileOrDirectory) throws IOException;

  /** The operating system's file operations. */
  static FileOperations ofThisMachine() {
    return new SystemFileOperations();
  }

  /** Replaces a file atomically and durably: after a crash it has the old content or the new. */
  default void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    write(temporary, content);
    sync(temporary);
    move(temporary, file);
    sync(file.resolveSibling("."));
  }
}

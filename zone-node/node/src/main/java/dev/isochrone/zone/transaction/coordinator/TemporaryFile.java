package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;

/**
 * An encrypted file that disappears when it is closed or the process ends. Large transactions keep
 * their writes in such files. Its calls may block. If a call is refused, only the bytes appended
 * since the last flush are lost. Not thread-safe.
 */
public interface TemporaryFile {
  /** Creates empty files. Thread-safe. */
  @FunctionalInterface
  interface Factory {
    TemporaryFile create() throws RefusedException;
  }

  /** The position of the next bytes. */
  long size();

  void append(Bytes bytes) throws RefusedException;

  void flush() throws RefusedException;

  /** Reads bytes that were flushed. */
  Bytes read(long position, int length) throws RefusedException;

  void close();
}

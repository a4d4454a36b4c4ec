package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;

/**
 * An encrypted file that disappears when it is closed or the process ends. Its calls may block. A
 * refusal loses only the bytes since the last flush. Not thread-safe.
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

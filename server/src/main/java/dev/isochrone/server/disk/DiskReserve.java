package dev.isochrone.server.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds room for a server's next start, which writes locks, markers and votes. Without
 * it, a server on a full disk could not start, and so could never delete anything. Failures are
 * only logged. One thread at a time may use it.
 *
 * @param freeBytes what the server may still write to its disk
 */
public record DiskReserve(Path dataDirectory, LongSupplier freeBytes) {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

  static final int BYTES = 16 << 20;

  private static final int CHUNK_BYTES = 64 << 10;

  /** The reserve of a data directory, which may be absent. */
  public static DiskReserve in(Path dataDirectory) {
    return new DiskReserve(dataDirectory, dataDirectory.toFile()::getUsableSpace);
  }

  private Path file() {
    return dataDirectory.resolve("reserve");
  }

  /** Gives the room up if the disk is full; called before a start writes anything. */
  public void releaseIfFull() {
    try {
      if (freeBytes.getAsLong() < BYTES && Files.deleteIfExists(file())) {
        LOG.warn("the disk of {} is full; the start uses its reserve", dataDirectory);
      }
    } catch (IOException e) {
      LOG.warn("could not delete {}", file(), e);
    }
  }

  /**
   * Writes the reserve, unless it exists, or the disk is so full that the server may need the room.
   */
  public void refill() {
    if (file().toFile().length() == BYTES || freeBytes.getAsLong() < 4L * BYTES) {
      return;
    }
    try (OutputStream out = Files.newOutputStream(file())) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int written = 0; written < BYTES; written += CHUNK_BYTES) {
        out.write(chunk);
      }
    } catch (IOException e) {
      LOG.warn("could not write {}; a start on a full disk may fail", file(), e);
    }
  }
}

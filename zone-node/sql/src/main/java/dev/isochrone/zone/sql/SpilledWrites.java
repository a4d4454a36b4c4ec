package dev.isochrone.zone.sql;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.zone.transaction.coordinator.TemporaryFile;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A temporary file for the uncommitted writes of a transaction. It is a {@code SpillFile}, such as
 * statements use, and so has the same encryption and quota.
 */
public final class SpilledWrites implements TemporaryFile {
  private final SpillFile file;

  /** The source of random numbers must be secure. */
  public SpilledWrites(SpillSpace space, LongSupplier random) throws RefusedException {
    try {
      this.file = new SpillFile(space, random);
    } catch (SqlException e) {
      throw refused(e);
    }
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public void append(Bytes bytes) throws RefusedException {
    try {
      file.append(bytes);
    } catch (SqlException e) {
      throw refused(e);
    }
  }

  @Override
  public void flush() throws RefusedException {
    try {
      file.flush();
    } catch (SqlException e) {
      throw refused(e);
    }
  }

  @Override
  public Bytes read(long position, int length) throws RefusedException {
    try {
      return file.read(position, position + length).rest();
    } catch (SqlException | FormatException e) {
      throw refused(e);
    }
  }

  @Override
  public void close() {
    file.close();
  }

  private static RefusedException refused(Exception cause) {
    return Refusal.later(
            RefusalCode.DISK_FULL,
            "the node can't keep the transaction's writes on its disk: " + cause.getMessage(),
            Duration.ofSeconds(1))
        .asException();
  }
}

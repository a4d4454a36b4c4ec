package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.Cut;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and reads the causes of versions that repeat the content of an earlier version, their
 * <b>source</b>. Every version records its <b>cause</b>: why it was written, as a kind and an id of
 * some bytes. Only rows with a home have repeating versions. There are two kinds:
 *
 * <ul>
 *   <li>A <b>rewrite</b> (cause {@code RE_HOME}): after a failover, the heir writes a row again, so
 *       that it wins over a late write.
 *   <li>A <b>replay</b> (cause {@code OPERATOR}): an operator writes a lost version again.
 * </ul>
 *
 * <p>The id of the cause begins with the source's version. It is empty if there was no row to
 * repeat.
 */
public final class RepeatedVersions {
  private static final int VERSION_BYTES = 16;

  private RepeatedVersions() {}

  /**
   * The cause of a rewrite; without a source if the heir had no row. If the patch of a staged
   * commit has written the content, the time of that write follows the source in the id, because
   * the patch may not be published yet.
   */
  static RowVersion.CauseOf rewriteOf(Optional<RowVersion> source) {
    ByteWriter id = new ByteWriter();
    source.ifPresent(row -> id.raw(encode(row.version())).raw(patchTimeOf(row)));
    return new RowVersion.CauseOf(Cause.RE_HOME, id.toBytes());
  }

  /**
   * The time at which a patch has written this row's content; no bytes if no patch has. If the row
   * is itself a rewrite, that time is what follows the source in its id, so it survives a chain of
   * rewrites.
   */
  private static Bytes patchTimeOf(RowVersion row) {
    Bytes id = row.cause().id();
    if (row.cause().cause() == Cause.PATCH) {
      return new ByteWriter().hlc(row.time()).toBytes();
    }
    return isRewrite(row) && !id.isEmpty() ? id.slice(VERSION_BYTES, id.length()) : Bytes.EMPTY;
  }

  static RowVersion.CauseOf replayOf(Version source) {
    return new RowVersion.CauseOf(Cause.OPERATOR, encode(source));
  }

  static boolean isRewrite(RowVersion row) {
    return row.cause().cause() == Cause.RE_HOME;
  }

  /**
   * Whether a failover can lose this version, so that it needs a conflict record. False for a
   * rewrite, which no client wrote, and for the write of a patch, which the heir applies again.
   */
  static boolean canFailoverLose(RowVersion row) {
    return !isRewrite(row) && row.cause().cause() != Cause.PATCH;
  }

  /** Whether one commit has written both versions of a row, as when an heir has completed it. */
  public static boolean isSameCommit(RowVersion one, RowVersion other) {
    return one.cause().cause() == Cause.TRANSACTION && one.cause().equals(other.cause());
  }

  /** Whether the row is a rewrite of this version, and so has not changed for its readers. */
  static boolean isRewriteOf(StoredKey key, StoredRow row, Version source) {
    if (row.version().homeEpoch() <= source.homeEpoch()) {
      return false;
    }
    RowVersion version = decode(key, row);
    return isRewrite(version) && version.cause().id().startsWith(encode(source));
  }

  /** The version whose content the row has: its source, or itself. Empty if there was no row. */
  static Optional<Version> content(RowVersion row) {
    Bytes source = row.cause().id();
    if (!isRewrite(row) && row.cause().cause() != Cause.OPERATOR) {
      return Optional.of(row.version());
    } else if (source.isEmpty()) {
      return Optional.empty();
    }
    try {
      ByteReader in = new ByteReader(source);
      return Optional.of(new Version(in.nonNegativeInt("home epoch"), in.stamp()));
    } catch (FormatException e) {
      return Optional.of(row.version()); // A peer's bytes must not stop apply.
    }
  }

  /**
   * Whether the row's content is older than a lost version, so that a replay would replace no newer
   * write. That is so in two cases:
   *
   * <ul>
   *   <li>The version whose content the row has is older than the lost one, or there was no row.
   *   <li>An heir has <b>completed</b> the row: a transaction of the failed region had committed,
   *       but its version of this row had not arrived, so the heir wrote it. Such a version has a
   *       new stamp, which lies between the time of a cut and that cut's end ({@code hides}). The
   *       stamp makes the content look newer than it is. So the row counts if its {@code time()},
   *       which is the transaction's commit time, is before that of the lost version.
   * </ul>
   */
  public static boolean precedes(RowVersion row, RowVersion lost, List<Cut> cuts) {
    return content(row).filter(source -> source.compareTo(lost.version()) >= 0).isEmpty()
        || (row.cause().cause() == Cause.TRANSACTION
            && lost.time().isAfter(row.time())
            && cuts.stream().anyMatch(cut -> cut.hides(row.version().stamp().at())));
  }

  public static RowVersion decode(StoredKey key, StoredRow row) {
    try {
      return RecordCodec.decode(key, row.record());
    } catch (FormatException e) {
      throw new IllegalStateException("this replica has a damaged row", e);
    }
  }

  private static Bytes encode(Version version) {
    return new ByteWriter(VERSION_BYTES).u32(version.homeEpoch()).stamp(version.stamp()).toBytes();
  }
}

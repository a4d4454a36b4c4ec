package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;

/**
 * A write by which an heir repairs an inherited row after a failover. It undoes the versions after
 * the cut ({@code undo}), completes a committed transaction ({@code redo}), or replaces a late
 * write that another region has applied ({@code over}). It is unrelated to the rewrite of a table
 * by {@code ALTER TABLE}.
 *
 * <p>Its mutation has the condition that the row has not changed since the leader read it.
 *
 * @param cause what the new version records about why it was written. For {@code redo} that is the
 *     transaction. For {@code undo} and {@code over} it names the <b>source</b>, the earlier
 *     version whose content is repeated
 */
public record Rewrite(Mutation mutation, RowVersion.CauseOf cause) {
  /**
   * Writes the content of an earlier version over a row's newest version.
   *
   * @param kept the version to return to; empty if there was no row
   */
  public static Rewrite undo(
      StoredKey key, StoredRow newest, Optional<StoredRow> kept, Mutation.RoutedBy routedBy) {
    return of(key, newest, kept, new Condition.IsVersion(newest.version()), routedBy);
  }

  /**
   * Writes the heir's row again as it is, so that it replaces a late version in other regions.
   *
   * @param late the late write, which another region has applied
   * @param own the heir's version of the row; empty if there is no row
   */
  public static Rewrite over(KeyedRow late, Optional<StoredRow> own, Mutation.RoutedBy routedBy) {
    return of(late.key(), late.row(), own, Condition.on(own.map(StoredRow::version)), routedBy);
  }

  /**
   * Builds the write that gives a row the content of {@code kept}, in place of {@code lost}. It is
   * a deletion if {@code kept} is empty or is a deletion itself.
   */
  private static Rewrite of(
      StoredKey key,
      StoredRow lost,
      Optional<StoredRow> kept,
      Condition unchanged,
      Mutation.RoutedBy routedBy) {
    Optional<RowVersion> source = kept.map(row -> RepeatedVersions.decode(key, row));
    return new Rewrite(
        new Mutation(
            key,
            source.filter(row -> !row.tombstone()).map(RowVersion::payload),
            unchanged,
            routedBy,
            source.orElseGet(() -> RepeatedVersions.decode(key, lost)).writtenBy(),
            Optional.empty()),
        RepeatedVersions.rewriteOf(source));
  }

  /**
   * Completes a write of a committed transaction; empty if the row already has that write, or a
   * later one.
   *
   * <p>The failed region had committed the transaction, but its version of this row may not have
   * reached the heir. The row has the write or a later one if its content was written at the commit
   * time or after it. The new version keeps the commit time in its cause, and {@code row.time()}
   * returns that time, so a repeated call finds the write done.
   */
  public static Optional<Rewrite> redo(
      Mutation write,
      TransactionId id,
      HlcTimestamp committedAt,
      Optional<StoredRow> newest,
      Mutation.RoutedBy routedBy) {
    if (!committedAt.isAfter(
        newest.map(row -> timeOfContent(write.key(), row)).orElse(HlcTimestamp.MIN))) {
      return Optional.empty();
    }
    Condition unchanged = Condition.on(newest.map(StoredRow::version));
    return Optional.of(
        new Rewrite(
            new Mutation(
                write.key(),
                write.document(),
                unchanged,
                routedBy,
                write.writtenBy(),
                Optional.empty()),
            id.committedAt(committedAt)));
  }

  /**
   * The time at which a row's content was first written. For a version from {@code undo} or {@code
   * over}, that is the time of its source, because the later time of the repair would make an old
   * content look new. MIN if such a version has no source.
   */
  private static HlcTimestamp timeOfContent(StoredKey key, StoredRow stored) {
    RowVersion row = RepeatedVersions.decode(key, stored);
    return RepeatedVersions.isRewrite(row)
        ? RepeatedVersions.content(row).map(source -> source.stamp().at()).orElse(HlcTimestamp.MIN)
        : row.time();
  }

  public ByteWriter write(ByteWriter out) {
    return MutationCodec.write(out, List.of(mutation)).u8(cause.cause().number()).bytes(cause.id());
  }

  public static Rewrite read(ByteReader in) throws FormatException {
    List<Mutation> mutations = MutationCodec.read(in);
    Optional<Cause> cause = Cause.numbered(in.u8());
    if (mutations.size() != 1 || cause.isEmpty()) {
      throw FormatException.malformed("a rewrite needs one row and a cause");
    }
    return new Rewrite(mutations.get(0), new RowVersion.CauseOf(cause.get(), in.bytes()));
  }
}

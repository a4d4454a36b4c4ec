package dev.isochrone.zone.partition.rows;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The fast path for commands that insert many rows. Within a command, it finds <b>blocks</b>: at
 * least 64 rows of one table with homes, with ascending keys, of which none has a version yet.
 *
 * <p>A block is checked as a whole, needs no lookup for each row, and stays together in history and
 * store. All other rows are applied one by one. Both ways give the same state, so replicas need not
 * agree on what is a block.
 *
 * @param areNew whether some ascending keys have no versions
 */
record NewRows(Predicate<List<StoredKey>> areNew, ApplyContext rules) {
  /** From so many rows, one seek in their range is cheaper than a get of each. */
  private static final int ROWS_MIN = 64;

  /** Divides a list into parts whose keys are of one table and ascend. A short list is one part. */
  static <T> List<List<T>> divide(List<T> all, Function<T, StoredKey> keyOf) {
    if (all.size() < ROWS_MIN) {
      return List.of(all);
    }
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0, to = 1; from < all.size(); from = to++) {
      while (to < all.size() && follows(keyOf.apply(all.get(to - 1)), keyOf.apply(all.get(to)))) {
        to++;
      }
      parts.add(all.subList(from, to));
    }
    return parts;
  }

  private static boolean follows(StoredKey last, StoredKey next) {
    return last.tableId() == next.tableId() && last.compareTo(next) < 0;
  }

  /**
   * Returns the rows that a part of a write creates, if the part is a block of puts that all
   * succeed. If the result is empty, the caller applies the mutations one by one.
   */
  Optional<List<KeyedRow>> ofPuts(
      List<Mutation> part, RowVersion.CauseOf cause, HlcTimestamp at, RowLocks locks) {
    if (part.size() < ROWS_MIN
        || rules.checkRouting(part.get(0)).isPresent()
        || !part.stream().allMatch(put -> isPutLike(part.get(0), put) && !locks.blocks(put))
        || !isBlock(Lists.transform(part, Mutation::key))) {
      return Optional.empty();
    }
    Mutation first = part.get(0);
    Version version = rules.versionAt(first, at);
    BiFunction<StoredKey, Bytes, Bytes> encoder =
        RecordCodec.encoderLike(
            first.key(), RowApplier.newVersion(first, version, cause, Optional.empty(), rules));
    List<KeyedRow> rows = new ArrayList<>(part.size());
    for (Mutation put : part) {
      Bytes record = encoder.apply(put.key(), put.document().orElseThrow());
      rows.add(new KeyedRow(put.key(), new StoredRow(version, record)));
    }
    return Optional.of(rows);
  }

  /**
   * Whether a mutation is a plain put that can't fail on a new row, and whose version differs from
   * the first one's only in key and document. So its condition must be none or "absent", and its
   * routing and writer must be those of the first. The first one's routing check then holds for
   * all, and all records can be encoded from one header.
   */
  private static boolean isPutLike(Mutation first, Mutation next) {
    return next.effect() == Mutation.Effect.WRITE
        && next.document().isPresent()
        && (next.condition() == Condition.None.NONE || next.condition() == Condition.Absent.ABSENT)
        && next.routedBy().equals(first.routedBy())
        && next.writtenBy().equals(first.writtenBy());
  }

  /** Returns the rows that a part of another region's batch brings; empty unless it is a block. */
  Optional<List<KeyedRow>> ofChanges(List<Change> part) throws FormatException {
    if (part.size() < ROWS_MIN
        || !part.stream()
            .allMatch(each -> each.kind() == Change.Kind.ROW || each.kind() == Change.Kind.COPY)
        || !isBlock(Lists.transform(part, Change::key))) {
      return Optional.empty();
    }
    List<KeyedRow> rows = new ArrayList<>(part.size());
    for (Change change : part) {
      Version version = RecordCodec.decode(change.key(), change.record()).version();
      rows.add(new KeyedRow(change.key(), new StoredRow(version, change.record())));
    }
    return Optional.of(rows);
  }

  /**
   * Whether these ascending keys are new rows of this partition, in a table that has homes, and so
   * no conflict policy. The table must not be detached, as a dropped one is before its rows are
   * cleared.
   */
  private boolean isBlock(List<StoredKey> keys) {
    return rules
            .forRow(keys.get(0))
            .filter(rule -> rule.policy().isEmpty() && !rule.isDetached())
            .isPresent()
        && keys.stream().allMatch(rules.identity()::contains)
        && areNew.test(keys);
  }
}

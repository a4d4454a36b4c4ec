package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.transaction.protocol.Piece;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;

/**
 * One sorted stream of keys that an {@link OrderedScan} merges with others. That scan returns rows
 * in the order of their primary keys, although hashing spreads them over all partitions. So it has
 * a stream for each partition in each home, and one for the transaction's own writes. All keys of a
 * stream are of one range. Sources are immutable: {@code advance} returns the rest as a new source.
 */
sealed interface OrderedSource {
  /**
   * One of the scan's ranges.
   *
   * @param number orders the ranges of a scan, for rows that would otherwise tie
   * @param skippedBytes the length of the prefix of its encoded primary keys that the order
   *     ignores. For example, the ranges ('eu', ...) and ('us', ...) can be merged by their second
   *     components
   */
  record Range(int number, int skippedBytes, ScanDirection direction) {}

  Range range();

  /** The next key, or a bound that no further key precedes. Empty at the end. */
  Optional<StoredKey> head();

  /** The keys that the transaction has written, including writes that the scan's view can't see. */
  record Written(Range range, StoredKeyRange keys, Optional<StoredKey> head)
      implements OrderedSource {
    static Written of(Range range, StoredKeyRange keys, WriteBuffer writes) {
      NavigableSet<StoredKey> all =
          keys.isEmpty() ? Collections.emptyNavigableSet() : writes.within(keys);
      Iterator<StoredKey> inOrder =
          range.direction() == ScanDirection.ASCENDING ? all.iterator() : all.descendingIterator();
      return new Written(
          range, keys, inOrder.hasNext() ? Optional.of(inOrder.next()) : Optional.empty());
    }

    Written advance(WriteBuffer writes) {
      return of(range, keys.after(head.orElseThrow(), range.direction()), writes);
    }
  }

  /**
   * The stored rows of some slots in one home.
   *
   * @param rows read, and not merged yet
   * @param unread the keys that follow them
   */
  record Stored(
      Range range,
      OriginPartition partition,
      SlotRange slots,
      ImmutableList<KeyedRow> rows,
      StoredKeyRange unread)
      implements OrderedSource {
    /**
     * A range in a home, before it is {@linkplain #route routed}. Until then, its partition number
     * 0 is only a placeholder.
     */
    static Stored of(Range range, Origin home, RangeLocation location, StoredKeyRange keys) {
      return new Stored(
          range,
          new OriginPartition(home, 0),
          Piece.of(location).slots(),
          ImmutableList.of(),
          keys);
    }

    /**
     * The next buffered key. Without buffered rows, it is the near end of the unread range, which
     * is a bound and need not be the key of a row.
     */
    @Override
    public Optional<StoredKey> head() {
      if (!rows.isEmpty()) {
        return Optional.of(rows.get(0).key());
      }
      Bytes bound = range.direction() == ScanDirection.ASCENDING ? unread.from() : unread.to();
      return unread.isEmpty() ? Optional.empty() : Optional.of(new StoredKey(bound));
    }

    Stored advance() {
      return new Stored(range, partition, slots, rows.subList(1, rows.size()), unread);
    }

    /**
     * Whether it has more to read, and its buffered rows fill less than half a page of this size.
     */
    boolean isLow(int pageRows, int pageBytes) {
      return !unread.isEmpty()
          && 2 * rows.size() < pageRows
          && 2
                  * rows.stream()
                      .mapToLong(row -> row.key().bytes().length() + row.row().record().length())
                      .sum()
              < pageBytes;
    }

    /**
     * Adds a page that was read. A page that had no room for all rows names its last key as {@code
     * cutAfter}, and the keys after that one stay unread. After the last page, the unread range is
     * empty.
     */
    Stored with(Reply.Rows page) {
      return new Stored(
          range,
          partition,
          slots,
          ImmutableList.copyOf(Iterables.concat(rows, page.rows())),
          page.cutAfter()
              .map(last -> unread.after(last, range.direction()))
              .orElseGet(() -> unread.below(unread.from())));
    }

    /**
     * Divides the source into one source for each partition that owns some of its slots. The first
     * of them keeps the buffered rows.
     */
    List<Stored> route(Routes routes) throws RefusedException {
      RegionEntry home =
          routes
              .directory()
              .origin(partition.origin())
              .orElseThrow(Refusals.RANGE_MOVED::asException);
      List<Stored> parts = new ArrayList<>();
      for (Piece piece :
          new Piece(0, slots, StoredKeyRange.ofTable(unread.tableId()), 0).route(home.layout())) {
        parts.add(
            new Stored(
                range,
                new OriginPartition(home.origin(), piece.partition()),
                piece.slots(),
                parts.isEmpty() ? rows : ImmutableList.of(),
                unread));
      }
      return parts;
    }
  }
}

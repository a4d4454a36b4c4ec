package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.ReplacedRow;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.store.history.ChangePage;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The difference between a replaced table and the first rows of its successor, as changes of a
 * feed. It lets a feed continue past a truncation or rewrite. For example, after {@code TRUNCATE}
 * each old row appears as a deletion, and after a rewrite each row appears with its old and new
 * content. All these changes have the time of the replacement.
 *
 * <p>A key has the same slot in both tables, so a page walks both tables side by side in one
 * partition. The replica runs {@link #read}, and the asking node runs {@code toPage}.
 *
 * @param from the first row of the page
 */
record Replacement(FeedRows old, FeedRows successor, ReplacedRow from) {
  /** Bounds the work for a page that finds few rows of its feed. */
  private static final int KEYS_MAX = 32_768;

  /**
   * The replacement that the token is in the middle of, with {@code rows} as the successor. Empty
   * if the token is in no replacement.
   */
  static Optional<Replacement> of(FeedRows rows, FeedToken token) throws RefusedException {
    ReplacedRow from = token.replaced().orElse(null);
    if (from == null) {
      return Optional.empty();
    }
    TableSpec old =
        rows.directory().table(from.tableId()).orElseThrow(ReplacedTable.ENDED::asException);
    return Optional.of(
        new Replacement(
            FeedRows.locate(rows.directory(), rows.region(), old, rows.scope()), rows, from));
  }

  HlcTimestamp time() {
    return successor.table().load().loadedAt();
  }

  PartitionEntry partition() {
    return successor.layout().owner(from.slot());
  }

  /**
   * Reads the next rows of both tables, in the order of their keys, and for each key the old
   * table's row first. Each row is packed into a {@link StoredChange} as its new version, without a
   * real position. Blocks on the disk.
   */
  FeedPart read(StoreSnapshot snapshot, RowHistory history, ChangePage.Limit limit)
      throws RefusedException {
    Slot last = lastSlot();
    // The old table is read with its last rows. The successor is read as of the replacement,
    // because its later writes follow as ordinary changes of the feed.
    RowCursor before = cursor(old, new RowCursor.Source(snapshot, history, HlcTimestamp.MAX), last);
    RowCursor after = cursor(successor, new RowCursor.Source(snapshot, history, time()), last);
    List<StoredChange> rows = new ArrayList<>();
    int changes = 0;
    long bytes = 0;
    for (int keys = 0; before.hasKey() || after.hasKey(); keys++) {
      List<RowCursor> least = atLeastKey(before, after);
      List<StoredChange> found = rowsOf(least);
      changes += found.isEmpty() ? 0 : 1;
      bytes += found.stream().mapToLong(StoredChange::bytes).sum();
      // End before this key if it exceeds a limit. The first change may exceed the limit of bytes,
      // so that a large row does not stop the feed.
      if (keys == KEYS_MAX
          || changes > limit.changesMax()
          || (changes > 1 && bytes > limit.bytesMax())) {
        StoredKey key = least.get(0).key();
        return endingBefore(key.slot().orElseThrow(), key.tuple(), rows);
      }
      rows.addAll(found);
      least.forEach(RowCursor::advance);
    }
    // These slots are done. The next page begins at the next slot, unless this was the feed's last.
    return last.number() == successor.slots().last()
        ? new FeedPart(rows, new TreeMap<>())
        : endingBefore(new Slot(last.number() + 1), Bytes.EMPTY, rows);
  }

  /**
   * The last slot that this page may read: the end of the partition's slot range that contains the
   * first row, or the end of the feed's slots if that is earlier.
   */
  private Slot lastSlot() {
    return new Slot(
        partition().slots().stream()
            .mapToInt(SlotRange::last)
            .filter(last -> last >= from.slot().number())
            .reduce(successor.slots().last(), Math::min));
  }

  private RowCursor cursor(FeedRows rows, RowCursor.Source source, Slot last) {
    int id = rows.table().id();
    StoredKeyRange rest =
        StoredKeyRange.ofSlots(id, from.slot(), last)
            .atOrAbove(StoredKey.row(id, from.slot(), from.tuple()).bytes());
    return new RowCursor(source, rest.intersect(rows.place().keys()), rows::contains);
  }

  /** The cursor that stands at the smaller key, or both cursors if their keys are equal. */
  private static List<RowCursor> atLeastKey(RowCursor before, RowCursor after) {
    if (!before.hasKey() || !after.hasKey()) {
      return List.of(before.hasKey() ? before : after);
    }
    int order =
        Comparator.comparing((StoredKey key) -> key.slot().orElseThrow())
            .thenComparing(StoredKey::tuple)
            .compare(before.key(), after.key());
    return order == 0 ? List.of(before, after) : List.of(order < 0 ? before : after);
  }

  private static List<StoredChange> rowsOf(List<RowCursor> cursors) throws RefusedException {
    List<StoredChange> rows = new ArrayList<>();
    for (RowCursor cursor : cursors) {
      KeyedRow row = cursor.row();
      if (row != null) {
        rows.add(new StoredChange(FeedPosition.END, row.key(), Optional.empty(), row.row()));
      }
    }
    return rows;
  }

  private FeedPart endingBefore(Slot slot, Bytes tuple, List<StoredChange> rows) {
    return new FeedPart(
        rows, new TreeMap<>(), Optional.of(new ReplacedRow(from.tableId(), slot, tuple)));
  }

  /**
   * Makes a page of the rows that {@link #read} has found, by pairing the old and the new row of
   * each key. An old row without a new row becomes a deletion: each old row is first entered as a
   * deletion, and a new row of the same key then replaces that entry. No version was stored for
   * such a deletion, so it gets one with the time of the replacement.
   *
   * <p>Only the last page reports that the feed has passed that time, and can complete a
   * transaction. Earlier pages report the moment just before it, because more changes with that
   * time follow.
   */
  FeedPage toPage(FeedPart part, FeedToken token, LocalNode node)
      throws FormatException, RefusedException {
    Map<Key, RowChange> changes = new LinkedHashMap<>();
    for (StoredChange row : part.changes()) {
      Key key = KeyTuple.decode(row.key().tuple());
      RowVersion stored = RecordCodec.decode(row.key(), row.after().record());
      Optional<Document> document = node.sealer().document(row.key(), stored);
      Region region = successor.directory().regionName(row.origin()).orElseThrow();
      if (row.key().tableId() == from.tableId()) {
        Version deletion =
            new Version(stored.version().homeEpoch(), new Stamp(time(), row.origin()));
        changes.put(key, new RowChange(key, document, Optional.empty(), deletion, time(), region));
      } else if (document.isPresent()) {
        Optional<Document> before =
            Optional.ofNullable(changes.get(key)).flatMap(RowChange::before);
        changes.put(key, new RowChange(key, before, document, stored.version(), time(), region));
      }
    }
    boolean isLast = part.next().isEmpty();
    return new FeedPage(
        List.copyOf(changes.values()),
        token.atRow(part.next()).after(successor.homeVersions().current(), time()).encode(),
        isLast ? time() : new HlcTimestamp(time().packed() - 1),
        isLast && successor.scope().order() == FeedOrder.TRANSACTION,
        new AnswerHeader.Served(successor.region(), node.node()));
  }
}

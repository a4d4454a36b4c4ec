package dev.isochrone.zone.store.history;

import com.google.common.collect.FluentIterable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds in a replica's history the next changes that one region has made to a table, for one page
 * of a feed. History is an undo log. Its files are <b>segments</b>, which consist of blocks of
 * entries, and a <b>span</b> is the period that a segment or block covers.
 *
 * <p>A change consists of the row before and after it. An entry of history ({@link OldVersion}) has
 * only the old row, and names the version that replaced it. So a search has three parts:
 *
 * <ol>
 *   <li>It chooses a few blocks of history after the feed's position, and lowers its end time so
 *       that no other block has a change up to that time.
 *   <li>It reads these blocks and the unwritten entries. Each version of the region that has
 *       arrived in that period is an <b>arrival</b>.
 *   <li>It completes each arrival with the new row, which is in the row's next entry or in the
 *       store.
 * </ol>
 *
 * <p>An entry is <b>overtaken</b> if its old row arrived after the greater version, and so was
 * never the newest one here. That happens when a row's home has moved.
 *
 * <p>A search reads a bounded number of blocks, however far back it begins. Each object searches
 * once.
 */
public final class ChangeSearch {
  /**
   * What to search.
   *
   * @param origin the region whose changes are wanted
   * @param after the position that the feed has reached
   * @param upTo the replica has all changes of the region up to this time
   * @param since only versions with later times count
   * @param skipsUpTo up to this time the search may end early, even if it has seen no change
   */
  public record Query(
      int tableId,
      Origin origin,
      FeedOrder order,
      FeedPosition after,
      HlcTimestamp upTo,
      HlcTimestamp since,
      HlcTimestamp skipsUpTo,
      Predicate<StoredKey> isWanted,
      ChangePage.Limit limit) {}

  /**
   * What a search has found.
   *
   * @param seen the last change that it has passed, wanted or not
   */
  public record Found(ChangePage run, FeedPosition seen) {}

  /**
   * One change, before its new row is known. The entries of a multi-master row with one time are
   * one change, which begins with {@code entry} and ends with {@code last}. For other rows the two
   * are equal.
   */
  private record Arrival(FeedPosition position, OldVersion entry, OldVersion last) {
    Arrival join(Arrival other) {
      return new Arrival(
          position,
          OldVersion.BY_STEP.compare(entry, other.entry) <= 0 ? entry : other.entry,
          OldVersion.BY_STEP.compare(last, other.last) >= 0 ? last : other.last);
    }
  }

  private record RowAndVersion(StoredKey key, Version version) {}

  private record Located(Segment segment, SegmentIndex.Block block) {}

  /** To find new rows, a search reads this many times the bytes that it may return. */
  private static final int READ_FACTOR = 8;

  private final Query query;
  private final HistoryLog log;
  private final HistoryLog.View view;
  private final Segments segments;
  private final RowHistory history;
  private final Erasures erasures;

  /**
   * The changes in the order of the feed. The map joins the entries of one change, including those
   * that history has twice.
   */
  private final NavigableMap<Arrival, Arrival> arrivals =
      new TreeMap<>(
          Comparator.comparing(Arrival::position)
              .thenComparing(arrival -> arrival.entry.arrived())
              .thenComparing(arrival -> arrival.entry.key()));

  /** The keys of the arrivals. A search for new rows reads only the entries of these keys. */
  private final Set<StoredKey> changedRows = new HashSet<>();

  /**
   * The old rows of the entries that were read. The new row of one change is the old row of the
   * next, so a feed that is far behind finds most new rows here.
   */
  private final Map<RowAndVersion, StoredRow> replaced = new HashMap<>();

  /** The blocks that were read, each as the number of its segment and its offset. */
  private final Set<Map.Entry<Long, Integer>> readBlocks = new HashSet<>();

  private long readBytes;

  /** The end time of this search. It begins as the query's, and {@code chooseBlocks} lowers it. */
  private HlcTimestamp upTo;

  private FeedPosition seen;
  private boolean hasLateVersion;

  ChangeSearch(Query query, HistoryLog log, RowHistory history) {
    this.query = query;
    this.log = log;
    this.view = log.view(query.tableId, entry -> true);
    this.segments = log.segments();
    this.history = history;
    this.erasures = new Erasures(segments, view);
    this.upTo = query.upTo;
    this.seen = query.after;
  }

  /**
   * Searches once. The caller then checks the table's floor, because history that the search needed
   * may have been removed meanwhile.
   */
  Found run() {
    for (Located each : chooseBlocks()) {
      read(each.segment, each.block, any -> true).forEach(this::add);
    }
    view.buffered().forEach(this::keepRow);
    view.buffered().forEach(this::add);
    long readBytesMax =
        readBytes
            + (long) READ_FACTOR * Math.max(query.limit.bytesMax(), HistoryConfig.BLOCK_BYTES);
    Iterator<StoredChange> changes =
        FluentIterable.from(arrivals.values())
            .filter(arrival -> !erasures.hides(arrival.entry.key(), arrival.entry.arrived()))
            .transform(this::complete)
            .iterator();
    ChangePage run =
        ChangePage.take(
            changes, FeedPosition.endOf(upTo), query.limit, () -> readBytes > readBytesMax);
    return new Found(run, seen.min(run.upTo()));
  }

  /**
   * Whether the found changes show a write that a failover has lost, and that no change in this
   * replica corrects by the end of the failover's cut. The page must then be refused.
   */
  boolean hasLateVersion() {
    return hasLateVersion;
  }

  /**
   * Lowers {@link #upTo} until only a few blocks have changes up to it, and returns these blocks.
   * It does so in two steps:
   *
   * <ol>
   *   <li>The search ends where the second segment after the position begins, so that it needs the
   *       indexes of few segments. That is allowed only if this time is not after {@code
   *       skipsUpTo}, because the page may then have no change at all.
   *   <li>Of the blocks that can have changes of the region, it keeps as many as the page's size is
   *       worth, and ends where the last of them begins.
   * </ol>
   */
  private List<Located> chooseBlocks() {
    List<Segment> all = view.series().segments();
    HlcTimestamp segmentStart = findStart(all.stream().map(Segment::span), 2);
    upTo = segmentStart.isAfter(query.skipsUpTo) ? upTo : upTo.min(segmentStart);
    List<Located> blocks =
        all.stream()
            .filter(segment -> isDue(segment.span()))
            .flatMap(segment ->
                segments.index(segment).blocks().stream()
                    .filter(block -> isDue(block.spanOf(query.origin)))
                    .map(block -> new Located(segment, block)))
            .toList();
    int count = 2 + query.limit.bytesMax() / HistoryConfig.BLOCK_BYTES / 4;
    upTo = upTo.min(findStart(blocks.stream().map(each -> each.block.spanOf(query.origin)), count));
    return blocks.stream().filter(each -> isDue(each.block.spanOf(query.origin))).toList();
  }

  /** The start of the nth span that begins after the query's position; MAX if there are fewer. */
  private HlcTimestamp findStart(Stream<Span> spans, int nth) {
    return spans
        .map(Span::earliest)
        .filter(start -> start.isAfter(query.after.time()))
        .sorted()
        .skip(nth - 1L)
        .findFirst()
        .orElse(HlcTimestamp.MAX);
  }

  /**
   * Whether entries with this span can have a change after the query's position and up to {@code
   * upTo}.
   */
  private boolean isDue(Span span) {
    return span.endsAfter(query.after.wholeUpTo()) && !span.earliest().isAfter(upTo);
  }

  /** Reads a block and keeps its old rows. Returns nothing if the block was read before. */
  private List<OldVersion> read(
      Segment segment, SegmentIndex.Block block, Predicate<StoredKey> isWanted) {
    if (!readBlocks.add(Map.entry(segment.number(), block.offset()))) {
      return List.of();
    }
    readBytes += block.bytes();
    List<OldVersion> entries = segments.read(segment, block, isWanted);
    entries.forEach(this::keepRow);
    return entries;
  }

  /**
   * Remembers an entry's old row, which may be the new row of a change in this search. A version
   * from before the feed's position can't be one, and is left out.
   */
  private void keepRow(OldVersion entry) {
    entry
        .row()
        .filter(row -> !query.after.time().isAfter(row.stampedAt()))
        .ifPresent(row -> replaced.put(new RowAndVersion(entry.key(), row.version()), row));
  }

  /**
   * Takes an entry as an arrival if its version is of the region, and lies between the feed's
   * position and the end of the search. Such an entry advances {@code seen} even if the query does
   * not want its row, or its time is not after {@code since}.
   */
  private void add(OldVersion entry) {
    FeedPosition position = StoredChange.positionOf(timeOf(entry), entry.key());
    if (entry.arrived().stamp().origin().equals(query.origin)
        && position.isAfter(query.after)
        && !position.time().isAfter(upTo)) {
      seen = seen.max(position);
      if (entry.arrivedAt().isAfter(query.since) && query.isWanted.test(entry.key())) {
        Arrival arrival = new Arrival(position, entry, entry);
        arrivals.merge(arrival, arrival, Arrival::join);
        changedRows.add(entry.key());
      }
    }
  }

  /**
   * The time at which a change appears in the feed. The order by region follows frontiers, which
   * refer to the times of stamps. The order by transaction follows resolved timestamps, which refer
   * to commit times.
   *
   * <p>There is one exception. In a failover, an heir can revert a row, and then complete a
   * transaction that had committed earlier. That version takes the time of its stamp, so that it
   * appears after the revert.
   */
  private HlcTimestamp timeOf(OldVersion entry) {
    // A completion has a commit time (`until`) that is not after the stamp of the row that it
    // replaces, the revert.
    boolean isCompletion =
        !entry.isOvertaken()
            && entry.row().filter(row -> !entry.until().isAfter(row.stampedAt())).isPresent();
    return query.order == FeedOrder.REGION || isCompletion
        ? entry.arrived().stamp().at()
        : entry.arrivedAt();
  }

  /** Finds the rows before and after a change, and leaves out an old row that was erased since. */
  private StoredChange complete(Arrival arrival) {
    OldVersion entry = arrival.entry;
    StoredKey key = entry.key();
    // A multi-master row: its entries also have the row after the change.
    if (entry.merge().isPresent()) {
      return new StoredChange(
          arrival.position,
          key,
          erasures.rowBefore(entry),
          arrival.last.merge().orElseThrow().row());
    }
    StoredRow after = findRow(new RowAndVersion(key, entry.arrived()));
    // If versions have arrived out of order, the entry's old row need not be the preceding version,
    // which must then be searched.
    boolean isInOrder = entry.arrivedAt().isAfter(view.series().disorderedUpTo());
    // An overtaken entry takes a search of history, which counts as the read of one block.
    readBytes += entry.isOvertaken() ? HistoryConfig.BLOCK_BYTES : 0;
    Optional<StoredRow> before = isInOrder ? entry.row() : history.findBefore(entry);
    // Both rows of a change count: the new one if no later change corrects it by the end of the
    // cut, and the old one if a cut had taken it back before the new row's time.
    hasLateVersion |=
        history.isLate(entry, after)
            || before.filter(row -> history.isLate(key, row, after, after.time())).isPresent();
    return new StoredChange(
        arrival.position, key, before.filter(row -> !erasures.hides(key, row)), after);
  }

  /**
   * Finds the row with this version: among the entries that were read, in the store, or in later
   * history. If the floor has passed the version meanwhile, it throws as for a failure of the disk,
   * so that the request is repeated.
   */
  private StoredRow findRow(RowAndVersion wanted) {
    return Optional.ofNullable(replaced.get(wanted))
        .or(() -> history.newest(wanted.key).filter(row -> row.version().equals(wanted.version)))
        .or(() -> findReplaced(wanted))
        .orElseThrow(() -> new UncheckedIOException(new IOException("it lacks " + wanted.version)));
  }

  /**
   * Searches later history for the entry that has this version as its old row. It takes a new view
   * of history, because the row may have been replaced a moment ago.
   */
  private Optional<StoredRow> findReplaced(RowAndVersion wanted) {
    HistoryLog.View now = log.view(query.tableId, entry -> entry.key().equals(wanted.key));
    now.buffered().forEach(this::keepRow);
    Predicate<Span> isLater = span -> !wanted.version.stamp().at().isAfter(span.latest());
    for (Segment segment : now.series().segments()) {
      if (!replaced.containsKey(wanted) && isLater.test(segment.span())) {
        for (SegmentIndex.Block block : segments.index(segment).blocksOf(wanted.key)) {
          if (!replaced.containsKey(wanted) && isLater.test(block.span())) {
            var unusedEntries = read(segment, block, changedRows::contains);
          }
        }
      }
    }
    return Optional.ofNullable(replaced.get(wanted));
  }
}

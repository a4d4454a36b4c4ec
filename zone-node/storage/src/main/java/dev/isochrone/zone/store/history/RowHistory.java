package dev.isochrone.zone.store.history;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.Cut;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads the past of a replica's rows, from the newest versions in the store and the older ones in
 * the {@link HistoryLog}.
 *
 * <p>History is an undo log. Each <b>entry</b> ({@link OldVersion}) says what a row was until a
 * <b>greater</b> version replaced it. After puts at the times 10 and 20, the entries are "absent
 * until 10" and "first value until 20", and the second one <b>covers</b> the time 15. An entry is
 * <b>overtaken</b> if its version arrived after the greater one, as can happen when the row's home
 * has moved.
 *
 * <p>A row as of a time is its greatest version with a {@linkplain StoredRow#time time} up to then.
 * A version's {@code time()} equals the time of its stamp, {@code stampedAt()}, except that a
 * two-phase commit gives its versions the earlier commit time. If the answer is not the newest
 * version, the read needs an entry that covers the time, and the time must not be before the
 * table's {@link #floor}. A multi-master row is what this region's copy had at that time.
 *
 * <p>Entries are in blocks within segment files, and a read opens only the blocks whose {@link
 * Span} and index fit. A span reaches from the earliest time of a version whose arrival has caused
 * one of the entries to the latest stamp in any of them. The newest entries are still
 * <b>buffered</b> in memory.
 *
 * <p>After a failover, history can have <b>late</b> versions: writes of the failed region that the
 * failover's cut has taken back. A read that would show such a version as of a time after the cut's
 * end is refused with {@code LATE}.
 *
 * <p>Thread-safe. A method may block on the disk unless it says otherwise. It answers {@code
 * NOT_READY} while history is being copied ({@link Gap}), or if the disk fails in a way that may
 * pass.
 */
public final class RowHistory {
  public static final Refusal COPYING =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the rows are new on this node, which is still copying their history",
          Duration.ofSeconds(1));

  public static final Refusal LATE =
      Refusal.of(
          RefusalCode.HISTORY_GONE,
          "this region's history has a write that a failover has lost; read in the region that was the heir, or as of a time before the failover or after its end");

  private final HistoryLog log;
  private final Segments segments;
  private final Function<StoredKey, Optional<StoredRow>> newestRows;

  /**
   * Creates a reader.
   *
   * @param newestRows returns the newest version of a row from the store
   */
  public RowHistory(HistoryLog log, Function<StoredKey, Optional<StoredRow>> newestRows) {
    this.log = log;
    this.segments = log.segments();
    this.newestRows = newestRows;
  }

  /**
   * The row as of a time, which may be a tombstone. Empty if the row had no version then, or if
   * that version was erased since. {@code HISTORY_GONE} if the answer can't be known. Does not
   * block if {@code newest} is empty, or if the row has a home and {@code newest} is the answer.
   *
   * @param newest the row's newest version, read after the replica had all versions up to {@code
   *     at}
   */
  public Outcome<Optional<StoredRow>> asOf(
      StoredKey key, Optional<StoredRow> newest, HlcTimestamp at) {
    if (newest.isEmpty()) { // Before the floor, the row may have had a tombstone that is gone.
      HlcTimestamp floor = floor(key.tableId());
      return floor.isAfter(at) ? refuse(key.tableId(), at, floor) : Outcome.done(newest);
    }
    if (newest.get().isMultiMaster()) {
      return at.equals(HlcTimestamp.MAX)
          ? Outcome.done(newest)
          : search(() -> findInCopy(key, newest.get(), at));
    } else if (!newest.get().time().isAfter(at)) {
      return Outcome.done(newest);
    }
    return search(() -> findOld(key, newest.get(), at, block -> {}));
  }

  /**
   * The row as of {@code time.at()}, unless that version belongs to a patch that is later than
   * {@code time.patchesAt()}. Then it returns the row as of that second, earlier time. A staged
   * commit writes its patch row by row, and this keeps a read from seeing only a part of the patch.
   */
  public Outcome<Optional<StoredRow>> asOf(
      StoredKey key, Optional<StoredRow> newest, ReadTime time) {
    Outcome<Optional<StoredRow>> found = asOf(key, newest, time.at());
    return found instanceof Outcome.Done<Optional<StoredRow>> done
            && done.value().filter(row -> time.hidesPatch(row.time(), row.record())).isPresent()
        ? asOf(key, newest, time.patchesAt())
        : found;
  }

  /**
   * Finds what this region's copy of a multi-master row was at a time: the old row of its first
   * later entry, or else the newest row. A version can arrive long after its stamp, so only history
   * knows whether the row has changed since.
   */
  private Outcome<Optional<StoredRow>> findInCopy(
      StoredKey key, StoredRow newest, HlcTimestamp at) {
    HistoryLog.View view = log.view(key.tableId(), entry -> entry.key().equals(key));
    if (view.floor().isAfter(at)) {
      return refuse(key.tableId(), at, view.floor());
    }
    NavigableSet<OldVersion> later = new TreeSet<>(OldVersion.BY_STEP);
    // A block is worth reading if it has changes after the time, and does not begin after the first
    // such change that was found so far. Blocks are tested lazily, so the test sees `later` grow.
    Predicate<Span> canPrecede =
        span ->
            span.endsAfter(at)
                && (later.isEmpty() || !span.earliest().isAfter(later.first().until()));
    Stream.concat(
            view.buffered().stream(),
            entries(view.series().segments(), canPrecede, index -> index.blocksOf(key)))
        .filter(entry -> entry.key().equals(key) && entry.until().isAfter(at))
        .forEachOrdered(later::add);
    return Outcome.done(
        later.isEmpty()
            ? Optional.of(newest)
            : new Erasures(segments, view).rowBefore(later.first()));
  }

  /** A reader for many rows as of one time. */
  public Reader reader(HlcTimestamp at) {
    return new Reader(at);
  }

  /**
   * Keeps the block that it has read last. A large commit changes rows in the order of their keys,
   * so a scan finds its next rows there. Not thread-safe.
   */
  public final class Reader {
    private final HlcTimestamp at;
    private List<OldVersion> block = List.of();

    private Reader(HlcTimestamp at) {
      this.at = at;
    }

    /** Like {@link #asOf}, for a row whose newest version is after the time. */
    public Outcome<Optional<StoredRow>> findOld(StoredKey key, StoredRow newest) {
      // The block need not be sorted by key. If it is not, this search at worst misses. A hit is
      // used only if it covers the time and the newest version replaced it directly. The full
      // search handles the special cases: the newest version is an erasure, versions of a lost
      // region may be missing, or the old version is late.
      int index = Collections.binarySearch(Lists.transform(block, OldVersion::key), key);
      OldVersion near = index < 0 ? null : block.get(index);
      return (near != null
              && near.covers(at)
              && near.greater().equals(newest.version())
              && !near.isErased()
              && !maySkipVersions(near, at)
              && !isLate(near, newest, at))
          ? Outcome.done(near.row())
          : search(() -> RowHistory.this.findOld(key, newest, at, read -> block = read));
    }
  }

  /**
   * Searches history for the version of a row with a home as of a time before its newest version.
   * Normally one entry of a row covers each time. If versions have arrived out of order, several
   * can, and the search must read all to find the greatest.
   *
   * @param onBlock gets each block that is read, unless several entries may cover the time
   */
  private Outcome<Optional<StoredRow>> findOld(
      StoredKey key, StoredRow newest, HlcTimestamp at, Consumer<List<OldVersion>> onBlock) {
    if (RecordCodec.isErasure(newest.record()) && !RecordCodec.isSiblings(newest.record())) {
      return asOf(key, Optional.empty(), at); // It hides all that a search could find.
    }
    Predicate<OldVersion> isMatch = entry -> entry.covers(at) && entry.key().equals(key);
    HistoryLog.View view = log.view(key.tableId(), entry -> entry.key().equals(key));
    Stream<OldVersion> buffered = view.buffered().stream().filter(isMatch);
    Series series = view.series();
    if (view.floor().isAfter(at)) {
      return refuse(key.tableId(), at, view.floor());
    }
    boolean isDisordered = series.disorderedUpTo().isAfter(at);
    Function<Predicate<Span>, Stream<OldVersion>> written =
        spans ->
            entries(
                    series.segments(),
                    spans,
                    index -> index.blocksOf(key),
                    isDisordered ? block -> {} : onBlock)
                .filter(isMatch);
    Predicate<Span> later = span -> span.endsAfter(at);
    Optional<OldVersion> found =
        isDisordered
            ? Stream.concat(buffered, written.apply(later)).max(OldVersion.BY_VERSION)
            // In order, only one entry covers the time, so any match is the answer. Most rows
            // changed either only once, or soon after the time. So try the blocks from the time of
            // the newest version first, and then all later blocks, oldest first.
            : buffered
                .findAny()
                .or(() -> written.apply(span -> span.contains(newest.stampedAt())).findFirst())
                .or(() -> written.apply(later).findFirst());
    if (found.isPresent() && maySkipVersions(found.get(), at)) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.HISTORY_GONE,
              "a lost region may have written versions then that never arrived here; read as of an earlier time, or after "
                  + Instant.ofEpochMilli(found.get().until().millis())));
    }
    if (found.isPresent() && isLate(found.get(), newest, at)) {
      return Outcome.refused(LATE);
    }
    Erasures erasures = new Erasures(segments, view);
    // Without an entry that covers the time, the row is known only from its newest version on.
    return found.isPresent()
        ? Outcome.done(found.get().row().filter(row -> !erasures.hides(key, row)))
        : gone(key.tableId(), newest.time());
  }

  /**
   * Whether the entry's old row is a late version that a read as of this time must not show. The
   * heir has replaced all such versions by the end of its cut. Other regions can receive them too,
   * but get the heir's correction only when the failed region returns.
   */
  private boolean isLate(OldVersion entry, StoredRow newest, HlcTimestamp at) {
    return entry.row().filter(row -> isLate(entry.key(), row, newest, at)).isPresent();
  }

  /**
   * Whether a failover's cut has taken the version {@code row} back, and has ended by this time.
   */
  boolean isLate(StoredKey key, StoredRow row, StoredRow greater, HlcTimestamp at) {
    return endOfCut(key, row, greater).filter(end -> !end.isAfter(at)).isPresent();
  }

  /**
   * Whether a feed would show a late version that no later change corrects by the end of its cut.
   *
   * <p>It is false unless a cut has taken the version back and has ended. The method then reads the
   * row as of the cut's end. The late version counts as corrected if that read finds a version that
   * is not earlier than it: by that version's time if the entry is overtaken, and else by its
   * stamp. If the read is refused or finds no version, the late one counts as uncorrected.
   *
   * @param arrival the entry from which the feed makes a change
   * @param row the version that the change would show as the new row
   */
  boolean isLate(OldVersion arrival, StoredRow row) {
    StoredKey key = arrival.key();
    if (log.windows().findCut(key.tableId(), row.version(), row.time()).isEmpty()) {
      return false;
    }
    Optional<StoredRow> newest = newest(key);
    Optional<HlcTimestamp> end = newest.flatMap(last -> endOfCut(key, row, last));
    return end.isPresent()
        && asOf(key, newest, end.get())
            .toOptional()
            .flatMap(then -> then)
            .filter(
                then -> !row.time().isAfter(arrival.isOvertaken() ? then.time() : then.stampedAt()))
            .isEmpty();
  }

  /**
   * When the cut that takes the version {@code row} back has ended. Empty if there is no such cut,
   * or if it is still open. A cut takes a version back only if the row has got a new home in that
   * failover or later, which the home epoch of the greater version {@code newest} shows.
   */
  private Optional<HlcTimestamp> endOfCut(StoredKey key, StoredRow row, StoredRow newest) {
    return log.windows()
        .findCut(key.tableId(), row.version(), row.time(), newest.version())
        .flatMap(Cut::endedAt);
  }

  /**
   * Whether this replica may lack a version that was current at this time, between the entry's two
   * versions. That is possible if the region that wrote the greater one was declared lost and has
   * been removed, and the time is beyond what had arrived from that region. The other regions have
   * then passed on only the last version of each row.
   *
   * <p>There is one cursor for each partition of the lost region, and the time is beyond what had
   * arrived if it is after the resolved timestamp of any of them. A partition that has merged into
   * another one does not count.
   */
  private boolean maySkipVersions(OldVersion entry, HlcTimestamp at) {
    PartitionMetadata.Parts parts = log.applied().parts();
    Origin writer = entry.greater().stamp().origin();
    return parts.departures().wasLost(writer)
        && parts.departures().isRemoved(writer)
        && parts.cursors().entrySet().stream()
            .anyMatch(it ->
                it.getKey().origin().equals(writer)
                    && !it.getValue().isMerged()
                    && at.isAfter(it.getValue().resolved()));
  }

  /**
   * Lists up to {@code max} versions of a row, greatest first: the newest one, and those that it
   * had from the floor on.
   *
   * @param before only lesser versions; the last one of the previous page
   */
  public Outcome<List<StoredRow>> versions(StoredKey key, Optional<Version> before, int max) {
    if (isCopying(key.tableId())) {
      return Outcome.refused(COPYING);
    }
    Optional<StoredRow> newest = newestRows.apply(key);
    return newest.isEmpty() || max < 1
        ? Outcome.done(List.of())
        : search(() -> Outcome.done(findVersions(key, newest.get(), before, max)));
  }

  /**
   * Passes the former versions of many rows to the action, including erased ones, in any order and
   * perhaps twice. It reads each block once.
   */
  public void forEachFormer(
      int tableId, Set<StoredKey> keys, BiConsumer<StoredKey, StoredRow> action)
      throws RefusedException {
    if (keys.isEmpty()) {
      return; // Building the indexes of the segments would read them.
    }
    Consumer<OldVersion> show =
        entry -> entry.row().ifPresent(row -> action.accept(entry.key(), row));
    var _ =
        search(
                () -> {
                  HistoryLog.View view = log.view(tableId, entry -> keys.contains(entry.key()));
                  view.buffered().forEach(show);
                  for (Segment segment : view.series().segments()) {
                    SegmentIndex index = segments.index(segment);
                    keys.stream()
                        .flatMap(key -> index.blocksOf(key).stream())
                        .distinct()
                        .forEach(
                            block -> segments.read(segment, block, keys::contains).forEach(show));
                  }
                  return Outcome.done(view);
                })
            .orThrow();
  }

  private List<StoredRow> findVersions(
      StoredKey key, StoredRow newest, Optional<Version> before, int max) {
    NavigableMap<Version, StoredRow> page = new TreeMap<>(Comparator.reverseOrder());
    Consumer<StoredRow> add =
        row -> {
          if (row.version().compareTo(newest.version()) <= 0
              && before.map(last -> row.version().compareTo(last) < 0).orElse(true)) {
            page.putIfAbsent(row.version(), row);
          }
          if (page.size() > max) {
            page.pollLastEntry();
          }
        };
    HistoryLog.View view = log.view(key.tableId(), entry -> entry.key().equals(key));
    Series series = view.series();
    // Blocks are read newest first. Once the page is full, a block matters only if it can have a
    // version greater than the page's least one. Unless versions are out of order, a greater one
    // has no earlier time. So a block is skipped if the least version's time is after both the
    // block's end and the period in which versions were out of order.
    Predicate<Span> canAdd =
        span ->
            page.size() < max
                || !page.lastEntry()
                    .getValue()
                    .time()
                    .isAfter(span.latest().max(series.disorderedUpTo()));
    add.accept(newest);
    Stream.concat(
            view.buffered().stream(),
            entries(
                Lists.reverse(series.segments()),
                canAdd,
                index -> Lists.reverse(index.blocksOf(key))))
        .filter(entry -> entry.key().equals(key))
        .filter(entry -> entry.changedAt().isAfter(view.floor()))
        .forEachOrdered(entry -> entry.row().ifPresent(add));
    Erasures erasures = new Erasures(segments, view);
    return page.values().stream().filter(row -> !erasures.hides(key, row)).toList();
  }

  /**
   * Lists up to {@code max} keys of this partition that got a version with a stamp after a time,
   * ascending. Each call reads all of the table's history since then. {@code HISTORY_GONE} if the
   * time is before the floor.
   *
   * @param after only greater keys; the last one of the previous page
   */
  public Outcome<List<StoredKey>> keysChangedAfter(
      int tableId, HlcTimestamp time, Optional<StoredKey> after, int max) {
    Predicate<OldVersion> isMatch =
        entry ->
            entry.changedAt().isAfter(time)
                && after.map(last -> entry.key().compareTo(last) > 0).orElse(true);
    return search(() -> {
      HistoryLog.View view = log.view(tableId, isMatch);
      if (view.floor().isAfter(time)) {
        return refuse(tableId, time, view.floor());
      }
      Optional<PartitionIdentity> identity = log.applied().identity();
      NavigableSet<StoredKey> page = new TreeSet<>();
      Stream.concat(
              view.buffered().stream(),
              entries(view.series().segments(), span -> span.endsAfter(time), SegmentIndex::blocks))
          .filter(isMatch)
          .map(OldVersion::key)
          .filter(key -> identity.map(own -> own.contains(key)).orElse(true))
          .forEachOrdered(key -> {
            if (page.add(key) && page.size() > max) {
              page.pollLast();
            }
          });
      return Outcome.done(List.copyOf(page));
    });
  }

  /** Finds the next changes of a feed. The caller then checks the table's {@link #floor}. */
  public Outcome<ChangeSearch.Found> findChanges(ChangeSearch.Query query) {
    return search(() -> {
      ChangeSearch changes = new ChangeSearch(query, log, this);
      ChangeSearch.Found found = changes.run();
      return changes.hasLateVersion() ? Outcome.refused(LATE) : Outcome.done(found);
    });
  }

  Optional<StoredRow> newest(StoredKey key) {
    return newestRows.apply(key);
  }

  /**
   * The version that precedes the one whose arrival has caused this entry, in whichever order the
   * versions have arrived. It is the greatest lesser version from two sources:
   *
   * <ul>
   *   <li>The version that was the newest one here. If the entry is not overtaken, that is its own
   *       old row. Otherwise it is the old row of the entry that leads from a lesser version to a
   *       greater one, and so steps over the version that has arrived.
   *   <li>The lesser versions that were overtaken themselves, and so never were the newest.
   * </ul>
   */
  Optional<StoredRow> findBefore(OldVersion arrival) {
    Version version = arrival.arrived();
    Predicate<OldVersion> isLesser =
        entry -> entry.row().filter(row -> row.version().compareTo(version) >= 0).isEmpty();
    Stream<OldVersion> inOrder =
        arrival.isOvertaken()
            ? entriesOf(arrival.key(), arrival.arrivedAt(), block -> true)
                .filter(entry -> !entry.isOvertaken() && entry.greater().compareTo(version) > 0)
                .filter(isLesser)
                .findFirst()
                .stream()
            : Stream.of(arrival);
    Stream<OldVersion> overtaken =
        entriesOf(arrival.key(), arrival.arrivedAt(), SegmentIndex.Block::hasOvertaken)
            .filter(OldVersion::isOvertaken)
            .filter(isLesser);
    return Stream.concat(inOrder, overtaken).max(OldVersion.BY_VERSION).flatMap(OldVersion::row);
  }

  /** A row's entries in the chosen blocks, from about this time on. Lazy. */
  private Stream<OldVersion> entriesOf(
      StoredKey key, HlcTimestamp from, Predicate<SegmentIndex.Block> blocks) {
    Predicate<OldVersion> isOfRow = entry -> entry.key().equals(key);
    HistoryLog.View view = log.view(key.tableId(), isOfRow);
    return Stream.concat(
        view.buffered().stream(),
        entries(
                view.series().segments(),
                span -> !from.isAfter(span.latest()),
                index -> index.blocksOf(key).stream().filter(blocks).toList())
            .filter(isOfRow));
  }

  /**
   * The earliest time as of which all rows of the table can be read here; MIN if history has all
   * its changes. For a table without a window it follows the last change. Does not block.
   */
  public HlcTimestamp floor(int tableId) {
    return log.floor(tableId);
  }

  /** Whether the table's floor may still fall, because history is being copied. Does not block. */
  public boolean isCopying(int tableId) {
    return log.isInGap(tableId, HlcTimestamp.MAX);
  }

  /** Deletes this replica's history of the table. Later changes begin a new one. */
  public void purge(int tableId) {
    log.purge(tableId);
  }

  /** The entries of the chosen blocks. Lazy: a block is chosen and read when its turn comes. */
  private Stream<OldVersion> entries(
      List<Segment> all,
      Predicate<Span> spans,
      Function<SegmentIndex, List<SegmentIndex.Block>> blocks) {
    return entries(all, spans, blocks, block -> {});
  }

  private Stream<OldVersion> entries(
      List<Segment> all,
      Predicate<Span> spans,
      Function<SegmentIndex, List<SegmentIndex.Block>> blocks,
      Consumer<List<OldVersion>> onBlock) {
    return Streams.stream(
        FluentIterable.from(all)
            .filter(segment -> spans.test(segment.span()))
            .transformAndConcat(segment ->
                FluentIterable.from(blocks.apply(segments.index(segment)))
                    .filter(block -> spans.test(block.span()))
                    .transformAndConcat(block -> {
                      List<OldVersion> read = segments.read(segment, block);
                      onBlock.accept(read);
                      return read;
                    })));
  }

  /** Runs a search, and repeats it without each segment that turns out to be damaged or deleted. */
  private <T> Outcome<T> search(Supplier<Outcome<T>> attempt) {
    while (true) {
      try {
        return attempt.get();
      } catch (Segments.DamagedException e) {
        log.onDamaged(e);
      } catch (UncheckedIOException e) {
        return Outcome.refused(
            Refusal.of(RefusalCode.NOT_READY, "history can't be read now: " + e.getCause()));
      }
    }
  }

  /**
   * Refuses a read before the floor. The refusal is {@code COPYING}, after which the caller tries
   * again, if the time is in a gap that a copy of history may still close, or if such a copy has
   * lowered the floor since the caller has read it. Otherwise it is {@code HISTORY_GONE}.
   */
  private <T> Outcome<T> refuse(int tableId, HlcTimestamp at, HlcTimestamp floor) {
    return log.isInGap(tableId, at) || !log.floor(tableId).isAfter(at)
        ? Outcome.refused(COPYING)
        : gone(tableId, floor);
  }

  private <T> Outcome<T> gone(int tableId, HlcTimestamp earliest) {
    Instant works = Instant.ofEpochMilli(earliest.millis() + (earliest.logical() > 0 ? 1 : 0));
    String cause = log.keepsHistory(tableId) ? "history begins later" : "table keeps no history";
    return Outcome.refused(
        Refusal.of(
            RefusalCode.HISTORY_GONE, "the " + cause + "; read as of " + works + " or later"));
  }
}

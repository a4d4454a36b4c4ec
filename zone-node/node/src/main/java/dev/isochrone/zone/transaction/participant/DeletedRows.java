package dev.isochrone.zone.transaction.participant;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.erasure.RowEraser;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Lists and erases rows of transactional tables that were deleted before an erasure, at their
 * leader. An erasure must find these rows too, because history still has their content. A row also
 * counts as deleted if the store has only conflict records of it.
 *
 * <p>A list comes in pages. Each page is read within one <b>segment</b>, a contiguous part of the
 * range that lies in one partition. A large value of a row is stored in further rows, its
 * <b>chunks</b>, which are not listed, but are erased with their row. Thread-safe; never blocks.
 *
 * @param examinedRows counts the stored rows that lists read
 */
public record DeletedRows(RowEraser eraser, RowSealer sealer, LongAdder examinedRows) {
  /** These bound how long a page holds its thread, and the size of its message. */
  private static final int READ_BYTES_MAX = 16 << 20;

  static final int PAGE_BYTES_MAX = 1 << 20;

  /** Large, because a page costs a round trip, and reads all history whose index is not cached. */
  private static final int PAGE_ROWS_MAX = 10_000;

  static final Refusal MOVING =
      Refusal.of(
          RefusalCode.NOT_READY,
          "rows have moved, or their history or a transaction is on its way");

  /**
   * What to list.
   *
   * @param parts if there are any, only these parts of the range are read. They are disjoint, and
   *     each lies within one partition key of this home
   * @param upTo the list has the deletions up to this time
   * @param homes no rows may have moved since this version
   * @param versionsMax how many of a row's last versions to return
   * @param wantsPast whether to list living and erased rows too, and to return all former versions
   * @param fields the fields to return of each version
   */
  public record Query(
      int tableId,
      ScanRange range,
      List<ScanRange> parts,
      HlcTimestamp upTo,
      HomesVersion homes,
      int versionsMax,
      boolean wantsPast,
      Set<String> fields) {}

  /** The listed rows with their versions, as far as history and conflict records know them. */
  public record Page(Map<StoredKey, FormerVersions.OfRow> rows, Optional<ResumeToken> next) {}

  /** Lists the next rows of this home whose content may still be read. */
  public CompletableFuture<Outcome<Page>> list(
      Query query, Optional<ResumeToken> resume, TimeLimit deadline) throws RefusedException {
    Search search = new Search(query, resume);
    return new Step<>(
            eraser
                .gateway()
                .moments()
                .await(query.upTo, search.leader, search::span)
                .thenCompose(any -> eraser.threads().run(search::read)))
        .then(page -> new Step<>(search.awaitCopies(page, deadline)))
        .future();
  }

  /** The search for one page, within one partition. */
  private final class Search {
    final Gateway gateway = eraser.gateway();
    final Routes routes = new Routes(gateway.directory());
    final Query query;
    final TableSpec table;
    final RangeLocation place;
    final List<StoredKeyRange> parts = new ArrayList<>();
    final NavigableSet<Slot> slotsOfParts = new TreeSet<>();
    final ScanSegment segment;
    final PartitionEntry partition;
    final PartitionReplica leader;

    /** Of the rows that were read and are erased already, the one that was erased last. */
    @Nullable KeyedRow lastErasure;

    Search(Query query, Optional<ResumeToken> resume) throws RefusedException {
      this.query = query;
      table = routes.table(query.tableId);
      place =
          RangePlacement.place(routes.directory(), table, query.range, gateway.localRegion())
              .orThrow();
      Layout layout = routes.ownLayout(gateway.localRegion());
      for (ScanRange part : query.parts) {
        addPart(part);
      }
      parts.sort(Comparator.comparing(StoredKeyRange::from));
      segment =
          ScanSegment.first(
              layout, place, resume.or(() -> slotsOfParts.stream().findFirst().map(this::tokenAt)));
      partition = layout.partition(segment.partition());
      leader = eraser.leaderOf(partition);
    }

    void addPart(ScanRange part) throws RefusedException {
      RangeLocation location = RangePlacement.place(routes.directory(), table, part).orThrow();
      RangeLocation.PartitionKey key =
          location
              .partitionKey()
              .filter(own -> own.home().region().equals(gateway.localRegion()))
              .orElseThrow(MOVING::asException);
      parts.add(location.keys());
      slotsOfParts.add(key.slot());
    }

    ResumeToken tokenAt(Slot slot) {
      return new ResumeToken(table.id(), query.range, slot);
    }

    /**
     * What to read in this segment, ascending: all its keys, or only those in the query's parts.
     */
    List<StoredKeyRange> ranges() {
      return parts.isEmpty()
          ? List.of(segment.keys())
          : parts.stream().map(segment.keys()::intersect).filter(keys -> !keys.isEmpty()).toList();
    }

    /**
     * Where the next segment begins; empty after the last one. If the query has parts, it skips
     * ahead to the next slot that has a part.
     */
    Optional<ResumeToken> nextSegment() {
      return segment
          .next()
          .map(slot -> parts.isEmpty() ? slot : slotsOfParts.ceiling(slot))
          .map(this::tokenAt);
    }

    /** The moments as of which the leader can read this home's rows of the table. */
    Moments.Span span() {
      return gateway
          .moments()
          .span(Moments.Rows.in(routes.directory(), table, Set.of(gateway.localRegion())), leader);
    }

    /**
     * Reads the page. It is refused if rows may have changed their homes since the query's version,
     * if the leader still copies history, or if it can't serve the time {@code upTo} yet.
     *
     * <p>The candidates are the keys with conflict records, and the keys that {@code addListed}
     * picks from the stored rows. Either search can stop at its limit, and a key beyond that point
     * must wait for the next page, or the keys in between would be skipped. So the page ends at the
     * last stored row that was read, and after {@code PAGE_ROWS_MAX} keys, which is also the limit
     * of the search for conflict records.
     */
    Page read() throws RefusedException, FormatException {
      Moments.Span span = span();
      if (routes.hasMoved(table, query.homes)
          || span.isCopying()
          || query.upTo.isAfter(span.safe())) {
        throw MOVING.asException();
      }
      try (StoreSnapshot snapshot = leader.store().snapshot()) {
        eraser.requireAllRows(routes.directory(), table, partition, leader, snapshot.metadata());
        List<StoredKeyRange> ranges = ranges();
        Set<StoredKey> withConflicts = new HashSet<>();
        ranges.forEach(
            range -> withConflicts.addAll(leader.store().conflicts().keys(range, PAGE_ROWS_MAX)));
        NavigableSet<StoredKey> keys = new TreeSet<>(withConflicts);
        Optional<StoredKey> last =
            addListed(
                Iterators.concat(Iterators.transform(ranges.iterator(), snapshot::rows)), keys);
        List<StoredKey> examined =
            last.map(end -> keys.headSet(end, true)).orElse(keys).stream()
                .limit(PAGE_ROWS_MAX)
                .toList();
        return page(
            examined,
            withConflicts,
            examined.size() == PAGE_ROWS_MAX ? Optional.of(examined.get(PAGE_ROWS_MAX - 1)) : last);
      }
    }

    /**
     * Adds the keys that may belong on the page: deletions within the window of history, or all
     * keys if the query wants the past. A row that is erased already is no such deletion, but the
     * latest erasure is noted for {@code awaitCopies}. Returns the last key that it has read, or
     * empty if it has read all.
     */
    Optional<StoredKey> addListed(Iterator<KeyedRow> rows, Set<StoredKey> keys) {
      long windowStart = query.upTo.millis() - table.attributes().history().toMillis();
      long bytes = 0;
      while (rows.hasNext()) {
        KeyedRow row = rows.next();
        Bytes record = row.row().record();
        examinedRows.increment();
        if (query.wantsPast) {
          keys.add(row.key());
        }
        if (RecordCodec.isErasure(record)) {
          if (lastErasure == null || row.row().stampedAt().isAfter(lastErasure.row().stampedAt())) {
            lastErasure = row;
          }
        } else if (RecordCodec.isTombstone(record)
            && row.row().stampedAt().millis() >= windowStart) {
          keys.add(row.key());
        }
        bytes += row.key().bytes().length() + record.length();
        if (bytes >= READ_BYTES_MAX || keys.size() >= 2 * PAGE_ROWS_MAX) {
          return Optional.of(row.key());
        }
      }
      return Optional.empty();
    }

    /**
     * Lists the examined rows that the query wants, and that have this home.
     *
     * @param withConflicts has each examined key with a conflict record
     * @param last the end of the examined keys; empty if they reach the end of the segment
     */
    Page page(List<StoredKey> examined, Set<StoredKey> withConflicts, Optional<StoredKey> last)
        throws RefusedException, FormatException {
      Set<StoredKey> own = new LinkedHashSet<>();
      for (StoredKey key : examined) {
        // Keep a key if it is no chunk, lies in the query's range, has its home in this region, and
        // is deleted, unless the query wants all rows.
        if (!key.isChunk()
            && place.contains(key)
            && routes.locate(key).home().region().equals(gateway.localRegion())
            && (query.wantsPast || isDeleted(leader, key))) {
          own.add(key);
        }
      }
      FormerVersions reader = new FormerVersions(leader, sealer, table, query.fields);
      Map<StoredKey, FormerVersions.OfRow> former =
          query.wantsPast ? reader.all(own, eraser.clock()) : reader.last(own, query.versionsMax);
      Map<StoredKey, FormerVersions.OfRow> rows = new LinkedHashMap<>();
      long bytes = 0;
      for (StoredKey key : own) {
        FormerVersions.OfRow row = requireNonNull(former.get(key));

        if (withConflicts.contains(key)) {
          reader.addLost(key, row);
        }
        rows.put(key, row);
        bytes += key.bytes().length() + row.bytes();
        if (bytes >= PAGE_BYTES_MAX) {
          return new Page(rows, Optional.of(new ResumeToken(table.id(), query.range, key)));
        }
      }
      return new Page(
          rows,
          last.map(key -> new ResumeToken(table.id(), query.range, key)).or(this::nextSegment));
    }

    /**
     * Waits until all copies have the latest erasure that the search has met. An earlier attempt
     * that failed may have left erasures that other regions still lack.
     */
    CompletableFuture<Outcome<Page>> awaitCopies(Page page, TimeLimit deadline)
        throws RefusedException {
      return lastErasure == null
          ? completedFuture(Outcome.done(page))
          : gateway
              .writes()
              .replicated()
              .await(
                  leader,
                  routes.locate(lastErasure.key()),
                  WriteConcern.EVERY_COPY,
                  lastErasure.row().version(),
                  Answers.timeToAnswer(deadline))
              .thenApply(outcome -> outcome.map(any -> page));
    }
  }

  /**
   * Erases deleted rows with their chunks, and waits until all copies have the erasures. It handles
   * only a prefix of the keys: those in the partition of the first key, up to a limit. Rows that
   * exist again are skipped.
   *
   * @return how many keys it has handled; at least one
   */
  public CompletableFuture<Outcome<Integer>> erase(int tableId, List<Key> keys, TimeLimit deadline)
      throws RefusedException {
    Routes routes = new Routes(eraser.gateway().directory());
    List<LocatedRow> rows = new ArrayList<>();
    for (Key key : keys) {
      rows.add(
          routes.locate(Placement.place(routes.directory(), routes.table(tableId), key).orThrow()));
    }
    if (!rows.get(0).home().region().equals(eraser.gateway().localRegion())) {
      throw MOVING.asException();
    }
    PartitionReplica leader = eraser.leaderOf(rows.get(0).partition());
    List<RowEraser.Trace> traces = new ArrayList<>();
    return new Step<>(eraser.threads().run(() -> addTraces(routes, leader, rows, traces)))
        .then(count ->
            new Step<>(
                    eraser.write(
                        new RowEraser.Slice(leader, traces, Optional.empty()),
                        routes.homeVersion(),
                        deadline))
                .map(any -> count))
        .future();
  }

  /**
   * Adds to {@code traces} the writes that erase the deleted rows and their chunks. Returns how
   * many of the rows it has handled.
   */
  private int addTraces(
      Routes routes, PartitionReplica leader, List<LocatedRow> rows, List<RowEraser.Trace> traces)
      throws RefusedException, FormatException {
    LocatedRow first = rows.get(0);
    int count = 0;
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      eraser.requireAllRows(
          routes.directory(), first.table(), first.partition(), leader, snapshot.metadata());
      for (LocatedRow row : rows) {
        if (traces.size() >= RowEraser.ERASURES_MAX
            || !routes.partition(row).equals(routes.partition(first))) {
          break;
        }
        StoredKey key = row.place().key();
        if (isDeleted(leader, key)) {
          // The condition fails the erasure if the row is written again meanwhile. The keys of the
          // row's chunks begin with its own key and a mark. A chunk may have only conflict records.
          traces.add(eraser.trace(row, Optional.empty(), leader, Condition.Absent.ABSENT));
          var range =
              StoredKeyRange.ofPrefix(
                  key.tableId(), row.place().slot(), KeyTuple.encodeMarked(Routes.keyOf(key)));
          Set<StoredKey> chunks = leader.store().conflicts().keys(range, PAGE_ROWS_MAX);
          snapshot.rows(range).forEachRemaining(chunk -> chunks.add(chunk.key()));
          for (StoredKey chunk : chunks) {
            traces.add(
                eraser.trace(routes.locate(chunk), Optional.empty(), leader, Condition.None.NONE));
          }
        }
        count++;
      }
    }
    return count;
  }

  /**
   * Returns those of these tables that have conflict records in a partition. It returns all of them
   * if the partition has another number of slots than the caller thinks.
   *
   * @param first a slot of the partition
   * @param slots the number of its slots, as the caller knows it
   */
  public CompletableFuture<Outcome<List<Integer>>> findConflicts(
      List<Integer> tableIds, Slot first, int slots) throws RefusedException {
    Routes routes = new Routes(eraser.gateway().directory());
    PartitionEntry partition = routes.ownLayout(eraser.gateway().localRegion()).owner(first);
    if (partition.slots().stream().mapToInt(SlotRange::size).sum() != slots) {
      return completedFuture(Outcome.done(tableIds));
    }
    PartitionReplica leader = eraser.leaderOf(partition);
    return eraser
        .threads()
        .run(() -> {
          List<Integer> found = new ArrayList<>();
          for (int id : tableIds) {
            eraser.requireAllRows(
                routes.directory(), routes.table(id), partition, leader, leader.metadata());
            if (!leader.store().conflicts().list(id, Optional.empty(), 1).isEmpty()) {
              found.add(id);
            }
          }
          return found;
        });
  }

  /**
   * Whether the row's newest version is a tombstone, or the row has conflict records and no
   * version.
   */
  private static boolean isDeleted(PartitionReplica leader, StoredKey key) {
    return leader
        .store()
        .newest(key)
        .map(row -> RecordCodec.isTombstone(row.record()))
        .orElseGet(() -> leader.store().conflicts().hasAny(key));
  }
}

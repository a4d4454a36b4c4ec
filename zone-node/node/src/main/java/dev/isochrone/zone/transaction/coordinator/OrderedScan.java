package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.primitives.Ints;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.coordinator.OrderedSource.Stored;
import dev.isochrone.zone.transaction.coordinator.OrderedSource.Written;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges of a table in the order of their primary keys. Hashing spreads the rows over all
 * partitions, so this is a merge of many sorted streams. It needs the format feature {@code
 * ORDERED_READS}. It holds nothing open, and is not thread-safe.
 *
 * <p>Each stream is an {@link OrderedSource}. A range has one source for each of its partitions in
 * each home, and one for the transaction's own writes. The sources wait in a queue, ordered by
 * their next keys, and the scan always takes a row from the first source.
 *
 * <p>When the first source has no buffered rows left, a <b>round</b> reads a page for every source
 * near the front of the queue that runs low. Each round asks for more rows than the last, up to a
 * limit. A source stands for slots and not for a partition, so a split only divides the source.
 */
public final class OrderedScan {
  private static final int ROUND_SOURCES_MAX = 256;
  private static final int ROUND_ROWS_MAX = 16_384;
  private static final int ROUND_BYTES_MAX = 4 << 20;
  private static final int GROWTH = 4;

  /**
   * What to read.
   *
   * @param ranges disjoint
   * @param skipped the number of leading key components that the order ignores. The prefix of each
   *     range must have at least so many. With 1, the ranges ('eu', ...) and ('us', ...) are merged
   *     by their second components
   * @param rowsExpected sizes the first round
   */
  public record Request(
      TableSpec table,
      List<ScanRange> ranges,
      int skipped,
      ScanDirection direction,
      int rowsExpected) {}

  /**
   * A source in the queue.
   *
   * @param position the source's next key, without the skipped components
   * @param serial breaks ties, because the queue is a set
   */
  private record Queued(Bytes position, long serial, OrderedSource source) {}

  private final Transaction transaction;
  private final Transaction.View view;
  private final Statements statements;
  private final Request request;

  /**
   * The sources by their next keys. If a row is both stored and written by the transaction, the
   * source of the write directly follows that of the stored version, so the merge sees the
   * duplicate.
   */
  private final NavigableSet<Queued> queue;

  /** The partitions that the sources read. */
  private final Set<OriginPartition> partitions = new TreeSet<>();

  /** The directory by which the sources were divided among partitions. */
  private Routes routedBy;

  private boolean hasBegun;
  private long serial;

  /** How many rows the next round asks for, from all its sources together. */
  private int roundRows;

  /**
   * The last key taken from the queue. A row that the transaction has written can come from two
   * sources, and is returned only once, with the transaction's own version.
   */
  private @Nullable StoredKey last;

  public OrderedScan(Transaction transaction, Transaction.View view, Request request) {
    this.transaction = transaction;
    this.view = view;
    this.statements = view.statements;
    this.request = request;
    this.routedBy = statements.calls().routes();
    this.roundRows = Math.max(1, Math.min(request.rowsExpected(), ROUND_ROWS_MAX));
    this.queue =
        new TreeSet<>(
            Comparator.comparing(Queued::position, request.direction().<Bytes>order())
                .thenComparingInt(each -> each.source().range().number())
                .thenComparing(each -> each.source() instanceof Written)
                .thenComparingLong(Queued::serial));
  }

  public boolean hasEnded() {
    return hasBegun && queue.isEmpty();
  }

  /**
   * Reads the next rows, as a statement of the transaction. The list can be empty although rows
   * follow. Call it again after a refusal only if that came from a leader.
   */
  public CompletableFuture<Outcome<List<Transaction.Row>>> next(TimeLimit deadline) {
    return transaction.readRanges(
        view,
        () ->
            statements
                .calls()
                .repeatUnlessAway(
                    statements.reads()::isWorthRepeating, deadline, () -> fill(deadline))
                .then(any -> statements.writes().payloads().reading(() -> Step.done(merge()))));
  }

  /**
   * Reads a round if the first source needs one. After a refusal, it can run again. Until the first
   * merge, it builds the sources anew each time. Later, it divides them again among the partitions
   * if the directory has changed. But if rows may have got other homes, it refuses, because the
   * scan could miss those rows or see them twice.
   */
  private Step<Step.Ok> fill(TimeLimit deadline) throws RefusedException {
    Routes routes = statements.calls().routes();
    TableSpec table = statements.current(request.table());
    if (!hasBegun) {
      route(sources(routes, table), routes);
    } else if (needsRound() && !routedBy.isOf(routes.directory())) {
      if (routes.hasMoved(table, routedBy.homes())) {
        throw Refusals.RANGE_MOVED.asException();
      }
      route(queue.stream().map(Queued::source).toList(), routes);
    }
    return needsRound() ? readRound(deadline) : Step.OK;
  }

  /**
   * Whether the first source has no buffered row. Its position is then only a bound of its unread
   * keys, and the next row of the scan may be among them.
   */
  private boolean needsRound() {
    return !queue.isEmpty()
        && queue.first().source() instanceof Stored first
        && first.rows().isEmpty();
  }

  /**
   * Makes the sources of all ranges: one for each home, which {@code route()} then divides among
   * the partitions, and one for the transaction's own writes. A range gets the index of its first
   * source as its number, which orders equal positions of different ranges.
   */
  private List<OrderedSource> sources(Routes routes, TableSpec table) throws RefusedException {
    List<OrderedSource> sources = new ArrayList<>();
    for (ScanRange bounds : request.ranges()) {
      RangeLocation location = RangePlacement.place(routes.directory(), table, bounds).orThrow();
      List<RegionEntry> homes =
          routes.homes(table, bounds, location, statements.gateway().localRegion());
      statements.requireResident(table, homes);
      int skippedBytes =
          request.skipped() == 0
              ? 0
              : KeyTuple.encode(bounds.prefix().orElseThrow().prefix(request.skipped())).length();
      var range = new OrderedSource.Range(sources.size(), skippedBytes, request.direction());
      // Within one partition key, all rows have the same slot. The stored order, which begins with
      // the slot, then equals the order of primary keys (by tuple), and is cheaper to read.
      StoredKeyRange keys =
          location.partitionKey().isPresent() ? location.keys() : bounds.byTuple(table.id());
      homes.forEach(home -> sources.add(Stored.of(range, home.origin(), location, keys)));
      sources.add(Written.of(range, keys, statements.writes()));
    }
    return sources;
  }

  /** Divides the sources among the partitions of this directory, and builds the queue anew. */
  private void route(List<OrderedSource> sources, Routes routes) throws RefusedException {
    List<OrderedSource> routed = new ArrayList<>();
    for (OrderedSource source : sources) {
      routed.addAll(source instanceof Stored stored ? stored.route(routes) : List.of(source));
    }
    routedBy = routes;
    queue.clear();
    routed.forEach(this::enqueue);
    partitions.clear();
    Iterables.filter(routed, Stored.class).forEach(stored -> partitions.add(stored.partition()));
  }

  private void enqueue(OrderedSource source) {
    source
        .head()
        .map(StoredKey::tuple)
        .map(tuple -> tuple.slice(source.range().skippedBytes(), tuple.length()))
        .ifPresent(position -> queue.add(new Queued(position, serial++, source)));
  }

  /**
   * Reads a page for each of the first stored sources whose buffer is less than half full. The
   * bytes of a round are divided by all sources of the queue, since each of them may come to hold a
   * page. The queue changes only once all pages have arrived, so a refused round can be repeated.
   */
  private Step<Step.Ok> readRound(TimeLimit deadline) {
    List<Queued> front =
        queue.stream()
            .filter(each -> each.source() instanceof Stored)
            .limit(ROUND_SOURCES_MAX)
            .toList();
    int rows = pageRows(front.size());
    int bytes = Math.min(TransactionLimits.ANSWER_BYTES_MAX, 1 + ROUND_BYTES_MAX / queue.size());
    List<Queued> low =
        front.stream().filter(each -> ((Stored) each.source()).isLow(rows, bytes)).toList();
    List<Stored> asked = Lists.transform(low, each -> (Stored) each.source());
    return statements
        .reads()
        .scanAll(
            partitions,
            at -> asked.stream().map(source -> scan(source, at, rows, bytes)).toList(),
            deadline)
        .then(pages -> {
          low.forEach(queue::remove);
          Streams.zip(asked.stream(), pages.stream(), Stored::with).forEach(this::enqueue);
          roundRows = Math.min(GROWTH * roundRows, ROUND_ROWS_MAX);
          return Step.OK;
        });
  }

  /**
   * The rows to ask of each source in a round: an equal share, plus a margin. Hashes spread the
   * rows, so a source rarely exceeds its share by three standard deviations.
   */
  private int pageRows(int sources) {
    double share = (double) roundRows / sources;
    return Ints.min(
        (int) (share + 3 * Math.sqrt(share)) + 3,
        roundRows,
        TransactionLimits.ROWS_PER_STATEMENT_MAX);
  }

  private RoundTrips.Request scan(Stored source, HlcTimestamp at, int rowsMax, int bytesMax) {
    var range = new Call.Range(source.unread(), routedBy.homes(), source.slots());
    Call.Moment moment = statements.reads().moment(source.partition(), at);
    return new RoundTrips.Request(
        source.partition(), new Call.Scan(range, rowsMax, moment, request.direction(), bytesMax));
  }

  /**
   * Takes rows from the queue until its first source needs a round, because an unread row could
   * then come next, or until the answer is full. Blocks if writes are spilled.
   */
  private List<Transaction.Row> merge() throws RefusedException {
    hasBegun = true;
    List<Transaction.Row> rows = new ArrayList<>();
    long bytes = 0;
    for (int left = Math.min(roundRows, TransactionLimits.ROWS_PER_STATEMENT_MAX);
        left > 0 && bytes < TransactionLimits.ANSWER_BYTES_MAX && !hasEnded() && !needsRound();
        left--) {
      OrderedSource source = Objects.requireNonNull(queue.pollFirst()).source();
      StoredKey key = source.head().orElseThrow();
      Map<StoredKey, StoredRow> found = Map.of();
      if (source instanceof Stored stored) {
        found = Map.of(key, stored.rows().get(0).row());
        enqueue(stored.advance());
      } else {
        enqueue(((Written) source).advance(statements.writes()));
      }
      // `row` prefers the transaction's own write to `found`. So the first of two equal keys
      // already gives the right version, and the second is skipped.
      if (!key.equals(last)) {
        rows.add(statements.row(key, Routes.keyOf(key), found));
        bytes += statements.sizeOf(key, found);
      }
      last = key;
    }
    // Leave out the rows that are deleted, for example by the transaction itself.
    rows.removeIf(row -> row.document().isEmpty());
    return rows;
  }
}

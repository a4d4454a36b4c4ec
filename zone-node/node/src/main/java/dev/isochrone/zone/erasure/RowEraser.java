package dev.isochrone.zone.erasure;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.store.memory.BoundedRows;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Erases the rows with a key prefix that this region writes. An erasure is a deletion that also
 * hides the row's history and removes its conflict records. So rows that are deleted already are
 * erased too, because their content may still be in history or in conflict records.
 *
 * <p>Each call erases one <b>slice</b>: a bounded number of rows of one partition that this node
 * leads, in one log entry. The result has the token for the next slice. Thread-safe; never blocks.
 */
public record RowEraser(
    Gateway gateway, LocalReplicas replicas, HybridClock clock, HistoryThreads threads) {
  /** Bounds how long a slice holds its thread. */
  private static final int READ_MAX = 10_000;

  /**
   * The number of erasures at which a slice ends. Bounds how long its log entry delays other
   * writes.
   */
  public static final int ERASURES_MAX = 500;

  /**
   * The result of a slice.
   *
   * @param rows how many of the erased rows were not deleted before
   * @param at no erased version is later
   * @param homeVersion that of the directory by which the slice was routed
   * @param next empty after the region's last slice
   */
  public record Erased(int rows, HlcTimestamp at, int homeVersion, Optional<ResumeToken> next) {}

  /**
   * A row to erase, or a <b>chunk</b>: a further stored row that holds a piece of one of the row's
   * large values.
   *
   * @param erasure the write that erases it
   * @param isLive whether it is a row that is not deleted yet; false for chunks
   */
  public record Trace(LocatedRow row, Mutation erasure, boolean isLive) {}

  /** The rows of one slice, and the token of the next slice; empty after the last slice. */
  public record Slice(PartitionReplica leader, List<Trace> traces, Optional<ResumeToken> next) {}

  /** Erases a slice, and waits until all regions that hold its rows have done the same. */
  public CompletableFuture<Outcome<Erased>> erase(
      Directory directory,
      TableSpec table,
      Key prefix,
      Optional<ResumeToken> resume,
      TimeLimit deadline) {
    int homeVersion = directory.overrides().versions().current();
    return threads
        .run(() -> read(directory, table, ScanRange.of(prefix), resume))
        .thenCompose(read ->
            read.fold(
                slice -> write(slice, homeVersion, deadline),
                refusal -> completedFuture(Outcome.refused(refusal))));
  }

  /** Writes the erasures of a slice in one log entry, and waits until all copies have them. */
  public CompletableFuture<Outcome<Erased>> write(
      Slice slice, int homeVersion, TimeLimit deadline) {
    if (slice.traces.isEmpty()) {
      return completedFuture(Outcome.done(new Erased(0, clock.now(), homeVersion, slice.next)));
    }
    int rows = (int) slice.traces.stream().filter(Trace::isLive).count();
    var write =
        new RowCommand.Write(Optional.empty(), slice.traces.stream().map(Trace::erasure).toList());
    return gateway
        .writes()
        .replicated()
        .write(slice.leader, slice.traces.get(0).row, WriteConcern.EVERY_COPY, write, deadline)
        .thenApply(written ->
            written.map(
                version -> new Erased(rows, version.stamp().at(), homeVersion, slice.next)));
  }

  /**
   * Finds the rows of the next slice. A key counts if it has a stored row, a tombstone, or only a
   * conflict record, and if its home is this region. The map {@code stored} has all three kinds in
   * key order; a key with only a conflict record has an empty value there.
   */
  private Slice read(
      Directory directory, TableSpec table, ScanRange range, Optional<ResumeToken> resume)
      throws RefusedException, FormatException {
    Region region = gateway.localRegion();
    Layout layout = directory.region(region).orElseThrow(HistoryThreads.BUSY::asException).layout();
    RangeLocation place = RangePlacement.place(directory, table, range, region).orThrow();
    ScanSegment segment = ScanSegment.first(layout, place, resume);
    PartitionEntry partition = layout.partition(segment.partition());
    PartitionReplica leader = leaderOf(partition);
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      requireAllRows(directory, table, partition, leader, snapshot.metadata());
      List<StoredKeyRange> ranges =
          Stream.concat(Stream.of(segment.keys()), chunksBeside(place, range, resume).stream())
              .filter(keys -> !keys.isEmpty())
              .toList();
      BoundedRows rows =
          new BoundedRows(
              Iterators.concat(Iterators.transform(ranges.iterator(), snapshot::rows)), READ_MAX);
      NavigableMap<StoredKey, Optional<StoredRow>> stored = new TreeMap<>();
      for (StoredKeyRange keys : ranges) {
        leader
            .store()
            .conflicts()
            .keys(keys, READ_MAX)
            .forEach(key -> stored.put(key, Optional.empty()));
      }
      rows.forEachRemaining(row -> stored.put(row.key(), Optional.of(row.row())));
      List<Trace> traces = new ArrayList<>();
      Set<StoredKey> seen = new HashSet<>();
      int examined = 0;
      for (StoredKey key : stored.keySet()) {
        // A chunk is erased together with its row. The row may have been written again since an
        // earlier slice erased it, and must not outlive its chunks. So each key brings its row's
        // key along, and `seen` drops the repetitions. A chunk whose row is outside the range is
        // skipped.
        StoredKey rowKey = key.isChunk() ? Chunks.rowOf(table, key) : key;
        for (StoredKey each :
            place.contains(rowKey) ? List.of(rowKey, key) : List.<StoredKey>of()) {
          RowPlace row =
              Placement.place(directory, table, KeyTuple.decode(each.tuple()), region).orThrow();
          if (seen.add(each) && row.home().region().equals(region)) {
            traces.add(
                trace(
                    new LocatedRow(directory, table, row, partition),
                    stored.getOrDefault(each, Optional.empty()),
                    leader,
                    Condition.None.NONE));
          }
        }
        // The first two conditions mean that a read has hit its limit, so later rows or conflict
        // records may be missing from `stored`. The third bounds the log entry.
        if (++examined == READ_MAX
            || rows.resumeAfter().equals(Optional.of(key))
            || traces.size() >= ERASURES_MAX) {
          return new Slice(leader, traces, Optional.of(new ResumeToken(table.id(), range, key)));
        }
      }
      return new Slice(
          leader, traces, segment.next().map(slot -> new ResumeToken(table.id(), range, slot)));
    }
  }

  public PartitionReplica leaderOf(PartitionEntry partition) throws RefusedException {
    return replicas
        .findLeader(partition.id())
        .orElseThrow(() -> gateway.notLeader(partition.id()).asException());
  }

  /**
   * The additional range that has the chunks of the rows' large values, if the prefix lies within
   * one partition key. Chunks are stored after all rows of their slot, so the range of the rows
   * lacks them.
   */
  private static Optional<StoredKeyRange> chunksBeside(
      RangeLocation place, ScanRange range, Optional<ResumeToken> resume) {
    Bytes prefix = KeyTuple.encodeMarked(range.prefix().orElseThrow());
    return place
        .partitionKey()
        .map(within -> StoredKeyRange.ofPrefix(place.keys().tableId(), within.slot(), prefix))
        .map(keys -> resume.map(token -> token.remaining(keys)).orElse(keys));
  }

  /**
   * Refuses unless the leader has all rows of the table that belong to it, because the erasure
   * would miss a row that is still on its way here. All of this must hold:
   *
   * <ul>
   *   <li>The leader is ready for writes, and can't be running on older disks.
   *   <li>It is taking no rows in a split or merge, and its log gives it the same slots as the
   *       directory.
   *   <li>It has the rows that a departing region or a relocation has handed to this region.
   *   <li>For each of the table's homes in this region, the rows have arrived completely and have
   *       not moved away. A multi-master table has no homes to check.
   * </ul>
   */
  public void requireAllRows(
      Directory directory,
      TableSpec table,
      PartitionEntry partition,
      PartitionReplica leader,
      PartitionMetadata state)
      throws RefusedException {
    Ownership ownership = new Ownership(gateway.localRegion(), directory, state);
    boolean hasAll =
        leader.isReadyForWrites()
            && !leader.isAdopting()
            && !leader.mayLackOwnWrites()
            && state.identity().filter(own -> own.slots().equals(partition.slots())).isPresent()
            && !DepartingHomes.mayLackRows(table, directory, leader)
            && (!table.placement().locality().isHomed()
                || TableHomes.of(directory, table).stream()
                    .filter(home -> home.region().equals(gateway.localRegion()))
                    .allMatch(home -> ownership.check(table, home).isEmpty()));
    if (!hasAll) {
      throw Refusal.later(
              RefusalCode.NOT_READY,
              "the partition is starting, or rows are moving to it; retry in a moment",
              Duration.ofMillis(100))
          .asException();
    }
  }

  /**
   * Builds the erasure of one row; refused if the row can't be written here now. The erasure of a
   * multi-master row carries the context of its stored siblings, and so replaces them all.
   */
  public Trace trace(
      LocatedRow row, Optional<StoredRow> stored, PartitionReplica leader, Condition condition)
      throws RefusedException, FormatException {
    Checks.require(gateway.writes().admission().checkAtHome(row, leader));
    StoredKey key = row.place().key();
    TableSpec.Versions versions = row.table().versions();
    var erasure =
        new Mutation(
            key,
            Optional.empty(),
            condition,
            new Mutation.RoutedBy(row.home().ruleVersion(), row.home().epoch(), row.homeVersion()),
            new RowVersion.WrittenBy(versions.schema(), versions.policy()),
            row.isHomed() || stored.isEmpty()
                ? Optional.empty()
                : Optional.of(SiblingCodec.decode(key, stored.get().record()).context()),
            Mutation.Effect.ERASURE);
    return new Trace(
        row,
        erasure,
        stored.filter(it -> !RecordCodec.isTombstone(it.record())).isPresent() && !key.isChunk());
  }
}

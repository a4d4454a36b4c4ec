package dev.isochrone.zone.transaction;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.scan.TableHomes;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/**
 * Reads the rows of a partition as of a time, on its leader. Thread-safe; never blocks.
 *
 * <p>The leader first closes that time in its log, then confirms that the rows are still its own,
 * and then waits for the prepares up to that time that write them. After these steps no version can
 * appear at or below the time, here or at a later home. So only a transaction's first read needs a
 * confirmed leader.
 */
record SnapshotReads(Homes homes, LocalReplicas replicas, Transactions.Environment environment) {
  /** An answer ends after the row that exceeds this size. */
  static final int BYTES_MAX = 2 << 20;

  /** A scan passes rows of other homes, so this bounds its time. */
  private static final int EXAMINED_MAX = 10_000;

  /** A time to read at, and the partitions that have no later acknowledged write. */
  private record Start(HlcTimestamp at, List<Integer> confirmed) {}

  Step<Reply> get(PartitionReplica leader, Call.Get get) {
    return start(leader, get.moment())
        .then(
            start ->
                prepare(leader, get.keys(), List.of(), start.at())
                    .then(
                        at -> {
                          boolean isPast = false;
                          for (StoredKey key : get.keys()) {
                            isPast |= isAfter(key, leader.store().newest(key), at);
                          }
                          Step.Start<Reply> read =
                              () ->
                                  Step.done(
                                      rows(leader, get.keys(), new Start(at, start.confirmed())));
                          return isPast ? onDiskThread(read) : read.run();
                        }));
  }

  /** The newest versions of rows that no prepare has locked. */
  Reply newest(PartitionReplica leader, List<StoredKey> keys) throws RefusedException {
    return rows(leader, keys, new Start(HlcTimestamp.MAX, List.of()));
  }

  Step<Reply> scan(PartitionReplica leader, Call.Scan scan) {
    return start(leader, scan.moment())
        .then(
            start ->
                prepare(leader, List.of(), List.of(scan.range()), start.at())
                    .then(
                        at ->
                            onDiskThread(
                                () -> {
                                  List<KeyedRow> rows = new ArrayList<>();
                                  Optional<StoredKey> cut =
                                      read(leader, scan.range(), at, scan.rowsMax(), rows);
                                  return Step.<Reply>done(
                                      new Reply.Rows(at, start.confirmed(), rows, cut));
                                })));
  }

  Step<Reply> recheck(PartitionReplica leader, Call.Recheck recheck) {
    List<StoredKey> keys = recheck.rows().stream().map(Mutation::key).toList();
    List<Call.Range> ranges = recheck.ranges().stream().map(Call.RangeRead::range).toList();
    return close(leader, recheck.at())
        .then(closed -> prepare(leader, keys, ranges, recheck.at()))
        .then(
            at ->
                onDiskThread(
                    () -> {
                      for (Mutation check : recheck.rows()) {
                        if (!Condition.on(asOf(leader, check.key(), at).map(StoredRow::version))
                            .equals(check.condition())) {
                          throw Refusals.CHANGED.asException();
                        }
                      }
                      requireUnchanged(leader, recheck.ranges(), at);
                      return Step.<Reply>done(new Reply.Done(at));
                    }));
  }

  /** Confirms that locked ranges still have the rows that were read. */
  Step<Step.Ok> validate(PartitionReplica leader, List<Call.RangeRead> locked) {
    return locked.isEmpty()
        ? Step.OK
        : onDiskThread(
            () -> {
              requireUnchanged(leader, locked, HlcTimestamp.MAX);
              return Step.OK;
            });
  }

  private Step<Start> start(PartitionReplica leader, Call.Moment moment) {
    Step<Start> start =
        moment.isFirst()
            ? Step.unless(leader.confirmLeadership(Consistency.STRONG))
                .map(any -> lastWriteOfLog(leader, moment.at()))
            : Step.done(new Start(moment.at(), List.of()));
    return start.then(found -> close(leader, found.at()).map(any -> found));
  }

  /** One confirmation holds for all partitions that share the log. */
  private Start lastWriteOfLog(PartitionReplica leader, HlcTimestamp atLeast) {
    HlcTimestamp at = atLeast.max(leader.lastChange());
    List<Integer> confirmed = new ArrayList<>();
    for (PartitionEntry partition : homes.self().region().layout().partitions()) {
      Optional<PartitionReplica> member =
          replicas
              .findLeader(partition.id())
              .filter(
                  other ->
                      other.groupId().equals(leader.groupId()) && other.checkServing().isEmpty());
      if (member.isPresent()) {
        at = at.max(member.get().lastChange()).max(member.get().lastArrival());
        confirmed.add(partition.id());
      }
    }
    return new Start(at, confirmed);
  }

  /** A promise in the leader's memory would not bind the next leader. */
  private static Step<Step.Ok> close(PartitionReplica leader, HlcTimestamp at) {
    return !at.isAfter(leader.metadata().time().closed())
        ? Step.OK
        : Participant.logged(leader.settle(new TransactionCommand.Mark(), at))
            .handle(
                any -> Step.OK,
                refusal ->
                    Step.refused(
                        refusal.kind() == RefusalKind.UNKNOWN
                            ? Refusals.OTHER_DIRECTORY
                            : refusal));
  }

  /** Makes rows readable at a closed time, or at the later time at which they arrived. */
  private Step<HlcTimestamp> prepare(
      PartitionReplica leader, List<StoredKey> keys, List<Call.Range> ranges, HlcTimestamp closed)
      throws RefusedException {
    for (StoredKey key : keys) {
      LocatedRow unused = homes.admit(key, leader);
    }
    for (Call.Range range : ranges) {
      Routes unused = homes.admit(range, leader);
    }
    HlcTimestamp at = closed.max(leader.lastArrival());
    OpenTransactions open = leader.transactions();
    List<OpenTransactions.Prepared> writers =
        Stream.concat(
                keys.stream().map(open::writing),
                ranges.stream().map(range -> open.writing(range.keys())))
            .flatMap(List::stream)
            .filter(writer -> !writer.at().isAfter(at))
            .toList();
    return Step.unless(leader.awaitDecided(writers)).map(any -> at);
  }

  private Reply.Rows rows(PartitionReplica leader, List<StoredKey> keys, Start start)
      throws RefusedException {
    Routes routes = homes.routes();
    List<KeyedRow> rows = new ArrayList<>(keys.size());
    long bytes = 0;
    for (StoredKey key : keys) {
      if (bytes > BYTES_MAX) {
        throw Reads.TOO_MUCH.asException();
      }
      Optional<StoredRow> row = asOf(leader, key, start.at());
      row.ifPresent(found -> rows.add(new KeyedRow(key, found)));
      bytes += row.map(found -> sizeOf(key, found)).orElse(0);
    }
    Step.require(homes.checkFence(routes));
    return new Reply.Rows(start.at(), start.confirmed(), rows, Optional.empty());
  }

  private static Optional<StoredRow> asOf(PartitionReplica leader, StoredKey key, HlcTimestamp at)
      throws RefusedException {
    Optional<StoredRow> row =
        leader.store().history().asOf(key, leader.store().newest(key), at).orThrow();
    Step.require(OwnSlots.check(leader.metadata(), key));
    return row;
  }

  private static boolean isAfter(StoredKey key, Optional<StoredRow> row, HlcTimestamp at)
      throws RefusedException {
    return row.isPresent()
        && row.get().version().stamp().at().isAfter(at)
        && Reads.decode(key, row.get()).time().isAfter(at);
  }

  /**
   * Adds the first rows of a range to a list. Returns the last key that it read, if others follow.
   */
  private Optional<StoredKey> read(
      PartitionReplica leader, Call.Range range, HlcTimestamp at, int rowsMax, List<KeyedRow> rows)
      throws RefusedException {
    Routes routes = homes.admit(range, leader);
    boolean hasOtherHomes =
        TableHomes.of(routes.directory(), routes.table(range.keys().tableId())).size() > 1;
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      Step.require(OwnSlots.check(snapshot.metadata(), range.keys()));
      Iterator<KeyedRow> stored = snapshot.rows(range.keys());
      Optional<StoredKey> last = Optional.empty();
      long bytes = 0;
      for (int examined = 0, live = 0;
          stored.hasNext() && examined < EXAMINED_MAX && live < rowsMax && bytes < BYTES_MAX;
          examined++) {
        KeyedRow newest = stored.next();
        StoredKey key = newest.key();
        last = Optional.of(key);
        Optional<StoredRow> row =
            hasOtherHomes
                    && !routes.locate(key).home().region().equals(homes.gateway().localRegion())
                ? Optional.empty()
                : leader.store().history().asOf(key, Optional.of(newest.row()), at).orThrow();
        if (row.isPresent()) {
          rows.add(new KeyedRow(key, row.get()));
          live += RecordCodec.isTombstone(row.get().record()) ? 0 : 1;
          bytes += sizeOf(key, row.get());
        }
      }
      Step.require(homes.checkFence(routes));
      return stored.hasNext() ? last : Optional.empty();
    }
  }

  private void requireUnchanged(
      PartitionReplica leader, List<Call.RangeRead> reads, HlcTimestamp at)
      throws RefusedException {
    for (Call.RangeRead read : reads) {
      Digest digest = Digest.ZERO;
      Optional<Call.Range> rest = Optional.of(read.range());
      while (rest.isPresent()) {
        List<KeyedRow> rows = new ArrayList<>();
        Call.Range range = rest.get();
        rest =
            read(leader, range, at, Integer.MAX_VALUE, rows)
                .map(last -> new Call.Range(range.keys().after(last), range.homes()));
        digest = digest.plus(Reads.digest(rows));
      }
      if (!digest.equals(read.digest())) {
        throw Refusals.CHANGED.asException();
      }
    }
  }

  private static int sizeOf(StoredKey key, StoredRow row) {
    return key.bytes().length() + row.record().length();
  }

  private <T> Step<T> onDiskThread(Step.Start<T> read) {
    try {
      return new Step<>(
          CompletableFuture.supplyAsync(() -> Step.run(read), environment.disk())
              .thenCompose(Step::future));
    } catch (RejectedExecutionException e) {
      return Step.refused(
          Refusal.later(
              RefusalCode.OVERLOADED,
              "too many reads of transactions wait for the disk",
              Duration.ofMillis(50)));
    }
  }
}

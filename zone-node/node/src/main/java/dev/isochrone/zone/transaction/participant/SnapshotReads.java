package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.state.RowArrivals;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.RowDigests;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Reads the rows of a partition as of a transaction's snapshot, on its leader. Thread-safe; blocks
 * only a {@link WaitingThread}, a thread that would otherwise just wait for this request.
 *
 * <p>Before it reads, the leader makes sure that no version can still appear at or below that time,
 * here or at a later home ({@code open}):
 *
 * <ol>
 *   <li>For a transaction's first read, it confirms that it leads, and raises the time to its log's
 *       last write. Later reads need no such confirmation.
 *   <li>It closes the time in its log.
 *   <li>It checks that the rows are still its own.
 *   <li>It waits for the prepares up to that time that write the rows.
 * </ol>
 *
 * <p>The leader may read at a later time than it was asked for: if the rows came here later, if
 * history does not reach back, or if the time falls into a cut or patch. The reply names the time,
 * and the coordinator then moves its snapshot.
 *
 * <p>A staged commit writes its patch row by row, but all of it must appear at one moment, its
 * <b>publication</b>. Before that, the commit <b>seals</b> the table, which stops strong reads. A
 * range <b>by tuple</b> is ordered by primary key across slots; other ranges are ordered by slot.
 */
public record SnapshotReads(
    Homes homes, LocalReplicas replicas, TransactionEnvironment environment) {

  /** More rows are read on a disk thread, because the apply thread may be the caller. */
  private static final int KEYS_AT_ONCE_MAX = 16;

  private static final int SHORT_SCAN_ROWS_MAX = 256;

  /** The most keys that one page of a scan examines, including skipped rows of other homes. */
  private static final int EXAMINED_MAX = 10_000;

  /**
   * A time to read at.
   *
   * @param floor the earliest time as of which the leader can tell that the rows were the same
   * @param confirmed the partitions whose acknowledged writes the time covers
   */
  public record View(HlcTimestamp at, HlcTimestamp floor, Confirmed confirmed) {

    Reply.Rows reply(List<KeyedRow> rows) {
      return reply(new Page(rows, Optional.empty(), HlcTimestamp.MIN));
    }

    /**
     * The reply for a page. It says since when the rows were as they are at {@code at}: since the
     * latest of the floor, the versions of the rows, and the deletions that the page leaves out.
     */
    Reply.Rows reply(Page page) {
      HlcTimestamp since = floor.max(page.lastDeletion());
      for (KeyedRow each : page.rows()) {
        since = since.max(each.row().time());
      }
      return new Reply.Rows(at, since, confirmed, page.rows(), page.cutAfter());
    }
  }

  /**
   * The first rows of a range.
   *
   * @param cutAfter the last key that was read, if others follow; unrelated to the cut of a
   *     failover
   * @param lastDeletion a time at or after those of the tombstones that the page leaves out
   */
  record Page(List<KeyedRow> rows, Optional<StoredKey> cutAfter, HlcTimestamp lastDeletion) {}

  /** Reads ranges through cursors. */
  @FunctionalInterface
  public interface RangeReader<T> {
    T read(RowCursor.Source source, RowCursor.Filter atHome) throws RefusedException;
  }

  public Step<Reply> get(PartitionReplica leader, Call.Get get) {
    return open(leader, get.moment(), get.keys(), List.of())
        .then(view -> get(leader, get.keys(), view));
  }

  /** Reads the newest versions of rows. The caller has waited for the prepares that write them. */
  Step<Reply> newest(PartitionReplica leader, List<StoredKey> keys) throws RefusedException {
    HlcTimestamp floor = HlcTimestamp.MIN;
    for (int id : keys.stream().map(StoredKey::tableId).distinct().toList()) {
      floor = floor.max(visibility(leader, id).lastPatchUpTo(HlcTimestamp.MAX));
    }
    return get(leader, keys, new View(HlcTimestamp.MAX, floor, Confirmed.NONE));
  }

  public Step<Reply> scan(PartitionReplica leader, Call.Scan scan) {
    return open(leader, scan.moment(), List.of(), List.of(scan.range()))
        .then(view ->
            (scan.rowsMax() <= SHORT_SCAN_ROWS_MAX && WaitingThread.admitRead())
                ? answer(leader, scan, view)
                : onDiskThread(() -> answer(leader, scan, view)));
  }

  /**
   * Confirms that a transaction's earlier reads would find the same at a later time, so that its
   * snapshot can move there. Refuses if a row or range has changed.
   */
  Step<Reply> recheck(PartitionReplica leader, Call.Recheck recheck) {
    List<StoredKey> keys = recheck.rows().stream().map(Mutation::key).toList();
    List<Call.Range> ranges = recheck.ranges().stream().map(Call.RangeRead::range).toList();
    return open(leader, new Call.Moment(recheck.at(), Covers.PARTITION), keys, ranges)
        .then(view -> onDiskThread(() -> compare(leader, recheck, view.at())));
  }

  /** Confirms that locked ranges still have the rows that were read. */
  Step<?> validate(PartitionReplica leader, List<Call.RangeRead> locked) {
    Call.Recheck newest = new Call.Recheck(List.of(), locked, HlcTimestamp.MAX);
    return locked.isEmpty() ? Step.OK : onDiskThread(() -> compare(leader, newest, newest.at()));
  }

  /** Makes rows and ranges readable at a moment. */
  public Step<View> open(
      PartitionReplica leader, Call.Moment moment, List<StoredKey> keys, List<Call.Range> ranges) {
    Step<View> first =
        moment.isFirst()
            ? Step.unless(WaitingThread.resume(leader.confirmLeadership(moment.confirmation())))
                .map(any -> lastWriteOfLog(leader, moment.at()))
            : Step.done(new View(moment.at(), HlcTimestamp.MIN, Confirmed.NONE));
    return first.then(view ->
        close(leader, view.at())
            .then(any -> awaitReadable(leader, view, moment.covers(), keys, ranges)));
  }

  /**
   * A time that covers the acknowledged writes of all partitions that share the leader's log,
   * because one confirmation of the leader holds for all of them.
   */
  private View lastWriteOfLog(PartitionReplica leader, HlcTimestamp atLeast) {
    // The time must also cover the last step of any staged commit or load, such as a seal or
    // publication.
    HlcTimestamp at =
        atLeast
            .max(leader.lastChange())
            .max(homes.gateway().moments().lastStep(homes.gateway().directory()));
    List<Integer> confirmed = new ArrayList<>();
    List<SlotRange> slots = new ArrayList<>();
    for (PartitionEntry partition : homes.self().region().layout().partitions()) {
      Optional<PartitionReplica> member =
          replicas
              .findLeader(partition.id())
              .filter(other ->
                  other.groupId().equals(leader.groupId())
                      && other.checkServing().isEmpty()
                      && !other.isAdopting());
      if (member.isPresent()) {
        // Read the slots before the times, so that the time covers the arrival of these slots.
        member.get().metadata().identity().ifPresent(own -> slots.addAll(own.slots()));
        at = at.max(member.get().lastChange()).max(member.get().arrivals().latest());
        confirmed.add(partition.id());
      }
    }
    boolean namesSlots = FormatFeature.LOCK_MODES.isOn(environment.formatLevel());
    return new View(at, HlcTimestamp.MIN, new Confirmed(confirmed, namesSlots ? slots : List.of()));
  }

  /**
   * Closes a time by a log entry, unless it is closed already. A promise in the leader's memory
   * would not bind the next leader.
   */
  private Step<Step.Ok> close(PartitionReplica leader, HlcTimestamp at) {
    return isClosed(leader, at) ? Step.OK : mark(leader, at);
  }

  boolean isClosed(PartitionReplica replica, HlcTimestamp at) {
    return !at.isAfter(replica.metadata().time().closed()) || isClosedInLog(replica, at);
  }

  /**
   * Whether an entry of another partition in the same log has closed the time for this one, too.
   */
  private boolean isClosedInLog(PartitionReplica leader, HlcTimestamp at) {
    return FormatFeature.LOG_TIMES.isOn(environment.formatLevel())
        && Iterables.any(
            homes.self().region().layout().partitions(),
            partition ->
                replicas
                    .find(partition.id())
                    .filter(each -> leader.isClosedBy(each, at))
                    .isPresent());
  }

  /** Logs a command without effect, after this time and all queued commands. */
  static Step<Step.Ok> mark(PartitionReplica leader, HlcTimestamp at) {
    // The mark has no effect, so an unknown outcome does no harm. It becomes a refusal that tells
    // the caller to try again shortly.
    return Participant.logged(leader.log(new TransactionCommand.Mark(), at))
        .handle(
            any -> Step.OK,
            refusal ->
                Step.refused(
                    refusal.kind() == RefusalKind.UNKNOWN ? Refusals.OTHER_DIRECTORY : refusal));
  }

  /**
   * Admits the rows, raises the closed time where the leader can't answer for it, and waits for the
   * prepares up to the resulting time. The time rises in these steps:
   *
   * <ol>
   *   <li>It rises to the arrival of each table's rows at this replica.
   *   <li>It rises to the floor: the beginning of the tables' history, or the end of a cut that it
   *       falls into. The floor is at most the log's closed time, so that this step needs no
   *       further log entry.
   *   <li>If the time falls into a patch and can't be served there, it rises to the patch's
   *       publication. That time may not be closed yet, so this method closes it, and begins again.
   * </ol>
   *
   * <p>The floor that it returns also covers the last published patch, because a patch changes rows
   * at its publication, and not at the times of its versions.
   */
  private Step<View> awaitReadable(
      PartitionReplica leader,
      View closed,
      Covers covers,
      List<StoredKey> keys,
      List<Call.Range> ranges)
      throws RefusedException {
    Set<Integer> tables = new HashSet<>();
    for (StoredKey key : keys) {
      tables.add(homes.admit(key, leader).table().id());
    }
    for (Call.Range range : ranges) {
      var _ = homes.admit(range, leader);
      tables.add(range.keys().tableId());
    }
    HlcTimestamp at = closed.at();
    HlcTimestamp floor = afterCuts(at);
    for (int table : tables) {
      at = afterArrival(leader.arrivals(), table, at, covers);
      floor = floor.max(floor(leader, table, at));
    }
    floor = floor.min(leader.metadata().time().closed());
    at = at.max(floor);
    for (int table : tables) {
      Visibility visibility = visibility(leader, table);
      HlcTimestamp readable = afterPatch(leader, visibility, at);
      if (readable.isAfter(at)) {
        View later = new View(readable, readable, closed.confirmed());
        return close(leader, readable)
            .then(any -> awaitReadable(leader, later, covers, keys, ranges));
      }
      floor = floor.max(visibility.lastPatchUpTo(at));
    }
    View view = new View(at, floor, closed.confirmed());
    OpenTransactions open = leader.transactions();
    List<OpenTransactions.Prepared> writers = new ArrayList<>();
    keys.forEach(key -> writers.addAll(open.writing(key)));
    ranges.forEach(range -> writers.addAll(open.writing(range.keys())));
    writers.removeIf(writer -> writer.at().isAfter(view.at()));
    return Step.unless(leader.awaitDecided(writers)).map(any -> view);
  }

  /**
   * The floor for a read at this closed time, as in {@code View}. Empty if {@link #awaitReadable}
   * would raise that time.
   */
  Optional<HlcTimestamp> findFloor(PartitionReplica replica, int table, HlcTimestamp at)
      throws RefusedException {
    Visibility visibility = visibility(replica, table);
    HlcTimestamp floor =
        afterCuts(at).max(floor(replica, table, at)).max(visibility.lastPatchUpTo(at));
    return floor.isAfter(at)
            || afterArrival(replica.arrivals(), table, at, Covers.PARTITION).isAfter(at)
            || afterPatch(replica, visibility, at).isAfter(at)
        ? Optional.empty()
        : Optional.of(floor);
  }

  private Visibility visibility(PartitionReplica leader, int tableId) throws RefusedException {
    TableSpec table = homes.routes().table(tableId);
    Checks.require(Moments.checkPatchHidden(table, leader));
    return new Visibility(table);
  }

  /**
   * Raises a time that lies between the start of a patch and its publication to the publication, in
   * two cases:
   *
   * <ul>
   *   <li>History begins after the patch did, and so may lack the rows from before the patch.
   *   <li>The time is after the seal. A leader may have named such a time after the commit was
   *       acknowledged, so the read must not return the old rows.
   * </ul>
   *
   * <p>Any other time is only raised to the earliest one that can still be read, after the patches
   * that the directory has forgotten.
   */
  private static HlcTimestamp afterPatch(
      PartitionReplica leader, Visibility visibility, HlcTimestamp at) {
    return visibility
        .spanAround(at)
        .filter(span ->
            at.isAfter(span.sealedAt())
                || leader.store().history().floor(visibility.table().id()).isAfter(span.from()))
        .map(LoadState.Span::to)
        .orElse(at.max(visibility.floor()));
  }

  /** By the id of a table, the time as of which the store has its rows of a moment. */
  IntFunction<ReadTime> storedAt(HlcTimestamp moment) {
    return id ->
        homes
            .gateway()
            .directory()
            .table(id)
            .map(table -> new Visibility(table).storedAt(moment))
            .orElse(ReadTime.of(moment));
  }

  /**
   * Raises a time to the arrival of the table's rows at this replica, by a move, split or merge.
   * Their former leader may have acknowledged writes up to then. Each of the three times covers
   * more:
   *
   * <ul>
   *   <li>{@code ofDepartures} covers the rows of regions that have left. It suffices for a time
   *       that already covers the whole region's writes, wherever in the region they were.
   *   <li>{@code ofSlots} also covers splits, merges, and the rows that the replica had at its
   *       start.
   *   <li>{@code ofMoves} also covers the moves of homes. It is needed if the table's rows have
   *       ever moved.
   * </ul>
   */
  private HlcTimestamp afterArrival(RowArrivals arrivals, int table, HlcTimestamp at, Covers covers)
      throws RefusedException {
    if (!arrivals.latest().isAfter(at)) {
      return at;
    }
    Routes routes = homes.routes();
    if (routes.hasMoves(table)) {
      return at.max(arrivals.ofMoves(routes.lastMove(routes.table(table))));
    }
    return at.max(covers == Covers.REGION ? arrivals.ofDepartures() : arrivals.ofSlots());
  }

  /**
   * The time back to which a table's history reaches. While the history of newly arrived slots is
   * being copied, it refuses an earlier snapshot for now, so that the snapshot need not move.
   */
  private static HlcTimestamp floor(PartitionReplica leader, int table, HlcTimestamp at)
      throws RefusedException {
    RowHistory history = leader.store().history();
    if (leader.arrivals().ofSlots().isAfter(at) && history.isCopying(table)) {
      throw RowHistory.COPYING.asException();
    }
    return history.floor(table);
  }

  /**
   * The end of the last cut that this time falls into; MIN if there is none. A snapshot between a
   * cut and its end could mix what the failed region had with what its heirs have.
   */
  private HlcTimestamp afterCuts(HlcTimestamp at) {
    HlcTimestamp end = HlcTimestamp.MIN;
    for (Cut cut : homes.routes().versions().cuts()) {
      end = cut.hides(at) ? end.max(cut.endedAt().orElse(end)) : end;
    }
    return end;
  }

  /**
   * Reads rows as of a view. Most rows have not changed since the snapshot, so it first tries their
   * newest versions on this thread, if it may. Otherwise a disk thread reads them from history.
   */
  private Step<Reply> get(PartitionReplica leader, List<StoredKey> keys, View view)
      throws RefusedException {
    IntFunction<ReadTime> times = storedAt(view.at());
    if (keys.size() <= KEYS_AT_ONCE_MAX
        && (WaitingThread.admitRead() || keys.stream().noneMatch(leader.store()::needsDisk))) {
      List<KeyedRow> newest = rows(leader, keys, table -> ReadTime.NEWEST);
      if (newest.stream()
          .noneMatch(
              each -> each.row().time().isAfter(times.apply(each.key().tableId()).earliest()))) {
        return Step.done(view.reply(newest));
      }
    }
    return onDiskThread(() -> Step.done(view.reply(rows(leader, keys, times))));
  }

  List<KeyedRow> rows(PartitionReplica leader, List<StoredKey> keys, IntFunction<ReadTime> times)
      throws RefusedException {
    Routes routes = homes.routes();
    List<KeyedRow> rows = new ArrayList<>(keys.size());
    long bytes = 0;
    for (StoredKey key : keys) {
      if (bytes > TransactionLimits.ANSWER_BYTES_MAX) {
        throw Refusals.TOO_MUCH.asException();
      }
      Optional<StoredRow> row = asOf(leader, key, times);
      row.ifPresent(found -> rows.add(new KeyedRow(key, found)));
      bytes += row.map(found -> sizeOf(key, found)).orElse(0);
    }
    Checks.require(homes.checkFence(routes));
    return rows;
  }

  private Step<Reply> answer(PartitionReplica leader, Call.Scan scan, View view)
      throws RefusedException {
    Page page = page(leader, scan, view.at());
    return Step.done(view.reply(page));
  }

  private Step<Reply> compare(PartitionReplica leader, Call.Recheck recheck, HlcTimestamp at)
      throws RefusedException {
    for (Mutation check : recheck.rows()) {
      Optional<StoredRow> row = asOf(leader, check.key(), storedAt(at));
      // A presence check only needs the row to exist. Any other check needs the version that was
      // read.
      boolean holds =
          check.effect() == Mutation.Effect.PRESENCE_CHECK
              ? row.filter(found -> !RecordCodec.isTombstone(found.record())).isPresent()
              : Condition.on(row.map(StoredRow::version)).equals(check.condition());
      if (!holds) {
        throw Refusals.CHANGED.asException();
      }
    }
    for (Call.RangeRead read : recheck.ranges()) {
      if (!digest(leader, read.range(), at).equals(read.digest())) {
        throw Refusals.CHANGED.asException();
      }
    }
    return Step.done(new Reply.Done(at));
  }

  private static Optional<StoredRow> asOf(
      PartitionReplica leader, StoredKey key, IntFunction<ReadTime> times) throws RefusedException {
    try {
      Optional<StoredRow> row =
          leader
              .store()
              .history()
              .asOf(key, leader.store().newest(key), times.apply(key.tableId()))
              .orThrow();
      Checks.require(OwnSlots.check(leader.metadata(), key));
      return row;
    } catch (RefusedException e) {
      throw forTransaction(e);
    }
  }

  /** A new transaction has a later snapshot, so missing history is only a conflict. */
  private static RefusedException forTransaction(RefusedException e) {
    return e.refusal().code() == RefusalCode.HISTORY_GONE
        ? Refusals.SNAPSHOT_TOO_OLD.asException()
        : e;
  }

  /** Reads ranges of one table from one snapshot, if they are still the leader's. Blocks. */
  public <T> T read(
      PartitionReplica leader, List<Call.Range> ranges, HlcTimestamp at, RangeReader<T> reader)
      throws RefusedException {
    Routes routes = homes.admit(ranges.get(0), leader);
    RowCursor.Filter atHome =
        HomeFilter.of(
            routes, ranges.get(0).keys().tableId(), Set.of(homes.gateway().localRegion()));
    try (StoreSnapshot snapshot = leader.store().snapshot()) {
      for (Call.Range range : ranges) {
        Checks.require(
            range.keys().isByTuple()
                ? OwnSlots.check(snapshot.metadata(), range.slots())
                : OwnSlots.check(snapshot.metadata(), range.keys()));
      }
      boolean showsTombstones =
          !FormatFeature.RANGES_WITHOUT_TOMBSTONES.isOn(environment.formatLevel());
      T result =
          reader.read(
              new RowCursor.Source(
                  snapshot, leader.store().history(), storedAt(at), showsTombstones),
              atHome);
      Checks.require(homes.checkFence(routes));
      return result;
    } catch (RefusedException e) {
      throw forTransaction(e);
    }
  }

  private Page page(PartitionReplica leader, Call.Scan scan, HlcTimestamp at)
      throws RefusedException {
    Call.Range range = scan.range();
    RangeReader<Page> reader =
        (source, atHome) ->
            page(
                new RowCursor(source, range.keys(), scan.direction(), inSlots(range, atHome)),
                scan);
    return read(leader, List.of(range), at, reader);
  }

  /**
   * Limits a range by tuple to its slots, because a store can have rows that it has given away, or
   * does not serve yet.
   */
  private static RowCursor.Filter inSlots(Call.Range range, RowCursor.Filter atHome) {
    return range.keys().isByTuple()
        ? key -> range.slots().contains(key.slot().orElseThrow()) && atHome.test(key)
        : atHome;
  }

  /**
   * How many keys a page may examine. A scan by tuple gets few: the rows that it skips come from
   * other leaders, and those may be all that the caller needs.
   */
  private static long examinedMax(Call.Scan scan) {
    return scan.range().keys().isByTuple()
        ? Math.min(EXAMINED_MAX, 64 + 4L * scan.rowsMax())
        : EXAMINED_MAX;
  }

  static Page page(RowCursor cursor, Call.Scan scan) throws RefusedException {
    List<KeyedRow> rows = new ArrayList<>();
    long bytes = 0;
    for (int examined = 0, live = 0;
        cursor.hasKey()
            && examined < examinedMax(scan)
            && live < scan.rowsMax()
            && bytes < scan.bytesMax();
        examined++) {
      KeyedRow found = cursor.row();
      cursor.advance();
      if (found != null) {
        rows.add(new KeyedRow(found.key(), found.row().detached()));
        live += RecordCodec.isTombstone(found.row().record()) ? 0 : 1;
        bytes += sizeOf(found.key(), found.row());
      }
    }
    return new Page(
        rows, cursor.hasKey() ? cursor.last() : Optional.empty(), cursor.passed().latest());
  }

  private Digest digest(PartitionReplica leader, Call.Range whole, HlcTimestamp at)
      throws RefusedException {
    Digest digest = Digest.ZERO;
    Optional<StoredKeyRange> rest = Optional.of(whole.keys());
    while (rest.isPresent()) {
      var scan =
          new Call.Scan(
              whole.withKeys(rest.get()), Integer.MAX_VALUE, new Call.Moment(at, Covers.PARTITION));
      Page page = page(leader, scan, at);
      rest = page.cutAfter().map(whole.keys()::after);
      digest = digest.plus(RowDigests.of(page.rows()));
    }
    return digest;
  }

  private static int sizeOf(StoredKey key, StoredRow row) {
    return key.bytes().length() + row.record().length();
  }

  private <T> Step<T> onDiskThread(Step.Start<T> read) {
    return Step.on(environment.disk(), read);
  }
}

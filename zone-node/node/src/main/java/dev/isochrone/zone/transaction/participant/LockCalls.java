package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowEvents;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import dev.isochrone.zone.transaction.protocol.NamedLocks;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import dev.isochrone.zone.write.LockQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the calls for row locks on the leaders of this node. Thread-safe; blocks only a {@code
 * WaitingThread}, a thread that would otherwise just wait for the request.
 *
 * <p>A request passes these steps: it looks for the stored locks of a large transaction, waits
 * until a new leader has collected the earlier locks ({@link LockRecovery}), takes its locks in the
 * {@link LockQueue}, waits for prepares of the rows, and then reads their newest versions.
 *
 * <p>A request's <b>patience</b> is how long the leader waits for a locked row before it answers
 * {@code Waiting}. With zero patience it leaves the locked rows out, and lists them as skipped. The
 * modes are PostgreSQL's, plus three: NONE takes no lock, and only waits for the row's writer.
 * WRITE is for an insert, or an update that keeps all unique columns. KEY_WRITE is for a deletion,
 * or any other update.
 *
 * <p>The class also makes the checks of commits that concern locks. Here a <b>fence</b> belongs to
 * table locks: if such a lock was granted without the consent of a silent node, the lock has
 * <b>skipped</b> that node, and a fence refuses that node's writes to the table.
 */
record LockCalls(
    Homes homes,
    LockQueue locks,
    LockRecovery recovery,
    SnapshotReads reads,
    TransactionEnvironment environment) {
  private static final Duration PATIENCE_WITHOUT_MODES = Duration.ofMillis(250);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Refusal HELD =
      Refusals.conflict("another transaction has locked a row that this one writes");

  /** Serves the call of releases before {@code LOCK_MODES}, as a request for the mode WRITE. */
  Step<Reply> lock(PartitionReplica leader, Call.Lock call, TimeLimit deadline)
      throws RefusedException {
    var write =
        new Call.Acquire(
            call.id(),
            call.keys(),
            RowLockMode.WRITE,
            PATIENCE_WITHOUT_MODES,
            /* skipsAbsent= */ false,
            /* needsLeader= */ false);
    return acquire(leader, write, deadline)
        .map(reply -> reply instanceof Reply.Locked locked ? locked.rows() : reply);
  }

  /**
   * Locks rows, and answers with their newest versions, or with {@code Waiting}. It first searches
   * the disk for stored locks, if the rows can have any. If a row has one, a request with patience
   * is told to wait for its holder, and a request without patience skips the row.
   */
  Step<Reply> acquire(PartitionReplica leader, Call.Acquire call, TimeLimit deadline)
      throws RefusedException {
    for (StoredKey key : call.keys()) {
      TableSpec table = homes.admit(key, leader).table();
      // While a decided patch is being written, it may change the row, and the patch's gateway may
      // have lost its locks. So the request is refused, unless the table stays open to transactions
      // and is not sealed yet. Only KEY_SHARE is granted without this check.
      if (call.mode() != RowLockMode.KEY_SHARE && table.patchedSince().isPresent()) {
        Checks.require(table.checkWritableByTransaction());
      }
    }
    StoredLockSearch search = new StoredLockSearch(homes.routes(), call);
    if (search.isEmpty()) {
      return acquire(leader, call, List.of(), deadline);
    }
    return Step.on(environment.disk(), () -> Step.done(search.findHeld(leader)))
        .then(held ->
            held.isEmpty() || call.patience().isZero()
                ? acquire(leader, call, held, deadline)
                : waitingFor(search.holderOf(held.get(0))));
  }

  /**
   * Answers {@code Waiting} after a short pause, and the caller then asks again. No queue could
   * tell when this kind of obstacle has gone.
   */
  private Step<Reply> waitingFor(TransactionId holder) {
    Reply waiting = new Reply.Waiting(List.of(holder));
    return new Step<>(environment.after(PAUSE).thenApply(any -> Outcome.done(waiting)));
  }

  /**
   * Takes the locks in memory, and then reads the rows.
   *
   * @param stored the rows that a large transaction holds by stored locks; they are skipped
   */
  private Step<Reply> acquire(
      PartitionReplica leader, Call.Acquire call, List<StoredKey> stored, TimeLimit deadline) {
    // If there is no memory for further locks, wait for the owner that uses the most.
    Optional<TransactionId> largest = locks.reserve(call.id(), call.keys());
    if (largest.isPresent()) {
      return waitingFor(largest.get());
    }
    // After a wait for the earlier locks, the request starts again from the top, with the admission
    // of its rows and the search for stored locks.
    Step<Step.Ok> recovered = recovery.await(leader);
    if (!recovered.future().isDone()) {
      return recovered.then(any -> acquire(leader, call, deadline));
    } else if (call.patience().isZero()) {
      List<StoredKey> rest = new ArrayList<>(call.keys());
      rest.removeAll(Set.copyOf(stored));
      List<StoredKey> skipped = new ArrayList<>(stored);
      skipped.addAll(locks.acquireFree(call.id(), rest, call.mode()));
      return read(leader, call, skipped);
    }
    Optional<LockQueue.Turn> turn = locks.acquire(call.id(), call.keys(), call.mode());
    // The caller does not want to wait for a row that may be absent. So leave the queue, and take
    // only the free rows.
    if (turn.isPresent() && call.skipsAbsent() && !isKnownPresent(leader, turn.get().key())) {
      locks.leave(call.id(), call.keys());
      return read(leader, call, locks.acquireFree(call.id(), call.keys(), call.mode()));
    }
    return turn.isPresent()
        ? await(leader, call, turn.get(), deadline)
        : read(leader, call, List.of());
  }

  /** Whether the row exists, as far as the leader can tell without reading the disk. */
  private static boolean isKnownPresent(PartitionReplica leader, StoredKey key) {
    return !leader.store().needsDisk(key)
        && leader
            .store()
            .newest(key)
            .filter(row -> !RecordCodec.isTombstone(row.record()))
            .isPresent();
  }

  /**
   * Waits for a row's turn, and then tries the request again. Answers with the holders if the
   * patience runs out first.
   */
  private Step<Reply> await(
      PartitionReplica leader, Call.Acquire call, LockQueue.Turn turn, TimeLimit deadline) {
    Duration wait = Comparators.min(call.patience(), deadline.remaining().dividedBy(2));
    CompletableFuture<?> timeout = environment.after(wait);
    CompletableFuture<Outcome<Boolean>> isGranted =
        turn.isGranted().applyToEither(timeout.thenApply(any -> false), Outcome::done);
    return new Step<>(isGranted)
        .always(() -> timeout.complete(null))
        .then(yes ->
            yes
                ? acquire(leader, call, deadline)
                : Step.done(new Reply.Waiting(locks.holders(call.id(), turn.key(), call.mode()))));
  }

  /**
   * Waits for the prepares that conflict with the granted mode, and then reads the rows. Every mode
   * waits for a prepare that writes the row. WRITE also waits for prepares that have checked the
   * row, or have locked a range with it. KEY_WRITE also waits for those that have only checked that
   * its key exists, as the insert of a child does.
   */
  private Step<Reply> read(PartitionReplica leader, Call.Acquire call, List<StoredKey> skipped) {
    OpenTransactions open = leader.transactions();
    List<OpenTransactions.Prepared> prepares = new ArrayList<>();
    // Don't wait for the prepares of skipped rows, except with the mode NONE: that caller may have
    // seen other rows of the holder's commit.
    Set<StoredKey> others =
        call.mode() == RowLockMode.NONE || skipped.isEmpty() ? Set.of() : Set.copyOf(skipped);
    for (StoredKey key : call.keys()) {
      if (others.contains(key)) {
        continue;
      }
      // The commit will call checkUnchecked. From now on, the checks of other rows don't count
      // there as checks of this one.
      if (call.mode() == RowLockMode.KEY_WRITE) {
        open.events().watch(key);
      }
      prepares.addAll(
          switch (call.mode()) {
            case KEY_WRITE -> open.locking(key);
            case WRITE -> open.lockingVersion(key);
            default -> open.writing(key);
          });
    }
    // NONE takes no lock, so give up the places in the queue that the request has waited in.
    if (call.mode() == RowLockMode.NONE) {
      locks.leave(call.id(), call.keys());
    }
    return Step.unless(leader.awaitDecided(prepares)).then(any -> answer(leader, call, skipped));
  }

  private Step<Reply> answer(PartitionReplica leader, Call.Acquire call, List<StoredKey> skipped)
      throws RefusedException {
    HlcTimestamp at = leader.metadata().time().last();
    return reads
        .newest(leader, call.keys())
        .map(Reply.Rows.class::cast)
        .then(rows -> {
          Reply locked =
              new Reply.Locked(
                  new Reply.Rows(at, rows.since(), Confirmed.NONE, rows.rows(), Optional.empty()),
                  skipped,
                  keyChangedAt(leader, call.keys()));
          return call.needsLeader() || isUnvalidated(call, rows)
              ? Step.unless(leader.confirmLeadership(Consistency.STRONG)).map(any -> locked)
              : Step.done(locked);
        });
  }

  /**
   * Whether the caller will act on this answer without a commit that checks it again: on a
   * duplicate key (NONE) or a missing parent (KEY_SHARE). The leader must then confirm that it
   * leads.
   */
  private static boolean isUnvalidated(Call.Acquire call, Reply.Rows rows) {
    return switch (call.mode()) {
      case NONE -> countLive(rows) > 0;
      case KEY_SHARE -> countLive(rows) < call.keys().size();
      default -> false;
    };
  }

  private static long countLive(Reply.Rows rows) {
    return rows.rows().stream()
        .filter(each -> !RecordCodec.isTombstone(each.row().record()))
        .count();
  }

  /**
   * A time after which no update has moved a row away from one of these keys. It is the latest of
   * three times: the last such update that this replica remembers, the arrival of the rows, before
   * which it remembers nothing, and the publication of the tables' last patch.
   */
  private HlcTimestamp keyChangedAt(PartitionReplica leader, List<StoredKey> keys) {
    HlcTimestamp latest = lastArrival(leader, keys);
    for (StoredKey key : keys) {
      latest = latest.max(leader.transactions().events().keyChangedAt(key));
    }
    return latest.max(homes.routes().lastPatch(keys));
  }

  /**
   * When these rows last came to this replica. A replica remembers in memory the <b>events</b> that
   * versions don't show, such as a commit's check of a row, or a change of its key. It knows no
   * events from before the arrival, so it must assume one at this time. Freezes of DDL move no
   * rows, and don't count.
   */
  private HlcTimestamp lastArrival(PartitionReplica leader, Collection<StoredKey> keys) {
    Routes routes = homes.routes();
    int lastMove =
        keys.stream()
            .map(StoredKey::tableId)
            .distinct()
            .filter(routes::hasMoves)
            .flatMap(id -> routes.directory().table(id).stream())
            .mapToInt(routes::lastMove)
            .max()
            .orElse(0);
    return leader.arrivals().ofMoves(lastMove);
  }

  /**
   * Refuses the removal of parent rows if another commit, such as that of a new child, may have
   * checked one of them after the search for its children.
   *
   * @param rows the prepared parents, each with the time of that search
   */
  Optional<Refusal> checkUnchecked(PartitionReplica leader, Map<StoredKey, HlcTimestamp> rows) {
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    RowEvents events = leader.transactions().events();
    HlcTimestamp arrived = lastArrival(leader, rows.keySet());
    return rows.entrySet().stream()
        .filter(row -> events.checkedAt(row.getKey()).max(arrived).isAfter(row.getValue()))
        .findAny()
        .map(any -> Refusals.CHECKED);
  }

  /**
   * Tells the holder of a table lock when the table was last written, after waiting for the
   * prepares that write it. The answer is a {@code Reply.Rows} without rows, whose {@code since} is
   * that time.
   *
   * <p>If the lock has skipped a node, the leader first learns to refuse that node's writes. It
   * also counts the arrival of its slots as a write: the replica remembers only the writes that it
   * has applied since then, and the skipped node may have written the table just before.
   */
  Step<Reply> lastWrite(PartitionReplica leader, Call.LastWrite call) {
    StoredKeyRange table = StoredKeyRange.ofTable(call.tableId());
    return (call.hasSkipped() ? raiseFences(leader) : Step.OK)
        .then(any -> Step.unless(leader.confirmLeadership(Consistency.STRONG)))
        .then(any -> Step.unless(leader.awaitDecided(leader.transactions().writing(table))))
        .map(any -> {
          Confirmed own =
              leader
                  .metadata()
                  .identity()
                  .map(its -> new Confirmed(List.of(its.self().partition()), its.slots()))
                  .orElse(Confirmed.NONE);
          HlcTimestamp written = leader.transactions().events().writtenAt(call.tableId());
          HlcTimestamp possible = written.max(leader.arrivals().ofSlots());
          return new Reply.Rows(
              possible.max(leader.metadata().time().last()),
              call.hasSkipped() ? possible : written,
              own,
              List.of(),
              Optional.empty());
        });
  }

  /**
   * Learns the fences, and then logs a command behind all queued writes. Afterwards, each write of
   * a skipped node is either applied or will be refused.
   */
  private Step<Step.Ok> raiseFences(PartitionReplica leader) {
    return recovery
        .collectFences()
        .always(leader::voidJointWrites)
        .then(any -> SnapshotReads.mark(leader, HlcTimestamp.MIN));
  }

  /**
   * Weakens locks. A call that has passed its deadline changes nothing, because the owner may have
   * asked for these locks again since.
   */
  Step<Step.Ok> weaken(PartitionReplica leader, Call.Weaken call, TimeLimit deadline)
      throws RefusedException {
    for (StoredKey key : call.kept().keySet()) {
      var _ = homes.admit(key, leader);
    }
    return recovery
        .await(leader)
        .always(() -> locks.weaken(call.id(), deadline.isExpired() ? Map.of() : call.kept()));
  }

  /**
   * Checks the fences, and locks the rows that a commit writes. A commit fails instead of waiting
   * for a lock, because its reads would be outdated by then.
   */
  Step<Step.Ok> lockWrites(PartitionReplica leader, TransactionId owner, List<Mutation> mutations) {
    return checkFences(leader, owner, mutations)
        .then(any -> locks.tryAcquire(owner, mutations) ? Step.OK : Step.refused(HELD));
  }

  /** Refuses writes to a table whose lock has skipped their gateway. */
  Step<Step.Ok> checkFences(
      PartitionReplica leader, TransactionId owner, List<Mutation> mutations) {
    Step<Step.Ok> recovered = recovery.await(leader);
    if (!recovered.future().isDone()) {
      // The admission of the rows is outdated after the wait.
      return recovered.then(any -> Step.refused(Refusals.OTHER_DIRECTORY));
    }
    NamedLocks named = recovery.namedLocks();
    return Iterables.any(
            mutations, row -> !row.isCheck() && named.isFenced(owner, row.key().tableId()))
        ? Step.refused(Refusals.SKIPPED)
        : Step.OK;
  }
}

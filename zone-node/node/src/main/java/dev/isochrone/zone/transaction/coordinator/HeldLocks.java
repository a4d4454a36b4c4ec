package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's record of the row locks that leaders have granted to one transaction. It sends
 * the calls that take and release locks. Thread-safe.
 *
 * <p>A leader keeps row locks only in memory. So a new leader <b>collects</b> them: it asks the
 * coordinators which locks they hold in its slots, and {@code list} answers.
 *
 * <p>Each new or stronger lock on a row is a <b>grant</b>. Grants are kept in order, and a
 * <b>mark</b> is their number at some moment. So {@code ROLLBACK TO} can give back the grants after
 * the mark of its savepoint: a row that went from SHARE to WRITE since then returns to SHARE. The
 * {@code drop} methods change only this record; {@link #weaken} then tells the leaders.
 */
final class HeldLocks {
  /**
   * How long a call that gives locks back may take. A leader that has not answered by then is being
   * replaced, and the next leader collects the remaining locks from this node.
   */
  private static final Duration WEAKENING_MAX = Duration.ofSeconds(3);

  /**
   * The lock of a row. The new locks of one call share an object.
   *
   * @param mark the number of grants before its call
   * @param before the weaker lock that it replaces
   */
  private record Held(RowLockMode mode, Origin region, int mark, @Nullable Held before) {}

  private final TransactionId id;
  private final Calls calls;
  private final RoundTrips trips;
  private final NewLeaders leaders;

  /** The partitions in which the transaction may have locks, and which the release must reach. */
  private final NavigableSet<OriginPartition> asked = new ConcurrentSkipListSet<>();

  @GuardedBy("this") private final NavigableMap<StoredKey, Held> held = new TreeMap<>();

  @GuardedBy("this") private final List<StoredKey> grants = new ArrayList<>();

  /** The number of earlier grants that have left {@link #grants} because they are stored locks. */
  @GuardedBy("this") private int storedGrants;

  private volatile boolean isReleased;

  /**
   * Checks that the transaction's locks that can expire are still valid; empty without such locks.
   */
  private volatile Optional<Supplier<Optional<Refusal>>> lease = Optional.empty();

  HeldLocks(TransactionId id, Calls calls, RoundTrips trips, NewLeaders leaders) {
    this.id = id;
    this.calls = calls;
    this.trips = trips;
    this.leaders = leaders;
  }

  /**
   * Makes the commit depend on table or advisory locks, which are leases and can expire. The commit
   * runs the check through {@code checkLease}, and fails if it returns a refusal.
   */
  void requireLease(Supplier<Optional<Refusal>> check) {
    lease = Optional.of(check);
  }

  boolean needsLease() {
    return lease.isPresent();
  }

  Optional<Refusal> checkLease() {
    return lease.flatMap(Supplier::get);
  }

  TransactionId owner() {
    return id;
  }

  synchronized long count() {
    return held.size();
  }

  /** Whether the transaction has asked for no lock. */
  boolean isEmpty() {
    return asked.isEmpty();
  }

  /**
   * Returns the key object of the row's lock if there is one, and else the given key. Sharing the
   * object keeps equal keys from being on the heap twice.
   */
  synchronized StoredKey share(StoredKey key) {
    StoredKey locked = held.ceilingKey(key);
    return locked != null && locked.equals(key) ? locked : key;
  }

  synchronized RowLockMode modeOf(StoredKey key) {
    Held lock = held.get(key);
    return lock == null ? RowLockMode.NONE : lock.mode();
  }

  /** Notes that a commit locks rows in this partition. */
  void add(OriginPartition partition) {
    asked.add(partition);
  }

  /** Notes that a commit has released the locks in this partition. */
  void remove(OriginPartition partition) {
    asked.remove(partition);
  }

  /**
   * Asks a leader for the locks of one batch. Answers with {@link Reply.Locked}, or with {@link
   * Reply.Waiting} after {@code patience}. With a patience of zero, the leader <b>skips</b> the
   * rows that others have locked: it does not grant them, and lists them in its reply.
   *
   * <p>This method asks again only if a new leader has collected this node's locks during the call.
   * The grant may then come from the former leader, and the new one would not know it. For some
   * seconds after a collection ({@code isInDoubt}), the call also demands that the leader confirms
   * that it still leads.
   *
   * <p>Without the format feature {@code LOCK_MODES}, the older call {@code Lock} is sent. It
   * always locks in the mode WRITE, and its answer {@code Rows} counts as a grant of all rows.
   */
  Step<Reply> acquire(
      Routes.Batch batch, LockRequest request, Duration patience, TimeLimit deadline) {
    if (isReleased) {
      return Step.refused(Refusals.ENDED);
    }
    asked.add(batch.partition());
    leaders.visit(batch.partition().origin(), id);
    long collections = leaders.collections();
    Call call =
        calls.isOn(FormatFeature.LOCK_MODES)
            ? new Call.Acquire(
                id,
                batch.keys(),
                request.mode(),
                patience,
                request.onLocked() == LockWait.WAIT_IF_PRESENT,
                leaders.isInDoubt())
            : new Call.Lock(id, batch.keys());
    return trips
        .send(batch.partition(), call, calls.attempt(deadline))
        .map(reply ->
            reply instanceof Reply.Rows rows
                ? new Reply.Locked(rows, List.of(), HlcTimestamp.MIN)
                : reply)
        .then(reply ->
            reply instanceof Reply.Locked locked
                    && !note(batch, request.mode(), locked, collections)
                ? acquire(batch, request, patience, deadline)
                : Step.done(reply));
  }

  /**
   * Sends all requests at once, and waits for no lock. Returns only the replies in which no row was
   * skipped, in the order of the requests.
   */
  Step<List<Reply.Locked>> tryAll(
      Map<LockRequest, List<Routes.Batch>> requests, TimeLimit deadline) {
    List<Supplier<Step<Reply>>> all = new ArrayList<>();
    requests.forEach((request, batches) ->
        batches.forEach(batch -> all.add(() -> acquire(batch, request, Duration.ZERO, deadline))));
    return trips
        .together(Stream.of(all).flatMap(steps -> calls.startTogether(steps).stream()))
        .map(replies ->
            Streams.stream(Iterables.filter(replies, Reply.Locked.class))
                .filter(reply -> reply.skipped().isEmpty())
                .toList());
  }

  /**
   * Records the locks that a reply grants. A row gets a grant unless the leader has skipped it, or
   * the transaction's lock on it already covers the mode.
   *
   * <p>Records nothing and returns false if a new leader has collected since the call began,
   * because that leader may lack these locks. A collection is counted before it calls {@code list},
   * and both methods are synchronized. So either {@code list} sees these locks, or this method sees
   * the new count.
   *
   * @param collections the number of collections when the call began
   */
  private synchronized boolean note(
      Routes.Batch batch, RowLockMode mode, Reply.Locked reply, long collections) {
    if (collections != leaders.collections()) {
      return false;
    }
    Set<StoredKey> skipped = new HashSet<>(reply.skipped());
    Held shared = new Held(mode, batch.partition().origin(), mark(), null);
    for (StoredKey key : batch.keys()) {
      Held before = held.get(key);
      if (!(before == null ? RowLockMode.NONE : before.mode()).covers(mode)
          && !skipped.contains(key)) {
        held.put(
            key,
            before == null
                ? shared
                : new Held(before.mode().and(mode), shared.region(), shared.mark(), before));
        grants.add(key);
      }
    }
    return true;
  }

  /** Names the present moment for {@link #dropSince}. */
  synchronized int mark() {
    return storedGrants + grants.size();
  }

  @GuardedBy("this") private List<StoredKey> grantsSince(int mark) {
    return grants.subList(Math.max(0, mark - storedGrants), grants.size());
  }

  synchronized SortedMap<StoredKey, RowLockMode> modes() {
    return new TreeMap<>(Maps.transformValues(held, Held::mode));
  }

  /**
   * Forgets all locks, because they have become stored locks, and returns their rows. Marks stay
   * valid.
   */
  synchronized SortedSet<StoredKey> dropStored() {
    SortedSet<StoredKey> dropped = new TreeSet<>(held.navigableKeySet());
    storedGrants = mark();
    grants.clear();
    held.clear();
    return dropped;
  }

  synchronized Set<StoredKey> grantedSince(int mark) {
    return new HashSet<>(grantsSince(mark));
  }

  /** Forgets the grants after a mark, and returns their rows. Leaders need a {@link #weaken}. */
  synchronized SortedSet<StoredKey> dropSince(int mark) {
    SortedSet<StoredKey> dropped = dropSince(mark, any -> true);
    grantsSince(mark).clear();
    return dropped;
  }

  /**
   * Forgets the grants after a mark, but only for the rows that match, and returns those rows. A
   * row is in {@link #grants} once for each of its grants, and each visit takes one grant back. The
   * list itself stays as it is, so that the marks stay valid. It can therefore name grants that are
   * gone, which {@code dropLast} ignores.
   */
  synchronized SortedSet<StoredKey> dropSince(int mark, Predicate<StoredKey> isUnwanted) {
    SortedSet<StoredKey> dropped = new TreeSet<>();
    for (StoredKey key : grantsSince(mark)) {
      if (isUnwanted.test(key) && dropLast(key, mark)) {
        dropped.add(key);
      }
    }
    return dropped;
  }

  /** Forgets the last grant of a row if that came after a mark, and returns whether it did. */
  synchronized boolean dropLast(StoredKey key, int mark) {
    Held last = held.get(key);
    if (last == null || last.mark() < mark) {
      return false;
    }
    held.computeIfPresent(key, (same, lock) -> lock.before());
    return true;
  }

  /**
   * Tells the leaders which mode the transaction still holds on each of these rows, if any. It is
   * never refused: if a call fails, the stronger locks last until the transaction ends.
   */
  Step<Step.Ok> weaken(SortedSet<StoredKey> keys) {
    if (keys.isEmpty() || !calls.isOn(FormatFeature.LOCK_MODES)) {
      return Step.OK;
    }
    TimeLimit deadline = calls.in(WEAKENING_MAX);
    return calls
        .repeat(
            Refusals::isTransientUnlessAway,
            deadline,
            () ->
                trips.sendAll(
                    Lists.transform(calls.routes().batches(keys), this::toWeaken), deadline))
        .handle(any -> Step.OK, refusal -> Step.OK);
  }

  private RoundTrips.Request toWeaken(Routes.Batch batch) {
    return new RoundTrips.Request(
        batch.partition(), new Call.Weaken(id, Maps.toMap(batch.keys(), this::modeOf)));
  }

  /** Releases all locks, and takes no more. Ends when the leaders of this region have answered. */
  Step<?> release() {
    isReleased = true;
    List<Step<Reply>> local = new ArrayList<>();
    for (OriginPartition next = asked.pollFirst(); next != null; next = asked.pollFirst()) {
      if (calls.isLocal(next.origin())) {
        local.add(calls.toLeader(next, new Call.Unlock(id), calls.in(WEAKENING_MAX)));
      } else {
        calls.tell(next, new Call.Unlock(id));
      }
    }
    return local.isEmpty() ? Step.OK : Step.all(local.stream());
  }

  /**
   * Tells the other regions in which the transaction has locks that this node holds locks there, so
   * that their new leaders collect from it. Call it regularly.
   */
  void visitLeaders() {
    asked.forEach(partition -> leaders.visit(partition.origin(), id));
  }

  /**
   * The next page of the locks that a new leader asks for: those in its region and its slots. The
   * leader names the last lock of its previous page. If that lock is of this transaction, the page
   * continues after it, and otherwise it starts at the first lock.
   */
  synchronized List<Reply.Holding> list(Call.Collect wanted) {
    Optional<Reply.Holding> after = wanted.after().filter(last -> last.owner().equals(id));
    Map<StoredKey, Held> rest =
        after.isPresent() ? held.tailMap(after.get().key(), /* inclusive= */ false) : held;
    return rest.entrySet().stream()
        .filter(lock ->
            lock.getValue().region().equals(wanted.region()) && isIn(wanted.slots(), lock.getKey()))
        .limit(Routes.KEYS_PER_CALL)
        .map(lock -> new Reply.Holding(id, lock.getKey(), lock.getValue().mode()))
        .toList();
  }

  /**
   * Whether a key is in one of these ranges. A key of a table that is not hash-partitioned has no
   * slot, and matches any range.
   */
  private static boolean isIn(List<SlotRange> slots, StoredKey key) {
    return slots.stream().anyMatch(range -> key.slot().map(range::contains).orElse(true));
  }
}

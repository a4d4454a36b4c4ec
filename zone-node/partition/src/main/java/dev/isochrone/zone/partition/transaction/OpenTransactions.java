package dev.isochrone.zone.partition.transaction;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a partition has in memory of the transactions in two-phase commit. Only the apply thread
 * changes it; any thread may read. There are four kinds of record, each made by a {@link
 * TransactionCommand}:
 *
 * <ul>
 *   <li>A <b>prepare</b> has a transaction's writes and checks for this partition, and locks their
 *       rows until the transaction is decided. A <b>hold</b> is a prepare without writes, by which
 *       DDL locks a whole table.
 *   <li>A <b>verdict</b> records that a transaction has committed. The <b>primary</b>, the
 *       participant that commits first, keeps it. So does the <b>deputy</b>, a participant in
 *       another region, if the transaction spans regions.
 *   <li>An <b>intent</b> is a standby's copy of the writes in another region, from which it can
 *       complete them after a failover.
 *   <li>A <b>promise</b> says that the primary or deputy asks the global directory to decide the
 *       transaction, because the other one is silent.
 * </ul>
 *
 * <p>It also indexes the locks of the prepares: exclusive on written rows, shared on checked rows
 * and ranges.
 *
 * <p>A decision writes its rows before it unlocks them. So a reader must look for locks first, and
 * then read the rows.
 */
public final class OpenTransactions {
  /**
   * How many recent decisions are remembered. That is enough for the requests that are repeated
   * after an election, during which the log stands still.
   */
  private static final int DECISIONS_MAX = 4_096;

  /** A prepare, with the time of its command. */
  public record Prepared(TransactionCommand.Prepare command, HlcTimestamp at) {
    public TransactionId id() {
      return command.id();
    }
  }

  /** A commit, with the time of its command. */
  public record Verdict(TransactionCommand.Commit command, HlcTimestamp at) {
    /**
     * The commit time, which is that of the primary's command. The deputy's command carries it in
     * {@code after}.
     */
    public HlcTimestamp committedAt() {
      return command.isForDeputy() ? command.after() : at;
    }
  }

  /** How this partition ended a prepare, and the time of that command. */
  public record Decision(boolean isCommitted, HlcTimestamp at) {}

  /** A prepare, and the ranges that it has locked. */
  private record Scanner(Prepared prepared, RangeSet<Bytes> keys) {}

  /** A prepare, and its written keys without their slots. They are sorted on first use. */
  private record Tuples(Prepared prepared, Supplier<NavigableSet<Bytes>> keys) {
    Tuples(Prepared prepared) {
      this(
          prepared,
          Suppliers.memoize(() ->
              prepared.command().mutations().stream()
                  .filter(mutation -> !mutation.isCheck())
                  .map(mutation -> mutation.key().withoutSlot())
                  .collect(Collectors.toCollection(TreeSet::new))));
    }

    boolean hasAnyIn(StoredKeyRange range) {
      Bytes first = keys.get().ceiling(range.from());
      return first != null && first.compareTo(range.to()) < 0;
    }
  }

  private final NavigableMap<HlcTimestamp, Prepared> byTime = new ConcurrentSkipListMap<>();
  private final Map<TransactionId, List<Prepared>> byId = new ConcurrentHashMap<>();
  private final WriteLocks writers = new WriteLocks();

  /**
   * The prepares by their times, for scans in the order of primary keys, whose ranges have no slot.
   */
  private final Map<HlcTimestamp, Tuples> tuples = new ConcurrentSkipListMap<>();

  /** The prepares that check each row, and so exclude all writes of it. */
  private final Map<StoredKey, List<Prepared>> readers = new ConcurrentHashMap<>();

  /**
   * The prepares with a {@code KEY_CHECK} of each row, which exclude only the removal of its key.
   * For example, the insert of a child checks its parent like this.
   */
  private final Map<StoredKey, List<Prepared>> keyReaders = new ConcurrentHashMap<>();

  private final NavigableMap<HlcTimestamp, Scanner> scanners = new ConcurrentSkipListMap<>();
  private final Map<TransactionId, Verdict> verdicts = new ConcurrentSkipListMap<>();
  private final Map<TransactionId, List<TransactionCommand.Intent>> intents =
      new ConcurrentSkipListMap<>();
  private final Map<TransactionId, TransactionCommand.Promise> promises =
      new ConcurrentSkipListMap<>();

  @GuardedBy("decisions") private final Map<TransactionId, Decision> decisions = new LinkedHashMap<>();

  /** The time of the last command that has decided a transaction here. */
  private volatile HlcTimestamp lastDecision = HlcTimestamp.MIN;

  private final RowEvents events = new RowEvents();

  public RowEvents events() {
    return events;
  }

  public boolean isEmpty() {
    return byTime.isEmpty() && verdicts.isEmpty() && intents.isEmpty() && promises.isEmpty();
  }

  public boolean hasPrepares() {
    return !byTime.isEmpty();
  }

  /** The time of the oldest prepare. */
  public Optional<HlcTimestamp> oldest() {
    return Optional.ofNullable(byTime.firstEntry()).map(Map.Entry::getKey);
  }

  /** All prepares, the oldest first. */
  public Collection<Prepared> prepares() {
    return Collections.unmodifiableCollection(byTime.values());
  }

  /** The prepares of one transaction. */
  public List<Prepared> prepares(TransactionId id) {
    return byId.getOrDefault(id, List.of());
  }

  public List<TransactionCommand.Intent> intents() {
    return intents.values().stream().flatMap(List::stream).toList();
  }

  List<TransactionCommand.Intent> intents(TransactionId id) {
    return intents.getOrDefault(id, List.of());
  }

  /**
   * The verdict, if this partition is the primary and waits for the deputy to commit before it
   * writes its rows. It then has both a verdict and prepares. A commit without a deputy has both
   * for a moment too, while it is applied, and does not count.
   */
  public Optional<Verdict> unconfirmed(OriginPartition self, TransactionId id) {
    return prepares(id).isEmpty()
        ? Optional.empty()
        : verdict(id)
            .filter(verdict -> verdict.command().deciders().primary().equals(self))
            .filter(verdict -> verdict.command().deciders().deputy().isPresent());
  }

  public Collection<TransactionCommand.Promise> promises() {
    return Collections.unmodifiableCollection(promises.values());
  }

  public boolean hasPromise(TransactionId id) {
    return promises.containsKey(id);
  }

  public Collection<Verdict> verdicts() {
    return Collections.unmodifiableCollection(verdicts.values());
  }

  /** A commit adds its verdict before it removes its prepares. So look for the prepares first. */
  public Optional<Verdict> verdict(TransactionId id) {
    return Optional.ofNullable(verdicts.get(id));
  }

  /**
   * How a transaction ended here, if this replica has applied that recently. Apply must not use it,
   * because other replicas may not remember it.
   */
  public Optional<Decision> decision(TransactionId id) {
    synchronized (decisions) {
      return Optional.ofNullable(decisions.get(id));
    }
  }

  /**
   * Whether these prepares are decided, and snapshots of the store have the rows of all decisions.
   * A decision removes its locks in the middle of a log entry, but a snapshot has the rows of an
   * entry only once all of that entry is applied. So the last decision must also be no later than
   * {@code applied}. Otherwise a reader could find no lock, and still read the old rows.
   *
   * @param applied the time of the last log entry that is completely applied
   */
  public boolean areDecided(List<Prepared> prepares, HlcTimestamp applied) {
    return prepares.stream().noneMatch(prepared -> byTime.containsKey(prepared.at()))
        && !lastDecision.isAfter(applied);
  }

  /** The prepare that writes the row, if there is one. */
  public List<Prepared> writing(StoredKey key) {
    WriteLocks.Lock lock = writers.find(key);
    return lock == null ? List.of() : List.of(lock.prepared());
  }

  /** The prepares that write rows of the range. */
  public List<Prepared> writing(StoredKeyRange range) {
    if (range.isByTuple()) {
      return tuples.values().stream()
          .filter(each -> each.hasAnyIn(range))
          .map(Tuples::prepared)
          .toList();
    }
    Map<HlcTimestamp, Prepared> distinct = new TreeMap<>();
    if (!range.isEmpty()) {
      writers
          .holders(range.from(), range.to())
          .forEach(writer -> distinct.put(writer.at(), writer));
    }
    return List.copyOf(distinct.values());
  }

  /**
   * The prepares that keep others from deleting the row or changing its key: those of {@code
   * lockingVersion}, and those with a {@code KEY_CHECK} of the row.
   */
  public List<Prepared> locking(StoredKey key) {
    List<Prepared> children = keyReaders.get(key);
    return children == null ? lockingVersion(key) : concat(children, lockingVersion(key));
  }

  /**
   * The prepares that keep others from any write of the row: those that write it, check it (other
   * than by a {@code KEY_CHECK}), or have locked a range that contains it. The bounds of a range
   * are keys either with or without a slot, so both forms of the key are tried.
   */
  public List<Prepared> lockingVersion(StoredKey key) {
    if (byId.isEmpty()) {
      return List.of();
    }
    List<Prepared> locking = new ArrayList<>(writing(key));
    locking.addAll(readers.getOrDefault(key, List.of()));
    for (Scanner scanner : scanners.values()) {
      if (scanner.keys().contains(key.bytes()) || scanner.keys().contains(key.withoutSlot())) {
        locking.add(scanner.prepared());
      }
    }
    return locking;
  }

  /**
   * The prepares whose locks keep the mutation from being applied. A check waits only for the row's
   * writer, and a {@code KEY_CHECK} only if that writer deletes the row or changes its key. A write
   * waits for the locks of {@code lockingVersion}, and for {@code KEY_CHECK}s too if it removes the
   * key.
   */
  public List<Prepared> blocking(Mutation mutation) {
    StoredKey key = mutation.key();
    if (mutation.isCheck()) {
      WriteLocks.Lock lock = writers.find(key);
      return lock != null
              && (mutation.effect() != Mutation.Effect.KEY_CHECK || lock.write().removesKey())
          ? List.of(lock.prepared())
          : List.of();
    }
    return mutation.removesKey() ? locking(key) : lockingVersion(key);
  }

  /**
   * The resolved timestamp for a closed one: the same time, but before the oldest prepare, which
   * can still commit. Holds write nothing, and don't count.
   */
  public HlcTimestamp resolved(HlcTimestamp closed) {
    for (Prepared oldest : byTime.values()) {
      if (!oldest.command().isHold()) {
        return closed.min(new HlcTimestamp(oldest.at().packed() - 1));
      }
    }
    return closed;
  }

  void add(Prepared prepared) {
    byTime.put(prepared.at(), prepared);
    tuples.put(prepared.at(), new Tuples(prepared));
    byId.merge(prepared.id(), List.of(prepared), OpenTransactions::concat);
    for (Mutation mutation : prepared.command().mutations()) {
      if (mutation.isCheck()) {
        readersOf(mutation).merge(mutation.key(), List.of(prepared), OpenTransactions::concat);
      }
    }
    writers.add(prepared);
    if (!prepared.command().ranges().isEmpty()) {
      List<Range<Bytes>> ranges =
          Lists.transform(
              prepared.command().ranges(),
              range -> Range.closedOpen(range.keys().from(), range.keys().to()));
      scanners.put(prepared.at(), new Scanner(prepared, ImmutableRangeSet.unionOf(ranges)));
    }
  }

  /** Removes the prepares of a transaction with their locks. */
  void remove(TransactionId id, Decision decision) {
    lastDecision = decision.at();
    synchronized (decisions) {
      decisions.put(id, decision);
      if (decisions.size() > DECISIONS_MAX) {
        decisions.remove(decisions.keySet().iterator().next());
      }
    }
    for (Prepared prepared : prepares(id)) {
      for (Mutation mutation : prepared.command().mutations()) {
        if (mutation.isCheck()) {
          readersOf(mutation).computeIfPresent(mutation.key(), (key, all) -> without(id, all));
        }
      }
      writers.remove(prepared);
      scanners.remove(prepared.at());
      tuples.remove(prepared.at());
      byTime.remove(prepared.at());
    }
    byId.remove(id);
  }

  void add(Verdict verdict) {
    verdicts.put(verdict.command().id(), verdict);
  }

  boolean has(TransactionCommand.Intent intent) {
    return intents(intent.id()).stream().anyMatch(each -> each.part() == intent.part());
  }

  void add(TransactionCommand.Intent intent) {
    if (!has(intent)) {
      intents.merge(intent.id(), List.of(intent), OpenTransactions::concat);
    }
  }

  void add(TransactionCommand.Promise promise) {
    promises.put(promise.id(), promise);
  }

  /** Removes the transaction's promise. */
  void release(TransactionId id) {
    promises.remove(id);
  }

  /** Removes the transaction's verdict and intents. */
  void forget(TransactionId id) {
    verdicts.remove(id);
    intents.remove(id);
  }

  private Map<StoredKey, List<Prepared>> readersOf(Mutation check) {
    return check.effect() == Mutation.Effect.KEY_CHECK ? keyReaders : readers;
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Null if none is left. */
  private static @Nullable List<Prepared> without(TransactionId id, List<Prepared> all) {
    List<Prepared> others = all.stream().filter(prepared -> !prepared.id().equals(id)).toList();
    return others.isEmpty() ? null : others;
  }
}

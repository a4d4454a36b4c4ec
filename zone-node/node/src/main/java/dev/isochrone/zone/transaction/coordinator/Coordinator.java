package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.OPEN_MAX;

import com.google.common.util.concurrent.AtomicLongMap;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.ClockRefusal;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import dev.isochrone.zone.transaction.protocol.OwnReplicas;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The coordinator of a node: it begins the transactions of this node's clients, and keeps what they
 * share, such as the memory budget and the latest time that they have seen. It also answers the
 * questions of other nodes about these transactions. Thread-safe; never blocks.
 */
public final class Coordinator {

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** Statements wait behind a call for the time, so a silent leader must not hold it for long. */
  private static final Duration TIME_CALL_MAX = Duration.ofSeconds(1);

  /**
   * A request for a leader's time, from which a snapshot begins. Callers with equal questions share
   * one call.
   */
  private record TimeQuestion(int partition, Call.Moment.Covers covers) {}

  private final LocalNode self;
  private final Gateway gateway;
  private final Calls calls;
  private final OwnReplicas ownReplicas;
  private final HybridClock clock;
  private final Executor spills;
  private final TransactionMemory memory;
  private final WriteSessions sessions;
  private final Map<TransactionId, Transaction> open = new ConcurrentHashMap<>();

  /** The ids of the running attempts to commit; see {@code attempt}. */
  private final Set<TransactionId> attempts = ConcurrentHashMap.newKeySet();

  private final NewLeaders newLeaders;
  private final SharedCalls<TimeQuestion, Outcome<Reply>> times = new SharedCalls<>(this::askTime);
  private final AtomicLongMap<Ending> endings = AtomicLongMap.create();
  private final AtomicLong latestSeen = new AtomicLong();

  /**
   * By region, the latest time up to which its standbys have confirmed its writes. All transactions
   * of this node share what they learn of it.
   */
  private final ConcurrentMap<Origin, HlcTimestamp> promised = new ConcurrentHashMap<>();

  private volatile TemporaryFile.Factory files =
      () -> {
        throw Refusal.of(RefusalCode.DISK_FULL, "this node has no temporary files").asException();
      };

  /**
   * Starts no threads.
   *
   * @param random supplies the ids of write sessions
   * @param bytesMax the memory of all open transactions besides the largest
   */
  public Coordinator(
      LocalNode self,
      Gateway gateway,
      Calls calls,
      OwnReplicas ownReplicas,
      Executor spills,
      HybridClock clock,
      LongSupplier random,
      long bytesMax) {
    this.self = self;
    this.gateway = gateway;
    this.calls = calls;
    this.ownReplicas = ownReplicas;
    this.clock = clock;
    this.spills = spills;
    this.memory = new TransactionMemory(bytesMax);
    this.newLeaders = new NewLeaders(calls);
    this.sessions = new WriteSessions(clock, random);
  }

  /** Names the files for the writes of large transactions. Call it before the node's ports open. */
  public void spillTo(TemporaryFile.Factory factory) {
    files = factory;
  }

  /** Begins a transaction. The caller must commit it or roll it back. */
  public Outcome<Transaction> begin(Transaction.Options options) {
    if (open.size() >= OPEN_MAX) {
      return Outcome.refused(
          Refusal.later(
              RefusalCode.OVERLOADED,
              "this node has " + OPEN_MAX + " open transactions",
              RETRY_AFTER));
    }
    return newId()
        .map(id -> {
          Transaction transaction = new Transaction(this, id, options);
          open.put(id, transaction);
          return transaction;
        });
  }

  /** Begins to write the rows of the staged commit or load with this id. */
  public BulkWriter bulk(String commit, BulkWriter.Patience patience) {
    return new BulkWriter(this, commit, patience);
  }

  /** Threads for the files and blocks of large transactions. */
  public Executor spills() {
    return spills;
  }

  Outcome<TransactionId> newId() {
    TickResult tick = clock.tick();
    return tick instanceof TickResult.Stalled stalled
        ? Outcome.refused(ClockRefusal.of(stalled))
        : Outcome.done(
            new TransactionId(
                ((TickResult.Issued) tick).reading().at(), self.region().origin(), self.node()));
  }

  /**
   * Runs one attempt to commit under a new id. A partition with an undecided prepare asks {@code
   * status} whether its transaction is still open. {@code status} reports this id as open only
   * while the attempt runs, so the partitions afterwards end any prepares that the attempt has
   * left.
   *
   * <p>Only the drawing of the id is repeated, while the clock issues no timestamps. {@code commit}
   * runs once.
   */
  <T> Step<T> attempt(TimeLimit deadline, Step.Next<TransactionId, T> commit) {
    return calls
        .repeat(Refusals::isTransient, deadline, () -> Step.of(newId()))
        .then(id -> {
          attempts.add(id);
          return Step.done(id).then(commit).always(() -> attempts.remove(id));
        });
  }

  /**
   * Puts a hold on a table in every partition of its present homes, provided that the table has
   * never had rows. A hold keeps all writers out until the partition freezes a later home version.
   * After a refusal, some partitions may have the hold all the same.
   *
   * <p>Each partition only checks that it stores nothing of the table. So this method refuses a
   * table whose rows have ever moved or may be moving, because such rows could be outside the
   * present homes.
   *
   * @return the home version up to which the table stays empty
   */
  public CompletableFuture<Outcome<Integer>> holdUnused(int tableId, TimeLimit deadline) {
    Routes routes = calls.routes();
    RoundTrips trips = new RoundTrips(calls);
    return Step.of(newId())
        .then(id -> {
          Call hold = new Call.Hold(id, tableId, routes.homes());
          return routes.hasMoves(tableId)
              ? Step.refused(Refusals.RANGE_MOVED)
              : trips.together(
                  routes.directory().homes(routes.table(tableId)).stream()
                      .map(home ->
                          new RegionSurvey(calls, trips)
                              .askEach(
                                  routes.region(home).origin(), hold, calls.attempt(deadline))));
        })
        .map(any -> routes.homeVersion())
        .future();
  }

  /**
   * Asks a leader of this region for a time that covers its acknowledged writes. The time is not
   * before {@code latestSeen}. {@code covers} says how the leader confirms that it still leads: by
   * a majority, or by its lease.
   */
  CompletableFuture<Outcome<Reply>> timeOf(int partition, Call.Moment.Covers covers) {
    return times.ask(new TimeQuestion(partition, covers));
  }

  private CompletableFuture<Outcome<Reply>> askTime(TimeQuestion question) {
    var leader = new OriginPartition(calls.origin(), question.partition());
    // A get of no rows: only the time in its reply matters.
    Call time =
        new Call.Get(List.of(), new Call.Moment(latestSeen(), question.covers()), HlcTimestamp.MIN);
    return Step.run(() -> calls.toLeader(leader, time, calls.in(TIME_CALL_MAX))).future();
  }

  /** Draws values of a sequence at the leader of its counter. */
  public CompletableFuture<Outcome<ValuePool.Drawn>> draw(
      PlacedKey counter, ValuePool.Draw draw, TimeLimit deadline) {
    Call call = new Call.Draw(counter.stored(), draw);
    Step.Start<Reply> attempt =
        () -> {
          Routes routes = calls.routes();
          return calls.toLeader(
              routes.partition(routes.locate(counter)), call, calls.attempt(deadline));
        };
    return calls
        .repeatUnlessAway(Refusals::isTransientOrUnknown, deadline, attempt)
        .map(reply -> ((Reply.Drawn) reply).drawn())
        .future();
  }

  /**
   * Waits until the standbys of a region, and its other possible heirs that are within reach, have
   * what the region has written up to a time.
   */
  public CompletableFuture<Outcome<Reply>> awaitHeirs(
      Region region, HlcTimestamp upTo, TimeLimit deadline) {
    Call await = new Call.AwaitHeirs(upTo);
    return calls
        .repeat(
            Refusals::isTransientOrUnknown,
            deadline,
            () ->
                gateway
                    .directory()
                    .region(region)
                    .map(entry ->
                        new OriginPartition(entry.origin(), entry.layout().owner(Slot.FIRST).id()))
                    .map(partition -> calls.toLeader(partition, await, calls.attempt(deadline)))
                    .orElseGet(() -> Step.refused(Refusals.OTHER_DIRECTORY)))
        .future();
  }

  /**
   * Reads a page of a hidden or closed table at its leaders. It skips the homes whose rows must not
   * pass through this region.
   */
  public CompletableFuture<Outcome<Transaction.Page>> scanClosed(
      int tableId, Bytes resume, int rowsMax, TimeLimit deadline) {
    return calls
        .repeat(
            Refusals::isTransient,
            deadline,
            () -> {
              Routes routes = calls.routes();
              TableSpec table = routes.table(tableId);
              ScanCursor cursor =
                  ScanCursor.of(routes, table, ScanRange.ALL, resume, gateway.localRegion());
              // Residency forbids this region to see the rows of the cursor's home. The empty page
              // makes the caller resume behind that segment of the scan.
              if (!routes
                  .directory()
                  .mayHold(table, cursor.home().region(), gateway.localRegion())) {
                return Step.done(new Transaction.Page(List.of(), cursor.afterSegment()));
              }
              Reads reads = Reads.untracked(calls, new RoundTrips(calls));
              var decoder =
                  new Statements(
                      gateway,
                      sealer(),
                      gateway.localRegion(),
                      calls,
                      reads,
                      newWriteBuffer(),
                      WriteBuffer.NEWEST);
              return reads
                  .scan(
                      cursor.partition(),
                      cursor.slot(),
                      cursor.range(),
                      rowsMax,
                      HlcTimestamp.MIN,
                      deadline)
                  .then(scanned -> Step.done(decoder.page(cursor, scanned, rowsMax)));
            })
        .future();
  }

  /**
   * Answers a {@link Call.Status}: {@code Waiting}, with the holders of any lock that the
   * transaction waits for, or {@code Unknown} if the transaction or attempt has ended.
   */
  public Reply status(TransactionId id) {
    Transaction transaction = open.get(id);
    if (transaction != null) {
      return new Reply.Waiting(transaction.locking().waits().holders());
    }
    return attempts.contains(id) ? new Reply.Waiting(List.of()) : new Reply.Unknown();
  }

  /**
   * Lists the next row locks of this node's transactions, by transaction and key. A leader keeps
   * row locks only in memory, so a new leader collects the locks of its slots from the
   * coordinators.
   */
  public Reply holdings(Call.Collect wanted) {
    newLeaders.onCollection();
    SortedMap<TransactionId, Transaction> all = new TreeMap<>(open);
    return new Reply.Holdings(
        wanted.after().map(last -> all.tailMap(last.owner())).orElse(all).values().stream()
            .flatMap(transaction -> transaction.locks().list(wanted).stream())
            .limit(Routes.KEYS_PER_CALL)
            .toList());
  }

  /** Rolls back expired transactions, and reminds other regions that this node has locks there. */
  public void tick() {
    for (Transaction transaction : open.values()) {
      transaction.rollBackIfExpired();
      transaction.locks().visitLeaders();
    }
  }

  /** A live view of the transactions that have not ended. */
  public Map<TransactionId, Transaction> open() {
    return Collections.unmodifiableMap(open);
  }

  public Stream<OpenTransaction> list() {
    return open.values().stream().map(Coordinator::describe);
  }

  private static OpenTransaction describe(Transaction transaction) {
    Optional<TransactionId> holder = transaction.locking().waits().holders().stream().findFirst();
    OpenTransaction.State state =
        !transaction.isOpen()
            ? OpenTransaction.State.COMMITTING
            : holder.isPresent() ? OpenTransaction.State.WAITING : OpenTransaction.State.OPEN;
    return new OpenTransaction(
        transaction.id(),
        transaction.age(),
        state,
        OptionalInt.empty(),
        holder.map(id -> "it waits for a lock of " + id).orElse(""));
  }

  /** The number of this node's transactions that have ended in this way. */
  public long count(Ending ending) {
    return endings.get(ending);
  }

  public OwnReplicas ownReplicas() {
    return ownReplicas;
  }

  NewLeaders newLeaders() {
    return newLeaders;
  }

  Gateway gateway() {
    return gateway;
  }

  RowSealer sealer() {
    return self.sealer();
  }

  Calls calls() {
    return calls;
  }

  public WriteSessions sessions() {
    return sessions;
  }

  /**
   * The latest time that this node's transactions have read or committed. New snapshots begin at or
   * after it, so a connection never sees older rows than it has seen before.
   */
  HlcTimestamp latestSeen() {
    return new HlcTimestamp(latestSeen.get());
  }

  /**
   * Raises {@code latestSeen} to this time. Ignores the time of a clock that is far ahead, because
   * no leader of this region could close that time.
   */
  void onSeen(HlcTimestamp time) {
    if (time.isAfter(latestSeen())
        && clock.observe(new ClockReading(time)) instanceof ObserveResult.Accepted) {
      latestSeen.accumulateAndGet(time.packed(), Math::max);
    }
  }

  TransactionMemory memory() {
    return memory;
  }

  ReadSources newReadSources(RoundTrips trips) {
    return new ReadSources(calls, trips, promised);
  }

  WriteBuffer newWriteBuffer() {
    return new WriteBuffer(new PayloadFile(files, spills));
  }

  void onEnd(TransactionId id, Ending ending) {
    open.remove(id);
    endings.incrementAndGet(ending);
  }
}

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
 * Begins the transactions that this node coordinates, and keeps what they share. Thread-safe; never
 * blocks.
 */
public final class Coordinator {

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** Statements wait behind a call for the time, so a silent leader must not hold it for long. */
  private static final Duration TIME_CALL_MAX = Duration.ofSeconds(1);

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
  private final Set<TransactionId> attempts = ConcurrentHashMap.newKeySet();
  private final NewLeaders newLeaders;
  private final SharedCalls<TimeQuestion, Outcome<Reply>> times = new SharedCalls<>(this::askTime);
  private final AtomicLongMap<Ending> endings = AtomicLongMap.create();
  private final AtomicLong latestSeen = new AtomicLong();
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

  /** Runs an attempt to commit under an id of its own, whose prepares recovery ends afterwards. */
  <T> Step<T> attempt(TimeLimit deadline, Step.Next<TransactionId, T> commit) {
    return calls
        .repeat(Refusals::isTransient, deadline, () -> Step.of(newId()))
        .then(id -> {
          attempts.add(id);
          return Step.done(id).then(commit).always(() -> attempts.remove(id));
        });
  }

  /**
   * Holds a table in all its present homes if it has never had rows, and returns the home version
   * up to which it stays so. After a refusal, some partitions may hold it too.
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

  /** Asks a leader of this region for a time that covers its acknowledged writes. */
  CompletableFuture<Outcome<Reply>> timeOf(int partition, Call.Moment.Covers covers) {
    return times.ask(new TimeQuestion(partition, covers));
  }

  private CompletableFuture<Outcome<Reply>> askTime(TimeQuestion question) {
    var leader = new OriginPartition(calls.origin(), question.partition());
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
   * Waits until the standbys and the reachable heirs have what a region has written up to a time.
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

  /** Answers a {@link Call.Status}. */
  public Reply status(TransactionId id) {
    Transaction transaction = open.get(id);
    if (transaction != null) {
      return new Reply.Waiting(transaction.locking().waits().holders());
    }
    return attempts.contains(id) ? new Reply.Waiting(List.of()) : new Reply.Unknown();
  }

  /** Answers a new leader. */
  public Reply holdings(Call.Collect wanted) {
    newLeaders.onCollection();
    SortedMap<TransactionId, Transaction> all = new TreeMap<>(open);
    return new Reply.Holdings(
        wanted.after().map(last -> all.tailMap(last.owner())).orElse(all).values().stream()
            .flatMap(transaction -> transaction.locks().list(wanted).stream())
            .limit(Routes.KEYS_PER_CALL)
            .toList());
  }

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

  /** The number of this node's transactions that have ended so. */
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
   * No snapshot of this node is below a version that it has read or committed, so a connection
   * never goes back.
   */
  HlcTimestamp latestSeen() {
    return new HlcTimestamp(latestSeen.get());
  }

  /** Ignores the time of a clock that is far ahead, which no leader of this region could close. */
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

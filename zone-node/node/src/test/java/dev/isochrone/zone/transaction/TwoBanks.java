package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.shared.SharedLog;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import dev.isochrone.zone.partition.DirectInbox;
import dev.isochrone.zone.partition.SingleMemberGroup;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.replicas.Preambles;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.transaction.coordinator.MemoryFiles;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two regions of one node with two partitions each, in one thread and without a clock of their own.
 * A test can drop or hold the calls between the nodes, and stop the links of a partition.
 */
final class TwoBanks implements AutoCloseable {
  static final TableName ACCOUNTS = TableName.parse("accounts");
  static final TableName PLAIN = TableName.parse("plain");
  static final long MEMORY_BYTES = 3 << 20;
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Refusal UNREACHABLE =
      Refusal.later(RefusalCode.HOME_UNREACHABLE, "no answer", TICK);
  private static final Refusal UNANSWERED = Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "no answer");

  /** What the network does with a call. */
  enum Fate {
    DELIVER,
    DELAY,
    REFUSE,
    LOSE_REPLY,
    HOLD,
    HOLD_UNANSWERED
  }

  private record Timer(long dueMillis, CompletableFuture<Boolean> over) {}

  Function<Call, Fate> network = call -> Fate.DELIVER;

  /** The partitions whose changes don't reach the other region. */
  final Set<PartitionReplica> unlinked = new HashSet<>();

  /** What the global directory has recorded. */
  final Map<TransactionId, Ruling> rulings = new HashMap<>();

  /** Passes on a node's call to the controllers, or does not. */
  BiConsumer<Node, Runnable> controllers = (node, call) -> call.run();

  private long drops;

  final List<Call> sent = new ArrayList<>();
  Directory directory;
  int formatLevel = FormatLevel.NEWEST;
  private long millis = 1_000_000;
  private final List<Timer> timers = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  final Node eu;
  final Node asia;

  /** Gives each partition its own log. */
  TwoBanks() {
    this(/* sharesLogs= */ false);
  }

  TwoBanks(boolean sharesLogs) {
    directory = directory(sharesLogs);
    eu = new Node(TwoRegions.EU, sharesLogs);
    asia = new Node(TwoRegions.ASIA, sharesLogs);
  }

  /** A node, which leads both partitions of its region. */
  final class Node implements TransactionEnvironment, PartitionReplica.Listener {
    final RegionEntry region;
    final List<PartitionReplica> replicas = new ArrayList<>();
    final HybridClock clock;
    final LocalNode self;
    final LocalReplicas local = partition -> Optional.of(replicas.get(partition));
    final Gateway gateway;
    final Transactions transactions;
    final MemoryFiles files = new MemoryFiles();
    final SingleMemberGroup.Settings logs = new SingleMemberGroup.Settings();

    /** Runs when a partition has applied a write, and the next one of its log has not. */
    Runnable onWritten = () -> {};

    long offsetMillis;
    boolean isDiskFull;
    private @Nullable ReplicatedStateMachine<?> sharedState;

    /** A dead node coordinates nothing; its replicas stand for their next leaders. */
    boolean isDead;

    Node(Region name, boolean sharesLog) {
      region = directory.region(name).orElseThrow();
      clock = HybridClock.unbounded(() -> millis + offsetMillis, HybridClock.OFFSET_MAX);
      PartitionReplica.Context context =
          new PartitionReplica.Context(
              clock, ticker(), new ResponseBatch(), Keyring.of(), TimeGaps.now(clock));
      self =
          new LocalNode(
              region.nodes().firstKey(),
              () -> region,
              HomeFence.NONE,
              RowSealer.NONE,
              () -> FormatLevel.FIRST);
      try {
        openReplicas(context, sharesLog);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      replicas.forEach(PartitionReplica::tick);
      AtomicLong ids = new AtomicLong(region.origin().number() * 1_000_000L);
      gateway =
          new Gateway(
              self,
              () -> directory,
              new Gateway.Clocks(clock, ticker(), context.responseBatch()),
              local,
              new NoForwarding(),
              ids::incrementAndGet,
              new MemoryBudget(96L << 20, 32L << 20),
              Runnable::run);
      transactions =
          new Transactions(self, gateway, local, clock, this, () -> ids.addAndGet(2), MEMORY_BYTES);
      transactions.coordinator().spillTo(files);
    }

    private void openReplicas(PartitionReplica.Context context, boolean sharesLog)
        throws IOException {
      MemberId member = new MemberId("only");
      GroupId id = new GroupId(new UUID(0, 1));
      SharedLog log =
          new SharedLog(id, 0, member, 8 << 20, context.responseBatch(), (at, leaving) -> {});
      Preambles preambles = new Preambles(region, () -> region, Optional.empty());
      for (int partition : List.of(0, 1)) {
        PartitionReplica.GroupFactory group =
            new PartitionReplica.GroupFactory() {
              @Override
              public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
                return sharesLog
                    ? log.add(partition, state, from -> state.export())
                    : new SingleMemberGroup<>(state, member, logs);
              }
            };
        replicas.add(
            PartitionReplica.open(
                openStore(),
                context,
                preambles.of(partition, directory),
                group,
                () -> isDiskFull,
                opened -> this));
      }
      if (sharesLog) {
        log.start((state, transfer) -> {
          sharedState = state;
          return new SingleMemberGroup<>(state, member, logs);
        });
      }
    }

    /** Lets the shared log lose its leader, and elect the same one again. */
    void reelect() {
      Objects.requireNonNull(sharedState).onLeadershipChange(logs.term, /* isLeader= */ false);
      sharedState.onLeadershipChange(++logs.term, /* isLeader= */ true);
    }

    @Override
    public void onAnnounced() {
      onWritten.run();
    }

    @Override
    public void onLeadershipChange(boolean isLeader) {}

    Transaction begin() {
      return begin(/* waivesStandbys= */ false);
    }

    Transaction begin(boolean waivesStandbys) {
      return begin(waivesStandbys, /* isReadCommitted= */ false);
    }

    Transaction beginReadCommitted() {
      return begin(/* waivesStandbys= */ false, /* isReadCommitted= */ true);
    }

    Transaction begin(boolean waivesStandbys, boolean isReadCommitted) {
      return transactions
          .coordinator()
          .begin(
              new Transaction.Options(
                  Optional.empty(), /* locksAll= */ false, waivesStandbys, isReadCommitted))
          .toOptional()
          .orElseThrow();
    }

    /** Closes the time of each partition, and sends what the other node lacks. */
    private void replicateTo(Node peer) {
      for (PartitionReplica replica : replicas) {
        replica.closeTimestamp();
      }
      for (PartitionReplica replica : replicas) {
        if (!unlinked.contains(replica)) {
          replicate(replica, peer);
        }
      }
    }

    private void replicate(PartitionReplica replica, Node peer) {
      OriginPartition self = replica.metadata().identity().orElseThrow().self();
      Layout layout = peer.region.layout();
      Inbox inbox =
          DirectInbox.open(
              self,
              layout,
              new LocalPartitionDelivery(
                  peer.region.region(),
                  layout,
                  () -> directory,
                  partition -> Optional.of(peer.replicas.get(partition)),
                  partition -> Optional.empty()));
      LinkedOutbox links = new LinkedOutbox(replica, () -> false, Optional::empty);
      Outbox outbox = links.forPeer(peer.region.origin());
      long from = inbox.progress().join().toOptional().orElseThrow().cursor();
      OutboxWatermark announced = outbox.announced();
      List<Change> changes =
          from == announced.sequence() ? List.of() : outbox.read(from, Integer.MAX_VALUE).changes();
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(self, 1, 2),
              ChangeBatch.Interval.complete(from, announced.sequence()),
              false,
              announced.closed(),
              announced.resolved(),
              0,
              changes,
              announced.freeze());
      inbox
          .propose(batch)
          .join()
          .toOptional()
          .ifPresent(applied -> {
            links.onApplied(peer.region.origin(), applied.cursor());
            links.onResolved(peer.region.origin(), applied.resolved());
          });
    }

    boolean isClean() {
      return files.open.isEmpty()
          && replicas.stream().allMatch(replica -> replica.transactions().isEmpty())
          && gateway.writes().locks().owners().isEmpty();
    }

    @Override
    public CompletableFuture<Outcome<Reply>> toLeader(
        RegionEntry target, int partition, Call call, TimeLimit deadline) {
      Node to = target.region().equals(TwoRegions.EU) ? eu : asia;
      sent.add(call);
      CompletableFuture<Outcome<Reply>> reply = new CompletableFuture<>();
      Runnable deliver =
          () -> {
            var _ = to.serve(partition, call, deadline).thenAccept(reply::complete);
          };
      switch (network.apply(call)) {
        case DELIVER -> deliver.run();
        case DELAY -> {
          var _ = after(TICK).thenRun(deliver);
        }
        case REFUSE -> reply.complete(Outcome.refused(UNREACHABLE));
        case HOLD -> held.add(deliver);
        case HOLD_UNANSWERED -> {
          held.add(deliver);
          reply.complete(Outcome.refused(UNANSWERED));
        }
        case LOSE_REPLY -> {
          reply.complete(Outcome.refused(call.isLogged() ? UNANSWERED : UNREACHABLE));
          deliver.run();
        }
      }
      return reply;
    }

    @Override
    public CompletableFuture<Outcome<Reply>> toNode(
        RegionEntry target, NodeEntry node, Call call, TimeLimit deadline) {
      return toLeader(target, 0, call, deadline);
    }

    CompletableFuture<Outcome<Reply>> serve(int partition, Call call, TimeLimit deadline) {
      try {
        return isDead && call instanceof Call.Status
            ? CompletableFuture.completedFuture(Outcome.refused(UNREACHABLE))
            : transactions
                .serve(partition, CallCodec.decodeCall(CallCodec.encode(call)), deadline)
                .thenApply(outcome -> outcome.map(TwoBanks::overTheWire));
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public CompletableFuture<Outcome<Ruling.Answer>> proposeRuling(Ruling.Proposal proposal) {
      return askControllers(
          proposal.id(),
          () -> {
            if (proposal.drops() == drops) {
              rulings.putIfAbsent(proposal.id(), proposal.ruling());
            }
          });
    }

    @Override
    public CompletableFuture<Outcome<Ruling.Answer>> dropRuling(TransactionId id) {
      return askControllers(id, () -> drops += rulings.remove(id) == null ? 0 : 1);
    }

    @Override
    public CompletableFuture<Outcome<Step.Ok>> raiseHomeVersion(TransactionId id) {
      controllers.accept(this, TwoBanks.this::raiseHomeVersion);
      return Step.OK.future();
    }

    private CompletableFuture<Outcome<Ruling.Answer>> askControllers(
        TransactionId id, Runnable change) {
      CompletableFuture<Outcome<Ruling.Answer>> answer = new CompletableFuture<>();
      controllers.accept(
          this,
          () -> {
            change.run();
            answer.complete(
                Outcome.done(new Ruling.Answer(Optional.ofNullable(rulings.get(id)), drops)));
          });
      answer.complete(Outcome.refused(UNANSWERED));
      return answer;
    }

    @Override
    public CompletableFuture<?> after(Duration pause) {
      Timer timer = new Timer(millis + pause.toMillis(), new CompletableFuture<>());
      timers.add(timer);
      return timer.over();
    }

    @Override
    public int formatLevel() {
      return formatLevel;
    }

    @Override
    public Executor spills() {
      return files;
    }

    @Override
    public Executor disk() {
      return Runnable::run;
    }
  }

  Ticker ticker() {
    return () -> Duration.ofMillis(millis).toNanos();
  }

  TimeLimit deadline() {
    return TimeLimit.in(Duration.ofSeconds(10), ticker());
  }

  /** Lets time pass, with the timers and ticks of both nodes. */
  void pass(Duration time) {
    for (long end = millis + time.toMillis(); millis < end; ) {
      millis += TICK.toMillis();
      List<Timer> due = timers.stream().filter(timer -> timer.dueMillis() <= millis).toList();
      timers.removeAll(due);
      due.forEach(timer -> timer.over().complete(true));
      for (Node node : List.of(eu, asia)) {
        node.replicas.forEach(PartitionReplica::tick);
        node.transactions.tick();
      }
      eu.replicateTo(asia);
      asia.replicateTo(eu);
    }
  }

  /** Gives Europe's accounts to Asia, and begins the cut. */
  void failOverEurope() {
    TableSpec table = directory.table(ACCOUNTS).orElseThrow();
    HomeOverrides none = HomeOverrides.of(directory.cluster().id());
    SortedMap<Region, Integer> lost = new TreeMap<>(Map.of(TwoRegions.EU, HomeVersions.FIRST));
    SortedMap<Bytes, HomeOverrides.MovedHome> moved =
        new TreeMap<>(
            Map.of(
                none.tokenOfRuleHome(table, TwoRegions.EU),
                new HomeOverrides.MovedHome(TwoRegions.ASIA, HomeVersions.FIRST, lost)));
    publish(
        new HomeOverrides(
            none.secret(),
            new TreeMap<>(Map.of(table.id(), moved)),
            new HomeVersions(HomeVersions.FIRST, lost)
                .with(Cut.begin(TwoRegions.EU, HomeVersions.FIRST))));
  }

  /** Until the next change of the directory, Asia counts as a region that has joined later. */
  void markAsiaAsNew() {
    directory =
        new Directory(
            directory.version(),
            directory.cluster(),
            directory.regions(),
            directory.tables(),
            directory.domains(),
            directory.overrides(),
            directory.lastTableId(),
            List.of(),
            Set.of(TwoRegions.ASIA),
            CopyPlan.NONE);
  }

  Cut openCut() {
    return directory.overrides().versions().openCut(TwoRegions.EU).orElseThrow();
  }

  /**
   * Asks both of Asia's partitions about the open cut, as the controllers do, and records its next
   * stage.
   */
  Optional<Refusal> advanceCut() {
    Cut cut = openCut();
    List<HlcTimestamp> times = new ArrayList<>();
    for (int partition = 0; partition < 2; partition++) {
      Outcome<CutAnswer> answer =
          await(asia.transactions.serve(partition, cut, HomeVersions.FIRST));
      if (answer instanceof Outcome.Refused<?> refused) {
        return Optional.of(refused.refusal());
      }
      times.add(answer.toOptional().orElseThrow().time());
    }
    publish(
        cut.at().isEmpty()
            ? cut.withTime(Collections.min(times))
            : cut.withEnd(Collections.max(times)));
    return Optional.empty();
  }

  void publish(Cut cut) {
    HomeOverrides before = directory.overrides();
    publish(new HomeOverrides(before.secret(), before.byTable(), before.versions().with(cut)));
  }

  /** Replaces a table, and raises the home version. */
  void change(TableSpec table) {
    directory = with(table);
    raiseHomeVersion();
  }

  Directory with(TableSpec table) {
    SortedMap<TableName, TableSpec> tables = new TreeMap<>(directory.tables());
    tables.put(table.name(), table);
    return new Directory(
        directory.version(),
        directory.cluster(),
        directory.regions(),
        tables,
        directory.domains(),
        directory.overrides());
  }

  /** Raises the home version without a move, as DDL and loads do. */
  void raiseHomeVersion() {
    HomeOverrides before = directory.overrides();
    publish(new HomeOverrides(before.secret(), before.byTable(), before.versions().next()));
  }

  /** Gives the nodes a directory in which the accounts have this state. */
  void setLoad(LoadState load) {
    SortedMap<TableName, TableSpec> tables = new TreeMap<>(directory.tables());
    tables.computeIfPresent(ACCOUNTS, (name, table) -> table.with(load));
    directory =
        new Directory(
            directory.version() + 1,
            directory.cluster(),
            directory.regions(),
            tables,
            directory.domains(),
            directory.overrides());
  }

  private void publish(HomeOverrides homes) {
    directory =
        new Directory(
            directory.version() + 1,
            directory.cluster(),
            directory.regions(),
            directory.tables(),
            directory.domains(),
            homes);
    for (Node node : List.of(eu, asia)) {
      for (int partition = 0; partition < 2; partition++) {
        node.replicas
            .get(partition)
            .follow(
                new Preambles(node.region, () -> node.region, Optional.empty())
                    .of(partition, directory));
        node.replicas.get(partition).tick();
      }
    }
  }

  /** Lets much time pass at once, without ticks. */
  void skip(Duration time) {
    millis += time.toMillis();
  }

  /** Delivers the held calls, and all later ones. */
  void heal() {
    network = call -> Fate.DELIVER;
    List<Runnable> late = List.copyOf(held);
    held.clear();
    late.forEach(Runnable::run);
  }

  /** Lets time pass until there is an outcome. */
  <T> Outcome<T> await(CompletableFuture<Outcome<T>> outcome) {
    for (int ticks = 0; !outcome.isDone() && ticks < 400; ticks++) {
      pass(TICK);
    }
    assertThat(outcome).isDone();
    return outcome.join();
  }

  /** The key of the n-th account in a partition of a region. */
  String account(Region home, int partition, int n) {
    Layout layout = directory.region(home).orElseThrow().layout();
    TableSpec table = directory.table(ACCOUNTS).orElseThrow();
    return LongStream.range(0, Long.MAX_VALUE)
        .filter(id ->
            layout
                    .owner(
                        Placement.place(directory, table, Key.of(home.name(), id))
                            .toOptional()
                            .orElseThrow()
                            .slot())
                    .id()
                == partition)
        .skip(n)
        .mapToObj(id -> home + "/" + id)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    Stream.of(eu, asia).flatMap(node -> node.replicas.stream()).forEach(PartitionReplica::close);
  }

  private static Reply overTheWire(Reply reply) {
    try {
      return CallCodec.decodeReply(CallCodec.encode(reply));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static PartitionStore openStore() {
    return PartitionStore.open(
        new MemoryEngine(),
        HistoryConfig.inMemory(new MemoryHistoryFiles(), table -> Duration.ofDays(1)),
        StoreConfig.DEFAULT,
        () -> 0,
        RecoveryPoints.NONE,
        "bank",
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static Directory directory(boolean sharesLogs) {
    TableSpec.Placement placement =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByRegionColumn("region"),
            Partitioning.HASH);
    List<KeyColumn> key =
        List.of(new KeyColumn("region", KeyType.STRING), new KeyColumn("id", KeyType.INT64));
    Directory one =
        TwoRegions.directory(
            new TableSpec(1, ACCOUNTS, key, 2, List.of(), placement, TableSpec.Versions.FIRST)
                .with(TableAttributes.DEFAULT.transactional()),
            new TableSpec(2, PLAIN, key, 2, List.of(), placement, TableSpec.Versions.FIRST));
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(one.regions());
    regions.replaceAll((name, region) -> {
      List<NodeId> first = List.of(region.nodes().firstKey());
      return new RegionEntry(
          name,
          region.origin(),
          new Layout(
              1,
              List.of(
                  new PartitionEntry(0, List.of(new SlotRange(0, 8_191)), first),
                  new PartitionEntry(
                      1,
                      List.of(new SlotRange(8_192, Slot.COUNT - 1)),
                      first,
                      sharesLogs ? 0 : 1))),
          region.nodes());
    });
    return new Directory(1, one.cluster(), regions, one.tables());
  }

  private static final class NoForwarding implements RequestForwarder {
    @Override
    public CompletableFuture<Outcome<WriteAnswer>> write(
        Target target, WriteRequest request, TimeLimit deadline) {
      throw new AssertionError("a write left its node");
    }

    @Override
    public CompletableFuture<Outcome<ReadAnswer>> read(
        Target target, ReadRequest request, TimeLimit deadline) {
      throw new AssertionError("a read left its node");
    }
  }
}

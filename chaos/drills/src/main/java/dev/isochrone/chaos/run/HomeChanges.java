package dev.isochrone.chaos.run;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.FailedRegion;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.chaos.workload.DrillWorkload;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.wire.cluster.PartitionMerge;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.failover.FailoverOrder;
import dev.isochrone.wire.failover.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the homes of the workloads' rows, fails regions over and back, sets region leases, and
 * splits and merges partitions, as an operator does. It tells the workloads of each new home epoch
 * and each failover, so that their checks know what to expect.
 *
 * <p>Rows are named by their {@code ruleHome}: the region that their table's placement gives them,
 * wherever they have moved since. Not thread-safe.
 */
final class HomeChanges implements AutoCloseable {
  /** The controllers may have to elect a leader first, and servers to start again. */
  private static final Duration ORDER_MAX = Duration.ofMinutes(3);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final DrillRun.Params params;
  private final List<Region> regions;
  private final WorkloadGroup workloads;
  private final StepKills stepKills;
  private final Consumer<CheckResult> checkResults;
  private @Nullable IsochroneClient client;

  /** How many splits the drill has ordered. It also chooses the next partition to split. */
  private int splits;

  /** Calls that an operator makes through a client, such as a move. */
  private interface Order<T> {
    T give(IsochroneClient operator) throws IOException, RefusedException, InterruptedException;
  }

  /**
   * Creates an instance that connects when it is first used.
   *
   * @param regions in the order of their letters
   */
  HomeChanges(
      DrillRun.Params params,
      List<Region> regions,
      WorkloadGroup workloads,
      StepKills stepKills,
      Consumer<CheckResult> checkResults) {
    this.params = params;
    this.regions = regions;
    this.workloads = workloads;
    this.stepKills = stepKills;
    this.checkResults = checkResults;
  }

  /**
   * Begins a change. The result runs when the fault's time is over: it undoes a move or a setting,
   * and waits for the end of a failover, split or merge.
   */
  Nemesis.FaultRemoval begin(Fault.ChangeHomes change) throws IOException, InterruptedException {
    return switch (change) {
      case Fault.MoveRows move -> {
        Region from = regions.get(move.from());
        move(from, regions.get(move.to()), move.waits());
        yield () -> move(from, from, move.waits());
      }
      case Fault.FailOver failOver ->
          failOver(
              regions.get(failOver.region()),
              failOver.heir().stream().mapToObj(regions::get).findAny());
      case Fault.FailBack failBack -> {
        failBack(regions.get(failBack.region()));
        yield () -> {};
      }
      case Fault.UseLeases leases ->
          useLeases(new LeasePolicy.Settings(leases.length(), Duration.ZERO));
      case Fault.UseAutomaticFailover _ -> useAutomaticFailover();
      case Fault.Split split -> split(regions.get(split.region()), splits);
      case Fault.Merge merge -> merge(regions.get(merge.region()));
      default -> throw new AssertionError(change);
    };
  }

  private void move(Region ruleHome, Region to, boolean waits) throws IOException {
    for (DrillWorkload workload : workloadsWithRowsOf(ruleHome)) {
      TableSpec table = workload.table();
      HomeScope scope =
          hasRegionColumn(table) ? HomeScope.value(ruleHome.name()) : HomeScope.region(ruleHome);
      HomeMove move =
          order("the move to " + to, operator -> operator.homes().move(table.name(), scope, to));
      if (!move.isUnchanged()) {
        workload.onMoved(ruleHome, move.homeVersion());
      }
    }
    if (waits) {
      awaitHome(ruleHome, to);
    }
  }

  /** Waits until a region serves the rows. If it never does, the workloads' checks fail. */
  private void awaitHome(Region ruleHome, Region home) throws IOException {
    TimeLimit deadline = params.deadline(ORDER_MAX);
    for (DrillWorkload workload : workloadsWithRowsOf(ruleHome)) {
      TableSpec table = workload.table();
      String key = hasRegionColumn(table) ? ruleHome + "/probe" : "probe";
      while (!deadline.isExpired()
          && !params.stopSignal().isRequested()
          && !order("a read", operator -> isServed(operator, table.name(), key, home))) {
        // Each attempt waits.
      }
    }
  }

  private boolean isServed(IsochroneClient operator, TableName table, String key, Region home)
      throws InterruptedException {
    try {
      ReadAnswer answer = operator.table(table.toString()).get(key, Consistency.STRONG);
      if (answer.header().served().region().equals(home)) {
        return true;
      }
    } catch (RefusedException e) {
      // The caller repeats the read.
    }
    params.stopSignal().sleep(RETRY_INTERVAL);
    return false;
  }

  private List<DrillWorkload> workloadsWithRowsOf(Region ruleHome) {
    return workloads.homed().stream()
        .filter(workload ->
            hasRegionColumn(workload.table())
                || workload.table().placement().rule().equals(new HomeRule.Pinned(ruleHome)))
        .toList();
  }

  private static boolean hasRegionColumn(TableSpec table) {
    return table.placement().rule() instanceof HomeRule.ByRegionColumn;
  }

  /**
   * Fails a region over, and waits until the heir serves its rows. The returned removal waits until
   * the region is back and has handed in its late writes, and then tells the workloads.
   *
   * <p>Like an operator, it asks for a preview before it gives the order. That preview also waits
   * until the controllers have replaced a leader in the failed region.
   */
  private Nemesis.FaultRemoval failOver(Region region, Optional<Region> heir) throws IOException {
    boolean isDown = isDown(region);
    return order(
        "the failover of " + region,
        operator -> {
          FailoverOrder order = new FailoverOrder(region, heir, /* isIsolated= */ true);
          long begunNanos = params.ticker().nanos();
          var _ = operator.failovers().preview(order);
          long orderedNanos = params.ticker().nanos();
          FailoverPreview preview = operator.failovers().failOver(order);
          Directory directory = operator.directory();
          int origin = directory.region(region).orElseThrow().origin().number();
          int epoch = versions(directory).current();
          awaitHome(region, heir.orElseGet(() -> preview.heirs().values().iterator().next()));
          return () -> {
            awaitEnd(region);
            // From fencedNanos on, the failed region must not serve new requests. Without a lease,
            // a region that runs serves until it hears of the failover.
            long fencedNanos =
                isDown || preview.lease().isPresent() ? begunNanos : params.ticker().nanos();
            for (FailoverPreview.TableChange table : preview.tables()) {
              FailedRegion failed =
                  new FailedRegion(
                      region.name(), origin, epoch, named(table), orderedNanos, fencedNanos);
              for (DrillWorkload workload : workloadsOf(table.table())) {
                workload.onMoved(region, epoch);
                workload.onFailoverEnded(failed);
              }
            }
          };
        });
  }

  private boolean isDown(Region region) throws IOException {
    return params.deployment().serverStates().stream()
        .noneMatch(state -> state.server().region().equals(region) && state.pid().isPresent());
  }

  /** Converts the preview of one table for the checker. Without a time, any write may be lost. */
  private static FailedRegion.Preview named(FailoverPreview.TableChange table) {
    FailoverPreview.Loss loss = table.lost();
    return new FailedRegion.Preview(
        table.completeUpTo().map(HomeChanges::time).orElse(new HybridTime(0, 0)),
        loss.isExact() ? OptionalLong.of(loss.count()) : OptionalLong.empty(),
        loss.newest().map(HomeChanges::time));
  }

  private static HybridTime time(HlcTimestamp time) {
    return HybridTime.parse(time.toString());
  }

  /**
   * Checks that the failover ends. It asks for the preview of a failback, because that call waits
   * until the failover has ended.
   */
  private void awaitEnd(Region region) throws IOException {
    Optional<List<TableName>> _ =
        check("failover ends", region, operator -> operator.failovers().previewFailBack(region));
  }

  private void failBack(Region region) throws IOException {
    Optional<List<TableName>> tables =
        check("failback is accepted", region, operator -> operator.failovers().failBack(region));
    if (tables.isPresent()) {
      int epoch = order("a look-up", operator -> versions(operator.directory()).current());
      tables.get().stream()
          .flatMap(table -> workloadsOf(table).stream())
          .forEach(workload -> workload.onMoved(region, epoch));
      awaitHome(region, region);
    }
  }

  private Nemesis.FaultRemoval useAutomaticFailover() throws IOException {
    RuledCommits ruled = new RuledCommits(params.deployment());
    Nemesis.FaultRemoval leases = useLeases(LeasePolicy.Settings.AUTOMATIC);
    return () -> {
      checkResults.accept(ruled.check());
      leases.run();
    };
  }

  private Nemesis.FaultRemoval useLeases(LeasePolicy.Settings settings) throws IOException {
    LeasePolicy.Settings before =
        order(
            "the question for leases",
            operator -> operator.failovers().leases().policy().settings());
    setLeases(settings);
    return () -> setLeases(before);
  }

  private void setLeases(LeasePolicy.Settings settings) throws IOException {
    LeaseState _ =
        order("the change of leases", operator -> operator.failovers().setLeases(settings));
  }

  /**
   * Begins a split, and returns the check that it ends. It first waits for killed nodes to return,
   * because their region can't spare another node for the next kill before that.
   */
  private Nemesis.FaultRemoval split(Region region, int partition) throws IOException {
    splits++;
    Optional<PartitionSplit> split =
        check(
            "split " + splits + " begins",
            region,
            operator -> {
              stepKills.awaitRecovery(ORDER_MAX);
              return patiently(() -> Optional.of(operator.partitions().split(region, partition)));
            });
    return split.isEmpty()
        ? () -> {}
        : end("split", region, operator -> operator.partitions().hasEnded(region, split.get()));
  }

  /** Splits a partition, and begins to merge its child. */
  private Nemesis.FaultRemoval merge(Region region) throws IOException, InterruptedException {
    Layout before =
        order(
            "the list of partitions",
            operator -> patiently(() -> Optional.of(operator.partitions().layout(region))));
    split(region, before.partitions().get(splits % before.partitions().size()).id()).run();
    // The split has given its child the next unused partition number.
    int child = before.entries().size();
    Optional<PartitionMerge> begun =
        check(
            "merge " + splits + " begins",
            region,
            operator -> patiently(() -> Optional.of(merge(operator, region, child))));
    return begun.isEmpty()
        ? () -> {}
        : end(
            "merge",
            region,
            operator -> merge(operator, region, child).stage() == PartitionMerge.Stage.ENDED);
  }

  /** Returns the check that a split or merge ends. */
  private Nemesis.FaultRemoval end(String change, Region region, Order<Boolean> hasEnded) {
    Order<Boolean> wait =
        operator -> patiently(() -> Optional.of(hasEnded.give(operator)).filter(ended -> ended));
    return () -> {
      var _ = check(change + " " + splits + " ends", region, wait);
    };
  }

  private static PartitionMerge merge(IsochroneClient operator, Region region, int child)
      throws RefusedException {
    return operator.partitions().merge(region, child, /* isDryRun= */ false);
  }

  private interface Attempt<T> {
    Optional<T> run() throws IOException, RefusedException, InterruptedException;
  }

  /** Repeats an attempt that has no result yet, or is refused for now. */
  private <T> T patiently(Attempt<T> attempt)
      throws IOException, RefusedException, InterruptedException {
    TimeLimit deadline = params.deadline(ORDER_MAX);
    Refusal last = Refusal.of(RefusalCode.REGION_BUSY, "the drill waited in vain");
    while (!deadline.isExpired() && !params.stopSignal().isRequested()) {
      try {
        Optional<T> result = attempt.run();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER) {
          throw e;
        }
        last = e.refusal();
      }
      params.stopSignal().sleep(RETRY_INTERVAL);
    }
    throw last.asException();
  }

  private List<DrillWorkload> workloadsOf(TableName table) {
    return workloads.homed().stream()
        .filter(workload -> workload.table().name().equals(table))
        .toList();
  }

  private static HomeVersions versions(Directory directory) {
    return directory.overrides().versions();
  }

  /** Gives an order whose refusal fails a check. Returns empty after a refusal. */
  private <T> Optional<T> check(String question, Region region, Order<T> order) throws IOException {
    Findings findings = new Findings();
    Optional<T> answer =
        order(
            "the check '" + question + "'",
            operator -> {
              try {
                return Optional.of(order.give(operator));
              } catch (RefusedException e) {
                findings.add(Violation.UNAVAILABLE, region.name(), e.refusal().message());
                return Optional.empty();
              }
            });
    checkResults.accept(new CheckResult(CLUSTER, question, findings.verdict()));
    return answer;
  }

  /** Gives an order through the shared client. Unlike in {@code check}, a refusal throws. */
  private <T> T order(String what, Order<T> order) throws IOException {
    try {
      if (client == null) {
        Region near = regions.get(regions.size() - 1);
        client =
            IsochroneClient.connect(
                params.deployment().clientConfig().withRegion(near).withTimeout(ORDER_MAX));
      }
      return order.give(client);
    } catch (RefusedException e) {
      throw new IOException(what + " was refused: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted during " + what, e);
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}

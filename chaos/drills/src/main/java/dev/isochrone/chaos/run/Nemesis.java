package dev.isochrone.chaos.run;

import com.google.common.io.Closer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.chaos.scenario.FaultEndpoints;
import dev.isochrone.chaos.scenario.Schedule;
import dev.isochrone.chaos.scenario.TimedFault;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.model.Region;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Injects a drill's faults into a cluster and removes them; the name is that of Jepsen's fault
 * injector. Injecting a fault returns a {@code FaultRemoval}, which runs when the fault's time is
 * over. For a lasting change, such as a split, the removal undoes nothing, but waits for the
 * change's end and checks it.
 *
 * <p>Closing the nemesis removes all remaining faults, even if some removals fail. Not thread-safe.
 */
final class Nemesis implements AutoCloseable {
  private static final Duration RESTART_MAX = Duration.ofMinutes(2);
  private static final Duration ANSWERS_MAX = Duration.ofMinutes(1);
  private static final Duration STATUS_INTERVAL = Duration.ofMillis(500);

  /** Removes a fault. */
  interface FaultRemoval {
    void run() throws IOException, InterruptedException;
  }

  private record ActiveFault(String kind, String target, FaultRemoval removal) {}

  private final DrillRun.Params params;
  private final LocalDeployment deployment;
  private final ClusterObserver observer;
  private final ClusterRoles roles;
  private final Recorder recorder;
  private final Supplier<History> history;
  private final WorkloadGroup workloads;
  private final DiskFaults diskFaults;
  private final ClusterChanges changes;
  private final HomeChanges homes;
  private final StepKills stepKills;

  private final TreeMap<Integer, ActiveFault> activeFaults = new TreeMap<>();

  /**
   * @param regions in the order of their letters, A first
   * @param checkResults receives what is checked when a fault ends
   */
  Nemesis(
      DrillRun.Params params,
      List<Region> regions,
      ClusterObserver observer,
      WorkloadGroup workloads,
      Recorder recorder,
      Provenance provenance,
      Consumer<CheckResult> checkResults) {
    this.params = params;
    this.deployment = params.deployment();
    this.observer = observer;
    this.roles = new ClusterRoles(deployment, regions, observer, params.ticker());
    this.recorder = recorder;
    this.history = () -> recorder.history(provenance);
    this.workloads = workloads;
    this.diskFaults = new DiskFaults(deployment, checkResults);
    this.stepKills = new StepKills(params, regions, recorder, provenance.seed(), checkResults);
    this.changes = new ClusterChanges(params, observer, workloads, stepKills, checkResults);
    this.homes = new HomeChanges(params, regions, workloads, stepKills, checkResults);
  }

  /** Assigns the roles of a round, and prepares its faults. */
  void beginRound(List<TimedFault> faults) throws IOException {
    roles.nextRound();
    for (TimedFault timed : faults) {
      if (timed.fault() instanceof Fault.ReplaceDisk replaceDisk
          && replaceDisk.disk() == Fault.ReplaceDisk.Disk.OLD) {
        diskFaults.copyDisks(replaceDisk.targets().resolve(roles));
      }
    }
  }

  /** Starts servers again that ended during a fault, as a supervisor does. */
  void restartEndedServers() throws IOException {
    diskFaults.restartEndedServers();
  }

  /** Injects or removes the fault of this step. */
  void perform(Schedule.Step step) throws IOException, InterruptedException {
    if (step.begins()) {
      begin(step);
    } else {
      end(step.number());
    }
  }

  private void begin(Schedule.Step step) throws IOException, InterruptedException {
    String[] kindAndTarget = roles.withRegionNames(step.fault().faultText()).split(" ", 2);
    recorder.faultBegins(kindAndTarget[0], kindAndTarget[1]);
    params.events().onFault(kindAndTarget[0] + " " + kindAndTarget[1], /* begins= */ true);
    activeFaults.put(
        step.number(),
        new ActiveFault(kindAndTarget[0], kindAndTarget[1], inject(step.fault().fault())));
  }

  private void end(int number) throws IOException {
    ActiveFault fault = activeFaults.remove(number);
    if (fault != null) {
      try {
        fault.removal().run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException(
            "interrupted while '" + fault.kind() + " " + fault.target() + "' ended", e);
      }
      recorder.faultEnds(fault.kind(), fault.target());
      params.events().onFault(fault.kind() + " " + fault.target(), /* begins= */ false);
    }
  }

  private FaultRemoval inject(Fault fault) throws IOException, InterruptedException {
    return switch (fault) {
      case Fault.Kill kill -> {
        SortedSet<String> servers = kill.targets().resolve(roles);
        deployment.kill(servers);
        yield () -> deployment.start(servers);
      }
      case Fault.KillAtSteps killAtSteps ->
          stepKills.begin(killAtSteps.protocol(), roles.currentLeaders());
      case Fault.LosePower losePower -> {
        SortedSet<String> servers = losePower.targets().resolve(roles);
        deployment.kill(servers);
        yield () -> {
          for (String server : servers) {
            deployment.disk(server).loseShutdownMarkers();
          }
          deployment.start(servers);
        };
      }
      case Fault.ReplaceDisk replaceDisk ->
          diskFaults.replaceDisks(replaceDisk.targets().resolve(roles), replaceDisk.disk());
      case Fault.ChangeCluster change -> {
        FaultRemoval removal = changes.begin(change.change(), change.targets().resolve(roles));
        roles.nextRound(); // The leader may have changed meanwhile.
        yield removal;
      }
      case Fault.ChangeHomes change -> homes.begin(change);
      case Fault.RestartInTurn restartInTurn -> {
        restartInTurn(restartInTurn.targets().resolve(roles));
        yield () -> {};
      }
      case Fault.SetClock setClock -> {
        SortedSet<String> servers = setClock.targets().resolve(roles);
        setClocks(servers, setClock.ahead());
        yield () -> setClocks(servers, Duration.ZERO);
      }
      case Fault.Pause pause -> {
        SortedSet<String> servers = pause.targets().resolve(roles);
        deployment.suspend(servers);
        yield () -> deployment.resume(servers);
      }
      case Fault.RejectConnections reject ->
          network().rejectConnections(traffic(reject, reject.oneWay()))::close;
      case Fault.DegradeNetwork degrade ->
          network().addFault(traffic(degrade, degrade.oneWay()), degrade.toxic())::close;
      case Fault.IncreaseLoad increaseLoad -> {
        workloads.setIntensity(increaseLoad.factor());
        yield () -> workloads.setIntensity(1);
      }
      case Fault.AwaitAnswers _ -> {
        awaitAnswers();
        yield () -> {};
      }
      default -> throw new AssertionError(fault);
    };
  }

  /** If an answer takes too long, the drill goes on, and its checks report the wait. */
  private void awaitAnswers() throws InterruptedException {
    long fromNanos = params.ticker().nanos();
    TimeLimit deadline = params.deadline(ANSWERS_MAX);
    var _ =
        params
            .stopSignal()
            .await(
                deadline,
                STATUS_INTERVAL,
                () -> workloads.findWaiting(new WaitTimeChecker(history.get(), fromNanos)));
  }

  /**
   * Kills and restarts the servers one after the other, and lets the cluster catch up after each.
   * Stops early if a server does not serve again, or at a stop signal.
   */
  private void restartInTurn(SortedSet<String> servers) throws IOException, InterruptedException {
    for (String server : servers) {
      if (params.stopSignal().isRequested()) {
        return;
      }
      deployment.kill(List.of(server));
      deployment.start(List.of(server));
      try {
        deployment.awaitHealthy(RESTART_MAX);
      } catch (IOException e) {
        return; // Checked in the healing phase.
      }
      // If catching up takes longer, the drill goes on, and its checks see what follows.
      var _ =
          params
              .stopSignal()
              .await(
                  TimeLimit.in(RESTART_MAX, params.ticker()), STATUS_INTERVAL, observer::backlog);
    }
  }

  private void setClocks(SortedSet<String> servers, Duration ahead) throws IOException {
    for (String server : servers) {
      deployment.clock(server).set(ahead);
    }
  }

  private ProxyNetwork network() throws IOException {
    return deployment
        .network()
        .orElseThrow(() ->
            new IOException(
                "this cluster has no proxies between its servers; create one with 'isochrone local up --proxies'"));
  }

  /** Returns the affected directions of traffic. */
  private List<ProxyNetwork.Traffic> traffic(Fault.OfNetwork fault, boolean oneWay) {
    FaultEndpoints endpoints = FaultEndpoints.of(fault.targets(), fault.peers(), roles);
    return ProxyNetwork.Traffic.between(endpoints.targets(), endpoints.peers(), oneWay);
  }

  /** Removes all remaining faults. Throws the first failure after all removals were tried. */
  @Override
  public void close() throws IOException {
    try (Closer closer = Closer.create()) { // It closes in reverse order.
      closer.register(homes::close);
      activeFaults.keySet().forEach(number -> closer.register(() -> end(number)));
    }
  }
}

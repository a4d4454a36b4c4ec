package dev.isochrone.chaos.run;

import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.scenario.Protocol;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.model.Region;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Runs the fault {@code kill at every step of ...}. Servers log a line after each step of a
 * <b>protocol</b>, such as a move of homes or a split. This class follows the logs of all servers,
 * kills those that a {@link KillPlanner} chooses for the steps, and starts them again. That happens
 * on threads of its own, because the drill's thread waits for the protocol meanwhile. Only the
 * drill's thread calls this class.
 */
final class StepKills {
  private static final Duration READ_INTERVAL = Duration.ofMillis(5);

  /**
   * How long a killed server stays down. Together with the start of its JVM, this is longer than an
   * election.
   */
  private static final Duration DOWN_TIME = Duration.ofSeconds(2);

  /**
   * How long to wait for steps that have not been logged when the fault ends. The last steps can
   * come after the change that the drill waits for.
   */
  private static final Duration LAST_STEPS_MAX = Duration.ofSeconds(15);

  private final DrillRun.Params params;
  private final LocalDeployment deployment;
  private final List<Region> regions;
  private final Recorder recorder;
  private final RandomGenerator random;
  private final Consumer<CheckResult> checkResults;

  /** One task for each kill. A task ends when its server has been started again. */
  private final List<Future<?>> kills = new CopyOnWriteArrayList<>();

  /**
   * Whether a step could now pass without its kill, because a killed server is not back yet. The
   * planner then <b>spares</b> the other nodes of that region, which would lose its majority. A
   * copy of {@link KillPlanner#maySpare} for the drill's thread.
   */
  private volatile boolean maySpare;

  StepKills(
      DrillRun.Params params,
      List<Region> regions,
      Recorder recorder,
      long seed,
      Consumer<CheckResult> checkResults) {
    this.params = params;
    this.deployment = params.deployment();
    this.regions = regions;
    this.recorder = recorder;
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    this.checkResults = checkResults;
  }

  /**
   * Begins to kill at the steps that are logged from now on.
   *
   * @param leaders the nodes that lead now
   * @return waits for the last steps and restarts, and checks that no step was left out
   */
  Nemesis.FaultRemoval begin(Protocol protocol, Set<String> leaders) {
    KillPlanner planner = new KillPlanner(protocol, regions, random, this::isRunning);
    Map<Server, LogFollower> logs = new HashMap<>();
    for (Server server : deployment.servers()) {
      log(server, logs).skipToEnd();
      if (leaders.contains(server.name())) {
        planner.onLeader(server);
      }
    }
    ExecutorService threads = Executors.newFixedThreadPool(protocol.steps().size() + 1);
    StopSignal end = new StopSignal();
    Future<?> reader =
        threads.submit(() -> {
          while (!planner.isComplete() && !end.isRequested()) {
            readLogs(logs, planner, threads);
            maySpare = planner.maySpare();
            end.sleep(READ_INTERVAL);
          }
          return planner;
        });
    return () -> {
      try {
        awaitLastSteps(reader);
      } finally {
        end.request();
        finish(reader, threads);
      }
      checkResults.accept(
          new CheckResult(CheckResult.CLUSTER, "killed at every step", planner.verdict()));
    };
  }

  /** Returns the number of kills so far. */
  int count() {
    return kills.size();
  }

  /** Waits until the servers that were killed so far are started again. */
  void awaitRestarts() throws IOException, InterruptedException {
    for (Future<?> kill : kills) {
      join(kill);
    }
  }

  /** Waits until the cluster is healthy, and the next step would get its kill. */
  void awaitRecovery(Duration timeout) throws IOException, InterruptedException {
    TimeLimit deadline = params.deadline(timeout);
    // A split by fork can end before the killed servers are started again, and awaitHealthy fails
    // if a server is down.
    awaitRestarts();
    deployment.awaitHealthy(timeout);
    // The planner spares a region until its killed node logs that it serves, and a node answers
    // requests before it logs that.
    while (maySpare && !deadline.isExpired() && !params.stopSignal().isRequested()) {
      params.stopSignal().sleep(READ_INTERVAL);
    }
  }

  private void readLogs(Map<Server, LogFollower> logs, KillPlanner planner, ExecutorService threads)
      throws IOException {
    for (Server server : deployment.servers()) {
      for (String line : log(server, logs).newLines()) {
        planner
            .onLine(server, line)
            .ifPresent(kill -> kills.add(threads.submit(() -> killAndRestart(kill))));
      }
    }
  }

  private LogFollower log(Server server, Map<Server, LogFollower> logs) {
    return logs.computeIfAbsent(server, added -> new LogFollower(deployment.log(added.name())));
  }

  private KillPlanner.Kill killAndRestart(KillPlanner.Kill kill)
      throws IOException, InterruptedException {
    List<String> server = List.of(kill.server().name());
    String target = kill.server().name() + " at step '" + kill.step().name() + "'";
    recorder.faultBegins("kill", target);
    deployment.kill(server);
    params.events().onFault("kill " + target, /* begins= */ true);
    params.stopSignal().sleep(DOWN_TIME);
    deployment.start(server); // Does nothing if its region was removed meanwhile.
    recorder.faultEnds("kill", target);
    params.events().onFault("kill " + target, /* begins= */ false);
    return kill;
  }

  private boolean isRunning(Server server) {
    try {
      return deployment.serverStates().stream()
          .anyMatch(state -> state.server().equals(server) && state.pid().isPresent());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitLastSteps(Future<?> reader) throws IOException, InterruptedException {
    TimeLimit deadline = params.deadline(LAST_STEPS_MAX);
    while (!reader.isDone() && !deadline.isExpired() && !params.stopSignal().isRequested()) {
      params.stopSignal().sleep(READ_INTERVAL);
    }
  }

  private void finish(Future<?> reader, ExecutorService threads)
      throws IOException, InterruptedException {
    try {
      join(reader);
    } finally {
      maySpare = false;
      threads.shutdown();
      awaitRestarts();
    }
  }

  private static void join(Future<?> task) throws IOException, InterruptedException {
    try {
      var _ = task.get();
    } catch (ExecutionException e) {
      throw new IOException("a kill at a step failed: " + e.getCause(), e);
    }
  }
}

package dev.isochrone.region.departures;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.departures.DepartureCommand.EndDepartures;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.RegionFailovers;
import dev.isochrone.server.FutureOutcomes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the pending departures while this controller leads the global directory. A
 * <b>departure</b> is the removal of a region, which either leaves in order or is lost
 * (<b>sealed</b>: the others take nothing more from it).
 *
 * <p>The driver asks every partition of the remaining and leaving regions to flush, that is, to get
 * its outbox to all peers. A <b>round</b> is complete when all of them have done so. A lost region
 * needs one round. A leaving one needs three: for its writes, for the concurrent writes of the
 * others, and for its verdicts on these conflicts ({@link FlushRounds}). Then the driver proposes
 * the end of the departures.
 *
 * <p>Writes to the departing regions' rows pause meanwhile, so each answer starts the next step at
 * once, without waiting for a periodic call. Thread-safe; never blocks.
 */
final class DepartureDriver extends OperationDriver<EndDepartures> {
  private static final Logger LOG = LoggerFactory.getLogger(DepartureDriver.class);

  private static final String WORK = "the removal of a region";

  /**
   * A failed flush is repeated after a delay that grows by this much with each attempt, up to a
   * maximum, because each attempt writes to the partition's log.
   */
  private static final long RETRY_STEP_MILLIS = 25;

  private static final long RETRY_MILLIS_MAX = 1_000;

  private final RegionFailovers failovers;
  private final DepartureCalls calls;
  private final ScheduledExecutorService thread;

  private volatile String waitsFor = "";

  /** Accessed by {@link #thread} only. Answers to an earlier run are ignored. */
  private @Nullable Run current;

  /** The departures that were pending at the last look. Accessed by {@link #thread} only. */
  private List<Departure> lastPending = List.of();

  /** Creates a driver that does its work on this single thread. */
  DepartureDriver(
      ControlPlane controlPlane,
      RegionFailovers failovers,
      DepartureCalls calls,
      ScheduledExecutorService thread) {
    super(controlPlane);
    this.failovers = failovers;
    this.calls = calls;
    this.thread = thread;
  }

  /** Starts, restarts or stops the rounds if the departures or the leader have changed. */
  void wake() {
    schedule(0, this::follow);
  }

  /** What the pending departures wait for, if this controller leads. */
  String waitsFor() {
    String known = waitsFor;
    return known.isEmpty() ? "the first answers of the partitions" : known;
  }

  /**
   * Makes {@code current} match the directory. The rounds begin again if the pending departures or
   * the partitions have changed, and stop if none is pending or another controller leads.
   */
  private void follow() {
    GlobalDirectoryState state = controlPlane.global();
    List<Departure> pending = state.departures().pending();
    lastPending.stream()
        .map(Departure::region)
        .filter(state.departures()::isRemoved)
        .forEach(region -> LOG.info("region {} is removed; its rows have new homes", region));
    lastPending = pending;
    if (pending.isEmpty() || !controlPlane.isGlobalLeader()) {
      current = null;
      waitsFor = "";
      controlPlane.stalls().clear(WORK);
    } else if (current == null
        || !current.rounds.departures().equals(pending)
        || !current.rounds.partitions().equals(partitions(state.directory()))) {
      LOG.info(
          "regions {} depart; flushing all partitions",
          pending.stream().map(Departure::region).toList());
      Run run = new Run(pending, state.directory());
      current = run;
      run.beginRound();
    } else {
      current.directory = state.directory(); // Replicas may have moved.
    }
    // The base class calls attemptAll, which proposes the end once the rounds are complete.
    advance(controlPlane.isGlobalLeader());
  }

  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    if (current != null && current.rounds.isComplete()) {
      List<Departure> flushed = current.rounds.departures();
      waitsFor =
          state.leases().isOn() && flushed.stream().anyMatch(Departure::isSealed)
              ? "the lease of the lost region to run out"
              : "the change of the global directory";
      attempt(WORK, () -> FutureOutcomes.done(new EndDepartures(flushed)));
    }
  }

  @Override
  protected CompletableFuture<Outcome<GlobalDirectoryState>> propose(EndDepartures end) {
    return failovers.endDepartures(end);
  }

  @Override
  protected void onCommitted(EndDepartures end) {
    wake();
  }

  private static SortedSet<OriginPartition> partitions(Directory directory) {
    SortedSet<OriginPartition> partitions = new TreeSet<>();
    for (RegionEntry region : DepartureCalls.survivors(directory)) {
      region
          .layout()
          .partitions()
          .forEach(
              partition -> partitions.add(new OriginPartition(region.origin(), partition.id())));
    }
    return partitions;
  }

  private void schedule(long millis, Runnable step) {
    try {
      var _ = thread.schedule(() -> perform(step), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The controller stops; the next leader begins again.
    }
  }

  private void perform(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      controlPlane.stalls().onFailure(WORK, e);
      current = null;
    }
  }

  /** The rounds for one list of departures. */
  private final class Run {
    private final NavigableMap<OriginPartition, String> problems = new TreeMap<>();
    private Directory directory;
    private FlushRounds rounds;
    private int completeRounds;

    Run(List<Departure> pending, Directory directory) {
      this.directory = directory;
      this.rounds = FlushRounds.begin(pending, partitions(directory));
    }

    /**
     * Asks all partitions for the next round. After the last round, {@code follow} proposes the end
     * instead.
     */
    void beginRound() {
      if (rounds.isComplete()) {
        follow();
      } else {
        describe();
        rounds.waiting().forEach(partition -> flush(partition, 1));
      }
    }

    private void flush(OriginPartition partition, long attempt) {
      var _ =
          calls
              .flush(directory, partition)
              .exceptionally(this::describeFailure)
              .thenAccept(problem -> resume(0, () -> onAnswer(partition, attempt, problem)));
    }

    private Optional<String> describeFailure(Throwable failure) {
      controlPlane.stalls().onFailure(WORK, failure);
      return Optional.of("the call has failed unexpectedly");
    }

    /** A partition has one call at a time, so its answer belongs to the present round. */
    private void onAnswer(OriginPartition partition, long attempt, Optional<String> problem) {
      int roundsLeft = rounds.roundsLeft();
      if (problem.isPresent()) {
        problems.put(partition, problem.get());
        resume(
            Math.min(attempt * RETRY_STEP_MILLIS, RETRY_MILLIS_MAX),
            () -> flush(partition, attempt + 1));
      } else {
        problems.remove(partition);
        // The second argument is the round in which the flush was requested, which is the present
        // one.
        rounds = rounds.flushed(partition, rounds);
      }
      if (rounds.roundsLeft() < roundsLeft) {
        completeRounds++;
        LOG.info(
            "regions {} depart; round {} of flushes is complete",
            rounds.departures().stream().map(Departure::region).toList(),
            completeRounds);
        beginRound();
      } else {
        describe();
      }
    }

    private void describe() {
      OriginPartition first = problems.isEmpty() ? rounds.waiting().first() : problems.firstKey();
      int others = rounds.waiting().size() - 1;
      waitsFor =
          "partition %s of %s (%s)%s"
              .formatted(
                  first.partition(),
                  directory.regionName(first.origin()).orElseThrow(),
                  problems.getOrDefault(first, "it sends its last changes"),
                  others == 0 ? "" : " and " + others + " more");
    }

    /** Schedules a step, which is skipped if another run has replaced this one by then. */
    private void resume(long millis, Runnable step) {
      schedule(
          millis,
          () -> {
            if (equals(current)) {
              step.run();
            }
          });
    }
  }
}

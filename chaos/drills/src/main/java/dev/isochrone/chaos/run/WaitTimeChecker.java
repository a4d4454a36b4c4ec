package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.AvailabilityChecker;
import dev.isochrone.chaos.check.AvailabilityLimits;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.CheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks how long clients waited for any answer, by workload and region. A wait is a span of time
 * in which no operation was answered. A wait may last as long as its workload's limit plus the
 * longest wait before the faults, so that a slow machine does not cause a failure. Ignores reads
 * that any replica may answer. Pure.
 *
 * <p>The two other limits of {@code AvailabilityLimits}, for the duration of one operation and for
 * operations without an outcome, are turned off with {@code Long.MAX_VALUE}.
 */
public final class WaitTimeChecker {
  private static final Set<Level> ANY_REPLICA =
      EnumSet.of(Level.EVENTUAL, Level.BOUNDED, Level.SESSION);

  private final History history;
  private final long faultsFromNanos;

  /**
   * @param faultsFromNanos the earliest time of a fault
   */
  public WaitTimeChecker(History history, long faultsFromNanos) {
    this.history = history;
    this.faultsFromNanos = faultsFromNanos;
  }

  /** Checks the workloads that have a limit. */
  List<CheckResult> check(SortedMap<String, Duration> limits) {
    List<CheckResult> results = new ArrayList<>();
    limits.forEach((workload, limit) -> {
      for (String region : regions()) {
        History history = requestsOf(workload, region);
        long longestBefore =
            longestWaitNanos(
                history.filter(operation -> operation.invokedNanos() < faultsFromNanos));
        results.add(
            new CheckResult(
                workload,
                "answered in " + region,
                AvailabilityChecker.check(
                    history,
                    key -> region,
                    new AvailabilityLimits(
                        limit.toNanos() + longestBefore, Long.MAX_VALUE, Long.MAX_VALUE))));
      }
    });
    return results;
  }

  /**
   * Checks each kind of a workload's requests in each region. Here the longest wait before the
   * faults is not added to the limit, because an outage does not end sooner on a faster machine. A
   * wait that has ended before the faults is ignored, such as the wait for a backup's first copy.
   */
  List<CheckResult> checkKinds(String workload, List<String> kinds, Optional<Duration> limit) {
    var limits =
        new AvailabilityLimits(
            limit.map(Duration::toNanos).orElse(Long.MAX_VALUE), Long.MAX_VALUE, Long.MAX_VALUE);
    List<CheckResult> results = new ArrayList<>();
    for (String kind : kinds) {
      for (String region : regions()) {
        History requests =
            requestsOf(workload, region).filter(each -> each.key().equals(workload + "/" + kind));
        if (!requests.operations().isEmpty()) {
          Verdict verdict = AvailabilityChecker.check(skipWarmUp(requests), key -> region, limits);
          results.add(new CheckResult(workload, kind + " answered in " + region, verdict));
        }
      }
    }
    return results;
  }

  /** Returns the longest time without an answer, of all workloads and regions. */
  public long longestWaitNanosOfAll(List<String> workloads) {
    return workloads.stream()
        .flatMap(workload -> regions().stream().map(region -> requestsOf(workload, region)))
        .mapToLong(WaitTimeChecker::longestWaitNanos)
        .max()
        .orElse(0);
  }

  /**
   * Finds clients that still wait: the last of their requests that has ended has no answer, or was
   * sent before {@code faultsFromNanos}. Each kind of request, if the workload has kinds, counts by
   * itself in each region.
   */
  Optional<String> findWaiting(String workload, List<String> kinds) {
    for (String region : regions()) {
      Map<String, Boolean> isWaiting = new TreeMap<>();
      for (Operation request : requestsOf(workload, region).operations()) {
        String kind = kinds.isEmpty() ? workload : request.key();
        isWaiting.putIfAbsent(kind, true);
        if (request.endedNanos().isPresent()) {
          isWaiting.put(kind, !request.isAnswered() || request.invokedNanos() < faultsFromNanos);
        }
      }
      Optional<String> waiting = isWaiting.keySet().stream().filter(isWaiting::get).findFirst();
      if (waiting.isPresent()) {
        return waiting.map(kind -> kind + " in " + region);
      }
    }
    return Optional.empty();
  }

  /** Finds the last request that was answered before the faults, and drops all earlier ones. */
  private History skipWarmUp(History requests) {
    long from =
        requests.operations().stream()
            .filter(each -> each.isAnswered() && each.endedNanos().orElseThrow() < faultsFromNanos)
            .mapToLong(Operation::invokedNanos)
            .max()
            .orElse(Long.MIN_VALUE);
    return requests.filter(each -> each.invokedNanos() >= from);
  }

  private History requestsOf(String workload, String region) {
    return history.filter(operation ->
        operation.key().startsWith(workload + "/")
            && operation.client().region().equals(region)
            && !isServedByAnyReplica(operation));
  }

  private SortedSet<String> regions() {
    SortedSet<String> regions = new TreeSet<>();
    history.operations().forEach(operation -> regions.add(operation.client().region()));
    return regions;
  }

  private static boolean isServedByAnyReplica(Operation operation) {
    return operation.action() instanceof Action.Read read && ANY_REPLICA.contains(read.level());
  }

  private static long longestWaitNanos(History history) {
    return history.operations().isEmpty()
        ? 0
        : AvailabilityChecker.check(history, key -> "", AvailabilityLimits.NONE)
            .figures()
            .get("gap_ns");
  }
}

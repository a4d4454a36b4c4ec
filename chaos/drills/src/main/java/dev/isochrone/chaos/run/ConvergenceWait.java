package dev.isochrone.chaos.run;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Waits until all replicas of all regions have every change.
 *
 * <p>A replica has everything from before an instant if the closed timestamp of its own region and
 * the changes received from every other region are later than that instant. Nodes report this
 * themselves; the clocks are comparable, because all servers run on one machine. Applying a change
 * may create another one, such as a conflict record, which must be replicated, too, but creates no
 * further changes. So the wait runs twice; the second time it covers everything from before the end
 * of the first.
 */
public final class ConvergenceWait {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  private final ClusterObserver observer;
  private final Ticker ticker;
  private final StopSignal stopSignal;

  /** Creates a wait that a signal can end early. */
  public ConvergenceWait(ClusterObserver observer, Ticker ticker, StopSignal stopSignal) {
    this.observer = observer;
    this.ticker = ticker;
    this.stopSignal = stopSignal;
  }

  /**
   * Waits for convergence. Clients must have stopped writing.
   *
   * @return the replicas that still lack changes after this time, and which; empty if there are
   *     none
   */
  public Optional<String> await(Duration timeout) throws InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, ticker);
    Optional<String> missing = awaitAllUntilNow(deadline);
    return missing.isPresent() ? missing : awaitAllUntilNow(deadline);
  }

  private Optional<String> awaitAllUntilNow(TimeLimit deadline) throws InterruptedException {
    long startNanos = ticker.nanos();
    return stopSignal.await(
        deadline,
        RETRY_INTERVAL,
        () -> {
          SortedSet<String> missing = missingChanges(startNanos);
          return missing.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", missing));
        });
  }

  private SortedSet<String> missingChanges(long startNanos) {
    SortedSet<String> missing = new TreeSet<>();
    // Taken before the request, so that it is never greater than the age of the node's answer.
    Duration since = Duration.ofNanos(ticker.nanos() - startNanos);
    for (Map.Entry<NodeId, Outcome<NodeStatus>> node : observer.status().entrySet()) {
      if (node.getValue() instanceof Outcome.Done<NodeStatus> done) {
        done.value()
            .replicas()
            .forEach(replica -> addMissing(node.getKey(), done.value(), replica, since, missing));
      } else {
        missing.add(node.getKey() + " does not answer");
      }
    }
    return missing;
  }

  private void addMissing(
      NodeId node,
      NodeStatus nodeStatus,
      ReplicaStatus replica,
      Duration since,
      SortedSet<String> missing) {
    long closedAgo = nodeStatus.clock().millis() - replica.closed().millis();
    // The replica has its own region's writes if its closed timestamp is later than the start of
    // this wait. It has a peer's changes if their lag is less than the time since that start.
    if (closedAgo >= since.toMillis()) {
      missing.add(node + " lacks the latest writes of its own region");
    }
    for (Region peer : observer.directory().regions().keySet()) {
      boolean hasChanges =
          peer.equals(nodeStatus.region())
              || replica.arrived().stream()
                  .filter(arrived -> arrived.region().equals(peer))
                  .map(ReplicaStatus.Arrived::lag)
                  .max(Duration::compareTo)
                  .filter(lag -> lag.compareTo(since) < 0)
                  .isPresent();
      if (!hasChanges) {
        missing.add(node + " lacks changes of " + peer);
      }
    }
  }
}

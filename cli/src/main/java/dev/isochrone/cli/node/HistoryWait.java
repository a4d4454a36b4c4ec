package dev.isochrone.cli.node;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeStatus;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Waits until a drained node has deleted its replicas. The node keeps them until the new replicas
 * have copied their history.
 */
record HistoryWait(IsochroneClient client, NodeId leaving, PrintWriter progress) {
  private static final int ANSWERS_PER_PROGRESS = 10;

  /** A busy node can miss a request for its status. */
  private static final int SILENCES_MAX = 5;

  /**
   * Returns true once the node has deleted its replicas. Returns false, with a warning, if the
   * node's state is unknown from the start. That is no failure, because a drain needs neither a
   * running node nor the permission {@code monitor}.
   *
   * @throws RefusedException the node has answered and then fell silent, or has got partitions
   *     again
   */
  boolean await() throws RefusedException, InterruptedException {
    int answers = 0;
    int silences = 0;
    while (silences < SILENCES_MAX) {
      StatusResponses responses = StatusResponses.requestIfPermitted(client);
      Optional<NodeStatus> status = responses.find(leaving);
      if (status.isPresent() && status.get().replicas().isEmpty()) {
        return true;
      }
      // An isolated node never deletes its replicas, so it counts as silent.
      boolean isSilent = status.isEmpty() || responses.isIsolated(status.get());
      silences = isSilent ? silences + 1 : 0;
      if (!isSilent && ++answers % ANSWERS_PER_PROGRESS == 0) {
        checkStillDrained();
        print(
            "waiting until the other nodes have copied the history of "
                + leaving
                + ". To give that history up, stop the node and repeat the command");
      }
      var _ = new CountDownLatch(1).await(1, TimeUnit.SECONDS);
    }
    if (answers > 0) {
      throw notDrained(
          "has stopped answering before its history was copied; start it and repeat the command. A repetition while it is stopped gives that history up");
    }
    print(
        "the history of "
            + leaving
            + " may not have been copied: the node is unreachable, or you lack the action 'monitor'. Before you stop it, wait until the metric isochrone_history_pending_copies is 0 on the other nodes");
    return false;
  }

  private void checkStillDrained() throws RefusedException {
    boolean hasPartitions;
    try {
      hasPartitions =
          !client.moves().replace(leaving, Optional.empty(), /* isDryRun= */ true).isEmpty();
    } catch (RefusedException e) {
      if (e.refusal().kind() == RefusalKind.NEVER) {
        throw e;
      }
      return; // The copy goes on without controllers.
    }
    if (hasPartitions) {
      throw notDrained("has been given partitions again; keep it running, and repeat the command");
    }
  }

  private RefusedException notDrained(String message) {
    return Refusal.of(RefusalCode.NOT_READY, leaving + " " + message).asException();
  }

  private void print(String line) {
    progress.println(line);
    progress.flush();
  }
}

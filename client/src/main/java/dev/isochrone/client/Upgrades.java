package dev.isochrone.client;

import dev.isochrone.api.v1.FinalizeUpgradeAnswer;
import dev.isochrone.api.v1.FinalizeUpgradeRequest;
import dev.isochrone.api.v1.UpgradesGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import java.util.Collection;
import java.util.List;

/** Ends rolling upgrades, for operators. Thread-safe. */
public final class Upgrades {
  private final IsochroneClient client;

  Upgrades(IsochroneClient client) {
    this.client = client;
  }

  /**
   * A server that runs an earlier release or does not answer.
   *
   * @param name the id of a node, or host:port of a controller
   * @param reason for people
   */
  public record UnreadyServer(String name, String region, String reason) {}

  /**
   * Lets the servers write what the previous release can't read, so that it can't be started again.
   * Does nothing if a server is not ready. Idempotent.
   *
   * @param without names of servers that need not be ready; they must never run that release again
   * @param isDryRun only returns which servers are not ready
   * @return the servers that are not ready; empty if the upgrade is final, or could be
   * @throws RefusedException the cluster has no controllers, or they can't decide now
   */
  public List<UnreadyServer> finalizeUpgrade(Collection<String> without, boolean isDryRun)
      throws RefusedException {
    return client.askAnyNode(
        UpgradesGrpc.getFinalizeUpgradeMethod(),
        FinalizeUpgradeRequest.newBuilder().addAllWithout(without).setDryRun(isDryRun).build(),
        answer -> Outcome.done(unready(answer)));
  }

  private static List<UnreadyServer> unready(FinalizeUpgradeAnswer answer) {
    return answer.getUnreadyList().stream()
        .map(
            server -> new UnreadyServer(server.getServer(), server.getRegion(), server.getReason()))
        .toList();
  }
}

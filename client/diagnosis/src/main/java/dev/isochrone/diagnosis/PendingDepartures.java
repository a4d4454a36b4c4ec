package dev.isochrone.diagnosis;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.PendingRemovals;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the regions whose removal has begun and not ended. */
public final class PendingDepartures {
  private PendingDepartures() {}

  /** Returns one problem for each such region. Asks the controllers only if there are any. */
  public static List<Problem> request(IsochroneClient client) {
    return of(client.directory(), () -> waitsFor(client));
  }

  /**
   * Returns one problem for each such region.
   *
   * @param obstacle tells what the removals wait for; called only if there are any
   */
  public static List<Problem> of(Directory directory, Supplier<String> obstacle) {
    List<Departure> pending = directory.departures().stream().filter(Departure::isPending).toList();
    if (pending.isEmpty()) {
      return List.of();
    }
    String waitsFor = obstacle.get();
    return pending.stream()
        .map(departure ->
            new Problem(
                Problem.Kind.REGION_DEPARTING,
                departure.region().name(),
                "region %s %s, and its rows can't be written; the removal waits for %s"
                    .formatted(
                        departure.region(),
                        departure.isSealed() ? "is lost" : "is leaving",
                        waitsFor),
                Optional.empty(),
                "start or resume what it waits for; if that is a region lost for good: isochrone region forget REGION --lost"))
        .toList();
  }

  private static String waitsFor(IsochroneClient client) {
    try {
      PendingRemovals pending = client.removals().pending();
      return pending.regions().isEmpty() ? "nodes to get the new directory" : pending.waitsFor();
    } catch (RefusedException e) {
      return "a majority of the voting controllers (" + e.refusal().message() + ")";
    }
  }
}

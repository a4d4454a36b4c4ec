package dev.isochrone.client;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.RegionEntry;
import io.grpc.MethodDescriptor;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** Sends operators' orders that the leaders of all partitions of a region must log. */
record PartitionOrders(IsochroneClient client) {
  /** Sends a request to all nodes of a region and returns the partitions that logged it. */
  <Q, A> NavigableSet<Integer> askLeaders(
      Region region,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<NavigableSet<Integer>>> parser)
      throws RefusedException {
    Optional<RegionEntry> from = client.directory().region(region);
    if (from.isEmpty()) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "there is no region " + region).asException();
    }
    NavigableSet<Integer> partitions = new TreeSet<>();
    for (Outcome<NavigableSet<Integer>> outcome :
        client.askEach(from.get(), method, request, parser)) {
      if (outcome instanceof Outcome.Refused<NavigableSet<Integer>> refused
          && refused.refusal().kind() == RefusalKind.NEVER) {
        throw refused.refusal().asException();
      }
      outcome.map(partitions::addAll); // Refusals are normal: a node may lead no partition.
    }
    return partitions;
  }
}

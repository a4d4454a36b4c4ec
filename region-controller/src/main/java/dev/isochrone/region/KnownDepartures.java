package dev.isochrone.region;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.DepartureRecords;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.grpc.ControllerPeerClient;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks the other controllers about departures, for one that can't learn them from its own log. */
record KnownDepartures(RegionControllerConfig config, Channels channels) {
  /**
   * Those of the newest directory; none if no controller answers. Blocks for a few seconds at most.
   */
  DepartureRecords fetch() {
    List<CompletableFuture<Outcome<Optional<GlobalDirectoryState>>>> answers =
        config.controllers().stream()
            .filter(other -> !other.equals(config.self()))
            .map(other -> new ControllerClient(channels, List.of(Address.of(other.internal()))))
            .map(other -> new ControllerPeerClient(other).mirror(/* knownVersion= */ 0))
            .toList();
    return answers.stream()
        .<GlobalDirectoryState>flatMap(
            answer -> answer.join().fold(Optional::stream, refusal -> Stream.empty()))
        .filter(
            state ->
                state
                    .cluster()
                    .filter(cluster -> cluster.name().equals(config.clusterName()))
                    .isPresent())
        .max(Comparator.comparingLong(GlobalDirectoryState::version))
        .map(GlobalDirectoryState::departures)
        .orElse(DepartureRecords.NONE);
  }
}

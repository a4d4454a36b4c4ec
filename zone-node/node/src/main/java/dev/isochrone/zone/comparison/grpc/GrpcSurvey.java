package dev.isochrone.zone.comparison.grpc;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.comparison.RowScope;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import dev.isochrone.zone.partition.retention.Survey;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks the leaders in other regions how far they have come, over {@code
 * isochrone.internal.v1.Copies}. Retention uses the answers to decide which tombstones no region
 * needs any more. It asks each partition that shares slots with the given one, and the result is
 * empty unless all of them answer. Thread-safe.
 */
public record GrpcSurvey(Supplier<Directory> directory, Channels channels) implements Survey {
  @Override
  public CompletableFuture<Optional<List<PartitionProgress>>> ask(PartitionIdentity partition) {
    Directory known = directory.get();
    RowScope scope = RowScope.of(known, partition.self());
    List<CompletableFuture<Outcome<PartitionProgress>>> answers = new ArrayList<>();
    for (RegionEntry region : known.regions().values()) {
      for (PartitionEntry other : region.layout().partitions()) {
        if (!region.origin().equals(partition.self().origin()) && sharesSlots(partition, other)) {
          answers.add(
              new GrpcCopies(known.cluster().id(), region, other.id(), scope, channels).progress());
        }
      }
    }
    return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> collect(answers));
  }

  private static boolean sharesSlots(PartitionIdentity one, PartitionEntry other) {
    return one.slots().stream()
        .anyMatch(own ->
            other.slots().stream()
                .anyMatch(slots -> slots.first() <= own.last() && own.first() <= slots.last()));
  }

  private static Optional<List<PartitionProgress>> collect(
      List<CompletableFuture<Outcome<PartitionProgress>>> answers) {
    List<PartitionProgress> all = new ArrayList<>();
    for (CompletableFuture<Outcome<PartitionProgress>> answer : answers) {
      if (answer.join() instanceof Outcome.Done<PartitionProgress> done) {
        all.add(done.value());
      }
    }
    return all.size() == answers.size() ? Optional.of(all) : Optional.empty();
  }
}

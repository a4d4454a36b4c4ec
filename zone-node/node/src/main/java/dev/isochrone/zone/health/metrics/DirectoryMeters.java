package dev.isochrone.zone.health.metrics;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;

/**
 * Exports the merged partitions and the removed regions, so that alerts can tell them from those
 * that have failed.
 */
final class DirectoryMeters {
  private final MultiGauge merged;
  private final MultiGauge removed;

  DirectoryMeters(MeterRegistry registry) {
    merged =
        MultiGauge.builder("isochrone_partition_merged")
            .description("1 for each partition of this region that has merged into another")
            .register(registry);
    removed =
        MultiGauge.builder("isochrone_region_removed")
            .description("1 for each region that was removed from the cluster")
            .register(registry);
  }

  void update(Directory directory, Region own) {
    merged.register(
        directory.region(own).stream()
            .flatMap(region -> region.layout().entries().stream())
            .filter(PartitionEntry::isMerged)
            .map(partition -> row("partition", Integer.toString(partition.id())))
            .toList());
    removed.register(
        directory.departures().stream()
            .filter(departure -> !departure.isPending())
            .map(departure -> row("name", departure.region().name()))
            .toList());
  }

  private static MultiGauge.Row<Number> row(String label, String value) {
    return MultiGauge.Row.of(Tags.of(label, value), 1);
  }
}

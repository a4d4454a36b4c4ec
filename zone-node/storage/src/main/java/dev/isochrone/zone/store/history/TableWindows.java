package dev.isochrone.zone.store.history;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the history windows of tables by their ids, in the newest directory. Thread-safe. */
public record TableWindows(Supplier<Directory> directory) implements HistoryConfig.Windows {
  /** ZERO if the table keeps no history, was dropped, or is not known here yet. */
  @Override
  public Duration apply(int tableId) {
    return directory
        .get()
        .table(tableId)
        .map(table -> table.attributes().history())
        .orElse(Duration.ZERO);
  }

  @Override
  public boolean hasAllRowsBefore(Departure departure, int tableId, Origin holder) {
    Directory now = directory.get();
    Optional<Region> region =
        now.regionName(holder).filter(any -> now.origin(departure.origin()).isPresent());
    return now.table(tableId)
        .filter(
            table ->
                table.placement().copies().isAll()
                    || (region.isPresent() && now.holdsDomain(table, region.get())))
        .isPresent();
  }
}

package dev.isochrone.zone.store.history;

import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Finds the history windows of tables by their ids, in the newest directory. Thread-safe. */
public record TableWindows(Supplier<Directory> directory) implements IntFunction<Duration> {
  /** ZERO if the table keeps no history, was dropped, or is not known here yet. */
  @Override
  public Duration apply(int tableId) {
    return directory
        .get()
        .table(tableId)
        .map(table -> table.attributes().history())
        .orElse(Duration.ZERO);
  }
}

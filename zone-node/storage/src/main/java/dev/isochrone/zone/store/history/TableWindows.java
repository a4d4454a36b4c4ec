package dev.isochrone.zone.store.history;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds the history windows of tables by their ids, in the newest directory. Thread-safe. */
public final class TableWindows implements IntFunction<Duration> {
  private record Known(Directory directory, Map<Integer, Duration> windows) {
    static Known of(Directory directory) {
      return new Known(
          directory,
          directory.tables().values().stream()
              .collect(Collectors.toMap(TableSpec::id, table -> table.attributes().history())));
    }
  }

  private final Supplier<Directory> directory;
  private volatile Known known;

  public TableWindows(Supplier<Directory> directory) {
    this.directory = directory;
    this.known = Known.of(directory.get());
  }

  /** ZERO if the table keeps no history, was dropped, or is not known here yet. */
  @Override
  @SuppressWarnings("ReferenceEquality") // Comparing two directories would take too long.
  public Duration apply(int tableId) {
    Directory newest = directory.get();
    Known current = known;
    if (current.directory != newest) {
      current = Known.of(newest);
      known = current;
    }
    return current.windows.getOrDefault(tableId, Duration.ZERO);
  }
}

package dev.isochrone.cli.row;

import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * Says when dropped tables are purged. Until then a dropped table is kept, so that it can be
 * undropped: normally for its window of history.
 *
 * @param ends the times of the purges by table id, as far as the controllers have told them
 */
public record KeptUntil(Map<Integer, Instant> ends) {

  /**
   * When the table is purged. Empty if it is kept until after a failback, which has not happened
   * yet.
   */
  public Optional<Instant> time(TableSpec table) {
    Instant windowEnd = table.dropped().orElseThrow().keptUntil(table.attributes().history());
    return Optional.of(ends.getOrDefault(table.id(), windowEnd)).filter(Dropped.NO_END::isAfter);
  }

  public String text(TableSpec table) {
    String doubt = ends.containsKey(table.id()) ? "" : " (not confirmed by the controllers)";
    return time(table)
        .map(end -> end.truncatedTo(ChronoUnit.SECONDS) + doubt)
        .orElse("one window after a failback");
  }
}

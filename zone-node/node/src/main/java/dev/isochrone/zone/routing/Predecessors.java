package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.ViewState;
import dev.isochrone.placement.Directory;
import java.util.Comparator;
import java.util.Optional;

/**
 * Finds the <b>predecessors</b> of a table. A truncation, load or rewrite replaces a table by a new
 * one, its <b>successor</b>, and keeps the old one as a dropped table. A read as of an earlier
 * moment goes to that predecessor, under the name and the grants of the successor. Pure.
 */
public record Predecessors(Directory directory, TableSpec successor) {

  /**
   * Returns the table that had the rows at a moment; an empty moment is the present. A table has
   * the rows from the time of its load until it is dropped. The result is the successor if no other
   * table may be read.
   */
  public TableSpec at(Optional<HlcTimestamp> moment) {
    if (moment.isEmpty() || !successor.load().loadedAt().isAfter(moment.get())) {
      return successor;
    }
    return directory.sqlTables().kept().stream()
        .filter(this::isReadable)
        .filter(kept ->
            !kept.load().loadedAt().isAfter(moment.get()) && endOf(kept).isAfter(moment.get()))
        .min(Comparator.comparing(Predecessors::endOf))
        .orElse(successor);
  }

  /** Whether a dropped table is a predecessor whose rows the successor's readers may read. */
  public boolean isReadable(TableSpec kept) {
    return kept.dropped().isPresent()
        && successor.dropped().isEmpty()
        && TableIdentity.of(successor).matches(kept)
        && isReadAlike(kept)
        && !kept.attributes().ancestry().hasErasedRows()
        && !isDerived();
  }

  /**
   * Whether both tables have the same name, key and placement, and the successor keeps history.
   * Otherwise the successor's grants and key prefixes could mean other rows in the predecessor.
   */
  private boolean isReadAlike(TableSpec kept) {
    return kept.undropped().name().equals(successor.name())
        && kept.key().equals(successor.key())
        && kept.placement().equals(successor.placement())
        && successor.attributes().hasHistory();
  }

  /**
   * Whether the successor is an internal table such as an index, or a materialized view. Their
   * predecessors are never readable, because they may still have values from erased rows although
   * their {@code hasErasedRows} is not set.
   */
  private boolean isDerived() {
    return successor.attributes().links().isInternal()
        || directory.tables().values().stream()
            .anyMatch(other -> ViewState.isStateOf(other, successor));
  }

  private static HlcTimestamp endOf(TableSpec kept) {
    return kept.dropped().orElseThrow().at();
  }
}

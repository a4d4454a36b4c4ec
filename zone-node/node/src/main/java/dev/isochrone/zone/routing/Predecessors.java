package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.ViewState;
import dev.isochrone.placement.Directory;
import java.util.Comparator;
import java.util.Optional;

/**
 * The kept tables that truncations, loads and rewrites of a table have replaced. Readers get their
 * past under the name and the grants of that successor. Pure.
 */
public record Predecessors(Directory directory, TableSpec successor) {

  /** The table that had the rows at a moment. It is the successor if no other may be read. */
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

  /** Whether a table is a predecessor whose rows the successor's readers may have. */
  public boolean isReadable(TableSpec kept) {
    return kept.dropped().isPresent()
        && successor.dropped().isEmpty()
        && TableIdentity.of(successor).matches(kept)
        && isReadAlike(kept)
        && !kept.attributes().ancestry().hasErasedRows()
        && !isDerived();
  }

  /** Grants and prefixes depend on names, homes and keys. */
  private boolean isReadAlike(TableSpec kept) {
    return kept.undropped().name().equals(successor.name())
        && kept.key().equals(successor.key())
        && kept.placement().equals(successor.placement())
        && successor.attributes().hasHistory();
  }

  /** Earlier indexes and materialized views may have values of erased rows, but no mark for it. */
  private boolean isDerived() {
    return successor.attributes().links().isInternal()
        || directory.tables().values().stream()
            .anyMatch(other -> ViewState.isStateOf(other, successor));
  }

  private static HlcTimestamp endOf(TableSpec kept) {
    return kept.dropped().orElseThrow().at();
  }
}

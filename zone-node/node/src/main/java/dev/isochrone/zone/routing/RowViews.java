package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Creates the {@link ShownRows} that translate the rows of a request. SQL renames, drops and adds
 * columns without rewriting rows, so a table's present columns can differ from the fields of its
 * stored documents. Most clients get the columns; a backup needs the stored documents.
 *
 * <p>Only the port for clients translates; servers exchange stored documents. Thread-safe; never
 * blocks.
 */
public final class RowViews {
  private final Supplier<Directory> directory;
  private final IntSupplier formatLevel;
  private final Function<Directory, Map<Integer, ColumnView>> byTableId =
      new LastResult<>(any -> new ConcurrentHashMap<>());

  public RowViews(Supplier<Directory> directory, IntSupplier formatLevel) {
    this.directory = directory;
    this.formatLevel = formatLevel;
  }

  /**
   * Whether a request uses the columns of SQL instead of stored fields. That is the default once
   * the format level allows it. But a request for packed documents gets stored fields unless it
   * asks for columns, because the backups of 0.3.0 read packed documents.
   */
  public boolean isByColumn(boolean asksForColumns, boolean isPacked) {
    return asksForColumns || (!isPacked && FormatFeature.SQL_COLUMNS.isOn(formatLevel.getAsInt()));
  }

  /** Prepares the translation of a request's rows. Call it before the request reads them. */
  public ShownRows open(TableName table, boolean isByColumn) {
    return open(table, Optional.empty(), isByColumn);
  }

  /**
   * The same for a read as of a moment. If a truncation, load or rewrite has replaced the table
   * since then, the read goes to the replaced table, and shows the columns which that table had
   * last.
   */
  public ShownRows open(TableName table, Optional<HlcTimestamp> moment, boolean isByColumn) {
    return new ShownRows(
        this,
        directory(),
        known -> known.table(table).map(named -> new Predecessors(known, named).at(moment)),
        isByColumn);
  }

  /** The same for a request that names its table by id. */
  public ShownRows open(int tableId, boolean isByColumn) {
    return new ShownRows(this, directory(), known -> known.table(tableId), isByColumn);
  }

  Directory directory() {
    return directory.get();
  }

  /** Empty if the documents of this table of the directory need no translation. */
  Optional<ColumnView> find(Directory known, TableSpec table) {
    return table.attributes().hasDefinition()
        ? Optional.of(
                byTableId.apply(known).computeIfAbsent(table.id(), id -> ColumnView.of(table)))
            .filter(view -> !view.showsStored())
        : Optional.empty();
  }
}

package dev.isochrone.sql.schema;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * What a table remembers of a dropped column, for an undrop.
 *
 * @param tableId the stored table whose history has the values; 0 for the table that the dropping
 *     transaction has created or replaced, whose id it did not know
 * @param at the moment before the drop
 * @param lostParts the names of the indexes and constraints that were dropped with the column
 * @param successor the number of the column that an unfinished undrop fills; 0 if none has begun
 */
public record DroppedColumn(
    SqlColumn column, int tableId, HlcTimestamp at, List<String> lostParts, int successor) {

  public DroppedColumn {
    lostParts = List.copyOf(lostParts);
  }

  public DroppedColumn withSuccessor(int number) {
    return new DroppedColumn(column, tableId, at, lostParts, number);
  }

  /** Decodes only this column from the rows of its stored table. */
  public RowCodec codec(TableSpec table) {
    return new RowCodec(table, List.of(column));
  }
}

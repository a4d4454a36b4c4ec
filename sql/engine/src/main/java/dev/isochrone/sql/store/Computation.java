package dev.isochrone.sql.store;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.Iterator;
import java.util.List;

/**
 * A request to run a <b>fragment</b> at the partitions of a table. A fragment is an encoded part of
 * a plan, such as a filter and a partial sum above a scan.
 *
 * @param ranges the rows to read. A range either lies within one partition key, or only selects
 *     homes
 * @param colocated the tables in which the fragment looks up rows with the same partition keys
 * @param rowsMax how many rows of its output the caller expects to need
 */
public record Computation(
    TableSpec table,
    List<ScanRange> ranges,
    List<TableSpec> colocated,
    Bytes fragment,
    long rowsMax) {
  /** The fragment's outputs, each for a part of the rows. Each row is in exactly one part. */
  public interface Pages extends Iterator<Bytes> {
    /** Stops the work that is under way. */
    void close();
  }
}

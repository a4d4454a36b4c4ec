package dev.isochrone.sql.store;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.Iterator;
import java.util.List;

/**
 * A fragment, and the rows over which it runs.
 *
 * @param ranges each lies within a partition key, or else it only selects homes
 * @param colocated the tables in which it looks up rows with the same partition keys
 * @param rowsMax how many rows of its output the caller expects to need
 */
public record Computation(
    TableSpec table,
    List<ScanRange> ranges,
    List<TableSpec> colocated,
    Bytes fragment,
    long rowsMax) {
  /** The outputs for parts of the rows. Each row is in one part. */
  public interface Pages extends Iterator<Bytes> {
    /** Stops the work that is under way. */
    void close();
  }
}

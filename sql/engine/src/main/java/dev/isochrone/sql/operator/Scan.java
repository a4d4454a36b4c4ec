package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Slot;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.List;
import java.util.Optional;

/**
 * Reads a table: all of it, or by an index. It may return more rows than its conditions allow, so a
 * filter follows.
 *
 * @param outputs one for each column, and one for the row's key
 */
public record Scan(Table table, List<Slot> outputs, Optional<IndexPath> path, Guard guard)
    implements Node {
  public Scan(Table table, List<Slot> outputs) {
    this(table, outputs, Optional.empty(), Guard.NONE);
  }

  @Override
  public Cursor open(Execution run) {
    TableReader reader = new TableReader(run.context().transaction(), run.context());
    Optional<Lookup> lookup = path.map(index -> index.evaluate(run));
    if (lookup.isEmpty()) {
      return Cursors.over(reader.scan(table, guard), outputs, run);
    }
    return lookup.get().prefixes().isEmpty()
        ? () -> false
        : Cursors.over(reader.find(table, lookup.get(), guard), outputs, run);
  }

  /** Whether it gets rows by their whole keys. */
  public boolean isGet() {
    return path.filter(index -> index.isWhole() && index.index().equals(table.primary()))
        .isPresent();
  }

  /** Whether it gets one row by its key. */
  public boolean isOneRow() {
    return isGet() && path.orElseThrow().equalities().stream().noneMatch(IndexPath.Equality::isAny);
  }

  public Scan through(Optional<IndexPath> other) {
    return new Scan(table, outputs, other, guard);
  }

  public Scan locking() {
    return new Scan(table, outputs, path, Guard.LOCK);
  }

  @Override
  public List<Scalar> scalars() {
    return path.map(IndexPath::scalars).orElse(List.of());
  }

  @Override
  public String describe(ScalarText text) {
    String verb =
        guard == Guard.LOCK ? "Lock " : isGet() ? "Get " : path.isPresent() ? "Look up " : "Scan ";
    return verb + table.name() + path.map(index -> " by " + index.describe(table, text)).orElse("");
  }
}

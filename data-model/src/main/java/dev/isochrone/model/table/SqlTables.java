package dev.isochrone.model.table;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Questions about all tables of a directory that SQL's definitions raise. Pure. */
public record SqlTables(Collection<TableSpec> all) {

  /** The tables without dropped ones and the hidden tables of loads. */
  public Stream<TableSpec> inUse() {
    return all.stream().filter(table -> !table.isHidden() && table.dropped().isEmpty());
  }

  /** A new, mutable map of the tables in use. */
  public SortedMap<Integer, TableSpec> inUseById() {
    SortedMap<Integer, TableSpec> tables = new TreeMap<>();
    inUse().forEach(table -> tables.put(table.id(), table));
    return tables;
  }

  /** Identifies the tables in use and their definitions, in any order. */
  public long digest() {
    return inUse().mapToLong(SqlTables::digest).sum();
  }

  private static long digest(TableSpec table) {
    ByteWriter out = new ByteWriter().u32(table.id());
    return Murmur3.of(out.u32(table.versions().schema()).u32(table.versions().rule()).toBytes())
        .high();
  }

  /** Whether the table is an index, has one, or takes part in a foreign key. */
  public boolean isLinked(TableSpec table) {
    Links links = table.attributes().links();
    return links.kind() == Links.Kind.INDEX
        || !links.parents().isEmpty()
        || inUse().anyMatch(other -> other.attributes().links().follows(table.name()));
  }

  /**
   * Refuses an operation that would take rows from a table behind the back of its indexes and
   * foreign keys.
   *
   * @param operation for the message, such as "a ttl"
   */
  public Optional<Refusal> checkUnlinked(TableSpec table, String operation) {
    return isLinked(table) || table.attributes().links().isInternal()
        ? Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "%s does not go together with the indexes, unique constraints, foreign keys and materialized views of %s, nor with sequences; see docs/sql.md"
                    .formatted(operation, table.visibleName())))
        : Optional.empty();
  }

  /**
   * Refuses an operation that would ignore the definition of a table.
   *
   * @param instead the statement that does the same
   */
  public static Optional<Refusal> checkNoDefinition(TableSpec table, String instead) {
    return table.attributes().hasDefinition()
        ? Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "SQL defines %s, and this would bypass its constraints; use %s"
                    .formatted(table.visibleName(), instead)))
        : Optional.empty();
  }
}

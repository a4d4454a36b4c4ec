package dev.isochrone.sql.schema;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An index: the stored key of a table, or a hidden table of entries. Equal only to itself. */
public final class Index implements Relation {
  /** All kinds but {@code PLAIN} are unique. */
  public enum Kind {
    PRIMARY,
    UNIQUE_CONSTRAINT,
    UNIQUE,
    PLAIN;

    public boolean isConstraint() {
      return this == PRIMARY || this == UNIQUE_CONSTRAINT;
    }
  }

  private final Table table;
  private final Part.Indexed definition;
  private final List<Integer> columns;
  private final Optional<EntryCodec> entries;

  Index(Table table, Part.Indexed definition, Optional<TableSpec> entries) {
    this.table = table;
    this.definition = definition;
    this.columns = table.positions(definition.columns());
    List<SqlColumn> indexed = columns.stream().map(table.columns()::get).toList();
    this.entries = entries.map(spec -> new EntryCodec(spec, indexed, isUnique()));
  }

  public Table table() {
    return table;
  }

  public Part.Indexed definition() {
    return definition;
  }

  /** Positions in {@link Table#columns}. */
  public List<Integer> columns() {
    return columns;
  }

  public Kind kind() {
    return definition.kind();
  }

  public boolean isUnique() {
    return kind() != Kind.PLAIN;
  }

  public boolean isConstraint() {
    return kind().isConstraint();
  }

  /** Whether a transaction may have duplicates for a while; see {@link EntryCodec#provisional}. */
  public boolean isDeferrable() {
    return definition.deferral().isDeferrable();
  }

  /** Whether this is the stored key of the table. */
  public boolean isKey() {
    return definition.isKey();
  }

  /** Whether lookups may use the index. */
  public boolean isValid() {
    return definition.isValid() && !isLost();
  }

  /** Whether its hidden table is gone, as after the restore of only the indexed table. */
  public boolean isLost() {
    return !isKey() && entries.isEmpty();
  }

  /** The hidden table. Only for an index that is neither the key nor lost. */
  public EntryCodec entries() {
    return entries.orElseThrow();
  }

  /** The entry of a row in the hidden table; empty if it needs none. */
  public Optional<StoreTransaction.Row> entry(@Nullable Object[] row) {
    return entries().entry(RowCodec.values(row, columns), RowCodec.keyOf(row));
  }

  /**
   * The number of leading columns whose values a lookup needs; with fewer it reads everything. It
   * is 0 if a range of the first column is cheap.
   */
  public int prefixMin() {
    return entries.map(EntryCodec::prefixMin).orElse(table.spec().partitionKeyColumns());
  }

  @Override
  public int oid() {
    return table.oid(definition);
  }

  @Override
  public String schema() {
    return table.schema();
  }

  @Override
  public String name() {
    return definition.name();
  }

  @Override
  public TableSpec spec() {
    return table.spec();
  }

  @Override
  public Optional<String> comment() {
    return table.comment(definition);
  }
}

package dev.isochrone.model.table;

import dev.isochrone.model.Grouping;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Answers questions about all tables of a directory: which are in use, which depend on a table, and
 * what their digest is. A table is <b>in use</b> unless it is dropped, or is the hidden table of a
 * load or staged commit. Pure.
 *
 * <p>SQL stores an index or a sequence as a table of its own, which names its <b>owner</b>. A table
 * also names its <b>parents</b>: the targets of its foreign keys, or the sources of a materialized
 * view.
 *
 * <p>The constants are indexes over the tables. If {@code all} are the values of a {@link
 * SharedMap}, these indexes are remembered, and are updated only for the tables that have changed
 * since the last answer.
 */
public record SqlTables(Collection<TableSpec> all) {
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> ALL =
      select(table -> true);
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> IN_USE =
      select(SqlTables::isInUse);
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> KEPT =
      select(table -> table.dropped().isPresent());
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> IN_LOADS =
      select(table -> table.load().open().isPresent());
  private static final Summary<TableSpec, Long> DIGEST =
      Summary.sum(table -> isInUse(table) ? digest(table) : 0);
  private static final Grouping<TableName, TableSpec> BY_LINK =
      new Grouping<>(
          TableSpec::id,
          table -> isInUse(table) ? table.attributes().links().targets() : List.of());
  private static final Grouping<String, TableSpec> BY_HOMES =
      new Grouping<>(
          TableSpec::id,
          table -> List.of(table.placement().rule().homes() + " " + table.placement().domains()));

  /** A summary of the tables with a property, by their ids. */
  public static Summary<TableSpec, SharedMap<Integer, TableSpec>> select(Predicate<TableSpec> has) {
    return Summary.byId(TableSpec::id, table -> Optional.of(table).filter(has));
  }

  private static boolean isInUse(TableSpec table) {
    return !table.isHidden() && table.dropped().isEmpty();
  }

  public SharedMap<Integer, TableSpec> byId() {
    return ALL.of(all);
  }

  /** The tables that are dropped but still kept for an undrop, by ascending ids. */
  public List<TableSpec> kept() {
    return KEPT.of(all).values();
  }

  /** The hidden and the closed tables, by ascending ids. */
  public List<TableSpec> inLoads() {
    return IN_LOADS.of(all).values();
  }

  /** The tables in use that name this one as their owner or parent. */
  public List<TableSpec> linkedTo(TableName name) {
    return BY_LINK.find(all, name);
  }

  /**
   * One example table for each distinct combination of residency domains and of the homes that a
   * rule names. A check of these two settings need not visit the other tables.
   */
  public List<TableSpec> withDistinctHomes() {
    return BY_HOMES.firsts(all);
  }

  /** The tables without dropped ones and the hidden tables of loads. */
  public Stream<TableSpec> inUse() {
    return all.stream().filter(SqlTables::isInUse);
  }

  /** The tables in use that have these ids, by ascending ids. */
  public List<TableSpec> inUse(Collection<Integer> ids) {
    return ids.stream().sorted().map(inUseById()::get).filter(Objects::nonNull).toList();
  }

  public SharedMap<Integer, TableSpec> inUseById() {
    return IN_USE.of(all);
  }

  /**
   * Whether another table in use depends on this table's rows: as its index, by a foreign key, or
   * as a materialized view. A table with a locality depends on itself, because its rows in
   * different homes must agree.
   */
  public boolean hasDependents(TableSpec table) {
    return linkedTo(table.name()).stream()
        .anyMatch(other -> other.attributes().links().follows(table.name()));
  }

  /**
   * A hash of the ids and versions of all tables in use, whatever their order. A request for DDL
   * carries the digest that it is based on, and is refused if any table has changed meanwhile.
   */
  public long digest() {
    return DIGEST.of(all);
  }

  /**
   * The {@code digest} combined with a home version, for a change that must also be refused if the
   * home version has risen.
   */
  public long digestAt(int homeVersion) {
    return digest() + Murmur3.of(new ByteWriter().u32(homeVersion).toBytes()).high();
  }

  private static long digest(TableSpec table) {
    ByteWriter out = new ByteWriter().u32(table.id());
    return Murmur3.of(out.u32(table.versions().schema()).u32(table.versions().rule()).toBytes())
        .high();
  }

  /**
   * Whether SQL has defined a table with {@code PARTITION BY}. Such a table stores no rows itself;
   * other tables have them.
   */
  public static boolean isPartitioned(TableSpec table) {
    return table.attributes().links().kind() == Links.Kind.NO_ROWS
        && DefinitionHead.of(table).filter(head -> head.kind() == DefinitionHead.TABLE).isPresent();
  }

  /** Whether only SQL itself writes the table, as an index, a sequence or a materialized view. */
  // The second case finds a materialized view by the table that it owns for its state.
  public boolean isDerived(TableSpec table) {
    return table.attributes().links().isInternal()
        || linkedTo(table.name()).stream()
            .filter(other -> other.attributes().links().isOwnedBy(table.name()))
            .anyMatch(owned ->
                DefinitionHead.of(owned).filter(DefinitionHead::isStateOfView).isPresent());
  }

  /** Whether its rows must agree with another table, by an index, a foreign key or a view. */
  public boolean mustAgreeWithOthers(TableSpec table) {
    Links links = table.attributes().links();
    return links.kind() == Links.Kind.INDEX
        || !links.parents().isEmpty()
        || linkedTo(table.name()).stream()
            .anyMatch(other -> other.attributes().links().follows(table.name()));
  }

  /**
   * @deprecated use {@link #mustAgreeWithOthers}
   */
  @Deprecated
  public boolean isLinked(TableSpec table) {
    return mustAgreeWithOthers(table);
  }

  /**
   * @deprecated use {@link #checkRowsCanEnd}
   */
  @Deprecated
  public Optional<Refusal> checkUnlinked(TableSpec table, String operation) {
    return checkRowsCanEnd(table, operation, /* keepsConstraints= */ false);
  }

  /**
   * Checks whether a table can get a ttl or a subject, both of which remove rows. A derived table
   * never can. A table that must agree with others can only if {@code keepsConstraints} is true.
   *
   * @param what for the message, such as "a ttl"
   * @param keepsConstraints false during an upgrade from 0.3.0, whose nodes would remove rows
   *     without their index entries and children
   */
  public Optional<Refusal> checkRowsCanEnd(TableSpec table, String what, boolean keepsConstraints) {
    if (!table.attributes().links().isInternal() && !mustAgreeWithOthers(table)) {
      return Optional.empty();
    }
    String message =
        isDerived(table)
            ? "%2$s can't have %1$s, because its rows follow from other tables; set it on those"
            : "%s on %s, which has indexes, foreign keys or views, needs the end of the upgrade: run 'isochrone upgrade finalize'";
    return keepsConstraints && !isDerived(table)
        ? Optional.empty()
        : Optional.of(
            Refusal.of(RefusalCode.NOT_SUPPORTED, message.formatted(what, table.label())));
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
                    .formatted(table.label(), instead)))
        : Optional.empty();
  }
}

package dev.isochrone.chaos.application;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Multimaps;
import com.google.common.graph.SuccessorsFunction;
import com.google.common.graph.Traverser;
import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** All relations of a connection's schema, in the order of their names. */
record Snapshot(List<Relation> relations) {
  private static final String RELATIONS =
      """
      SELECT oid, relname AS name, obj_description(oid, 'pg_class') AS lineage,
        CASE relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' ELSE 'MATERIALIZED VIEW' END AS kind,
        CASE WHEN relkind <> 'r' THEN pg_get_viewdef(oid) END AS query
      FROM pg_class WHERE relnamespace = current_schema()::text::regnamespace AND relkind IN ('r', 'v', 'm')\
      """;

  /** A restored enum type can have another name. */
  private static final String COLUMNS =
      """
      SELECT 1000 + attnum AS at, attrelid AS relation, attname AS name,
        CASE typtype WHEN 'e' THEN 'MOOD' ELSE upper(typname::text) END AS type,
        concat(CASE WHEN attnotnull THEN ' NOT NULL' END, CASE WHEN attidentity = 'd' THEN '%s' END,
          ' DEFAULT ' || split_part(pg_get_expr(adbin, adrelid), '::', 1)) AS options
      FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
      WHERE attrelid IN (%s) AND attnum > 0 AND NOT attisdropped\
      """;

  private static final String RULES =
      """
      SELECT conrelid AS relation, conname::text AS name, pg_get_constraintdef(oid) AS rule FROM pg_constraint WHERE conrelid IN (%1$s)
      UNION ALL
      SELECT indrelid, indexrelid::regclass::text,
        concat(CASE WHEN indisunique THEN 'UNIQUE ' END,
          substring(pg_get_indexdef(indexrelid) FROM 'USING.*'), CASE WHEN NOT indisvalid THEN ' INVALID' END)
      FROM pg_index WHERE indrelid IN (%1$s) AND indexrelid NOT IN (SELECT conindid FROM pg_constraint)\
      """;

  /** Reads the catalog and the rows of either server. */
  static Snapshot read(Sql sql) throws SQLException {
    List<Row> found = Row.query(sql, RELATIONS);
    String oids = found.stream().map(row -> row.get("oid") + ", ").collect(joining()) + "1";
    var columns =
        Multimaps.index(
            Row.query(sql, COLUMNS.formatted(Relation.IDENTITY, oids)), row -> row.get("relation"));
    var rules = Multimaps.index(Row.query(sql, RULES.formatted(oids)), row -> row.get("relation"));
    List<Relation> relations = new ArrayList<>();
    for (Row row : found) {
      SortedMap<String, String> names = new TreeMap<>();
      rules.get(row.get("oid")).forEach(rule -> names.put(rule.get("rule"), rule.get("name")));
      relations.add(
          new Relation(
              row.get("name"),
              row.get("kind"),
              row.get("lineage"),
              row.get("query"),
              columns.get(row.get("oid")).stream().map(Snapshot::column).toList(),
              names,
              List.of()));
    }
    relations.sort(Comparator.comparing(Relation::name));
    return new Snapshot(relations).withRowsOf(sql);
  }

  Snapshot withRowsOf(Sql sql) throws SQLException {
    List<Relation> filled = new ArrayList<>();
    for (Relation relation : relations) {
      filled.add(relation.with(Row.query(sql, "TABLE " + relation.name())));
    }
    return new Snapshot(filled);
  }

  private static Relation.Column column(Row row) {
    return new Relation.Column(
        row.get("name"), ColumnType.valueOf(row.get("type")), row.get("options"));
  }

  List<Relation> tables() {
    return relations.stream().filter(Relation::isTable).toList();
  }

  Optional<Relation> find(String name) {
    return relations.stream().filter(relation -> relation.name().equals(name)).findAny();
  }

  Relation get(String name) {
    return find(name).orElseThrow();
  }

  /** The views that read a relation, also through other views. */
  List<Relation> readers(Relation read) {
    return relations.stream()
        .filter(view -> view.source().equals(Optional.of(read.name())))
        .flatMap(view -> Stream.concat(Stream.of(view), readers(view).stream()))
        .toList();
  }

  /** A relation and all that it refers to or reads. Views follow their sources. */
  List<Relation> withNeeds(Relation relation) {
    Traverser<Relation> needs =
        Traverser.forGraph(each ->
            Stream.concat(each.parents().stream(), each.source().stream()).map(this::get).toList());
    return ImmutableList.copyOf(needs.depthFirstPostOrder(relation));
  }

  boolean isAlone(Relation table) {
    return table.parents().isEmpty() && keysTo(table).isEmpty() && readers(table).isEmpty();
  }

  List<ForeignKey> foreignKeys() {
    return relations.stream().flatMap(each -> each.foreignKeys().stream()).toList();
  }

  List<ForeignKey> keysTo(Relation parent) {
    return foreignKeys().stream().filter(key -> key.parent().equals(parent.name())).toList();
  }

  /** The tables that an erasure reaches by one or more foreign keys. */
  List<Relation> descendants(Relation table) {
    SuccessorsFunction<Relation> children =
        parent ->
            keysTo(parent).stream().filter(key -> !key.setsNull()).map(ForeignKey::child).toList();
    return ImmutableList.copyOf(
        Traverser.forGraph(children).breadthFirst(children.successors(table)));
  }

  Snapshot without(BiPredicate<Relation, Row> isGone) {
    return new Snapshot(
        relations.stream().map(each -> each.without(row -> isGone.test(each, row))).toList());
  }

  /** Follows the keys that an erasure follows. */
  Snapshot withoutOrphans() {
    Snapshot left =
        without((table, row) ->
            table.foreignKeys().stream().anyMatch(key -> !key.setsNull() && lacksParent(key, row)));
    return left.equals(this) ? this : left.withoutOrphans();
  }

  /** Sets the references to missing parents to null, where a restore may do so. */
  List<Row> detach(Relation table, List<Row> rows) {
    List<Row> detached = new ArrayList<>();
    for (Row row : rows) {
      SortedMap<String, String> values = new TreeMap<>(row.values());
      table.foreignKeys().stream()
          .filter(key -> key.mayDetach() && lacksParent(key, row))
          .forEach(key -> values.remove(key.column()));
      detached.add(new Row(values));
    }
    return detached;
  }

  boolean lacksParent(ForeignKey key, Row child) {
    String id = child.get(key.column());
    return !id.isEmpty() && !get(key.parent()).ids().contains(id);
  }

  @Override
  public String toString() {
    return relations.stream().map(Relation::toString).collect(joining("\n"));
  }
}

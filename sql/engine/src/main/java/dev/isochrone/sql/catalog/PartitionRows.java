package dev.isochrone.sql.catalog;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexMethod;
import dev.isochrone.sql.schema.OperatorClasses;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.PartitionClause.Strategy;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog's rows and functions about partitioned tables, their indexes and their partitions.
 */
final class PartitionRows {
  private static final String DEFAULT = "DEFAULT";
  private static final String FOR_VALUES = "FOR VALUES ";

  private PartitionRows() {}

  /**
   * Adds the rows of {@code pg_inherits}: one for each partition, and for each partition's part of
   * a partitioned index.
   */
  static void inherits(Visible visible, Rows rows) {
    for (Relation relation : visible.relations(Relation.class)) {
      parentOf(visible, relation)
          .ifPresent(parent ->
              rows.add()
                  .set("inhrelid", relation.oid())
                  .set("inhparent", parent.oid())
                  .set("inhseqno", 1)
                  .set("inhdetachpending", false));
    }
  }

  static Optional<Relation> parentOf(Visible visible, Relation relation) {
    int oid =
        relation instanceof Index index
            ? Counterparts.parentOid(index.table(), index.definition())
            : relation instanceof Table table
                ? table.partitionParent().map(Table::oid).orElse(0)
                : 0;
    return oid == 0 ? Optional.empty() : visible.relation(oid, Relation.class);
  }

  private static List<? extends Relation> childrenOf(Relation relation) {
    return relation instanceof Index index
        ? index.table().partitions().stream()
            .flatMap(each -> Counterparts.of(index, each).stream())
            .toList()
        : relation instanceof Table table ? table.partitions() : List.of();
  }

  private static boolean isPartitioned(Relation relation) {
    return (relation instanceof Index index ? index.table() : relation) instanceof Table table
        && table.isPartitioned();
  }

  /**
   * Whether each partition has its own index for this one. An index that was created with {@code
   * ONLY} is not valid until then.
   */
  static boolean isComplete(Index index) {
    return childrenOf(index).size() == index.table().partitions().size();
  }

  /** Sets the columns about partitioning in a relation's row of {@code pg_class}. */
  static void describe(Visible visible, Relation relation, Rows.Row ofClass) {
    ofClass
        .set("relhassubclass", !childrenOf(relation).isEmpty())
        .set("relispartition", parentOf(visible, relation).isPresent());
    if (relation instanceof Table table && table.partitionParent().isPresent()) {
      ofClass.set("relpartbound", bound(visible, table));
    }
  }

  /** Adds the rows of {@code pg_partitioned_table}. */
  static void tables(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      if (table.isPartitioned()) {
        Type type = table.columns().get(PartitionMap.positionOf(table)).type();
        Strategy strategy = table.partitionBy().strategy();
        // At most one partition is the default, so the sum of OIDs is its OID, or 0.
        rows.add()
            .set("partrelid", table.oid())
            .set("partstrat", Ascii.toLowerCase(strategy.name().charAt(0)))
            .set("partnatts", 1)
            .set(
                "partdefid",
                table.partitions().stream()
                    .filter(each -> each.partitionOf().isDefault())
                    .mapToInt(Table::oid)
                    .sum())
            .set("partattrs", table.partitionBy().columns())
            .set(
                "partclass",
                List.of(TypeRows.operatorClass(IndexMethod.BTREE, OperatorClasses.defaultOf(type))))
            .set("partcollation", List.of(AddOnRows.collationOf(visible, type)));
      }
    }
  }

  static void define(Overloads functions) {
    functions.scalar(
        "pg_get_partkeydef(oid) text",
        call ->
            Visible.of(call)
                .relation(call.integer(0), Table.class)
                .filter(Table::isPartitioned)
                .map(table -> table.partitionBy().strategy() + " (" + keyOf(table) + ")")
                .orElse(null));
    functions.scalar(
        "pg_get_partition_constraintdef(oid) text",
        call ->
            Visible.of(call)
                .relation(call.integer(0), Table.class)
                .flatMap(
                    table -> table.partitionParent().flatMap(parent -> condition(parent, table)))
                .orElse(null));
    functions.scalar(
        "pg_partition_root(regclass) regclass",
        call ->
            ancestors(call)
                .reduce((lower, upper) -> upper)
                .map(root -> (long) root.oid())
                .orElse(null));
    functions.generator(
        "pg_partition_ancestors(regclass) regclass",
        call -> ancestors(call).map(each -> (long) each.oid()).iterator());
    functions.generator(
        "pg_partition_tree(regclass) (relid regclass, parentrelid regclass, isleaf bool, level int4)",
        call -> ancestors(call).limit(1).flatMap(top -> tree(Visible.of(call), top)).iterator());
  }

  /**
   * The argument and its parent. That is all its ancestors, because partitions are not partitioned
   * again. Empty unless it is partitioned or a partition.
   */
  private static Stream<Relation> ancestors(FunctionCall call) {
    Visible visible = Visible.of(call);
    return visible.relation(call.integer(0), Relation.class).stream()
        .filter(found -> isPartitioned(found) || parentOf(visible, found).isPresent())
        .flatMap(found -> Stream.concat(Stream.of(found), parentOf(visible, found).stream()));
  }

  private static Stream<List<@Nullable Object>> tree(Visible visible, Relation top) {
    return Stream.concat(
            Stream.of(top),
            childrenOf(top).stream()
                .flatMap(each -> visible.relation(each.oid(), Relation.class).stream()))
        .map(each ->
            Arrays.<@Nullable Object>asList(
                (long) each.oid(),
                parentOf(visible, each).map(parent -> (long) parent.oid()).orElse(null),
                !isPartitioned(each),
                each.equals(top) ? 0L : 1L));
  }

  private static String keyOf(Table parent) {
    return Names.quote(parent.columns().get(PartitionMap.positionOf(parent)).name());
  }

  /** Whether a text of the catalog is a bound, and no expression. */
  static boolean isBound(String text) {
    return text.equals(DEFAULT) || text.startsWith(FOR_VALUES);
  }

  private static String bound(Visible visible, Table partition) {
    if (partition.partitionOf().isDefault()) {
      return DEFAULT;
    }
    Table parent = partition.partitionParent().orElseThrow();
    Type type = PartitionMap.typeOf(parent);
    List<@Nullable Object> values = partition.bound();
    return FOR_VALUES
        + switch (parent.partitionBy().strategy()) {
          case LIST ->
              values.stream()
                  .map(value -> literal(visible, type, value, "NULL"))
                  .collect(joining(", ", "IN (", ")"));
          case RANGE ->
              "FROM (%s) TO (%s)"
                  .formatted(
                      literal(visible, type, values.get(0), "MINVALUE"),
                      literal(visible, type, values.get(1), "MAXVALUE"));
          case HASH -> "WITH (modulus %s, remainder %s)".formatted(values.get(0), values.get(1));
        };
  }

  /**
   * Prints a value of a bound as PostgreSQL does, which quotes all but booleans, and integers and
   * decimals without a sign.
   */
  private static String literal(
      Visible visible, Type type, @Nullable Object value, String forNull) {
    if (value == null || value instanceof Boolean) {
      return value == null ? forNull : value.toString();
    }
    String text = type.format(value, visible.context());
    boolean isBare =
        (type.is(Types.INT4) || (type.is(Types.NUMERIC) && text.contains(".")))
            && !text.startsWith("-");
    return isBare ? text : Names.literal(text);
  }

  /** The condition that the rows of a partition meet. Empty if it takes all rows. */
  private static Optional<String> condition(Table parent, Table partition) {
    List<String> values = partition.partitionOf().values();
    if (values.isEmpty()) {
      // The default partition takes the rows that fit no other partition.
      return parent.partitions().stream()
          .filter(each -> !each.equals(partition))
          .flatMap(each -> condition(parent, each).stream())
          .reduce((left, right) -> left + " OR " + right)
          .map(others -> "(NOT (" + others + "))");
    }
    String key = keyOf(parent);
    // The values are texts of SQL. Those of a list are its elements, of which one can be a null;
    // `given` and `among` serve only this case. A range has its two ends, with an empty text for an
    // open end. A hash has its modulus and remainder.
    List<String> given = values.stream().filter(text -> !text.startsWith("NULL")).toList();
    String among =
        given.size() == 1
            ? "(%s = %s)".formatted(key, given.get(0))
            : "(%s = ANY (ARRAY[%s]))".formatted(key, String.join(", ", given));
    return Optional.of(
        switch (parent.partitionBy().strategy()) {
          case LIST ->
              given.isEmpty()
                  ? "(%s IS NULL)".formatted(key)
                  : (given.size() < values.size()
                          ? "((%s IS NULL) OR %s)"
                          : "((%s IS NOT NULL) AND %s)")
                      .formatted(key, among);
          case RANGE ->
              "((%s IS NOT NULL)%s%s)"
                  .formatted(key, end(key, ">=", values.get(0)), end(key, "<", values.get(1)));
          case HASH ->
              "satisfies_hash_partition('%s'::oid, %s, %s, %s)"
                  .formatted(parent.oid(), values.get(0), values.get(1), key);
        });
  }

  private static String end(String key, String operator, String value) {
    return value.isEmpty() ? "" : " AND (%s %s %s)".formatted(key, operator, value);
  }
}

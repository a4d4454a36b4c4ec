package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.HomeRule;
import dev.isochrone.sql.bind.Residency;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What must hold for a partitioned table and its partitions after each statement. A partition here
 * is a table under PostgreSQL's {@code PARTITION BY}, not a shard.
 *
 * <p>A <b>part</b> of a table is an item of its definition, such as an index, constraint or
 * trigger. A partition needs a <b>counterpart</b>, a part that says the same, for the indexes,
 * constraints and row triggers of its parent.
 */
final class PartitionRules {
  private PartitionRules() {}

  /**
   * Checks a table that a statement has changed. For a parent it checks all partitions, and for a
   * partition only that one. Any other table passes.
   */
  static void check(Schema schema, Table before, Table after) {
    if (after.isPartitioned()) {
      checkParent(schema, after);
    }
    // From here on, `parent` is the partitioned table after the statement, and `former` is the same
    // table before it. For each partition, `had` and `has` are its counterparts before and after
    // the statement, by the numbers of the parent's parts.
    Table parent = after.partitionParent().orElse(after);
    Table former = before.partitionParent().orElse(before);
    for (Table partition :
        after.partitionParent().map(any -> List.of(after)).orElse(after.partitions())) {
      checkColumns(parent, partition, SqlState.INVALID_TABLE_DEFINITION);
      Map<Integer, Part> had =
          former.partitions().stream()
              .filter(each -> each.oid() == partition.oid())
              .findAny()
              .map(old -> Counterparts.of(former, old))
              .orElse(Map.of());
      Map<Integer, Part> has = Counterparts.of(parent, partition);
      for (Part part : Counterparts.sharedBy(parent)) {
        // An index may lack a counterpart that it never had: a dump creates the index of the parent
        // first, with ONLY.
        boolean mayFollow = part instanceof Part.Indexed && !had.containsKey(part.number());
        if (!has.containsKey(part.number()) && !mayFollow) {
          // This only chooses the SQLSTATE: a missing trigger or index gets another one than a
          // missing constraint.
          boolean isDependency =
              part instanceof Part.Trigger
                  || (part instanceof Part.Indexed index && !index.kind().isConstraint());
          throw (isDependency
                  ? SqlState.DEPENDENT_OBJECTS_STILL_EXIST
                  : SqlState.INVALID_TABLE_DEFINITION)
              .error(
                  "partition \"%s\" must have \"%s\" like its parent",
                  partition.name(), part.name())
              .withHint("Change \"%s\" instead, without ONLY.".formatted(parent.name()));
        }
      }
    }
  }

  static void checkParent(Schema schema, Table parent) {
    checkPlacement(parent);
    schema.referencesTo(parent).forEach(any -> checkReferable(parent));
    int key = parent.partitionBy().columns().get(0);
    for (Part.Indexed index : parent.parts(Part.Indexed.class)) {
      if (index.kind() == Index.Kind.EXCLUSION) {
        parent.checkNotPartitioned("an exclusion constraint");
      } else if (index.kind() != Index.Kind.PLAIN && !index.shape().plainKeys().contains(key)) {
        throw SqlState.FEATURE_NOT_SUPPORTED
            .error("unique constraint on partitioned table must include all partitioning columns")
            .withHint(
                "Add the column \"%s\" to \"%s\"."
                    .formatted(parent.definition().column(key).orElseThrow().name(), index.name()));
      }
    }
    if (parent.triggers().stream()
        .anyMatch(each -> each.shape().isForRow() && each.shape().hasTransitions())) {
      parent.checkNotPartitioned("a row trigger with transition tables");
    }
  }

  static void checkReferable(Table table) {
    if (table.isPartitioned()) {
      throw SqlException.notSupported(
              "a foreign key to the partitioned table \"" + table.name() + "\"")
          .withHint("Refer to one partition, or check the rows with a trigger.");
    }
  }

  static void checkPlacement(Table table) {
    if (Temporary.has(table.spec())) {
      throw SqlException.notSupported("a temporary partition or partitioned table")
          .withHint("Use permanent tables.");
    } else if (!(table.spec().placement().rule() instanceof HomeRule.Pinned)
        || table.spec().isMultiMaster()
        || table.locality().isPresent()
        || Residency.isResident(table)) {
      throw notInOneHome();
    }
  }

  static SqlException notInOneHome() {
    return SqlException.notSupported(
            "a locality, home column, residency or policy for a partition or partitioned table")
        .withHint("Give each partition one home, or use a table without PARTITION BY.");
  }

  static void checkNoKey(Table table, String column, String verb) {
    if (table.isPartitioned()
        && table.columns().get(PartitionMap.positionOf(table)).name().equals(column)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\"",
          verb, column, table.name());
    }
  }

  static void checkColumns(Table parent, Table partition, SqlState state) {
    for (SqlColumn column : parent.columns()) {
      SqlColumn own = partition.column(column.name()).orElse(null);
      if (own == null
          || !own.type().equals(column.type())
          || (column.isNotNull() && !own.isNotNull())
          || !expressionOf(own).equals(expressionOf(column))) {
        throw state
            .error(
                "column \"%s\" of \"%s\" must be like that of \"%s\"",
                column.name(), partition.name(), parent.name())
            .withHint("A partition needs the same type, NOT NULL and generating expression.");
      }
    }
    if (partition.columns().size() > parent.columns().size()) {
      throw state.error(
          "table \"%s\" has columns that \"%s\" lacks", partition.name(), parent.name());
    } else if (!partition.fields().equals(parent.fields())) {
      throw SqlException.notSupported("a partition with its columns in another order")
          .withHint("Create the partition with PARTITION OF, and copy the rows.");
    }
  }

  private static Optional<String> expressionOf(SqlColumn column) {
    return column.defaultText().filter(any -> column.isGenerated());
  }
}

package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules of DDL for multi-master tables. It declares their counters and sets, which are columns
 * whose concurrent writes are merged. It also refuses the constraints and triggers that can't hold
 * when regions write without coordination.
 */
final class MultiMasterTables {
  private MultiMasterTables() {}

  /**
   * Refuses a definition with a rule that each region could obey by itself, while their combined
   * writes break it, such as a unique constraint.
   */
  static void check(Edit edit, TableSpec spec, TableDefinition table) {
    if (!edit.store().isOn(FormatFeature.MULTI_MASTER_SQL)) {
      throw FormatChecks.notSupported(
          edit.store().hasControllers(), "defining a multi-master table");
    } else if (Temporary.has(spec) || table.locality().isPresent()) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error("a multi-master table can't be temporary or have a locality")
          .withHint("To remove a locality, use ALTER TABLE ... SET (home = ...).");
    }
    for (Part part : table.parts()) {
      if (part instanceof Part.ForeignKey) {
        throw foreignKey(part.name());
      } else if (part instanceof Part.Trigger) {
        throw SqlException.notSupported("a trigger on a multi-master table")
            .withDetail("A row that two regions write can end in a state that no trigger has seen.")
            .withHint("Use defaults and checks, or follow the table's feed.");
      } else if (part instanceof Part.Indexed index && !index.isKey()) {
        checkNotUnique(index);
      } else if (part instanceof Part.Check && spec.placement().isMerging()) {
        checkMergeable(spec, table, part);
      }
    }
  }

  /**
   * Adapts a table that has just become multi-master. Its indexes lose their hidden tables, because
   * its replicas keep them from here on.
   *
   * @param before the table as it was with homes
   */
  static void onConverted(Edit edit, Table before) {
    List<Reference> children = edit.schema().referencesTo(edit.current(before));
    if (!children.isEmpty()) {
      throw foreignKey(children.get(0).key().name());
    }
    for (View view : edit.schema().dependencies().viewsOn(before.oid())) {
      if (edit.schema()
          .table(view.spec().name())
          .flatMap(Table::materialization)
          .filter(Materialization::isContinuous)
          .isPresent()) {
        throw continuousView()
            .withHint("Drop materialized view \"%s\" first.".formatted(view.name()));
      }
    }
    for (Index index : Iterables.filter(before.allIndexes(), Index::hasEntries)) {
      edit.draft().drop(index.entries().spec());
      Indexes.putPerCopy(edit, edit.current(before), index.definition());
    }
  }

  private static void checkNotUnique(Part.Indexed index) {
    if (index.kind() != Index.Kind.PLAIN) {
      throw refused(
          index.name(),
          "Two regions could each insert the same value. Only rows with the same stored key become one row, and a type such as numeric can't be in that key.");
    }
  }

  static SqlException continuousView() {
    return SqlState.FEATURE_NOT_SUPPORTED
        .error("a continuous view can't follow a multi-master table")
        .withDetail(
            "Each region's copy has its own sequence of changes, so after a failover the view could not count each change once.")
        .withHint("Use a view, or consume the table's feed.");
  }

  static SqlException foreignKey(String name) {
    return refused(name, "One region could delete a parent while another adds a child to it.");
  }

  /**
   * Refuses a check in a table that merges its columns one by one, unless the check reads at most
   * one plain column besides the key. With {@code CHECK (a < b)}, one region could raise {@code a}
   * while another lowers {@code b}, and the merged row would fail. A counter or a set, which has a
   * merge type, combines concurrent writes by itself, and so is not plain. Nor is the column with
   * an empty field name, which shows the whole document.
   */
  private static void checkMergeable(TableSpec spec, TableDefinition table, Part check) {
    List<String> fields =
        check.columns().stream()
            .map(number -> table.column(number).orElseThrow().field())
            .filter(field -> spec.key().stream().noneMatch(key -> key.name().equals(field)))
            .distinct()
            .toList();
    if (fields.size() > 1
        || fields.stream()
            .anyMatch(field -> field.isEmpty() || spec.mergeTypeOf(field).isPresent())) {
      throw refused(
          check.name(),
          "It reads a counter, a set or several columns, so two writes that pass it could merge into a row that fails it.");
    }
  }

  private static SqlException refused(String constraint, String reason) {
    return SqlState.FEATURE_NOT_SUPPORTED
        .error(
            "constraint \"%s\" can't hold on a multi-master table, whose regions write without coordination",
            constraint)
        .withDetail(reason)
        .withHint("Do without the constraint, or use a table with homes.");
  }

  /** Makes the columns that the options name counters and sets. */
  static void declare(Edit edit, Table table, TableOptions options) {
    options
        .names("counters")
        .forEach(name -> declare(edit, edit.current(table), name, MergeType.COUNTER));
    options.names("sets").forEach(name -> declare(edit, edit.current(table), name, MergeType.SET));
  }

  private static void declare(Edit edit, Table table, String name, MergeType merge) {
    SqlColumn column = Columns.get(table, name);
    if (table.spec().mergeTypeOf(column.field()).equals(Optional.of(merge))) {
      return;
    }
    boolean isCounter = merge == MergeType.COUNTER;
    Value empty = isCounter ? new Value.Int64(0) : new Value.Listing(List.of());
    Optional<String> problem = findProblem(edit, table, column, isCounter, empty);
    if (problem.isPresent()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "column \"%s\" can't be a %s: %s", name, merge, problem.get());
    }
    Type type = isCounter ? Types.INT8 : column.type();
    if (!type.equals(column.type())) {
      Columns.checkRetypable(edit, table, column, type, /* isKept= */ true);
      edit.notice(
          "counter \"%s\" is a bigint, because no region can limit its sum".formatted(name));
    }
    String byDefault = column.defaultText().orElse(isCounter ? "0" : "'{}'");
    SqlColumn merging =
        column.withType(type).withMissing(empty).withDefault(Optional.of(byDefault));
    edit.put(
        Layouts.withColumn(table.spec(), Column.merging(column.field(), merge)),
        table.object().definition().with(table.definition().with(merging)));
  }

  /**
   * Returns why the column can't become a counter or a set; empty if it can.
   *
   * @param empty the value of a new counter or set: zero, or the empty list
   */
  private static Optional<String> findProblem(
      Edit edit, Table table, SqlColumn column, boolean isCounter, Value empty) {
    // The column may have values if the committed table is multi-master and has its field already.
    // It also has values if it gives earlier rows anything but null or the empty value; missing()
    // is the value of the rows that were written before the column was added.
    boolean hasValues =
        edit.store().tables().withIds(Set.of(table.spec().id())).stream()
            .filter(TableSpec::isMultiMaster)
            .flatMap(stored -> stored.columns().stream())
            .anyMatch(stored -> stored.name().equals(column.field()));
    if (!table.spec().placement().isMerging()) {
      return Optional.of("the table needs policy = 'merge'");
    } else if (table.codec().keyColumns().contains(table.position(column.number()))) {
      return Optional.of("it is in the primary key");
    } else if (column.type().hasDomains() || column.type().needsSqlObjects()) {
      return Optional.of("its type has rules that a merge could break");
    } else if (isCounter
        && Stream.of(Types.INT2, Types.INT4, Types.INT8).noneMatch(column.type()::is)) {
      return Optional.of("it needs an integer type");
    } else if (!isCounter
        && column.type().element().filter(member -> !member.is(Types.INTERVAL)).isEmpty()) {
      return Optional.of("it needs an array type other than interval[]");
    }
    return (hasValues || !List.of(Value.Null.NULL, empty).contains(column.missing()))
        ? Optional.of(
            "it may have values already; name a column that the same statement adds, without a default")
        : Optional.empty();
  }
}

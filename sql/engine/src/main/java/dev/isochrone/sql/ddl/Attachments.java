package dev.isochrone.sql.ddl;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.PartitionMap;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.PartitionClause;
import dev.isochrone.sql.syntax.PartitionClause.Strategy;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code ATTACH PARTITION} and {@code DETACH PARTITION}. A partition here is a table under
 * PostgreSQL's {@code PARTITION BY}, not a shard. Both statements change the parent, so they wait
 * for its readers and writers.
 *
 * <p>The code calls the default partition {@code fallback}. A {@code Part} is an item of a table's
 * definition, such as an index, a constraint, or the link between parent and partition.
 */
final class Attachments {
  private Attachments() {}

  static boolean isAction(Alteration action) {
    return action instanceof Alteration.Attach
        || action instanceof Alteration.Detach
        || action instanceof Alteration.AttachIndex;
  }

  static void run(Editor editor, QualifiedName parent, Alteration action) {
    if (action instanceof Alteration.Attach attach) {
      attach(editor, parent, editor.view().table(attach.partition()), attach.bound());
    } else if (action instanceof Alteration.Detach detach) {
      editor.run(edit -> detach(edit, parent(edit, parent), edit.table(detach.partition())));
    } else {
      checkIndex(editor.view(), parent, ((Alteration.AttachIndex) action).index());
    }
  }

  private static Table parent(Edit edit, QualifiedName name) {
    Table table = edit.table(name);
    if (!table.isPartitioned()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "table \"%s\" is not partitioned", table.name());
    }
    return table;
  }

  /**
   * Makes a table a partition. It links the two definitions, checks that the rows of the table and
   * of the default partition fit their bounds, and adds the parent's indexes, constraints and
   * triggers.
   */
  static void attach(
      Editor editor, QualifiedName parentName, Table table, PartitionClause.Bound bound) {
    editor.run(
        edit -> link(edit, parent(edit, parentName), edit.adopt(edit.current(table)), bound));
    Edit view = editor.view();
    Table partition = view.current(table);
    Table parent = partition.partitionParent().orElseThrow();
    checkRows(editor, parent.partitionMap(), partition);
    parent
        .partitionMap()
        .fallback()
        .filter(other -> !other.equals(partition))
        .ifPresent(other -> checkRows(editor, parent.partitionMap(), other));
    new PartitionParts(editor, parent, partition).addMissing();
  }

  private static void link(Edit edit, Table parent, Table table, PartitionClause.Bound bound) {
    if (table.partitionParent().isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is already a partition", table.name());
    } else if (table.isPartitioned()) {
      throw SqlException.notSupported("a partition with partitions of its own")
          .withHint("Use one level of partitions.");
    }
    PartitionRules.checkPlacement(table);
    PartitionRules.checkColumns(parent, table, SqlState.DATATYPE_MISMATCH);
    List<String> values = valuesOf(edit, parent, table, bound);
    // The default partition may no longer take the new partition's values. A new revision stops the
    // writers that don't know that.
    parent
        .partitionMap()
        .fallback()
        .ifPresent(other -> edit.change(other, TableDefinition::revised));
    edit.change(
        table, each -> each.with(new Part.PartitionOf(each.freePartNumber(), parent.id(), values)));
    setPartitions(edit, parent, Cursors.concat(parent.partitions(), List.of(table)));
  }

  private static void setPartitions(Edit edit, Table parent, List<Table> partitions) {
    edit.change(
        parent,
        each ->
            each.with(
                parent.partitionBy().withPartitions(partitions.stream().map(Table::id).toList())));
  }

  /**
   * Checks a bound, and returns its {@link Part.PartitionOf#values}: the values of a list, the two
   * ends of a range with an empty text for an open end, or a modulus and a remainder. The default
   * partition has none.
   *
   * <p>Among the evaluated {@code values}, a null stands for an open end of a range, and for SQL's
   * NULL in a list.
   */
  private static List<String> valuesOf(
      Edit edit, Table parent, Table table, PartitionClause.Bound bound) {
    PartitionMap map = parent.partitionMap();
    Strategy strategy = parent.partitionBy().strategy();
    // Refuses a bound of another strategy than the parent's. A bound without a strategy is DEFAULT,
    // which only HASH does not allow.
    if (bound.strategy().map(own -> own != strategy).orElse(strategy == Strategy.HASH)) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error(
              "invalid bound specification for a %s partition", Ascii.toLowerCase(strategy.name()))
          .at(bound.at());
    }
    Type type =
        strategy == Strategy.HASH ? Types.INT4 : parent.columns().get(map.position()).type();
    List<@Nullable Object> values = new ArrayList<>();
    List<String> texts = new ArrayList<>();
    for (Expr expr : bound.values()) {
      boolean isOpen =
          strategy == Strategy.RANGE
              && isOpenEnd(expr, values.isEmpty() ? "minvalue" : "maxvalue", table);
      Object value =
          isOpen
              ? null
              : Expressions.over(
                      edit.library(), edit.context(), "", List.of(), expr, type, "partition bound")
                  .evaluate(new Object[0], edit.context());
      if (value == null && !isOpen && strategy != Strategy.LIST) {
        throw SqlState.INVALID_OBJECT_DEFINITION
            .error("cannot specify NULL in range bound")
            .at(expr.at());
      }
      values.add(value);
      texts.add(
          isOpen
              ? ""
              : new ScalarText(
                      StoredContext.of(edit.context()),
                      /* isPretty= */ false,
                      /* isQualified= */ false)
                  .of(new Scalar.Constant(type.withoutCollation(), value)));
    }
    if (!values.isEmpty()) {
      checkNotEmpty(strategy, map.type(), values, table);
    }
    // A second default partition overlaps the first one.
    Optional<Table> rival = values.isEmpty() ? map.fallback() : map.overlapping(values);
    if (rival.isPresent()) {
      throw SqlState.INVALID_OBJECT_DEFINITION
          .error(
              "partition \"%s\" would overlap partition \"%s\"", table.name(), rival.get().name())
          .at(bound.at());
    }
    return strategy == Strategy.LIST ? texts.stream().distinct().toList() : texts;
  }

  /**
   * Whether an end of a range is {@code word}, which is {@code minvalue} or {@code maxvalue}. The
   * other word at this end would make the range empty.
   */
  private static boolean isOpenEnd(Expr expr, String word, Table table) {
    if (!(expr instanceof Expr.Name name)
        || !List.of(List.of("minvalue"), List.of("maxvalue")).contains(name.parts())) {
      return false;
    } else if (!name.parts().contains(word)) {
      throw emptyRange(table);
    }
    return true;
  }

  private static void checkNotEmpty(
      Strategy strategy, Type type, List<@Nullable Object> values, Table table) {
    Object first = values.get(0);
    Object last = values.get(values.size() - 1);
    if (strategy == Strategy.RANGE
        && first != null
        && last != null
        && type.compare(first, last) >= 0) {
      throw emptyRange(table);
    } else if (strategy == Strategy.HASH
        && first instanceof Long modulus
        && last instanceof Long remainder
        && (remainder < 0 || remainder >= modulus)) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "remainder for hash partition must be less than modulus");
    }
  }

  private static SqlException emptyRange(Table table) {
    return SqlState.INVALID_OBJECT_DEFINITION.error(
        "empty range bound specified for partition \"%s\"", table.name());
  }

  /**
   * Checks that the map assigns every row of a partition to that partition. It first closes the
   * table, so that no other transaction writes a row meanwhile.
   */
  private static void checkRows(Editor editor, PartitionMap map, Table partition) {
    SqlTransaction transaction = editor.transaction().orElseThrow();
    transaction.closeTable(partition);
    RowBatches.forEach(
        editor.context(),
        "validation",
        transaction,
        partition,
        (rows, reader) -> {
          if (!rows.stream().allMatch(row -> map.ofRow(row).equals(Optional.of(partition)))) {
            SqlException error =
                SqlState.CHECK_VIOLATION.error(
                    "partition constraint of relation \"%s\" is violated by some row",
                    partition.name());
            throw partition.partitionOf().isDefault()
                ? error.withHint(
                    "Move the rows of other partitions out of the default partition first.")
                : error;
          }
        });
  }

  /** The table keeps its indexes and constraints, and loses the triggers of its parent. */
  private static void detach(Edit edit, Table parent, Table table) {
    if (!parent.partitions().contains(table)) {
      throw SqlState.UNDEFINED_TABLE.error(
          "relation \"%s\" is not a partition of relation \"%s\"", table.name(), parent.name());
    }
    release(edit, table);
    Iterables.filter(Counterparts.of(parent, table).values(), Part.Trigger.class)
        .forEach(trigger -> Removal.remove(edit, edit.current(table), trigger));
    edit.change(table, each -> each.without(table.partitionOf()));
  }

  /** Takes a partition from the list of its parent. */
  static void release(Edit edit, Table partition) {
    Table parent = partition.partitionParent().orElseThrow();
    setPartitions(
        edit,
        parent,
        parent.partitions().stream().filter(each -> !each.equals(partition)).toList());
  }

  /**
   * Runs {@code ALTER INDEX ... ATTACH PARTITION}, which only checks. No link between indexes is
   * stored: a partition's index belongs to the parent's as soon as it has the same definition.
   */
  private static void checkIndex(Edit view, QualifiedName parentName, QualifiedName name) {
    Index parent = (Index) view.relation(Definition.Kind.INDEX, parentName);
    Index index = (Index) view.relation(Definition.Kind.INDEX, name);
    EditRights.requireAlterable(view, parent.table().object());
    // The index must be on a partition of the parent's table, and must stand for some index of the
    // parent (else `parentOid` is 0). The partition's index that stands for the named parent index
    // must have the same shape as this one.
    if (!parent.table().partitions().contains(index.table())
        || Counterparts.parentOid(index.table(), index.definition()) == 0
        || Counterparts.of(parent, index.table())
            .filter(own -> own.shape().equals(index.shape()))
            .isEmpty()) {
      throw SqlState.INVALID_OBJECT_DEFINITION
          .error(
              "cannot attach index \"%s\" as a partition of index \"%s\"",
              index.name(), parent.name())
          .withHint("It must be the same kind of index, on a partition.");
    }
  }
}

package dev.isochrone.sql.ddl;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Deferral;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.workspace.DomainLog;
import java.util.List;
import java.util.Set;

/**
 * Adds checks and foreign keys in DDL. It also turns unique indexes into constraints, and changes
 * the deferral of foreign keys.
 */
final class Constraints {
  private Constraints() {}

  static SqlException undefined(Table table, String name) {
    return SqlState.UNDEFINED_OBJECT.error(
        "constraint \"%s\" of relation \"%s\" does not exist", name, table.name());
  }

  static void checkFree(Table table, String name) {
    if (table.constraint(name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "constraint \"%s\" for relation \"%s\" already exists", name, table.name());
    }
  }

  static void addCheck(Edit edit, Table table, Constraint.Check check, boolean isValid) {
    RowExpression condition = StoredTexts.ofCheck(edit, table, check.condition().expr());
    List<SqlColumn> columns = condition.columns().stream().map(table.columns()::get).toList();
    List<String> named = columns.size() == 1 ? List.of(columns.get(0).name()) : List.of();
    String name =
        check
            .name()
            .orElseGet(() -> DefaultNames.ofConstraint(edit.schema(), table, named, "check"));
    checkFree(table, name);
    List<Integer> numbers = columns.stream().map(SqlColumn::number).toList();
    edit.add(
        table,
        new Part.Check(
            table.definition().freePartNumber(),
            name,
            numbers,
            isValid,
            condition.text(/* isPretty= */ false)));
  }

  static Reference addForeignKey(
      Edit edit, Table child, Constraint.ForeignKey written, boolean isValid) {
    Table parent = edit.table(written.parent());
    PartitionRules.checkReferable(parent);
    String name =
        written
            .name()
            .orElseGet(
                () -> DefaultNames.ofConstraint(edit.schema(), child, written.columns(), "fkey"));
    checkFree(child, name);
    if (child.spec().isMultiMaster() || parent.spec().isMultiMaster()) {
      throw MultiMasterTables.foreignKey(name);
    }
    List<Integer> columns = numbers(child, written.columns());
    List<Integer> parentColumns = parentColumns(parent, written);
    if (columns.size() != parentColumns.size()) {
      throw SqlState.INVALID_FOREIGN_KEY.error(
          "number of referencing and referenced columns for foreign key disagree");
    } else if (Set.copyOf(columns).size() < columns.size()) {
      throw SqlException.notSupported("a foreign key that names a column twice");
    }
    // The new revision stops transactions that would delete parents without a look at this table.
    long parentId = edit.change(parent, TableDefinition::revised).id();
    Part.ForeignKey key =
        new Part.ForeignKey(
            child.definition().freePartNumber(),
            name,
            columns,
            isValid,
            parentId,
            parentColumns,
            written.isMatchFull(),
            written.onDelete(),
            written.onUpdate(),
            allowed(edit, written.deferral()));
    Reference reference = new Reference(child, key, parent);
    checkTypes(edit, reference);
    checkRegions(edit, reference);
    checkHomes(edit, reference);
    edit.add(child, key);
    return reference;
  }

  /**
   * Finds an index that can become a constraint. It must be unique, and have only plain columns in
   * their default order (an {@code order} of 0), without a predicate or included columns. It may
   * treat nulls as equal or not, so both shapes are given the same setting before they are
   * compared.
   */
  static Index adoptable(Table table, String name) {
    Index index =
        table.allIndexes().stream()
            .filter(each -> each.name().equals(name))
            .findAny()
            .orElseThrow(
                () -> SqlState.UNDEFINED_OBJECT.error("index \"%s\" does not exist", name));
    Part.Indexed part = index.definition();
    IndexShape plain = IndexShape.of(part.columns());
    if (index.isConstraint() || !index.isValid()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "index \"%s\" is not valid, or already belongs to a constraint", index.name());
    } else if (!index.isUnique()
        || !index.shape().withEqualNulls().equals(plain.withEqualNulls())
        || part.orders().stream().anyMatch(order -> order != 0)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "\"%s\" is not a unique index of only columns in their default order", index.name());
    }
    return index;
  }

  /** Turns a unique index into a constraint, without work on its entries. */
  static void adoptIndex(Edit edit, Table table, Alteration.AdoptIndex adopt) {
    Index index = adoptable(table, adopt.index());
    String name = adopt.name().orElse(index.name());
    if (!name.equals(index.name())) {
      edit.checkFreeAmongRelations(table.schema(), name);
    }
    checkFree(table, name);
    edit.change(
        table,
        each -> each.with(index.definition().asUniqueConstraint().with(name, /* isValid= */ true)));
  }

  static void alter(Edit edit, Table table, Alteration.AlterConstraint alter) {
    Part part = table.constraint(alter.name()).orElseThrow(() -> undefined(table, alter.name()));
    if (!(part instanceof Part.ForeignKey key)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "constraint \"%s\" of relation \"%s\" is not a foreign key constraint",
          part.name(), table.name());
    }
    edit.change(table, each -> each.with(key.withDeferral(allowed(edit, alter.deferral()))));
  }

  /** Returns the deferral, or throws if it needs a format that not all nodes can read yet. */
  static Deferral allowed(Edit edit, Deferral deferral) {
    if (deferral.isDeferrable() && !edit.store().isOn(FormatFeature.DEFERRABLE_CONSTRAINTS)) {
      throw FormatChecks.notSupported(edit.store().hasControllers(), "deferrable constraints");
    }
    return deferral;
  }

  private static List<Integer> numbers(Table table, List<String> names) {
    return names.stream()
        .map(name ->
            table
                .column(name)
                .orElseThrow(() ->
                    SqlState.UNDEFINED_COLUMN.error(
                        "column \"%s\" referenced in foreign key constraint does not exist", name)))
        .map(SqlColumn::number)
        .toList();
  }

  private static List<Integer> parentColumns(Table parent, Constraint.ForeignKey written) {
    List<Integer> numbers =
        written.parentColumns().isEmpty()
            ? parent
                .definition()
                .primaryKey()
                .orElseThrow(() ->
                    SqlState.UNDEFINED_OBJECT.error(
                        "there is no primary key for referenced table \"%s\"", parent.name()))
                .columns()
            : numbers(parent, written.parentColumns());
    if (Set.copyOf(numbers).size() < numbers.size() || parent.uniqueIndex(numbers).isEmpty()) {
      if (parent.indexes().stream()
          .anyMatch(index ->
              index.isDeferrable()
                  && Set.copyOf(index.definition().columns()).equals(Set.copyOf(numbers)))) {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
            "cannot use a deferrable unique constraint for referenced table \"%s\"", parent.name());
      }
      throw SqlState.INVALID_FOREIGN_KEY.error(
          "there is no unique constraint matching given keys for referenced table \"%s\"",
          parent.name());
    }
    return numbers;
  }

  /**
   * Checks the rows of a foreign key again, after one of its columns has got another type. Adding
   * the key once more does that: in an existing table, {@code edit.add} marks it as not valid, and
   * plans a validation if it was valid.
   */
  static void recheck(Edit edit, Reference before) {
    Table child = edit.current(before.child());
    checkTypes(edit, new Reference(child, before.key(), edit.current(before.parent())));
    edit.change(before.parent(), TableDefinition::revised);
    edit.add(child, before.key());
  }

  /**
   * Refuses a key whose columns can't refer to their parent columns. If an implicit cast leads from
   * the child's type to the parent's, the key is reported as not supported, and otherwise as a
   * mismatch of types.
   */
  private static void checkTypes(Edit edit, Reference reference) {
    if (reference.mixesPadding()) {
      FormatChecks.require(
          edit.store(),
          FormatFeature.MORE_EXTENSIONS,
          "a foreign key between char and another type");
    }
    for (int i = 0; i < reference.childColumns().size(); i++) {
      SqlColumn child = reference.child().columns().get(reference.childColumns().get(i));
      SqlColumn parent = reference.parent().columns().get(reference.parentColumns().get(i));
      if (Reference.canRefer(child.type(), parent.type())) {
        continue;
      } else if (Casts.find(child.type(), parent.type().withoutModifier(), Casts.Use.IMPLICIT)
          .isPresent()) {
        throw SqlException.notSupported(
            "a foreign key from type " + child.type() + " to type " + parent.type());
      }
      throw SqlState.DATATYPE_MISMATCH
          .error("foreign key constraint \"%s\" cannot be implemented", reference.key().name())
          .withDetail(
              "Key columns \"%s\" and \"%s\" are of incompatible types: %s and %s."
                  .formatted(child.name(), parent.name(), child.type(), parent.type()));
    }
  }

  /**
   * Checks a foreign key against residency. If the child table's rows lie in several residency
   * domains, and may have other homes than their parents, the cluster must also be able to repeat
   * DDL in each domain.
   */
  private static void checkRegions(Edit edit, Reference reference) {
    Residencies.check(reference);
    if (!hasSameHome(reference) && Border.divides(reference.child().spec())) {
      DomainLog.checkIsOn(edit.store());
    }
  }

  /**
   * Refuses a key that would close a cycle of {@code home_of}. Such a key makes each child row take
   * the home of its parent, so the parent must not take its own homes from the child's table,
   * directly or not. Rows that take their homes from each other would never come to rest.
   */
  private static void checkHomes(Edit edit, Reference reference) {
    if (reference.givesHome()
        && Reference.homeLineage(edit.schema(), reference.parent()).stream()
            .anyMatch(ancestor -> ancestor.oid() == reference.child().oid())) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error(
              "\"%s\" and \"%s\" would take their homes from each other",
              reference.child().name(), reference.parent().name())
          .withHint("Give one of them locality = 'by-row' first.");
    }
  }

  /** Gives a notice if the checks of a new foreign key can need another region. */
  static void noteRemoteParents(Edit edit, Reference reference) {
    if (!hasSameHome(reference) && !reference.givesHome() && !reference.parent().isGlobal()) {
      edit.notice(
          "foreign key \"%s\" refers to rows with other homes, so writes cross regions"
              .formatted(reference.key().name()));
    }
  }

  /**
   * Whether the placements show that each child has the home of its parent: both tables are pinned
   * to the same region, or the key pairs their home columns.
   */
  private static boolean hasSameHome(Reference reference) {
    HomeRule child = reference.child().spec().placement().rule();
    HomeRule parent = reference.parent().spec().placement().rule();
    if (child instanceof HomeRule.ByRegionColumn from
        && parent instanceof HomeRule.ByRegionColumn to) {
      int at = Layouts.fields(reference.child(), reference.key().columns()).indexOf(from.column());
      return at >= 0
          && at
              == Layouts.fields(reference.parent(), reference.key().parentColumns())
                  .indexOf(to.column());
    }
    return child instanceof HomeRule.Pinned && child.equals(parent);
  }
}

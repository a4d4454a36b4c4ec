package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.TriggerMode;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.BuiltInTriggers;
import dev.isochrone.sql.write.TriggerCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Creates, changes and drops triggers. */
final class TriggerDefinitions {
  private TriggerDefinitions() {}

  /** Returns the command tag. */
  static String run(Editor editor, Definition.OfTrigger statement) {
    if (statement instanceof Definition.CreateTrigger create) {
      editor.run(edit -> create(edit, create));
      return "CREATE TRIGGER";
    } else if (statement instanceof Definition.DropTrigger drop) {
      editor.run(edit -> drop(edit, drop));
      return "DROP TRIGGER";
    }
    editor.run(edit -> {
      Table table = edit.table(statement.table());
      Part trigger =
          find(table, statement.name())
              .orElseThrow(() -> undefined(table.name(), statement.name()));
      if (statement instanceof Definition.RenameTrigger rename) {
        checkFree(table, rename.newName());
        edit.change(table, each -> each.with(trigger.with(rename.newName(), /* isValid= */ true)));
      } else if (statement instanceof Definition.CommentOnTrigger comment) {
        // The comments on a table's triggers are stored under their negated numbers.
        edit.put(
            table.spec(),
            table.object().definition().withComment(-trigger.number(), comment.text()));
      }
    });
    return statement instanceof Definition.RenameTrigger ? "ALTER TRIGGER" : "COMMENT";
  }

  /**
   * Creates a trigger. {@code OR REPLACE} gives it the number of the former trigger of that name,
   * unless that is a constraint trigger, which can't be replaced. The trigger's {@code columns} are
   * all those on which it depends: the columns of {@code UPDATE OF} ({@code updated}), and those
   * that its condition reads.
   */
  private static void create(Edit edit, Definition.CreateTrigger create) {
    requireLevel(edit);
    if (edit.resolver().relation(create.table()) instanceof View) {
      throw SqlException.notSupported("a trigger on a view");
    }
    // A table that was created outside SQL first gets a stored definition.
    Table table = edit.adopt(edit.table(create.table()));
    checkShape(create);
    Optional<Part.Trigger> replaced =
        find(table, create.name())
            .filter(old -> create.orReplace() && old.shape().constraint().isEmpty());
    if (replaced.isEmpty()) {
      checkFree(table, create.name());
    }
    create.shape().constraint().ifPresent(any -> Constraints.checkFree(table, create.name()));
    List<Integer> updated =
        create.columns().stream().map(name -> Columns.get(table, name).number()).toList();
    Set<Integer> columns = new TreeSet<>(updated);
    if (columns.size() < updated.size()) {
      throw SqlState.DUPLICATE_COLUMN.error("a column is specified more than once");
    }
    Optional<TriggerCondition> condition =
        create.condition().map(expr -> condition(edit, table, create.shape(), expr));
    condition.ifPresent(bound -> columns.addAll(bound.columns()));
    Optional<String> builtIn = BuiltInTriggers.find(create.function());
    var trigger =
        new Part.Trigger(
            replaced.map(Part::number).orElseGet(table.definition()::freePartNumber),
            create.name(),
            List.copyOf(columns),
            create.shape(),
            updated,
            condition.map(bound -> bound.text(edit.context(), /* isPretty= */ false)),
            builtIn.isPresent() ? 0 : function(edit, create.function()).object().id(),
            builtIn,
            TriggerMode.ORIGIN);
    TriggerCondition.of(
        edit.library(), edit.context(), table, trigger); // The printed text must bind, too.
    edit.change(table, each -> each.with(trigger));
    if (create.shape().events().contains(Event.DELETE)) {
      TtlOption.warnOfTriggers(edit, table);
    }
  }

  private static void checkShape(Definition.CreateTrigger create) {
    TriggerShape shape = create.shape();
    Set<Event> events = shape.events();
    if (events.contains(Event.TRUNCATE) && (shape.isForRow() || shape.hasTransitions())) {
      throw SqlException.notSupported("a TRUNCATE trigger for each row, or with transition tables");
    } else if (shape.hasTransitions() && (events.size() > 1 || !create.columns().isEmpty())) {
      throw SqlException.notSupported("transition tables for several events, or with UPDATE OF");
    } else if (shape.hasTransitions()
        && (shape.isBefore() || shape.oldTable().equals(shape.newTable()))) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "transition tables need an AFTER trigger, and different names");
    }
    checkVersions(events, shape.oldTable().isPresent(), shape.newTable().isPresent());
  }

  private static void checkVersions(Set<Event> events, boolean usesOld, boolean usesNew) {
    if (usesOld && events.contains(Event.INSERT)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("an INSERT trigger has no OLD values");
    } else if (usesNew && events.contains(Event.DELETE)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("a DELETE trigger has no NEW values");
    }
  }

  private static TriggerCondition condition(Edit edit, Table table, TriggerShape shape, Expr expr) {
    TriggerCondition bound = TriggerCondition.bind(edit.library(), edit.context(), table, expr);
    if (!shape.isForRow() && (bound.reads("old") || bound.reads("new"))) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "statement trigger's WHEN condition cannot reference column values");
    } else if (shape.isBefore() && bound.readsGenerated()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "BEFORE trigger's WHEN condition cannot reference NEW generated columns");
    }
    checkVersions(shape.events(), bound.reads("old"), bound.reads("new"));
    return bound;
  }

  private static UserFunction function(Edit edit, QualifiedName name) {
    UserFunction function =
        edit.resolver().functions(name).stream()
            .filter(each -> each.inputTypes().isEmpty())
            .findFirst()
            .orElseThrow(
                () -> SqlState.UNDEFINED_FUNCTION.error("function %s() does not exist", name));
    if (!function.isTrigger()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error("function %s must return type trigger", name);
    }
    edit.context().authority().current().require(Guarded.of(function.object()), Privilege.EXECUTE);
    return function;
  }

  private static void drop(Edit edit, Definition.DropTrigger drop) {
    // With IF EXISTS, a missing table is skipped like a missing trigger. Without it, `edit.table`
    // throws.
    Optional<Table> table =
        (drop.ifExists()
                && edit.resolver().find(drop.table()).filter(Table.class::isInstance).isEmpty())
            ? Optional.empty()
            : Optional.of(edit.table(drop.table()));
    table
        .flatMap(found -> find(found, drop.name()))
        .ifPresentOrElse(
            trigger -> Removal.remove(edit, table.orElseThrow(), trigger),
            () -> edit.skipIf(drop.ifExists(), undefined(drop.table().name(), drop.name())));
  }

  /**
   * Runs {@code ENABLE TRIGGER} and {@code DISABLE TRIGGER}, for the named trigger, or for all
   * triggers of the table if the statement names none.
   */
  static void setMode(Edit edit, Table table, Alteration.SetTriggers set) {
    TableDefinition next =
        set.withForeignKeys() ? withForeignKeys(edit, table, set.mode()) : table.definition();
    for (Part.Trigger trigger :
        set.name()
            .map(
                name -> List.of(find(table, name).orElseThrow(() -> undefined(table.name(), name))))
            .orElse(table.triggers())) {
      next = next.with(trigger.with(set.mode()));
    }
    if (!next.equals(table.definition())) {
      requireLevel(edit);
      edit.put(table.object(), next);
    }
  }

  /**
   * Turns a table's foreign keys off for {@code DISABLE TRIGGER ALL}, or on again. PostgreSQL
   * enforces foreign keys by triggers, so that statement covers them.
   */
  private static TableDefinition withForeignKeys(Edit edit, Table table, TriggerMode mode) {
    TableDefinition enabled =
        table.parts(Part.DisabledKeys.class).stream()
            .findAny()
            .map(table.definition()::without)
            .orElse(table.definition());
    if (mode != TriggerMode.DISABLED) {
      return enabled;
    }
    List<String> names = new ArrayList<>();
    for (Reference reference :
        Iterables.concat(edit.schema().referencesFrom(table), edit.schema().referencesTo(table))) {
      names.add(reference.key().name());
      if (reference.givesHome()) {
        edit.notices()
            .add(
                SqlState.WARNING.error(
                    "foreign key \"%s\" gives rows their homes, so it still refuses orphans",
                    reference.key().name()));
      }
    }
    return names.isEmpty()
        ? enabled
        : enabled.with(new Part.DisabledKeys(enabled.freePartNumber(), names));
  }

  private static Optional<Part.Trigger> find(Table table, String name) {
    return table.triggers().stream().filter(trigger -> trigger.name().equals(name)).findAny();
  }

  static void checkFree(Table table, String name) {
    if (find(table, name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "trigger \"%s\" for relation \"%s\" already exists", name, table.name());
    }
  }

  private static SqlException undefined(String table, String name) {
    return SqlState.UNDEFINED_OBJECT.error(
        "trigger \"%s\" for table \"%s\" does not exist", name, table);
  }

  private static void requireLevel(Edit edit) {
    FormatChecks.require(edit.store(), FormatFeature.SQL_OBJECTS, "triggers");
  }
}

package dev.isochrone.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Counterparts;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.write.BuiltInTriggers;
import dev.isochrone.sql.write.TriggerCondition;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The catalog's rows and texts about triggers. */
final class TriggerRows {
  private TriggerRows() {}

  static void triggers(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      for (Part.Trigger trigger : table.triggers()) {
        TriggerShape shape = trigger.shape();
        String arguments =
            shape.arguments().stream().map(each -> each + '\0').collect(Collectors.joining());
        rows.add()
            .set("oid", table.oid(trigger))
            .set("tgrelid", table.oid())
            .set("tgparentid", Counterparts.parentOid(table, trigger))
            .set("tgname", trigger.name())
            .set(
                "tgfoid",
                visible
                    .schema()
                    .object(trigger.function())
                    .map(SqlObject::oid)
                    .or(() -> trigger.builtIn().map(BuiltInTriggers.OIDS::get)))
            .set("tgtype", shape.type())
            .set("tgenabled", trigger.mode().name().charAt(0))
            .set("tgisinternal", false)
            .set("tgconstrrelid", 0)
            .set("tgconstrindid", 0)
            .set("tgconstraint", shape.constraint().isPresent() ? table.oid(trigger) : 0)
            .set("tgdeferrable", trigger.deferral().isDeferrable())
            .set("tginitdeferred", trigger.deferral().isInitiallyDeferred())
            .set("tgnargs", shape.arguments().size())
            .set("tgattr", trigger.updated())
            .set("tgargs", Bytes.wrap(arguments.getBytes(UTF_8)))
            .set("tgqual", trigger.condition())
            .set("tgoldtable", shape.oldTable())
            .set("tgnewtable", shape.newTable());
      }
    }
  }

  /** The rows of {@code information_schema.triggers}: one for each event. */
  static void events(Visible visible, Rows rows) {
    for (Table table : visible.relations(Table.class)) {
      Multiset<String> orders = HashMultiset.create();
      for (Part.Trigger trigger : table.triggers()) {
        TriggerShape shape = trigger.shape();
        for (Event event : Sets.difference(shape.events(), Set.of(Event.TRUNCATE))) {
          rows.add()
              .set("trigger_schema", table.schema())
              .set("trigger_name", trigger.name())
              .set("event_manipulation", event.name())
              .set("event_object_schema", table.schema())
              .set("event_object_table", table.name())
              .set("action_order", orders.add(shape.timing() + event + shape.level(), 1) + 1)
              .set("action_condition", trigger.condition())
              .set("action_statement", action(visible, trigger))
              .set("action_orientation", shape.level())
              .set("action_timing", shape.timing())
              .set("action_reference_old_table", shape.oldTable())
              .set("action_reference_new_table", shape.newTable());
        }
      }
    }
  }

  static void define(Overloads functions, Library library) {
    functions.scalar(
        "pg_get_triggerdef(oid) text", call -> definition(library, call, /* isPretty= */ false));
    functions.scalar(
        "pg_get_triggerdef(oid, bool) text", call -> definition(library, call, call.get(1)));
    functions.scalar(
        "pg_trigger_depth() int4 volatile",
        call -> (long) Visible.of(call).context().workspace().nesting().triggerDepth());
  }

  private static @Nullable String definition(Library library, FunctionCall call, boolean isPretty) {
    Visible visible = Visible.of(call);
    Table table = visible.tableOfPart(call.integer(0)).orElse(null);
    // The OID of a trigger is that of its table plus the trigger's number among the table's parts.
    if (table == null
        || !(table.definition().part((int) call.integer(0) - table.oid()).orElse(null)
            instanceof Part.Trigger trigger)) {
      return null;
    }
    ObjectNames names = new ObjectNames(visible);
    TriggerShape shape = trigger.shape();
    Context stored = StoredContext.of(visible.context(), table);
    Optional<String> condition =
        isPretty
            ? TriggerCondition.of(library, stored, table, trigger)
                .map(bound -> bound.text(stored, isPretty))
            : trigger.condition();
    StringJoiner text = new StringJoiner(" ");
    text.add(shape.constraint().isPresent() ? "CREATE CONSTRAINT TRIGGER" : "CREATE TRIGGER")
        .add(Names.quote(trigger.name()))
        .add(shape.timing());
    text.add(
        shape.events().stream()
            .map(event -> event(table, trigger, event))
            .collect(Collectors.joining(" OR ")));
    text.add("ON")
        .add(
            isPretty
                ? names.relationName(table.schema(), table.name())
                : ObjectNames.qualified(table.schema(), table.name()));
    if (shape.constraint().isPresent()) {
      text.add(trigger.deferral().isDeferrable() ? "DEFERRABLE" : "NOT DEFERRABLE");
      text.add(
          trigger.deferral().isInitiallyDeferred() ? "INITIALLY DEFERRED" : "INITIALLY IMMEDIATE");
    } else if (shape.hasTransitions()) {
      text.add("REFERENCING");
      shape.oldTable().ifPresent(name -> text.add("OLD TABLE AS " + Names.quote(name)));
      shape.newTable().ifPresent(name -> text.add("NEW TABLE AS " + Names.quote(name)));
    }
    text.add("FOR EACH " + shape.level());
    condition.ifPresent(when -> text.add("WHEN (" + names.respell(when) + ")"));
    return text.add(action(visible, trigger)).toString();
  }

  private static String event(Table table, Part.Trigger trigger, Event event) {
    return (event != Event.UPDATE || trigger.updated().isEmpty())
        ? event.name()
        : trigger.updated().stream()
            .map(number -> Names.quote(DefinitionTexts.columnName(table, number)))
            .collect(Collectors.joining(", ", "UPDATE OF ", ""));
  }

  private static String action(Visible visible, Part.Trigger trigger) {
    // The function's name stands without its schema if the search path finds that schema first.
    String function =
        visible
            .schema()
            .object(trigger.function())
            .map(found ->
                visible.path(/* withImplicit= */ false).stream()
                        .filter(
                            schema -> !visible.schema().functions(schema, found.name()).isEmpty())
                        .limit(1)
                        .anyMatch(found.schema()::equals)
                    ? Names.quote(found.name())
                    : ObjectNames.qualified(found.schema(), found.name()))
            .or(trigger::builtIn)
            .orElse("-");
    return "EXECUTE FUNCTION "
        + function
        + trigger.shape().arguments().stream()
            .map(Names::literal)
            .collect(Collectors.joining(", ", "(", ")"));
  }
}

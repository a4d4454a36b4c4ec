package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.TriggerCall;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.workspace.Nesting;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A trigger whose condition and function are resolved, so that it is ready to fire in any session.
 * It is cached with its table.
 *
 * @param part the trigger as the table's definition stores it
 * @param usesTables false if its function certainly reads and writes no table
 */
record BoundTrigger(
    Table table,
    Part.Trigger part,
    Optional<TriggerCondition> condition,
    Body body,
    boolean usesTables) {
  /**
   * The trigger's function. It returns the row to write, or null, which in a {@code BEFORE} trigger
   * for each row skips that row.
   */
  interface Body {
    @Nullable Object @Nullable [] run(Context context, TriggerCall call);
  }

  private record Cache(Map<Integer, BoundTrigger> byNumber) {}

  static BoundTrigger of(Library library, Context context, Table table, Part.Trigger part) {
    return table
        .derived(Cache.class, () -> new Cache(new ConcurrentHashMap<>()))
        .byNumber()
        .computeIfAbsent(part.number(), any -> bind(library, context, table, part));
  }

  private static BoundTrigger bind(
      Library library, Context context, Table table, Part.Trigger part) {
    var condition = TriggerCondition.of(library, context, table, part);
    if (part.builtIn().isPresent()) {
      return new BoundTrigger(
          table,
          part,
          condition,
          BuiltInTriggers.bind(library, context, table, part.builtIn().get(), part.shape()),
          /* usesTables= */ false);
    }
    UserFunction function =
        context
            .schema()
            .object(part.function())
            .flatMap(UserFunction::of)
            .orElseThrow(() ->
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
                    .error("the function of trigger \"%s\" is gone", part.name())
                    .withHint("Drop the trigger, and create it again."));
    return new BoundTrigger(
        table,
        part,
        condition,
        (session, call) -> session.functions().fire(function, call),
        context.functions().usesTables(function));
  }

  TriggerShape shape() {
    return part.shape();
  }

  boolean appliesTo(RowEdit edit, Context context) {
    return condition.isEmpty() || condition.get().holds(edit, context);
  }

  /**
   * Runs the trigger's function, and returns its result. It does not test the trigger's condition;
   * {@code appliesTo} does.
   *
   * @param edit the row before and after the change
   * @param transitions the transition tables of {@code REFERENCING}, by their names
   */
  @CanIgnoreReturnValue
  @Nullable Object @Nullable [] fire(
      Context context,
      Event event,
      RowEdit edit,
      Map<String, Iterable<@Nullable Object[]>> transitions) {
    context.checkCancelled();
    var call =
        new TriggerCall(
            table,
            part.name(),
            shape().timing(),
            shape().level(),
            event.name(),
            shape().arguments(),
            edit.before(),
            edit.after(),
            transitions);
    Nesting nesting = context.workspace().nesting();
    nesting.enterTrigger();
    try {
      return body.run(context, call);
    } finally {
      nesting.leaveTrigger();
    }
  }
}

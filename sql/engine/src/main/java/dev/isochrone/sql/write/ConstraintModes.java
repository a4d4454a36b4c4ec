package dev.isochrone.sql.write;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which constraints are deferred, as {@code SET CONSTRAINTS} has left them. Immutable. */
public final class ConstraintModes {
  static final ConstraintModes INITIAL = new ConstraintModes(Optional.empty(), Map.of());

  private final Optional<Boolean> ofAll;
  private final Map<ConstraintId, Boolean> ofNamed;

  private ConstraintModes(Optional<Boolean> ofAll, Map<ConstraintId, Boolean> ofNamed) {
    this.ofAll = ofAll;
    this.ofNamed = ofNamed;
  }

  /** Runs the statement in a session, with the checks that it makes due. */
  public static void set(Context context, Control.SetConstraints set) {
    PendingChecks pending = SessionTransaction.checksOf(context.transaction()).orElseThrow();
    pending.setModes(
        set.names().isEmpty() ? all(set.isDeferred()) : pending.modes().withNamed(context, set));
  }

  static ConstraintModes all(boolean isDeferred) {
    return new ConstraintModes(Optional.of(isDeferred), Map.of());
  }

  boolean isDeferred(PendingChecks.Check check) {
    return check.deferral().isDeferrable()
        && ofNamed.getOrDefault(
            check.constraint(), ofAll.orElse(check.deferral().isInitiallyDeferred()));
  }

  private ConstraintModes withNamed(Context context, Control.SetConstraints set) {
    Map<ConstraintId, Boolean> named = new HashMap<>(ofNamed);
    for (QualifiedName name : set.names()) {
      find(context, name)
          .forEach(
              (id, part) -> {
                if (set.isDeferred() && !part.deferral().isDeferrable()) {
                  throw SqlState.WRONG_OBJECT_TYPE.error(
                      "constraint \"%s\" is not deferrable", part.name());
                }
                named.put(id, set.isDeferred());
              });
    }
    return new ConstraintModes(ofAll, named);
  }

  /** All constraints with a name, in the first schema that has any. */
  private static Map<ConstraintId, Part> find(Context context, QualifiedName name) {
    Map<ConstraintId, Part> found = new HashMap<>();
    for (String schema : name.schema().map(List::of).orElse(context.searchPath())) {
      for (Table table : context.schema().tables()) {
        table
            .constraint(name.name())
            .filter(
                any -> table.schema().equals(schema) && context.authority().canSee(table.spec()))
            .ifPresent(part -> found.put(ConstraintId.of(table, part), part));
      }
      if (!found.isEmpty()) {
        return found;
      }
    }
    throw SqlState.UNDEFINED_OBJECT.error("constraint \"%s\" does not exist", name.name());
  }
}

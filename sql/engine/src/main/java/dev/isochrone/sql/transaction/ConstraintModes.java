package dev.isochrone.sql.transaction;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Which constraints are deferred, as {@code SET CONSTRAINTS} has left them. Immutable. */
public final class ConstraintModes {
  static final ConstraintModes INITIAL = new ConstraintModes(Optional.empty(), Map.of());

  /** Whether {@code SET CONSTRAINTS ALL} has deferred the constraints; empty if it has not run. */
  private final Optional<Boolean> ofAll;

  private final Map<ConstraintId, Boolean> ofNamed;

  private ConstraintModes(Optional<Boolean> ofAll, Map<ConstraintId, Boolean> ofNamed) {
    this.ofAll = ofAll;
    this.ofNamed = ofNamed;
  }

  public static ConstraintModes all(boolean isDeferred) {
    return new ConstraintModes(Optional.of(isDeferred), Map.of());
  }

  public boolean isDeferred(PendingChecks.Check check) {
    return check.deferral().isDeferrable()
        && ofNamed.getOrDefault(
            check.constraint(), ofAll.orElse(check.deferral().isInitiallyDeferred()));
  }

  public ConstraintModes with(ConstraintId constraint, boolean isDeferred) {
    Map<ConstraintId, Boolean> named = new HashMap<>(ofNamed);
    named.put(constraint, isDeferred);
    return new ConstraintModes(ofAll, named);
  }
}

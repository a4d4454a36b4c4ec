package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A built-in role as a caller holds it, with its limits. The caller can hold it through a role of
 * the cluster: for example, {@code reader} is granted to the role {@code sales}, and {@code sales}
 * to the caller. Then the conditions of both grants apply. For a direct grant, both components are
 * the same.
 *
 * @param ofRole the conditions of the grant of the built-in role
 * @param ofHolder the conditions of the grant to the caller
 */
record Right(BuiltInRole role, Conditions ofRole, Conditions ofHolder) {
  boolean includes(Action action) {
    return role.includes(action) && ofRole.includes(action) && ofHolder.includes(action);
  }

  boolean acceptsCaller(Optional<Region> region) {
    return ofRole.acceptsCaller(region) && ofHolder.acceptsCaller(region);
  }

  boolean coversTable(Target target) {
    return ofRole.coversTable(target) && ofHolder.coversTable(target);
  }

  boolean coversAllHomes() {
    return ofRole.homes().isEmpty() && ofHolder.homes().isEmpty();
  }

  boolean coversHome(Region home) {
    return ofRole.coversHome(home) && ofHolder.coversHome(home);
  }

  /**
   * The first condition that keeps this right from permitting the action, as text for an error
   * message. Empty if there is none, and also if the right is for other actions or tables. The
   * conditions on the request come before those on the table, so that the result is the same for a
   * hidden table and for a missing one.
   */
  Optional<String> unmetCondition(
      Action action, Target target, Set<Region> homes, Optional<Region> caller) {
    if (!role.includes(action) || !ofRole.namesTable(target) || !ofHolder.namesTable(target)) {
      return Optional.empty();
    }
    return unmet("action", Conditions::actions, each -> each.includes(action))
        .or(() -> unmet("caller", Conditions::callers, each -> each.acceptsCaller(caller)))
        .or(() -> unmet("residency", Conditions::domains, each -> each.coversResidency(target)))
        .or(() -> unmet("home", Conditions::homes, each -> each.coversHomes(homes)));
  }

  private Optional<String> unmet(
      String subject, Function<Conditions, Set<?>> names, Predicate<Conditions> holds) {
    return Stream.of(ofRole, ofHolder)
        .filter(holds.negate())
        .findFirst()
        .map(conditions -> GrantText.condition(subject, names.apply(conditions)));
  }
}

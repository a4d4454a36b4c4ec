package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import java.util.Optional;

/**
 * A built-in role as a caller holds it. If it came through a role of the cluster, the conditions of
 * both grants apply; otherwise they are the same.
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
}

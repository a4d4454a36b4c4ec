package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import java.util.Optional;
import java.util.Set;

/**
 * What a caller has proven about itself.
 *
 * @param groups those that its token lists
 * @param region the one that its token or certificate names. The region in a request's header does
 *     not count, because the caller chooses it
 */
public record Identity(Principal principal, Set<Principal> groups, Optional<Region> region) {
  public Identity {
    groups = Set.copyOf(groups);
  }

  /** A caller without groups or a region. */
  public static Identity of(Principal principal) {
    return new Identity(principal, Set.of(), Optional.empty());
  }

  /** Whether grants to this principal apply to the caller. */
  public boolean is(Principal holder) {
    return principal.equals(holder) || groups.contains(holder);
  }
}

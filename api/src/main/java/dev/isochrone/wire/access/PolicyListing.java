package dev.isochrone.wire.access;

import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Principal;
import java.util.List;

/** The users, roles and grants of a cluster, without the keys of passwords. */
public record PolicyListing(
    boolean isEnabled, List<String> users, List<String> roles, List<Grant> grants) {
  public PolicyListing {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
    grants = List.copyOf(grants);
  }

  /** The grants that a user or role holds. */
  public List<Grant> grantsOf(String name) {
    return grants.stream().filter(grant -> grant.holder().equals(Principal.local(name))).toList();
  }
}

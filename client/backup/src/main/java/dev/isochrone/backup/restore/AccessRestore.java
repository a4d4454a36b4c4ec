package dev.isochrone.backup.restore;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Adds the users, roles and grants of a backup to a cluster. Repeating it changes nothing. */
record AccessRestore(IsochroneClient client, RegionMap regions, Consumer<String> notes) {
  private interface Change {
    void run() throws RefusedException;
  }

  /**
   * Creates the users, then the roles, then the grants. What the cluster refuses as invalid is left
   * out with a note, which can only give a caller fewer rights.
   */
  void run(AccessPolicy saved) throws RefusedException {
    // The names that were refused. They may belong to others here, so they get no grants.
    Set<Principal> others = new HashSet<>();
    for (Map.Entry<String, PasswordKey> user : saved.users().entrySet()) {
      if (!attempt(
          "user " + user.getKey() + " and its grants",
          () -> client.backups().restoreUser(user.getKey(), user.getValue()))) {
        others.add(Principal.local(user.getKey()));
      }
    }
    for (String role : saved.roles()) {
      if (!attempt("role " + role + " and its grants", () -> client.access().createRole(role))) {
        others.add(Principal.local(role));
      }
    }
    for (Grant grant : saved.grants()) {
      if (!others.contains(grant.holder())) {
        boolean _ =
            attempt("the grant '" + grant + "'", () -> client.access().grant(regions.of(grant)));
      }
    }
  }

  private boolean attempt(String what, Change change) throws RefusedException {
    try {
      change.run();
      return true;
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.INVALID_REQUEST) {
        throw e;
      }
      notes.accept("not restored: " + what + ", because " + e.refusal().message());
      return false;
    }
  }
}

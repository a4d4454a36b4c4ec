package dev.isochrone.sql.store;

import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * The users and grants of the cluster, for one connection. The defaults are those of a store
 * without access control.
 */
public interface StoreAccess {
  StoreAccess OPEN = new StoreAccess() {};

  /** How many homes of a table some grants cover. */
  enum Coverage {
    NONE,
    SOME,
    ALL
  }

  /** Empty while access control is off, and for the work of the node itself. */
  default Optional<Identity> caller() {
    return Optional.empty();
  }

  /** The users, the roles, and the other holders of grants. */
  default AccessPolicy policy() {
    return AccessPolicy.NONE;
  }

  default Coverage coverage(Rights rights, Action action, TableSpec table) {
    return Coverage.ALL;
  }

  /**
   * Lets the connection use a table, with its indexes and sequences, without a grant. From then on,
   * only the engine checks who may do what to it. Conditions on homes still apply.
   */
  default void vouchFor(TableSpec table) {}

  default boolean isVouchedFor(TableSpec table) {
    return false;
  }

  /** Notes in the audit log that the engine has refused a role. */
  default void recordRefusal(String role, Action action, TableName table) {}

  /** Throws if the caller's own grants lack an action, with the reason. */
  default void explainRefusal(Action action, TableSpec table) {}

  /** Checks that a user can get this password. The result creates or changes the user. */
  default Runnable preparePassword(String user, String password) {
    return () -> {};
  }

  /** The same for dropping a user or role with its grants. */
  default Runnable prepareDrop(String name) {
    return () -> {};
  }
}

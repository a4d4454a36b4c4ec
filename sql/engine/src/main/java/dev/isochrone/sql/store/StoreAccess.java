package dev.isochrone.sql.store;

import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * The users and grants of the cluster, for one connection. There are two layers of rights. The
 * cluster grants actions, such as reading a table, to its users, and the store checks those. SQL
 * has its own roles and privileges, which the SQL engine checks. Where these permit the use of a
 * table, the engine <b>vouches</b> for it.
 */
public interface StoreAccess {

  /** How many homes of a table some grants cover. */
  enum Coverage {
    NONE,
    SOME,
    ALL
  }

  /** How far a statement that changes the schema or rights has come, for the audit log. */
  enum CommandState {
    REFUSED,
    /** It has run, and its transaction is open. */
    STARTED,
    COMMITTED,
    ROLLED_BACK,
    UNKNOWN
  }

  /** Empty while access control is off, and for the work of the node itself. */
  Optional<Identity> caller();

  /** The users and roles of the cluster, and all grants. */
  AccessPolicy policy();

  /** Whether the caller may perform an action on the cluster as a whole. */
  boolean permits(Action action);

  /** On how many homes of a table these rights permit an action. */
  Coverage coverage(Rights rights, Action action, TableSpec table);

  /**
   * Lets the connection use a table, with its indexes and sequences, without a grant. From then on,
   * only the engine checks who may do what to it. Conditions on homes still apply.
   */
  void vouchFor(TableSpec table);

  boolean isVouchedFor(TableSpec table);

  /** Notes in the audit log that the engine has refused a role. */
  void recordRefusal(String role, Action action, TableName table);

  void recordRefusedLogin(String cause);

  /**
   * Notes the state of a change of the schema or of rights in the audit log. Throws if the log
   * can't record that the change has started.
   */
  void recordCommand(String detail, CommandState state);

  /** Throws if the caller's own grants lack an action, with the reason. */
  void explainRefusal(Action action, TableSpec table);

  /** Checks that a user can get this password. Running the result creates or changes the user. */
  Runnable preparePassword(String user, String password);

  /** Checks that a user or role can be dropped. Running the result drops it with its grants. */
  Runnable prepareDrop(String name);
}

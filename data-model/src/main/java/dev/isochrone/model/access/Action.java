package dev.isochrone.model.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A kind of request that grants permit. Every call needs one or more of them. */
public enum Action {
  /** Get and scan rows, and see their conflict records. */
  READ,
  /** Put rows. */
  WRITE,
  /** Delete rows. */
  DELETE,
  /** Create, change and drop tables and residency domains. */
  SCHEMA,
  /** See the state of the cluster, and the definitions of all tables. */
  MONITOR,
  /** Change nodes, partitions, regions, homes and links. */
  OPERATE,
  /** Read the audit log. */
  AUDIT,
  /** Manage users, roles, grants and keys. */
  ADMIN,
  /** With {@link #READ}: list the versions of rows, and read them as of more than minutes ago. */
  HISTORY;

  /** Finds an action by its name in grants. */
  public static Optional<Action> named(String name) {
    return Arrays.stream(values()).filter(action -> action.toString().equals(name)).findAny();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package dev.isochrone.model.access;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The users, roles and grants of a cluster. Users and roles share one set of names. A <b>role of
 * the cluster</b> is one that an operator has created, as opposed to a built-in role such as {@code
 * reader}. Roles of the cluster hold only built-in roles, so there are no chains or cycles.
 *
 * @param version grows with every change; 0 before the first
 * @param isEnabled whether nodes refuse what the grants don't permit
 * @param roles the names of the roles of the cluster
 */
public record AccessPolicy(
    long version,
    boolean isEnabled,
    SortedMap<String, PasswordKey> users,
    SortedSet<String> roles,
    SortedSet<Grant> grants) {
  public static final int USERS_MAX = 1_000;
  public static final int ROLES_MAX = 200;
  public static final int GRANTS_MAX = 2_000;

  /** Keeps the global directory small enough for one log entry. */
  public static final int BYTES_MAX = 384 << 10;

  /** The policy of a new cluster, and of one without controllers. */
  public static final AccessPolicy NONE =
      new AccessPolicy(0, false, new TreeMap<>(), new TreeSet<>(), new TreeSet<>());

  public AccessPolicy {
    users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
    roles = Collections.unmodifiableSortedSet(new TreeSet<>(roles));
    grants = Collections.unmodifiableSortedSet(new TreeSet<>(grants));
  }

  /** The grants that a caller holds itself or through its groups. */
  public List<Grant> grantsOf(Identity caller) {
    return grants.stream().filter(grant -> caller.is(grant.holder())).toList();
  }

  /**
   * A copy with further grants that the cluster does not store, such as those that a node derives
   * from SQL's roles.
   */
  public AccessPolicy plus(List<Grant> others) {
    if (others.isEmpty()) {
      return this;
    }
    SortedSet<Grant> all = new TreeSet<>(grants);
    all.addAll(others);
    return new AccessPolicy(version, isEnabled, users, roles, all);
  }

  /** What a caller may do while access control is enabled. */
  public Rights rightsOf(Identity caller) {
    return new Rights(grantsOf(caller).stream().flatMap(this::expand).toList(), caller.region());
  }

  /** Whether at least one user, group or other caller has the right to change this policy. */
  boolean hasAdministrator() {
    return grants.stream()
        .filter(grant -> !isRole(grant.holder()))
        .flatMap(this::expand)
        .anyMatch(right -> right.includes(Action.ADMIN) && right.coversTable(Target.CLUSTER));
  }

  boolean isRole(Principal holder) {
    return holder.kind() == Principal.Kind.LOCAL && roles.contains(holder.name());
  }

  /**
   * The built-in roles that a grant gives: its own role, or those that its role of the cluster
   * holds.
   */
  private Stream<Right> expand(Grant grant) {
    Optional<BuiltInRole> builtIn = BuiltInRole.named(grant.role());
    if (builtIn.isPresent()) {
      return Stream.of(new Right(builtIn.get(), grant.conditions(), grant.conditions()));
    }
    return grantsOf(Identity.of(Principal.local(grant.role()))).stream()
        .flatMap(held ->
            BuiltInRole.named(held.role()).stream()
                .map(role -> new Right(role, held.conditions(), grant.conditions())));
  }

  /** Omits the users' keys. */
  @Override
  public String toString() {
    return "AccessPolicy[version %s, %s]".formatted(version, isEnabled ? "enabled" : "disabled");
  }
}

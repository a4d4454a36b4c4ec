package dev.isochrone.sql.access;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.access.Rights;
import dev.isochrone.sql.schema.Schema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The predefined roles of SQL whose members may administer or monitor the cluster. A member has the
 * role's permissions as if {@code isochrone grant} had given them, in all interfaces and not only
 * in SQL. Pure.
 */
public final class ClusterRoles {
  public static final String ADMIN = "pg_cluster_admin";

  /** This role and {@code SIGNAL} give no permission on the cluster, and count only in SQL. */
  public static final String READ_STATS = "pg_read_all_stats";

  public static final String SIGNAL = "pg_signal_backend";

  /** What each role permits, in the syntax of {@code isochrone grant}, without the holder. */
  private static final ImmutableMap<String, String> GRANTS =
      ImmutableMap.of(
          "pg_monitor",
          "operator where action in monitor",
          "pg_cluster_operator",
          "operator",
          "pg_read_audit_log",
          "admin where action in audit",
          "pg_read_history",
          "admin where action in history",
          ADMIN,
          "admin");

  static final ImmutableMap<String, Long> OIDS =
      ImmutableMap.of(
          "pg_monitor",
          3373L,
          READ_STATS,
          3375L,
          SIGNAL,
          4200L,
          "pg_cluster_operator",
          9001L,
          "pg_read_audit_log",
          9002L,
          "pg_read_history",
          9003L,
          ADMIN,
          9004L);

  private ClusterRoles() {}

  public static boolean has(String role) {
    return OIDS.containsKey(role);
  }

  /**
   * The grants that the roles of a schema get as members of predefined roles, directly or through
   * other roles.
   */
  public static List<Grant> grantsIn(Schema schema) {
    Traverser<String> memberships =
        Traverser.forGraph(role -> Roles.definitionIn(schema, role).memberships().keySet());
    return schema.roles().stream()
        .flatMap(role ->
            Roles.principal(role.name()).stream()
                .flatMap(holder -> grantsOf(memberships.breadthFirst(role.name()), holder)))
        .toList();
  }

  private static Stream<Grant> grantsOf(Iterable<String> roles, Principal holder) {
    // "anyone" only completes the grant's syntax, and is then replaced with the real holder.
    return Streams.stream(roles)
        .filter(GRANTS::containsKey)
        .map(role -> Grant.parse(GRANTS.get(role) + " to anyone"))
        .map(grant -> new Grant(grant.role(), grant.conditions(), holder));
  }

  /** What the predefined ones among these roles permit. */
  static Rights rightsOf(Set<String> roles) {
    Principal any = Principal.local("anyone");
    return AccessPolicy.NONE.plus(grantsOf(roles, any).toList()).rightsOf(Identity.of(any));
  }

  /** The text of a predefined role's grant. */
  public static Optional<String> grantOf(String role) {
    return Optional.ofNullable(GRANTS.get(role));
  }
}

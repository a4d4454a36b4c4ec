package dev.isochrone.sql.access;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.RoleDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.store.StoreAccess;
import dev.isochrone.sql.syntax.RoleAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roles at one moment. There are three kinds: those that {@code CREATE ROLE} has
 * <b>declared</b>, the <b>callers</b> of the cluster (its users, certificates and tokens), and the
 * built-in ones. A caller is a role without being declared.
 *
 * @param login the name under which the session has connected
 */
public record Roles(Schema schema, StoreAccess access, String login) {
  public static final String DATABASE_OWNER = "pg_database_owner";
  static final String READ_ALL = "pg_read_all_data";
  static final String WRITE_ALL = "pg_write_all_data";

  private static final ImmutableMap<String, Long> BUILT_IN =
      ImmutableMap.<String, Long>builder()
          .put(Protection.NONE.owner(), 10L)
          .put(DATABASE_OWNER, 6171L)
          .put(READ_ALL, 6181L)
          .put(WRITE_ALL, 6182L)
          .putAll(ClusterRoles.OIDS)
          .buildOrThrow();

  /**
   * The OID of a role, which only the catalog uses. A role need not be stored anywhere, so its OID
   * is a hash of its name.
   */
  public static long oidOf(String role) {
    return role.equals(Acl.PUBLIC)
        ? 0
        : BUILT_IN.getOrDefault(
            role, (1L << 30) + (Murmur3.of(Bytes.wrap(Utf8.encode(role))).low() >>> 34));
  }

  public static boolean isBuiltIn(String role) {
    return BUILT_IN.containsKey(role);
  }

  /**
   * The names of all roles, including names that only definitions mention, such as an owner whose
   * user was dropped.
   */
  public SortedSet<String> names() {
    return Streams.concat(
            BUILT_IN.keySet().stream(),
            Stream.of(login),
            callers(),
            schema.roles().stream().map(SqlObject::name),
            schema.namedRoles())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<String> callers() {
    AccessPolicy policy = access.policy();
    return Streams.concat(
        policy.users().keySet().stream(),
        policy.roles().stream(),
        policy.grants().stream().map(grant -> grant.holder().toString()));
  }

  /** Whether {@code CREATE ROLE} must refuse a name. */
  public boolean isTaken(String role) {
    return isBuiltIn(role)
        || role.equals(login)
        || callers().anyMatch(role::equals)
        || wouldInheritRights(schema, role);
  }

  /**
   * Whether a new caller of this name would inherit rights or members from the schema. That is so
   * if the schema has a role of that name, if another role is a member of it, or if an object gives
   * it rights.
   *
   * <p>An object that names the role without being owned by it does so in a privilege or a policy,
   * which counts. Being an object's owner counts only with the flag {@code OWNED}. Without that
   * flag the owner is only a name, and has no rights except the privileges that were granted to it.
   */
  public static boolean wouldInheritRights(Schema schema, String role) {
    return schema.role(role).isPresent()
        || schema.roles().stream()
            .anyMatch(
                each -> ((RoleDefinition) each.definition().body()).memberships().containsKey(role))
        || schema.objectsNaming(role).stream()
            .anyMatch(each ->
                !each.protection().owner().equals(role)
                    || each.protection().has(Flag.OWNED)
                    || Guarded.of(each).acl().items().stream()
                        .anyMatch(item -> item.grantee().equals(role)));
  }

  /**
   * Whether a role exists. The name of a certificate or token always does, because those need no
   * entry anywhere.
   */
  public boolean exists(String role) {
    return isTaken(role)
        || !schema.objectsNaming(role).isEmpty()
        || principal(role).filter(holder -> holder.kind() != Principal.Kind.LOCAL).isPresent();
  }

  @CanIgnoreReturnValue
  public String require(String role) {
    if (!exists(role)) {
      throw SqlState.UNDEFINED_OBJECT.error("role \"%s\" does not exist", role);
    }
    return role;
  }

  public RoleDefinition definition(String role) {
    return definitionIn(schema, role);
  }

  public static RoleDefinition definitionIn(Schema schema, String role) {
    return schema
        .role(role)
        .map(object -> (RoleDefinition) object.definition().body())
        .orElse(RoleDefinition.IMPLIED);
  }

  /**
   * Whether a role is a superuser. It is in each of these cases:
   *
   * <ul>
   *   <li>It has the attribute {@code SUPERUSER}.
   *   <li>It is the login of a session without a caller, and is not declared. A session has no
   *       caller while access control is off, or if it does the node's own work.
   *   <li>Access control is on, and its grants make it an administrator of the cluster.
   *   <li>Access control is off, and it is an ordinary user: not declared, not {@code PUBLIC}, and
   *       without the prefix {@code pg_}.
   * </ul>
   */
  public boolean isSuperuser(String role) {
    RoleDefinition definition = definition(role);
    return definition.has(RoleAttribute.SUPERUSER)
        || (access.caller().isEmpty() && role.equals(login) && !definition.isDeclared())
        || (access.policy().isEnabled()
            ? rightsOf(role)
                .filter(rights -> rights.permits(Action.ADMIN, Target.CLUSTER))
                .isPresent()
            : !(definition.isDeclared() || role.startsWith("pg_") || role.equals(Acl.PUBLIC)));
  }

  /** The grants of the cluster. They count only while access control is on. */
  Optional<Rights> rightsOf(String role) {
    return (role.equals(login) ? access.caller() : principal(role).map(Identity::of))
        .filter(any -> access.policy().isEnabled())
        .map(access.policy()::rightsOf);
  }

  static Optional<Principal> principal(String role) {
    try {
      return Optional.of(Principal.parse(role));
    } catch (IllegalArgumentException noCaller) {
      return Optional.empty();
    }
  }

  /** A role, and all of which it is a member, also through others. */
  public Set<String> memberships(String role) {
    return ImmutableSet.copyOf(Traverser.forGraph(this::parents).breadthFirst(role));
  }

  /** A role, and those of its memberships whose privileges it has without {@code SET ROLE}. */
  public Set<String> inherited(String role) {
    return ImmutableSet.copyOf(
        Traverser.<String>forGraph(
                each -> definition(each).has(RoleAttribute.INHERIT) ? parents(each) : List.of())
            .breadthFirst(role));
  }

  public boolean isMember(String member, String role) {
    return isSuperuser(member) || memberships(member).contains(role);
  }

  /**
   * Whether a member may grant the role to others. A definition maps each membership to whether it
   * has the admin option.
   */
  public boolean hasAdminOption(String member, String role) {
    return isSuperuser(member)
        || memberships(member).stream()
            .anyMatch(each -> definition(each).memberships().getOrDefault(role, false));
  }

  /** The roles of which a role is a direct member. */
  private List<String> parents(String role) {
    List<String> parents = new ArrayList<>(definition(role).memberships().keySet());
    Protection database = Guarded.of(schema, schema.database()).protection();
    if (database.has(Flag.OWNED) && database.owner().equals(role)) {
      parents.add(DATABASE_OWNER);
    }
    if (role.equals(login)) {
      access
          .caller()
          .ifPresent(caller -> caller.groups().forEach(group -> parents.add(group.toString())));
    }
    // A grant of a cluster role counts as a membership only if it has no conditions, because a
    // membership would not be limited by them. A grant prints its conditions, so its text is
    // exactly "<its role> to <this role>" only if it has none and this role holds it.
    access.policy().grants().stream()
        .filter(grant ->
            access.policy().roles().contains(grant.role())
                && grant.toString().equals(grant.role() + " to " + role))
        .forEach(grant -> parents.add(grant.role()));
    return parents;
  }
}

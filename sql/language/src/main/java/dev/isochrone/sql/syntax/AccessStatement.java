package dev.isochrone.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A statement about roles, privileges or policies, with its command tag. */
public record AccessStatement(String tag, Body body) implements Definition.OfAccess {
  public sealed interface Body {}

  public sealed interface OfRoles extends Body {}

  /** {@code CREATE} or {@code ALTER ROLE}. The {@code password} is empty text for {@code NULL}. */
  public record DefineRole(
      boolean isNew,
      RoleSpec role,
      Map<RoleAttribute, Boolean> attributes,
      Optional<String> password,
      OptionalLong connectionLimit,
      List<Membership> memberships)
      implements OfRoles {}

  /** {@code ALTER ROLE} with {@code SET} or {@code RESET}. */
  public record ConfigureRole(RoleSpec role, Control setting) implements OfRoles {}

  public record DropRoles(boolean ifExists, List<RoleSpec> roles) implements OfRoles {}

  /** With {@code isOption}, a grant includes the admin option, and a revocation takes only that. */
  public record Membership(
      boolean isGrant, List<RoleSpec> roles, List<RoleSpec> members, boolean isOption)
      implements OfRoles {}

  /** A privilege on some columns, or on the whole object if there are no columns. */
  public record Granted(Privilege privilege, List<String> columns) {}

  /**
   * What {@code GRANT} or {@code REVOKE} does to each object.
   *
   * @param privileges empty for all
   * @param isOption a grant includes the grant option, and a revocation takes only that
   */
  public record AclChange(
      boolean isGrant,
      Securable kind,
      List<Granted> privileges,
      List<RoleSpec> grantees,
      boolean isOption,
      boolean isCascade) {}

  /**
   * {@code GRANT} or {@code REVOKE} of privileges. Exactly one of the three lists says which
   * objects it means.
   *
   * @param word the objects' kind as it was written, in the singular
   * @param inSchemas the schemas of {@code ALL ... IN SCHEMA}
   */
  public record ChangeAcls(
      AclChange change,
      String word,
      List<QualifiedName> names,
      List<FunctionSignature> functions,
      List<String> inSchemas)
      implements Body {}

  /**
   * {@code ALTER DEFAULT PRIVILEGES}, for the objects that these roles will create in these
   * schemas.
   */
  public record ChangeDefaults(List<RoleSpec> creators, List<String> schemas, AclChange change)
      implements Body {}

  public record SetFunctionOwner(FunctionSignature function, RoleSpec owner) implements Body {}

  public record SetDatabaseOwner(String database, RoleSpec owner) implements Body {}

  /** {@code REASSIGN OWNED}, or without a successor {@code DROP OWNED}. */
  public record Disown(List<RoleSpec> roles, Optional<RoleSpec> successor, boolean isCascade)
      implements Body {}

  public record OfPolicy(String name, QualifiedName table, PolicyChange change) implements Body {}

  public sealed interface PolicyChange {}

  /** {@code CREATE} or {@code ALTER POLICY}. What the statement omits is empty. */
  public record DefinePolicy(
      boolean isNew,
      boolean isPermissive,
      Optional<Privilege> command,
      List<RoleSpec> roles,
      Optional<Definition.Source> using,
      Optional<Definition.Source> check)
      implements PolicyChange {}

  public record RenamePolicy(String newName) implements PolicyChange {}

  public record DropPolicy(boolean ifExists) implements PolicyChange {}

  public record CommentOnPolicy(Optional<String> text) implements PolicyChange {}
}

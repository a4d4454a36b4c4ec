package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.sql.syntax.RoleAttribute;
import java.util.Map;
import java.util.Set;

/**
 * A role. Its password is not here, but with the users of the cluster.
 *
 * @param isDeclared whether {@code CREATE ROLE} has made it. Otherwise the cluster knows a caller
 *     of this name, and SQL only stores further properties for it
 * @param memberships the roles of which it is a member, each with whether it has the admin option
 * @param settings those with which its sessions begin, and its limits
 * @param createdAt with the name, it identifies the role. MIN if {@code CREATE ROLE} has not noted
 *     it
 */
public record RoleDefinition(
    boolean isDeclared,
    Set<RoleAttribute> attributes,
    Map<String, Boolean> memberships,
    Map<String, String> settings,
    HlcTimestamp createdAt)
    implements ObjectDefinition.Body {
  /** Stands for a caller that has no stored role. */
  public static final RoleDefinition IMPLIED =
      new RoleDefinition(
          /* isDeclared= */ false,
          Set.of(RoleAttribute.INHERIT, RoleAttribute.LOGIN),
          Map.of(),
          Map.of(),
          HlcTimestamp.MIN);

  public RoleDefinition {
    attributes = Sets.immutableEnumSet(attributes);
    memberships = ImmutableMap.copyOf(memberships);
    settings = ImmutableMap.copyOf(settings);
  }

  public boolean has(RoleAttribute attribute) {
    return attributes.contains(attribute);
  }

  public RoleDefinition withMemberships(Map<String, Boolean> others) {
    return new RoleDefinition(isDeclared, attributes, others, settings, createdAt);
  }

  public RoleDefinition withSettings(Map<String, String> others) {
    return new RoleDefinition(isDeclared, attributes, memberships, others, createdAt);
  }
}

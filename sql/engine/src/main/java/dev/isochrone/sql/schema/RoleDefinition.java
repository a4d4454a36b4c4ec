package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import dev.isochrone.sql.syntax.RoleAttribute;
import java.util.Map;
import java.util.Set;

/**
 * A role. Its password is not here, but with the users of the cluster.
 *
 * @param isDeclared whether {@code CREATE ROLE} has made it. Otherwise SQL has only added to a
 *     caller that the cluster knows
 * @param memberships the roles of which it is a member, each with whether it has the admin option
 * @param settings those with which its sessions begin
 */
public record RoleDefinition(
    boolean isDeclared,
    Set<RoleAttribute> attributes,
    Map<String, Boolean> memberships,
    Map<String, String> settings)
    implements ObjectDefinition.Body {
  /** Stands for a caller that has no stored role. */
  public static final RoleDefinition IMPLIED =
      new RoleDefinition(
          /* isDeclared= */ false,
          Set.of(RoleAttribute.INHERIT, RoleAttribute.LOGIN),
          Map.of(),
          Map.of());

  public RoleDefinition {
    attributes = Sets.immutableEnumSet(attributes);
    memberships = ImmutableMap.copyOf(memberships);
    settings = ImmutableMap.copyOf(settings);
  }

  public boolean has(RoleAttribute attribute) {
    return attributes.contains(attribute);
  }
}

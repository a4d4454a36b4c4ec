package dev.isochrone.wire.access;

import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes the grants on prefixes of namespaces out of a policy, and adds them again. Messages carry
 * these grants in a field of their own, because release 0.3.0 can't parse them.
 */
public final class PrefixGrants {
  private PrefixGrants() {}

  public static List<String> textsOf(AccessPolicy policy) {
    return policy.grants().stream().filter(PrefixGrants::hasPrefix).map(Grant::toString).toList();
  }

  public static AccessPolicy removeFrom(AccessPolicy policy) {
    return with(policy, policy.grants().stream().filter(grant -> !hasPrefix(grant)));
  }

  public static AccessPolicy addTo(AccessPolicy policy, List<String> texts)
      throws RefusedException {
    return FieldPath.of("prefix_grant")
        .construct(() ->
            with(
                policy, Stream.concat(policy.grants().stream(), texts.stream().map(Grant::parse))));
  }

  private static boolean hasPrefix(Grant grant) {
    return grant.conditions().tables().hasPrefix();
  }

  private static AccessPolicy with(AccessPolicy policy, Stream<Grant> grants) {
    return new AccessPolicy(
        policy.version(),
        policy.isEnabled(),
        policy.users(),
        policy.roles(),
        new TreeSet<>(grants.toList()));
  }
}

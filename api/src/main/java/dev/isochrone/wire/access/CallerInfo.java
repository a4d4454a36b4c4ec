package dev.isochrone.wire.access;

import java.util.List;

/**
 * What a node knows about its caller.
 *
 * @param principal empty for a caller without credentials
 * @param region the one that the caller's token or certificate names; may be empty
 * @param grants those to the caller and its groups, as text
 * @param isEnabled whether the node enforces the grants
 * @param policyVersion the version of the node's users, roles and grants
 */
public record CallerInfo(
    String principal,
    List<String> groups,
    String region,
    List<String> grants,
    boolean isEnabled,
    long policyVersion) {
  public CallerInfo {
    groups = List.copyOf(groups);
    grants = List.copyOf(grants);
  }
}

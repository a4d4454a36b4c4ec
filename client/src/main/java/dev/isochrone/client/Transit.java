package dev.isochrone.client;

import dev.isochrone.model.table.DomainName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Optional;

/** Keeps a process that copies rows into or out of the database within their residency domain. */
public final class Transit {
  private Transit() {}

  /**
   * Returns why the client may not carry the domain's rows; empty if it may. It trusts the region
   * that the client names, because nothing proves where a process runs.
   */
  public static Optional<String> check(
      IsochroneClient client, Directory directory, DomainName name) {
    ResidencyDomain domain = directory.domains().get(name);
    if (domain == null) {
      return Optional.of(
          "there is no domain " + name + "; the domains are " + directory.domains().keySet());
    }
    return domain.regions().contains(client.region())
        ? Optional.empty()
        : Optional.of(
            "the rows of the domain %s would pass through this process in %s; run it in one of %s, and name that with --region"
                .formatted(name, client.region(), domain.regions()));
  }
}

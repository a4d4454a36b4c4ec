package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The regions whose nodes grant advisory locks, and which of them must agree to a lock. A region
 * agrees if a majority of its nodes does.
 *
 * <p>With automatic failover, each region depends on a majority of the regions anyway, so all
 * regions share the locks. Otherwise the oldest region grants them, and can go on by itself.
 *
 * <pre>
 *   automatic failover             a lock needs
 *   is off                         the oldest region that is not failed over
 *   is not known to every node     that region, and a majority of all
 *   is in force                    a majority of all regions
 * </pre>
 *
 * <p>The second row is a joint quorum, as in Raft's changes of members. The first row also applies
 * with fewer than three regions, if half of the regions or more are failed over, and at a format
 * level from before majority locks.
 *
 * @param all the regions that vote; may name regions that are failed over
 * @param required the region that every majority must include
 */
public record AdvisoryHomes(Set<Region> all, Optional<Region> required) {
  public AdvisoryHomes {
    all = Set.copyOf(all);
  }

  static AdvisoryHomes only(Region home) {
    return new AdvisoryHomes(Set.of(home), Optional.of(home));
  }

  public static AdvisoryHomes of(Directory directory, int formatLevel) {
    HomeVersions versions = directory.overrides().versions();
    LeasePolicy leases = versions.leases();
    Set<Region> all = directory.regions().keySet();
    Region oldest =
        directory.regions().values().stream()
            .filter(entry -> !versions.isFailedOver(entry.region()))
            .min(Comparator.comparing(RegionEntry::origin))
            .map(RegionEntry::region)
            .orElse(directory.regions().firstKey());
    long serving = all.stream().filter(region -> !versions.isFailedOver(region)).count();
    if (!FormatFeature.MAJORITY_LOCKS.isOn(formatLevel)
        || leases.settings().automaticAfter().isZero()
        || all.size() < 3
        || serving <= all.size() / 2) {
      return only(oldest);
    }
    return new AdvisoryHomes(all, leases.isInForce() ? Optional.empty() : Optional.of(oldest));
  }

  boolean isQuorum(Predicate<Region> hasAgreed) {
    return required.stream().allMatch(hasAgreed)
        && all.stream().filter(hasAgreed).count() > all.size() / 2;
  }

  /**
   * Whether every quorum of these homes shares a region with every quorum of the other homes. If
   * not, the two could grant conflicting locks.
   */
  boolean meets(AdvisoryHomes other) {
    return all.equals(other.all) || (required.isPresent() && required.equals(other.required));
  }
}

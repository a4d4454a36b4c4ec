package dev.isochrone.zone.write;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;

/**
 * Settles writes whose outcome was unknown when their rows moved away. The client repeats such a
 * write at the former home, where it goes through the log once more, with a home version that the
 * log has frozen. So this attempt can't take effect. But the log looks at the write's session
 * first, and answers with the stored result if an earlier attempt did. Pure.
 */
final class FormerHomeWrites {
  /** Older than every version that a log freezes. */
  static final int HOME_VERSION = 0;

  private FormerHomeWrites() {}

  /**
   * Whether the caller asks this region about earlier attempts: it repeats a write of unknown
   * outcome in a session, and has routed it by a home epoch from before this region lost the row.
   * After a failover ({@code isForced}) the region can't tell: the heir may never have got a write
   * that it applied.
   */
  static boolean isAsked(Region region, LocatedRow row, RequestHeader header) {
    Integer lostAt = row.home().former().get(region);
    return lostAt != null
        && header.session().isPresent()
        && header
            .routedBy()
            .filter(by -> by.repeatsUnknown() && by.followsMoves() && by.homeEpoch() < lostAt)
            .isPresent()
        && !row.directory().overrides().versions().isForced(region, lostAt);
  }

  /** The row with the home by which the caller routed it. */
  static LocatedRow asRouted(Region region, LocatedRow row, RequestHeader header) {
    Home home =
        new Home(region, row.home().ruleVersion(), header.routedBy().orElseThrow().homeEpoch());
    RowPlace place = new RowPlace(home, row.place().slot(), row.place().key());
    return new LocatedRow(row.directory(), row.table(), place, row.partition());
  }

  /**
   * Refuses the question while an earlier attempt can still take effect, which is until the log has
   * frozen the home version at which this region lost the row.
   */
  static Optional<Refusal> checkFrozen(Region region, LocatedRow row, PartitionMetadata metadata) {
    return metadata.parts().freeze().homeVersion() < row.home().former().getOrDefault(region, 0)
        ? Optional.of(HomeRefusals.NOT_FROZEN)
        : Optional.empty();
  }

  /**
   * Turns the log's refusal for the frozen version into "never written". The log looks at the
   * routing only if the session has no result, so no earlier attempt took effect.
   */
  static Refusal verdict(Refusal refusal) {
    return refusal.code() == RefusalCode.HOME_MOVING ? HomeRefusals.NEVER_WRITTEN : refusal;
  }
}

package dev.isochrone.zone.routing;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A row's table, its place (home, slot and stored key), and the partition that owns its slot.
 *
 * @param directory the one in which the row was located
 */
public record LocatedRow(
    Directory directory, TableSpec table, RowPlace place, PartitionEntry partition) {
  public static List<RowPlace> places(List<LocatedRow> rows) {
    List<RowPlace> places = new ArrayList<>(rows.size());
    for (LocatedRow row : rows) {
      places.add(row.place());
    }
    return places;
  }

  public Home home() {
    return place.home();
  }

  public boolean isHomed() {
    return table.placement().locality().isHomed();
  }

  /**
   * Whether a region is allowed to hold the row but has no copy, because the table limits its
   * copies to other regions.
   */
  public boolean isNotCopiedTo(Region region) {
    return mayBeIn(region) && !directory.holds(table, home().region(), region);
  }

  /**
   * Whether the table's residency lets a region store the row, or pass it on. If each row must stay
   * in the residency domain of its home, the region must be in that domain.
   */
  public boolean mayBeIn(Region region) {
    return directory.mayHold(table, home().region(), region);
  }

  /** The home version of the directory. */
  public int homeVersion() {
    return directory.overrides().versions().current();
  }

  /**
   * Refuses writes and strong reads that a leader in the row's home may not serve: the row may have
   * moved away, or it has moved here and the writes of its former home have not all arrived. Also
   * refuses while a load or staged commit of the table is about to be published, because other
   * nodes may know its result already. Rows of multi-master tables always pass.
   */
  public Optional<Refusal> checkOwned(PartitionReplica leader) {
    return isHomed()
        ? new Ownership(home().region(), directory, leader.metadata())
            .check(table, home())
            .or(table::checkReadable)
        : Optional.empty();
  }

  /**
   * Refuses a write that a former home may have applied already. A client's session lets a home
   * recognize a repeated write, but only the home that has applied the write knows of it. Suppose
   * that a node forwards a write to eu-west, which applies it, and the answer is lost. If the row
   * then moves to us-east, the client's next attempt would be applied a second time there.
   *
   * <p>The write passes in four cases:
   *
   * <ul>
   *   <li>The caller has determined the home itself ({@code routedBy}), so no node has chosen
   *       another home for an earlier attempt.
   *   <li>The write has no session.
   *   <li>The row has no former home.
   *   <li>The session was opened after the move, even if its clock was ahead. The replica's {@code
   *       lastFreeze} stands for the time of the move, because it is after all writes that the
   *       replica has got from former homes.
   * </ul>
   *
   * @param offsetMax how far the clock that dated the session can be ahead
   */
  public Optional<Refusal> checkSessionAfterMove(
      RequestHeader header, PartitionReplica leader, Duration offsetMax) {
    if (header.routedBy().isPresent() || header.session().isEmpty() || home().former().isEmpty()) {
      return Optional.empty();
    }
    HlcTimestamp moved = new Ownership(home().region(), directory, leader.metadata()).lastFreeze();
    return header.session().get().opened().millis() > moved.millis() + offsetMax.toMillis()
        ? Optional.empty()
        : Optional.of(HomeRefusals.SESSION_BEFORE_MOVE);
  }

  /**
   * Refuses a caller that knows of a move that this node does not: the caller's home epoch is above
   * this node's home version. Epochs below {@code HomeVersions.FIRST} come from no move. A row has
   * such an epoch from the start, or when it names a removed region, even while the home version is
   * 0. So they don't show that this node is behind.
   */
  public Optional<Refusal> checkNotBehind(RequestHeader header) {
    return header
        .routedBy()
        .filter(by -> by.homeEpoch() >= HomeVersions.FIRST && by.homeEpoch() > homeVersion())
        .map(by -> HomeRefusals.ROUTED_BEFORE_FREEZE);
  }

  /** Whether the row has moved since the caller fetched its directory. */
  public boolean hasMovedSince(RequestHeader header) {
    return header.routedBy().filter(by -> by.homeEpoch() < home().epoch()).isPresent();
  }

  /**
   * Refuses a request that was routed by another version of the home rule or by another home epoch.
   */
  public Optional<Refusal> checkRouting(RequestHeader header) {
    return checkNotBehind(header).or(() -> checkSameRouting(header));
  }

  private Optional<Refusal> checkSameRouting(RequestHeader header) {
    return header
        .routedBy()
        .filter(by -> !header.isRoutedFor(home().ruleVersion(), home().epoch()))
        .map(by ->
            Refusal.of(
                RefusalCode.RULE_CHANGED,
                "the request was not routed by the current home rule of "
                    + table.label()
                    + " (version "
                    + home().ruleVersion()
                    + "); refresh the directory"));
  }
}

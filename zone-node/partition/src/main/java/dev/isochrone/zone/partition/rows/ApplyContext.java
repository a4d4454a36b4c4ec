package dev.isochrone.zone.partition.rows;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.conflict.SiblingLimits;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The parts of a partition's state that it consults when it applies writes and replicated changes
 * from its log. Above all, this record checks that a write was routed by the table's current rule
 * and home version.
 *
 * <p>A table's <b>rule</b> says how its rows are routed. Applying an entry can't read the
 * directory, so the rules reach the partition through its log. Each write names the versions of the
 * rule and of the homes by which its sender routed it.
 *
 * @param rules the routing rule of each table, by table id
 * @param identity which partition this is, and which rows belong to it
 * @param peers the other regions, also removed ones, whose siblings stay in rows
 * @param departures the regions that are leaving the cluster, are lost, or were removed
 * @param freeze the last freeze in the log
 * @param received the metadata before the present entry. Its cursors say what the partition has
 *     received from other regions
 * @param unverified the spans of time that the log has skipped when the partition started, and that
 *     some peer has not been compared with. While there are any, the disks may be older ones
 * @param forgotten what the partition remembers of the deleted multi-master rows that it has
 *     removed, so that a new write of such a row still replaces the deletion
 */
public record ApplyContext(
    SortedMap<Integer, ActiveRule> rules,
    PartitionIdentity identity,
    Collection<PeerProgress> peers,
    Departures departures,
    Freeze freeze,
    PartitionMetadata.Parts received,
    List<Lineage.Gap> unverified,
    ForgottenDeletions forgotten) {
  /** The leader writes the rule to the log as soon as its directory has the table. */
  private static final Refusal NEW_TABLE =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the table is new, and its partition does not know it yet",
          Duration.ofMillis(10));

  /** The rules of a partition whose log has begun. */
  public static ApplyContext of(PartitionMetadata metadata) {
    PartitionMetadata.Parts parts = metadata.parts();
    return new ApplyContext(
        parts.rules(),
        metadata.identity().orElseThrow(),
        parts.peers().values(),
        parts.departures(),
        parts.freeze(),
        parts,
        metadata.lineage().unverified(),
        parts.forgotten());
  }

  /** The rules for the present command of a partition whose log has begun. */
  public static ApplyContext of(StateView state) {
    return new ApplyContext(
        state.rules(),
        state.identity().orElseThrow(),
        state.peers().values(),
        state.departures(),
        state.freeze(),
        state.before().parts(),
        state.lineage().unverified(),
        state.forgotten());
  }

  /** The rule of the row's table; empty if the table has none here yet. */
  public Optional<ActiveRule> forRow(StoredKey key) {
    return Optional.ofNullable(ActiveRules.find(rules, key.tableId()));
  }

  /** Whether the row's table has had a relocation. */
  public boolean isRelocated(StoredKey key) {
    return forRow(key).filter(rule -> rule.relocatedAt() > 0).isPresent();
  }

  /** Whether other regions receive this partition's changes. */
  public boolean hasPeers() {
    return PeerProgress.isAnyLeft(peers);
  }

  /** Merges writes to multi-master tables. */
  MultiMasterRows multiMaster() {
    return new MultiMasterRows(
        identity.self().origin(),
        SiblingLimits.forRegions(peers.size() + 1),
        departures,
        forgotten);
  }

  /** Refuses a mutation that was routed by an outdated rule or belongs to another partition. */
  Optional<Refusal> checkRouting(Mutation mutation) {
    ActiveRule rule = ActiveRules.find(rules, mutation.key().tableId());
    if (rule == null) {
      return Optional.of(NEW_TABLE);
    }
    if (rule.isDropped()) {
      return Optional.of(DroppedTable.REFUSAL);
    }
    if (departures.contains(identity.self().origin())) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    }
    int routedRule = mutation.routedBy().ruleVersion();
    // A write is outdated if its directory is from before the table's last relocation (relocatedAt
    // is a home version, or 0). If the table has homes, a write is also outdated if its directory
    // is from before the last freeze.
    int homeVersionMin =
        Math.max(rule.relocatedAt(), rule.locality().isHomed() ? freeze.homeVersion() : 0);
    // Only a relocation gives a rule another version than 1. Such a rule must be in the log before
    // the rows that it routes. Otherwise the link of a leader with an older directory would not
    // know the holders of these rows.
    boolean isAheadOfLog =
        HomeVersions.isOfRelocation(routedRule) && routedRule > rule.ruleVersion();
    if (mutation.routedBy().homeVersion() < homeVersionMin || isAheadOfLog) {
      return Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
    }
    // Once a table was relocated, the rule versions need not be equal: after a restore of the
    // directory, the log can have a later rule for good.
    boolean isCurrent =
        (rule.ruleVersion() == routedRule || rule.relocatedAt() > 0)
            && isValidEpoch(rule, mutation.routedBy());
    return isCurrent && identity.contains(mutation.key())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.RULE_CHANGED,
                "the request was routed by an outdated rule; refresh the directory"));
  }

  /**
   * Whether a write may have its home epoch. Usually that is the epoch of the table's rule. In a
   * table with homes, it can be later in two cases. Rows that have moved here have the home version
   * of their move, which can't be later than the directory that has routed the write. And the rows
   * that a departed region has left have a later epoch, so once the log has any departure, every
   * later epoch passes.
   */
  private boolean isValidEpoch(ActiveRule rule, Mutation.RoutedBy routedBy) {
    int epoch = routedBy.homeEpoch();
    return epoch == rule.homeEpoch()
        || (epoch > rule.homeEpoch()
            && rule.locality().isHomed()
            && (epoch <= routedBy.homeVersion() || !departures.byOrigin().isEmpty()));
  }

  /** The version that a mutation creates at this timestamp. */
  Version versionAt(Mutation mutation, HlcTimestamp at) {
    return new Version(mutation.routedBy().homeEpoch(), new Stamp(at, identity.self().origin()));
  }
}

package dev.isochrone.zone.partition.preamble;

import com.google.common.collect.Sets;
import dev.isochrone.model.Origin;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The commands that a partition's log must contain before its first write: its identity (id and
 * slots), its peers, and a <b>rule</b> for each table. Applying an entry can't read the directory,
 * so a rule brings into the log how a table's rows are routed and its writes are merged.
 *
 * <p>The preamble is built from the directory, and the leader keeps comparing it with the log. It
 * proposes the missing commands, adds regions that joined or departed later, renews the rules of
 * relocated tables, ends those of dropped ones, and freezes new home versions. Duplicates are
 * ignored when they are applied.
 *
 * @param rules immutable; not copied, so that the partitions share them
 * @param lastTableId tables up to this id that have no rule here were dropped; 0: unknown
 * @param departures the regions that are leaving the cluster, or have left it
 * @param homeVersions the log must freeze the current one
 * @param failedOverAt the version of the open failover of the partition's region; 0 if it has none
 * @param split the steps of splits and merges that the directory expects of the partition
 * @param failed the regions that are failed over; empty while servers of 0.2.0 may read the log
 * @param checksStart whether peers must confirm after a start that the log's disks are not older
 *     ones; false while servers of 0.2.0 may read the log
 * @param witnesses the peers for which such a start waits: those that {@linkplain
 *     HomeVersions#counts count}, which leaves out most failed-over regions. Unrelated to witness
 *     regions, which store no rows
 */
public record LogPreamble(
    PartitionIdentity identity,
    List<Origin> peers,
    List<ActiveRule> rules,
    int lastTableId,
    List<Departure> departures,
    HomeVersions homeVersions,
    int failedOverAt,
    SplitPlan split,
    List<Origin> failed,
    boolean checksStart,
    List<Origin> witnesses) {
  public LogPreamble {
    failed = List.copyOf(failed);
    peers = List.copyOf(peers);
    departures = List.copyOf(departures);
    witnesses = List.copyOf(witnesses);
  }

  /** A preamble in which all peers count. */
  public LogPreamble(
      PartitionIdentity identity,
      List<Origin> peers,
      List<ActiveRule> rules,
      int lastTableId,
      List<Departure> departures,
      HomeVersions homeVersions,
      int failedOverAt,
      SplitPlan split,
      List<Origin> failed,
      boolean checksStart) {
    this(
        identity,
        peers,
        rules,
        lastTableId,
        departures,
        homeVersions,
        failedOverAt,
        split,
        failed,
        checksStart,
        peers);
  }

  /** The commands that the log does not contain yet. */
  public List<Command> missingCommands(PartitionMetadata metadata) {
    return missingCommands(metadata, new MissingRules());
  }

  /**
   * The commands that the log does not contain yet. For repeated calls, {@code missingRules}
   * remembers the last comparison.
   */
  public List<Command> missingCommands(PartitionMetadata metadata, MissingRules missingRules) {
    List<Command> commands = new ArrayList<>();
    // The child of a split gets its identity from its parent, and needs nothing until it has that.
    if (split.isAdopting(metadata)) {
      return commands;
    } else if (metadata.identity().isEmpty()) {
      commands.add(new PreambleCommand.Init(split.beforeSplit(identity), peers));
    }
    commands.addAll(missingRules.find(this, metadata.parts().rules()));
    // A new log gets its peers with INIT above. An existing one may lack regions that have joined
    // since.
    if (metadata.identity().isPresent()) {
      // PeerBehind adds such a region as a peer. A sealed region has been lost or removed, and must
      // not become one.
      peers.stream()
          .filter(peer -> !metadata.parts().peers().containsKey(peer))
          .filter(peer -> !metadata.parts().departures().isSealed(peer))
          .forEach(peer -> commands.add(new OutboxCommand.PeerBehind(peer)));
    }
    departures.stream()
        .filter(departure -> !metadata.parts().departures().hasReached(departure))
        .forEach(departure -> commands.add(new OwnershipCommand.Depart(departure)));
    if (split.isGiveDue(metadata)) {
      commands.add(new SlotCommand.Split(split.give().orElseThrow()));
    }
    if (metadata.parts().freeze().homeVersion() < homeVersions.current()) {
      commands.add(
          new OwnershipCommand.FreezeHomes(
              homeVersions.current(), !homeVersions.failovers().isEmpty(), failedOverAt, failed));
    }
    return commands;
  }

  /** Whether the log has its identity and the rules of all tables. */
  public boolean isComplete(PartitionMetadata metadata) {
    for (ActiveRule rule : rules) {
      if (ActiveRules.find(metadata.parts().rules(), rule.tableId()) == null) {
        return false;
      }
    }
    return metadata.identity().isPresent();
  }

  /**
   * Checks that the log belongs to this partition and has its slots, apart from splits. Otherwise
   * the node has the wrong cluster directory or the wrong disk. Either the log or the directory may
   * lack peers that joined later. So, leaving out departed regions, the peers of one must include
   * those of the other.
   *
   * @throws IllegalStateException if they differ
   */
  public void checkMatches(PartitionMetadata metadata) {
    if (metadata.identity().isEmpty()) {
      return;
    }
    PartitionIdentity current = metadata.identity().get();
    requireSame(current.self().equals(identity.self()), current.self(), identity.self());
    requireSame(current.isRelatedTo(identity), current, identity);
    Set<Origin> departed = new TreeSet<>(metadata.parts().departures().byOrigin().keySet());
    departures.forEach(departure -> departed.add(departure.origin()));
    Set<Origin> ofLog = Sets.difference(metadata.parts().peers().keySet(), departed);
    Set<Origin> ofDirectory = Sets.difference(new TreeSet<>(peers), departed);
    requireSame(
        ofLog.containsAll(ofDirectory) || ofDirectory.containsAll(ofLog),
        "peers " + ofLog,
        "peers " + ofDirectory);
  }

  private static void requireSame(boolean same, Object found, Object expected) {
    if (!same) {
      throw new IllegalStateException(
          "the log was created for " + found + ", but the cluster directory says " + expected);
    }
  }
}

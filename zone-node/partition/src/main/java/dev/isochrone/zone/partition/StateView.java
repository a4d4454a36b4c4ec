package dev.isochrone.zone.partition;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The state of a partition while a command is applied, with the effects of the entry's earlier
 * commands. Handlers read the parts of other families here, and never change them. Only the apply
 * thread may use it.
 */
public interface StateView {

  /** The metadata before the present entry. */
  PartitionMetadata before();

  /** The whole present metadata. It is a copy, and too costly for each write. */
  PartitionMetadata current();

  /** The timestamp of the present entry. */
  HlcTimestamp entryAt();

  /** The timestamp of the present command, which its versions get. */
  HlcTimestamp commandAt();

  /** The closed timestamp, including the present entry's. */
  HlcTimestamp closed();

  Optional<PartitionIdentity> identity();

  SortedMap<Integer, ActiveRule> rules();

  SortedMap<Origin, PeerProgress> peers();

  Departures departures();

  Freeze freeze();

  Lineage lineage();

  SplitProgress split();

  ForgottenDeletions forgotten();

  /** Whether the partition has a prepare, a verdict or an intent. */
  boolean hasTransactions();

  boolean hasPrepares();
}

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
 * commands. Commands come in families, such as those of rows, transactions and splits, and each
 * family's handler owns a part of the partition's metadata. A handler reads the parts of the other
 * families here, and never changes them. Only the apply thread may use it.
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

  /** Which partition this is, and which slots it owns; empty until the log has set that. */
  Optional<PartitionIdentity> identity();

  /** By table id, the rule by which the table's writes must be routed. */
  SortedMap<Integer, ActiveRule> rules();

  /** For each peer, how far it has acknowledged the outbox. */
  SortedMap<Origin, PeerProgress> peers();

  /** The regions that are leaving the cluster, are lost, or were removed. */
  Departures departures();

  Freeze freeze();

  /** Whether the partition may have lost changes by a start from older disks. */
  Lineage lineage();

  /** The state of the partition's splits and merges. */
  SplitProgress split();

  /**
   * What the partition remembers of the deleted rows that it has removed from tables with siblings.
   */
  ForgottenDeletions forgotten();

  /**
   * Whether the partition keeps anything of a transaction in two-phase commit: its prepared writes,
   * the record that it has committed (a verdict), its writes for a possible heir (an intent), or a
   * promise.
   */
  boolean hasTransactions();

  boolean hasPrepares();
}

package dev.isochrone.client;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.api.v1.MergeRequest;
import dev.isochrone.api.v1.NodesGrpc;
import dev.isochrone.api.v1.SplitRequest;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ClusterWire;
import dev.isochrone.wire.cluster.PartitionMerge;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.cluster.SplitWire;

/** Shows, splits and merges the partitions of a region, for operators. Thread-safe. */
public final class Partitions {
  private final IsochroneClient client;

  Partitions(IsochroneClient client) {
    this.client = client;
  }

  /** The partitions of a region, as one of its nodes knows them now. */
  public Layout layout(Region region) throws RefusedException {
    RegionEntry known = client.findRegion(region);
    return client
        .askRegion(
            known,
            ClusterGrpc.getDescribeMethod(),
            DescribeRequest.newBuilder().setKnowsSplits(true).build(),
            ClusterWire::fromProto)
        .directory()
        .flatMap(directory -> directory.region(region))
        .orElse(known)
        .layout();
  }

  /**
   * Gives the upper half of a partition's slots to a new partition. The split goes on after the
   * call, and can't be cancelled; see {@link #hasEnded}.
   *
   * @throws RefusedException there is no such partition, or another one is being moved, split or
   *     merged
   */
  public PartitionSplit split(Region region, int partition) throws RefusedException {
    return split(region, partition, /* isDryRun= */ false);
  }

  /**
   * Splits like {@link #split(Region, int)}.
   *
   * @param isDryRun only returns what would happen
   */
  public PartitionSplit split(Region region, int partition, boolean isDryRun)
      throws RefusedException {
    return send(region, partition, layout(region).nextSplit(), isDryRun);
  }

  /**
   * Whether a split has ended: the new partition serves its slots, and its parent has removed their
   * rows.
   */
  public boolean hasEnded(Region region, PartitionSplit split) throws RefusedException {
    return send(region, split.parent(), split.number(), /* isDryRun= */ true).hasEnded();
  }

  /**
   * Returns the slots of a partition to the one that it was split from, and removes it. The merge
   * goes on after the call. Repeat the call until it says that the merge has ended.
   *
   * @param isDryRun only returns what would happen
   * @throws RefusedException the partition was not split from another one, or another one is being
   *     moved, split or merged
   */
  public PartitionMerge merge(Region region, int partition, boolean isDryRun)
      throws RefusedException {
    return client.askRegion(
        client.findRegion(region),
        NodesGrpc.getMergeMethod(),
        MergeRequest.newBuilder().setPartition(partition).setDryRun(isDryRun).build(),
        SplitWire::fromProto);
  }

  /**
   * Sends a split with its number, which counts the region's splits. The request for a number that
   * is taken already begins no new split, and reports on the existing one.
   */
  private PartitionSplit send(Region region, int partition, long number, boolean isDryRun)
      throws RefusedException {
    return client.askRegion(
        client.findRegion(region),
        NodesGrpc.getSplitMethod(),
        SplitRequest.newBuilder()
            .setPartition(partition)
            .setNumber(number)
            .setDryRun(isDryRun)
            .build(),
        SplitWire::fromProto);
  }
}

package dev.isochrone.region.directory;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.ring.LayoutPlanner;
import java.util.List;
import java.util.Optional;

/**
 * The next change that the leader of a region's controllers must make to set the region up, and to
 * keep it published. Controllers keep two directories: the region directory has one region's nodes
 * and partitions, and the global directory has what all regions share.
 *
 * <p>In this order, the leader <b>binds</b> the region directory (it records there the cluster,
 * origin and topology that the global directory has for the region), places the partitions once
 * enough nodes have registered, and publishes each new version of the region directory to the
 * global directory. Pure; each step is harmless if it is executed twice.
 *
 * @param regionCommand a change of the region directory
 * @param globalCommand a change of the global directory
 */
public record ReconcileSteps(
    Optional<RegionDirectoryCommand> regionCommand,
    Optional<GlobalDirectoryCommand> globalCommand) {
  /** Nothing to do. */
  public static final ReconcileSteps NONE = new ReconcileSteps(Optional.empty(), Optional.empty());

  /**
   * The next step of this region: the first of binding, placing and publishing that is still to do.
   *
   * <p>There is none while that step must wait. Binding and publishing need the global directory's
   * record of the region. Placing needs as many registered nodes as the topology names, in at least
   * as many zones as a partition has replicas.
   */
  public static ReconcileSteps next(
      Region self, GlobalDirectoryState global, RegionDirectoryState region) {
    RegionRecord regionRecord = global.regions().get(self);
    if (region.binding().isEmpty()) {
      return regionRecord == null ? NONE : regionCommand(bind(global, regionRecord));
    } else if (region.layout().isEmpty()) {
      RegionBinding bound = region.binding().get();
      return region.nodes().size() < bound.topology().nodes()
          ? NONE
          : place(bound.topology(), region, FormatFeature.SHARED_LOGS.isOn(global.formatLevel()));
    }
    boolean published = regionRecord == null || regionRecord.publishedVersion() >= region.version();
    return published ? NONE : globalCommand(self, region);
  }

  /**
   * Places the partitions.
   *
   * @param canShareLogs whether they may share logs, which the first release can't read
   */
  private static ReconcileSteps place(
      RegionTopology topology, RegionDirectoryState region, boolean canShareLogs) {
    List<NodeEntry> nodes = region.nodes().values().stream().map(RegisteredNode::entry).toList();
    long zones = nodes.stream().map(NodeEntry::zone).distinct().count();
    if (zones < topology.replicas()) {
      return NONE;
    }
    Layout planned = LayoutPlanner.plan(nodes, topology.partitions(), topology.replicas());
    Layout layout = canShareLogs ? LayoutPlanner.shareLogs(planned) : planned;
    return regionCommand(new RegionDirectoryCommand.Place(layout.partitions()));
  }

  private static RegionDirectoryCommand bind(
      GlobalDirectoryState global, RegionRecord regionRecord) {
    RegionSpec spec = regionRecord.spec();
    return new RegionDirectoryCommand.Bind(
        new RegionBinding(
            global.cluster().orElseThrow().id(),
            spec.region(),
            regionRecord.origin(),
            spec.role(),
            spec.topology()));
  }

  private static ReconcileSteps regionCommand(RegionDirectoryCommand command) {
    return new ReconcileSteps(Optional.of(command), Optional.empty());
  }

  private static ReconcileSteps globalCommand(Region self, RegionDirectoryState region) {
    GlobalDirectoryCommand publish =
        new GlobalDirectoryCommand.Publish(
            self, region.binding().orElseThrow().origin(), region.published().orElseThrow());
    return new ReconcileSteps(Optional.empty(), Optional.of(publish));
  }
}

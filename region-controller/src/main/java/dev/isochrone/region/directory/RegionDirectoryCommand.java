package dev.isochrone.region.directory;

import dev.isochrone.placement.PartitionEntry;
import java.util.List;

/**
 * A change of a region directory, in which a region's controllers keep its nodes and the layout of
 * its partitions. Commands are idempotent and may arrive late.
 */
public sealed interface RegionDirectoryCommand {
  /**
   * A command that a feature defines and applies in its own package. The other commands in this
   * file only create or restore the directory.
   */
  non-sealed interface Feature extends RegionDirectoryCommand {
    /** Applies the command to a directory that is bound to its region. A pure function. */
    CommandResult<RegionDirectoryState> applyTo(RegionDirectoryState state);
  }

  /**
   * Binds the directory to its region. Always the first command; a different binding is refused.
   */
  record Bind(RegionBinding binding) implements RegionDirectoryCommand {}

  /** Places the region's partitions for the first time. */
  record Place(List<PartitionEntry> partitions) implements RegionDirectoryCommand {
    public Place {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Restores the directory on the new disk of the region's only controller. Ignored if it is not
   * empty. Controllers of the first release can't read this command.
   *
   * @param copy the newest one that a node has
   */
  record Restore(RegionDirectoryState copy) implements RegionDirectoryCommand {}
}

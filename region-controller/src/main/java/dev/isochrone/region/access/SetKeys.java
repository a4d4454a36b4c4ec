package dev.isochrone.region.access;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Optional;

/**
 * Replaces the keys that encrypt the region's disks. Refused unless they are a valid next version
 * of the present ones, so of two concurrent changes only the first succeeds. Controllers of the
 * first release can't read this command.
 */
public record SetKeys(RegionKeys keys) implements RegionDirectoryCommand.Feature {
  @Override
  public CommandResult<RegionDirectoryState> applyTo(RegionDirectoryState state) {
    if (state.keys().equals(Optional.of(keys))) {
      return CommandResult.done(state);
    }
    return keys.follows(state.keys())
        ? CommandResult.done(state.change(next -> next.keys = Optional.of(keys)))
        : state.refused(
            RefusalCode.NOT_READY, "the region's keys have changed meanwhile; try again");
  }
}

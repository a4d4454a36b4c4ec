package dev.isochrone.region.directory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Directory;
import java.util.List;
import java.util.Optional;

/**
 * A change of the global directory. Commands are idempotent and may arrive late: each describes the
 * desired result and the state it is based on, so a repetition changes nothing.
 */
public sealed interface GlobalDirectoryCommand {
  /** The longest id that makes a request safe to repeat. */
  int REQUEST_CHARACTERS_MAX = 64;

  /**
   * Refuses what this release, or one that servers may go back to, does not support. It runs before
   * the command is proposed, because older controllers would apply the command anyway.
   */
  default Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return Optional.empty();
  }

  /**
   * Whether the command is refused when the directory has reached its size limit. That holds for
   * the commands with which users could let the directory grow without bound.
   */
  default boolean isSizeLimited() {
    return false;
  }

  /**
   * The time from which the command's changes of tables count; empty if it changes none.
   *
   * @param now by the controller's clock
   */
  default Optional<HlcTimestamp> changesTablesAt(HlcTimestamp now) {
    return Optional.empty();
  }

  /**
   * Wraps a command, and records the tables that it changes in the {@link TableHistory}, with this
   * time. From that history, a backup learns when tables were created, changed or dropped.
   */
  record Timed(HlcTimestamp at, GlobalDirectoryCommand command) implements Feature {
    @Override
    public CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
      CommandResult<GlobalDirectoryState> result = state.apply(command);
      GlobalDirectoryState after = result.state();
      if (result.refusal().isPresent() || after.version() == state.version()) {
        return result;
      }
      TableHistory history =
          state.history().plus(after.version(), at, state.sqlTables(), after.sqlTables());
      return CommandResult.done(after.copy(next -> next.history = history));
    }
  }

  /**
   * A command of a feature, whose package has its rules. The commands below manage the cluster
   * itself.
   */
  non-sealed interface Feature extends GlobalDirectoryCommand {
    /** Applies the command to a directory that has a cluster. A pure function. */
    CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state);
  }

  /**
   * Creates the cluster. Refused if another cluster exists.
   *
   * @param cluster its id is generated before the command is proposed
   * @param regions at least one with data; they receive their origins in this order
   */
  record Init(Directory.Cluster cluster, List<RegionSpec> regions)
      implements GlobalDirectoryCommand {
    public Init {
      regions = List.copyOf(regions);
    }
  }

  /** Adds a region and assigns its origin. Refused if a different region has this name. */
  record AddRegion(RegionSpec spec) implements GlobalDirectoryCommand {}

  /** Changes the endpoints of a region's controllers. */
  record MoveControllers(Region region, List<Endpoint> controllers)
      implements GlobalDirectoryCommand {
    public MoveControllers {
      controllers = RegionSpec.sortedControllers(region, controllers);
    }
  }

  /**
   * Binds a controller's id to its data directory, when it first joins the cluster. Refused if the
   * id belongs to another data directory, because a controller that lost its disk has lost its
   * votes.
   */
  record BindController(NodeId controller, InstanceId instance) implements GlobalDirectoryCommand {}

  /**
   * Starts a new incarnation of a region that lost its state, with a new origin.
   *
   * @param lost the incarnation that ended; if it is not the current one, nothing changes
   */
  record BeginIncarnation(Region region, Origin lost) implements GlobalDirectoryCommand {}

  /**
   * Publishes a region's nodes and layout. An older publication than the known one changes nothing.
   *
   * @param origin the publishing incarnation; refused if it is not the current one
   */
  record Publish(Region region, Origin origin, PublishedRegion published)
      implements GlobalDirectoryCommand {}

  /** Replaces a directory without a cluster by a copy. Does nothing if there is one. */
  record Restore(GlobalDirectoryState copy) implements GlobalDirectoryCommand {}

  /**
   * Lets the servers write what earlier releases can't read. Never lowers the level. Controllers of
   * the first release can't read this command.
   *
   * @param to above {@link FormatLevel#FIRST}
   */
  record RaiseFormatLevel(int to) implements GlobalDirectoryCommand {
    public RaiseFormatLevel {
      if (to <= FormatLevel.FIRST) {
        throw new IllegalArgumentException("a cluster begins with level " + FormatLevel.FIRST);
      }
    }
  }
}

package dev.isochrone.region.departures;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.List;
import java.util.Optional;

/**
 * A step in the removal of regions. A removal is called a <b>departure</b>, and takes two commands.
 * After {@code BeginDeparture} the departure is <b>pending</b>: the region takes no more writes,
 * and the controllers ask all partitions to <b>flush</b>, that is, to get their outboxes to all
 * peers. {@code EndDepartures} follows once they have.
 */
public sealed interface DepartureCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    DepartureChanges changes = new DepartureChanges(state);
    return this instanceof BeginDeparture begin
        ? changes.begin(begin)
        : changes.end(((EndDepartures) this).departures());
  }

  /**
   * Begins to remove a region, or declares a leaving one lost. A region without partitions is
   * removed at once. Controllers of the first release can't read this command.
   *
   * @param heir the new home of its rows, in tables that allow it
   * @param voters the regions that vote or can get a vote; one of them must remain
   */
  record BeginDeparture(Departure departure, Optional<Region> heir, List<Region> voters)
      implements DepartureCommand {
    public BeginDeparture {
      voters = List.copyOf(voters);
      if (!departure.isPending()) {
        throw new IllegalArgumentException("a departure can't begin at its end");
      }
    }
  }

  /**
   * Removes the departing regions, and gives their rows new homes. Refused only while the cut of a
   * failover is open, that is, while its heirs still undo the failed region's last writes.
   *
   * @param departures those for which all partitions were flushed; nothing changes unless exactly
   *     these are pending
   */
  record EndDepartures(List<Departure> departures) implements DepartureCommand {
    public EndDepartures {
      departures = List.copyOf(departures);
    }
  }
}

package dev.isochrone.region.directory;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.util.List;
import java.util.Optional;

/**
 * A change of the global directory. Commands are idempotent and may arrive late: each describes the
 * desired result and the state it is based on, so a repetition changes nothing.
 */
public sealed interface GlobalDirectoryCommand {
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

  /**
   * Creates a table.
   *
   * @param requestId id of the request, 1 to 64 characters. It prevents a late repetition from
   *     creating the table again after it was dropped
   * @param definition the definition; its id and versions are ignored and assigned by the directory
   */
  record CreateTable(String requestId, TableSpec definition) implements GlobalDirectoryCommand {
    public static final int REQUEST_CHARACTERS_MAX = 64;

    public CreateTable {
      if (requestId.isEmpty() || requestId.length() > REQUEST_CHARACTERS_MAX) {
        throw new IllegalArgumentException(
            "a request id must have 1 to " + REQUEST_CHARACTERS_MAX + " characters: " + requestId);
      }
    }
  }

  /**
   * Adds a declared column at the end.
   *
   * @param id id of the table, which distinguishes it from a later table with the same name
   */
  record AddColumn(TableName table, int id, Column column) implements GlobalDirectoryCommand {}

  /** Changes whether the rows follow their users. Refused if anything else differs. */
  record SetPlacement(TableName table, int id, TableSpec.Placement placement)
      implements GlobalDirectoryCommand {}

  /** Drops a table. Its id is never reused. */
  record DropTable(TableName table, int id) implements GlobalDirectoryCommand {}

  /** Creates a residency domain. Its regions can't be changed. */
  record CreateDomain(ResidencyDomain domain) implements GlobalDirectoryCommand {}

  /** Drops a residency domain. Refused while a table is bound to it. */
  record DropDomain(DomainName domain) implements GlobalDirectoryCommand {}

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

  /**
   * Begins to remove a region, or declares a leaving one lost. A region without partitions is
   * removed at once. Controllers of the first release can't read this command.
   *
   * @param heir the new home of its rows, in tables that allow it
   * @param voters the regions that vote or can get a vote; one of them must remain
   */
  record BeginDeparture(Departure departure, Optional<Region> heir, List<Region> voters)
      implements GlobalDirectoryCommand {
    public BeginDeparture {
      voters = List.copyOf(voters);
      if (!departure.isPending()) {
        throw new IllegalArgumentException("a departure can't begin at its end");
      }
    }
  }

  /**
   * Removes the departing regions, and gives their rows new homes. Never refused.
   *
   * @param departures those for which all partitions were flushed; nothing changes unless exactly
   *     these are pending
   */
  record EndDepartures(List<Departure> departures) implements GlobalDirectoryCommand {
    public EndDepartures {
      departures = List.copyOf(departures);
    }
  }

  /** A change of homes (docs/adr/0035). Controllers of the first release can't read it. */
  sealed interface HomeCommand extends GlobalDirectoryCommand {}

  /**
   * Gives the rows of a scope another home. Changes nothing if they have it.
   *
   * @param id id of the table
   */
  record MoveHome(
      HomeRequest request, TableName table, int id, ScopePath path, Region to, MoveReason reason)
      implements HomeCommand {}

  /**
   * Moves all rows of a region to heirs that don't wait for it, and marks it as failed over. While
   * it is marked, another request only moves what it has got since, such as new tables.
   *
   * @param heir the new home, in tables that allow it
   */
  record FailOver(HomeRequest request, Region region, Optional<Region> heir)
      implements HomeCommand {}

  /**
   * Removes the mark of a failed-over region, once the heirs have all that it wrote.
   *
   * @param version the home version of the failover; nothing changes if the mark has another one
   */
  record EndFailover(Region region, int version) implements HomeCommand {}

  /** Moves back what failovers took from a region, except what was moved on purpose since. */
  record FailBack(HomeRequest request, Region region) implements HomeCommand {}

  /** Changes the settings of region leases. Controllers of the first release can't read it. */
  record SetLeases(LeasePolicy.Settings settings) implements GlobalDirectoryCommand {}

  /** Notes that every node obeys this version of the lease policy, if it is the present one. */
  record EnforceLeases(int version) implements GlobalDirectoryCommand {}

  /** Changes users, roles or grants. Controllers of the first release can't read it. */
  record ChangeAccess(AccessChange change) implements GlobalDirectoryCommand {}

  /** A change of subjects. Controllers of the first release can't read it. */
  sealed interface SubjectCommand extends GlobalDirectoryCommand {}

  /** Adds a subject with its wrapped data key. */
  record CreateSubject(Subject subject) implements SubjectCommand {}

  /** Removes a subject's data key. */
  record EraseSubject(String name) implements SubjectCommand {}
}

package dev.isochrone.console;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.Whereabouts;
import dev.isochrone.zone.routing.RegionColumnDefaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The console's calls for a single row: its home and copies, and its former versions. */
final class RowCalls {
  private static final int VERSIONS_MAX = 50;

  /**
   * @param home empty in a multi-master table
   */
  record Location(Optional<Region> home, boolean hasMoved, int slot, List<Copy> copies) {}

  record Copy(Region region, int partition, List<NodeId> nodes, Outcome<Content> content) {}

  /**
   * The row in one region.
   *
   * @param age how far the copy may lag behind; empty if that is unknown
   * @param rows none if the row does not exist, several if it has siblings
   */
  record Content(Optional<Duration> age, Optional<Version> version, List<Document> rows) {}

  record History(List<Entry> versions, boolean hasOlder, HlcTimestamp completeFrom) {}

  /**
   * @param row empty for a deletion
   */
  record Entry(HlcTimestamp at, Optional<Region> region, Optional<Document> row) {}

  private RowCalls() {}

  static Location locate(Visit visit) throws RefusedException {
    TableSpec table = visit.spec();
    Key key = key(visit, table);
    Whereabouts place = visit.table().locate(new KeyForm.Typed(key));
    Function<Region, Outcome<ReadAnswer>> reads = read(visit, table, key, place);
    return new Location(
        Optional.of(place.home().region()).filter(any -> table.placement().locality().isHomed()),
        place.home().epoch() > 1,
        place.slot().number(),
        place.copies().stream()
            .map(copy ->
                new Copy(
                    copy.region(),
                    copy.partition(),
                    copy.replicas().stream().map(Endpoint::node).toList(),
                    reads
                        .apply(copy.region())
                        .map(read ->
                            new Content(
                                read.header().staleness(),
                                read.header().version(),
                                read.documents()))))
            .toList());
  }

  static History history(Visit visit) throws RefusedException, InterruptedException {
    TableSpec table = visit.spec();
    KeyForm key = new KeyForm.Typed(key(visit, table));
    visit.requireResident(table, visit.table().locate(key).home().region());
    Directory directory = visit.client().directory();
    VersionPage page = visit.table().history(key, Optional.empty(), VERSIONS_MAX);
    return new History(
        page.versions().stream()
            .map(entry ->
                new Entry(
                    entry.time(),
                    directory.regionName(entry.version().stamp().origin()),
                    entry.document()))
            .toList(),
        page.next().isPresent(),
        page.completeFrom());
  }

  /**
   * Reads the row's copy in each region. If the read is refused as a whole, every region shows that
   * refusal.
   */
  private static Function<Region, Outcome<ReadAnswer>> read(
      Visit visit, TableSpec table, Key key, Whereabouts place) {
    try {
      visit.requireResident(table, place.home().region());
      Map<Region, Outcome<ReadAnswer>> reads =
          visit.client().monitoring().readCopies(table.name(), key, place.copies());
      return region -> Objects.requireNonNull(reads.get(region));
    } catch (RefusedException e) {
      return region -> Outcome.refused(e.refusal());
    }
  }

  /**
   * The key that the user has typed, with an empty region column set to this node's region.
   * Otherwise each region would fill that column with its own name, and read another row.
   */
  private static Key key(Visit visit, TableSpec table) throws RefusedException {
    return RegionColumnDefaults.fill(
            visit.client().directory(),
            table.name(),
            new KeyForm.Text(visit.text("key")),
            visit.node().region())
        .in(table)
        .orThrow();
  }
}

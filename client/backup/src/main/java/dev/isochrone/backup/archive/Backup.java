package dev.isochrone.backup.archive;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.backup.Catalog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A backup as one version of its manifest describes it. The manifest is the file that lists what
 * the backup has. This record tells the <b>moments</b>, the points in time, to which tables can be
 * restored.
 *
 * <p>Normally a moment counts only if the backup has the rows of all homes up to it. If eu-west is
 * away from 10:00 on, the moments end at 10:00. The backup saves the later changes of the other
 * homes apart, in a <b>branch</b>. So the view {@link #without} eu-west also has later moments, at
 * which the rows of eu-west are still those of 10:00.
 *
 * <p>A failover takes moments away. If eu-west fails, the regions that take over its rows may have
 * only parts of its last transactions. So they undo its writes after a time at which they had all
 * transactions whole, such as 9:59:59. That undoing is a <b>{@link Cut}</b>. If it ends at
 * 10:00:30, the moments between the two times could show half of a transaction, and don't count.
 *
 * @param newest its last catalog: the saved copy of the cluster's directory, users and other
 *     settings
 * @param timeline the names and definitions of the tables at each moment
 * @param away the regions whose latest rows its moments may lack; see {@link #without}
 */
public record Backup(
    Archive archive, Manifest manifest, Catalog newest, Timeline timeline, Set<Region> away) {
  public Backup(Archive archive, Manifest manifest, Catalog newest) {
    this(archive, manifest, newest, new Timeline(manifest.history(), newest), Set.of());
  }

  public static Backup read(Archive archive) throws IOException {
    Manifest manifest = archive.manifest();
    return new Backup(archive, manifest, archive.readCatalog(manifest, HlcTimestamp.MAX));
  }

  /**
   * Returns a view that also has the moments at which only the latest rows of these regions are
   * missing. To that end, it adds to the tables each {@link Branch} that lacks only such regions.
   */
  public Backup without(Set<Region> regions) {
    Map<Integer, SavedTable> tables = new TreeMap<>(manifest.tables());
    for (Branch branch : manifest.branches()) {
      if (regions.containsAll(branch.without())) {
        tables.computeIfPresent(branch.tableId(), (id, table) -> branch.addTo(table));
      }
    }
    return new Backup(
        archive,
        manifest.with(tables, manifest.readAt(), manifest.lastId()),
        newest,
        timeline,
        regions);
  }

  /** The sets of regions that were away together, as branches and the cuts of failovers show. */
  public List<Set<Region>> outages() {
    return Stream.concat(
            manifest.branches().stream().map(Branch::without),
            newest.directory().overrides().versions().cuts().stream()
                .map(cut -> Set.of(cut.region())))
        .distinct()
        .toList();
  }

  /** The moments to which all its tables can be restored only {@link #without} some regions. */
  public RangeSet<HlcTimestamp> momentsOnlyWithout(Set<Region> regions) {
    RangeSet<HlcTimestamp> moments = without(regions).moments();
    moments.removeAll(moments());
    return moments;
  }

  /** The command-line option for a restore {@link #without} these regions. */
  public static String optionFor(Set<Region> regions) {
    return regions.stream()
        .map(region -> "--without-latest " + region)
        .collect(Collectors.joining(" "));
  }

  /** The moments to which all its tables can be restored. */
  public RangeSet<HlcTimestamp> moments() {
    return moments(manifest.tablesOfUsers());
  }

  /** The moments at which a table existed, and to which it can be restored. */
  public RangeSet<HlcTimestamp> moments(SavedTable table) {
    RangeSet<HlcTimestamp> moments = moments(List.of(table));
    moments.removeAll(timeline.lifeOf(table).complement());
    return moments;
  }

  /**
   * The moments at which each of these tables is restorable or does not exist. They reach from the
   * oldest moment that the backup keeps to the last one at which it read the cluster's catalog,
   * without the <b>holes</b> in which it lacks a table's rows or definition.
   *
   * <p>Each cut that may have touched the tables removes the moments from its time to its end,
   * unless its region is in {@code away}. While a cut is under way, it removes all later moments. A
   * cut whose time is not chosen yet removes none.
   */
  public RangeSet<HlcTimestamp> moments(List<SavedTable> tables) {
    RangeSet<HlcTimestamp> moments = TreeRangeSet.create();
    moments.add(Range.closedOpen(manifest.floor(), manifest.readAt().max(manifest.floor()).next()));
    tables.forEach(table -> moments.removeAll(timeline.holesOf(table)));
    for (Cut cut : newest.directory().overrides().versions().cuts()) {
      if (!away.contains(cut.region())
          && tables.stream().anyMatch(table -> mayHaveReverted(cut, table))) {
        HlcTimestamp end = cut.endedAt().orElse(HlcTimestamp.MAX);
        cut.at()
            .filter(end::isAfter)
            .ifPresent(at -> moments.remove(Range.closedOpen(at.next(), end)));
      }
    }
    return moments;
  }

  /**
   * Whether a cut may have undone writes to a table. Cuts undo only writes to transactional tables.
   * Such a table counts if the failed region was one of its homes: the region is a home now, or has
   * lost rows of the table to another home in that failover or later.
   *
   * <p>The table also counts if the newest directory can't tell, because it no longer has the table
   * or the region, or because the table has changed the regions that store it.
   */
  private boolean mayHaveReverted(Cut cut, SavedTable saved) {
    Directory directory = newest.directory();
    Optional<TableSpec> table = directory.table(saved.spec().id()).filter(it -> !it.isRelocated());
    return saved.spec().attributes().isTransactional()
        && (table.isEmpty()
            || directory.region(cut.region()).isEmpty()
            || TableHomes.of(directory, table.get()).stream()
                .anyMatch(
                    home -> home.region().equals(cut.region()) || cut.hasTaken(home.former())));
  }

  /**
   * Gives up the moments that are more than {@code kept} before the newest restorable moment, and
   * deletes their files. The age counts from that moment, not from now.
   *
   * @return the number of deleted files
   */
  public int prune(Duration kept) throws IOException {
    long newestMillis = Manifest.newestOf(moments()).orElse(HlcTimestamp.MIN).millis();
    return archive.prune(HlcTimestamp.of(Math.max(0, newestMillis - kept.toMillis()), 0));
  }

  /** Lists moments for people. Each printed time is one of them. */
  public static String describe(RangeSet<HlcTimestamp> moments) {
    List<String> spans =
        spans(moments).stream()
            .map(span -> span.lowerEndpoint() + " to " + span.upperEndpoint())
            .toList();
    return spans.isEmpty() ? "none" : String.join(", ", spans);
  }

  /**
   * Rounds ranges of moments to whole milliseconds. A millisecond is included if its last hybrid
   * timestamp is among the moments.
   */
  public static List<Range<Instant>> spans(RangeSet<HlcTimestamp> moments) {
    return moments.asRanges().stream()
        .filter(span -> span.upperEndpoint().millis() > span.lowerEndpoint().millis())
        .map(span ->
            Range.closed(
                Instant.ofEpochMilli(span.lowerEndpoint().millis()),
                Instant.ofEpochMilli(span.upperEndpoint().millis() - 1)))
        .toList();
  }
}

package dev.isochrone.sql.dml;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The regions that a statement needs, why, and how many round trips they take at most. {@code
 * EXPLAIN} prints them, and {@link OnlyHome} decides by them whether to forward a statement.
 *
 * <p>They follow from the plan and the directory, and no row is read for them. So {@link ReadNeeds}
 * and {@link WriteNeeds} imitate the requests that readers and writers make, and must change when
 * those do.
 *
 * @param here the region in which the statement runs
 * @param hasShortCommits whether the cluster's format level allows the commits with fewer round
 *     trips
 */
public record RegionNeeds(Region here, List<Need> all, boolean hasShortCommits) {
  /** Stands for a number of rows or keys that only a run can tell. */
  static final int MANY = 1 << 16;

  /** How often a need arises. */
  public enum Per {
    STATEMENT,
    BATCH,
    ROW,
    SEQUENCE_BLOCK
  }

  /**
   * One step of a statement.
   *
   * @param reason such as "foreign key lines_product_fkey"
   * @param regions those that it may ask
   * @param roundTrips if it asks another region
   * @param committedKeys how many keys it adds to the commit
   */
  public record Need(
      String reason, Set<Region> regions, int roundTrips, Per per, int committedKeys) {}

  /**
   * The needs of a query or write. A parameter may be null if its value is unknown.
   *
   * @param areRowsHere whether to assume that the rows and parents which it names are in the
   *     <b>near</b> home, the one that belongs to the region in which it runs. With homes by row,
   *     only a read can tell
   */
  public static RegionNeeds of(Command command, Execution run, boolean areRowsHere) {
    return at(run.context().store().region(), command, run, areRowsHere);
  }

  /** Like {@code of}, but as if the statement ran in the region {@code here}. */
  static RegionNeeds at(Region here, Command command, Execution run, boolean areRowsHere) {
    List<Need> all = new ArrayList<>();
    List<Command> parts = command instanceof WritesInWith with ? with.parts() : List.of(command);
    ExpectedHomes near = new ExpectedHomes(run, here, /* areRowsHere= */ true);
    // Rows from all homes lead to parents and children in all homes.
    boolean scansAllHomes =
        parts.stream()
            .flatMap(part -> WritesInWith.scansOf(part).all().stream())
            .anyMatch(scan -> scan.readsAllRowHomes() && near.of(scan).size() > 1);
    ExpectedHomes homes = new ExpectedHomes(run, here, areRowsHere && !scansAllHomes);
    ReadNeeds reads = new ReadNeeds(homes, all);
    for (Command part : parts) {
      if (part instanceof PlannedWrite write) {
        new WriteNeeds(homes, reads, all).add(write);
      } else {
        reads.addPlan(((PlannedQuery) part).node());
      }
    }
    return new RegionNeeds(here, List.copyOf(all), homes.store().isOn(FormatFeature.SHORT_COMMITS));
  }

  public SortedSet<Region> regions() {
    return all.stream()
        .flatMap(need -> need.regions().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The other regions that it needs, by the reasons. Empty if the statement is local. */
  public SetMultimap<String, Region> reasons() {
    SetMultimap<String, Region> reasons = LinkedHashMultimap.create();
    all.forEach(need -> reasons.putAll(need.reason(), others(need)));
    return reasons;
  }

  public int roundTrips(Per per) {
    return all.stream()
        .filter(need -> need.per() == per && !others(need).isEmpty())
        .mapToInt(Need::roundTrips)
        .sum();
  }

  /**
   * The round trips of a commit of only this statement. The <b>primary</b> is the partition that
   * decides a commit. In a commit over regions, a partition in another region, the <b>deputy</b>,
   * must have that decision too.
   *
   * <pre>
   *   one key                        1  write
   *   one other region               4  prepare and decide, each at the primary and then at the rest
   *   this region and one other      2  prepare, deputy
   *   this region and two others     3  also decide in the third
   *   this region and more           4  also the standbys of a region that was only searched
   *   a region that was only read    +1 ask whether its standbys have those rows
   *   several regions, not this one  +2 prepare and commit at the primary
   * </pre>
   */
  public int commitRoundTrips() {
    List<Need> committed = all.stream().filter(need -> need.committedKeys() > 0).toList();
    Set<Region> onlyRead = new TreeSet<>();
    all.stream()
        .filter(need -> need.per() != Per.SEQUENCE_BLOCK)
        .forEach(need -> onlyRead.addAll(others(need)));
    committed.forEach(need -> onlyRead.removeAll(need.regions()));
    return roundTripsOf(committed) + (committed.isEmpty() || onlyRead.isEmpty() ? 0 : 1);
  }

  /**
   * The table of {@code commitRoundTrips}, without its line for regions that were only read.
   *
   * <p>The table shows short commits. Without them, a commit in this region and others takes 4
   * round trips, or 3 if the others get only one key. A need is <b>far</b> if it may ask another
   * region, and the commit is also here if any committed need is not far.
   */
  private int roundTripsOf(List<Need> committed) {
    List<Need> far = committed.stream().filter(need -> !others(need).isEmpty()).toList();
    if (far.isEmpty()) {
      return 0;
    }
    boolean isOneKey =
        far.size() == 1 && far.get(0).committedKeys() == 1 && far.get(0).per() == Per.STATEMENT;
    int regions =
        (int) far.stream().flatMap(need -> others(need).stream()).distinct().limit(3).count();
    boolean isAlsoHere = far.size() < committed.size();
    if (isOneKey) {
      return isAlsoHere ? (hasShortCommits ? 2 : 3) : 1;
    } else if (!isAlsoHere && regions == 1) {
      return 4;
    }
    return (hasShortCommits ? 1 + regions : 4) + (isAlsoHere ? 0 : 2);
  }

  private Set<Region> others(Need need) {
    return Sets.difference(need.regions(), Set.of(here));
  }
}

package dev.isochrone.region.directory;

import static dev.isochrone.region.directory.Overlaps.Activity.DEPARTURE;
import static dev.isochrone.region.directory.Overlaps.Activity.FAILOVER;
import static dev.isochrone.region.directory.Overlaps.Activity.FENCING;
import static dev.isochrone.region.directory.Overlaps.Activity.JOIN;
import static dev.isochrone.region.directory.Overlaps.Activity.RELOCATION;
import static dev.isochrone.region.directory.Overlaps.Activity.REPLICA_MOVE;
import static dev.isochrone.region.directory.Overlaps.Activity.SPLIT_OR_MERGE;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The table of which operation of a cluster may begin while which other one is under way. For
 * example, no home may move while a region joins. An {@code Operation} is what wants to begin, and
 * an {@code Activity} is what is under way. A test compares the table with the one in the manual.
 * Pure.
 *
 * <p>The directories consult the table while they apply a command, so two concurrent requests can't
 * both pass. Older controllers and old logs must give the same results: a new refusal needs a
 * format level.
 */
public final class Overlaps {
  /** What begins. Each operation names the activities that refuse it, and why. */
  public enum Operation {
    SPLIT("a split", Map.of(SPLIT_OR_MERGE, ONE_TRANSFER, REPLICA_MOVE, SAME_NODES)),
    MERGE("a merge", Map.of(SPLIT_OR_MERGE, ONE_TRANSFER, REPLICA_MOVE, SAME_NODES)),
    REPLACE("a drain or replacement of a node", Map.of()),
    MOVE("a move of homes", AGAINST_NEW_HOMES),
    FAIL_OVER("a failover", Map.of(DEPARTURE, FIXED_HEIRS)),
    END_FAILOVER("the end of a failover", Map.of(DEPARTURE, FIXED_HEIRS)),
    FAIL_BACK("a failback", AGAINST_NEW_HOMES),
    ADD(
        "the addition of a region with data",
        Map.of(JOIN, FIXED_COPIES, DEPARTURE, FIXED_HEIRS, RELOCATION, FIXED_HOLDERS)),
    REMOVE("the removal of a region with rows, also a lost one", Map.of(JOIN, FIXED_COPIES)),
    CREATE("the creation of a table, domain or witness", Map.of(DEPARTURE, FIXED_HEIRS)),
    LOAD(
        "a load or truncation",
        Map.of(DEPARTURE, FIXED_HEIRS, FAILOVER, LATE_WRITES, RELOCATION, FIXED_HOLDERS)),
    DROP("a drop that keeps the table, or an undrop", Map.of(RELOCATION, FIXED_HOLDERS)),
    RELOCATE("a relocation", AGAINST_NEW_HOMES),
    LEASES("a change of leases", Map.of(FENCING, FIXED_LEASE)),
    KEYS("a change of keys", Map.of()),
    ACCEPT_LOSS("the acceptance of a loss", Map.of()),
    FINALIZE("the end of an upgrade", Map.of());

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<Activity, String> reasons;

    Operation(String label, Map<Activity, String> reasons) {
      this.label = label;
      this.reasons = reasons;
    }

    public String label() {
      return label;
    }

    /** Why the operation can't begin during the activity; empty if it can. */
    public Optional<String> reasonAgainst(Activity activity) {
      return Optional.ofNullable(reasons.get(activity));
    }

    /** Refuses the operation if the table does not allow it during this activity of a region. */
    public Optional<Refusal> check(Activity activity, Region region) {
      return check(activity, "region " + region);
    }

    private Optional<Refusal> check(Activity activity, String subject) {
      return reasonAgainst(activity)
          .map(reason ->
              Refusal.of(
                  RefusalCode.REGION_BUSY,
                  "%s %s, so %s has to wait: %s. %s"
                      .formatted(subject, activity.state, label, reason, activity.next)));
    }

    /** Checks the operation against the joins and departures that are under way. */
    public Optional<Refusal> check(GlobalDirectoryState state) {
      return Stream.concat(
              state.departures().pending().stream().map(each -> check(DEPARTURE, each.region())),
              state.joiningRegion().stream().map(each -> check(JOIN, each.spec().region())))
          .flatMap(Optional::stream)
          .findFirst();
    }

    /** Checks the operation against a relocation of any table. */
    public Optional<Refusal> checkRelocation(GlobalDirectoryState state) {
      return state.openRelocation().flatMap(open -> check(RELOCATION, "the cluster"));
    }

    /** Checks the operation against a relocation in which this table takes part. */
    public Optional<Refusal> checkRelocation(GlobalDirectoryState state, TableSpec table) {
      return checkRelocation(state)
          .filter(any -> state.relocation().orElseThrow().shared().covers(table.id()));
    }

    /**
     * Checks the operation against the moves, splits and merges that are under way in a region. A
     * split or merge shows as a move that changes no nodes.
     */
    public Optional<Refusal> check(RegionDirectoryState state) {
      Region region = state.binding().orElseThrow().region();
      return state.moves().values().stream()
          .map(move -> move.hosts().equals(move.to()) ? SPLIT_OR_MERGE : REPLICA_MOVE)
          .flatMap(activity -> check(activity, region).stream())
          .findFirst();
    }
  }

  /**
   * What is under way in a region. The other operations are a single change of a directory, so
   * nothing can overlap them.
   */
  public enum Activity {
    SPLIT_OR_MERGE("splits or merges a partition", AWAIT_NODES),
    REPLICA_MOVE("moves replicas", AWAIT_NODES),
    JOIN("is joining", "Start its nodes, or remove it, and try again"),
    DEPARTURE(
        "is being removed", "Try again afterwards; 'isochrone status' says what that waits for"),
    FENCING("is about to be failed over", "Try again when its lease has run out"),
    /** Counts only for rows that the region has, had or shall get. */
    FAILOVER(
        "is failed over",
        "Start it again and wait until its failover has ended, or remove it with 'isochrone region"
            + " forget --lost'"),
    RELOCATION("relocates rows", "Try again when 'isochrone relocation status' shows the end");

    private final String state;
    private final String next;

    Activity(String state, String next) {
      this.state = state;
      this.next = next;
    }

    /** Completes a sentence whose subject is the region. */
    public String state() {
      return state;
    }
  }

  private static final String ONE_TRANSFER = "the nodes of a region follow one of them at a time";
  private static final String SAME_NODES = "both partitions must stay on the same nodes";
  private static final String FIXED_COPIES =
      "the copies of a joining region are planned for the present regions and homes";
  private static final String FIXED_HEIRS =
      "the heirs of a departing region are chosen for the present tables, regions and homes";
  private static final String FIXED_HOLDERS =
      "a relocation is planned for the present regions, tables and homes";
  private static final String LATE_WRITES = "a failed-over region may have writes that others lack";
  private static final String FIXED_LEASE = "the wait is measured by the present lease";
  private static final String AWAIT_NODES = "Try again when 'isochrone node list' shows the end";

  private static final Map<Activity, String> AGAINST_NEW_HOMES =
      Map.of(
          JOIN,
          FIXED_COPIES,
          DEPARTURE,
          FIXED_HEIRS,
          FAILOVER,
          LATE_WRITES,
          RELOCATION,
          FIXED_HOLDERS);

  private Overlaps() {}
}

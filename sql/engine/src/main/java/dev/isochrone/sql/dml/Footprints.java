package dev.isochrone.sql.dml;

import com.google.common.base.Joiner;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds the tables and regions that a statement uses. It reads no rows. */
public final class Footprints {
  private Footprints() {}

  /**
   * Whether a command that has just run can be asked for its footprint.
   *
   * @param hasUsedStore whether the run has used its transaction, which asking must not begin
   */
  public static boolean canAsk(Command command, boolean hasUsedStore) {
    boolean hasNoTable = command instanceof PlannedQuery query && query.scans().all().isEmpty();
    return hasNoTable || (hasUsedStore && !(command instanceof Explain));
  }

  public static Footprint of(Command command, Execution run) {
    Set<Integer> read = new HashSet<>();
    Set<Integer> written = new HashSet<>();
    for (Command part : command instanceof WritesInWith with ? with.parts() : List.of(command)) {
      WritesInWith.scansOf(part).all().forEach(scan -> read.add(scan.table().oid()));
      if (part instanceof PlannedWrite write) {
        written.add(write.target().table().oid());
      }
    }
    read.removeAll(written);
    return new Footprint(Set.copyOf(read), Set.copyOf(written), reasons(command, run));
  }

  private static List<String> reasons(Command command, Execution run) {
    try {
      return RegionNeeds.of(command, run, /* areRowsHere= */ true)
          .reasons()
          .asMap()
          .entrySet()
          .stream()
          .map(
              each ->
                  "needs %s for %s"
                      .formatted(
                          Joiner.on(", ").join(new TreeSet<>(each.getValue())), each.getKey()))
          .toList();
    } catch (RuntimeException e) {
      // This evaluates expressions that the run may have skipped, and must not fail the statement.
      return List.of("unknown, because its EXPLAIN fails");
    }
  }
}

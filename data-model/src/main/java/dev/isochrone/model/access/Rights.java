package dev.isochrone.model.access;

import dev.isochrone.model.Region;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What one caller may do. Grants only add rights; nothing denies. Immutable. */
public final class Rights {
  private final List<Right> granted;
  private final Optional<Region> callerRegion;

  /** The granted rights that hold in the caller's region. */
  private final List<Right> rights;

  Rights(List<Right> granted, Optional<Region> callerRegion) {
    this.granted = granted;
    this.callerRegion = callerRegion;
    this.rights = granted.stream().filter(right -> right.acceptsCaller(callerRegion)).toList();
  }

  /**
   * Whether the caller may do this to all of the target. Several grants can add up: one for the
   * rows with the home eu-west and one for us-east permit a request with both homes.
   */
  public boolean permits(Action action, Target target) {
    boolean hasAny = false;
    for (Right right : rights) {
      if (right.includes(action) && right.coversTable(target)) {
        if (right.coversAllHomes()) {
          return true;
        }
        hasAny = true;
      }
    }
    // Without a grant for the table, a privilege of SQL can still permit reads, writes and DDL. The
    // target is then VOUCHED.
    if (!hasAny) {
      return target.status() == Target.Status.VOUCHED
          && (action == Action.SCHEMA || BuiltInRole.WRITER.includes(action));
    }
    Set<Region> homes = target.homes().get();
    for (Region home : homes) {
      if (!permitsAt(action, target, home)) {
        return false;
      }
    }
    // Unknown homes are an empty set, which no grant with a limit on homes covers.
    return !homes.isEmpty();
  }

  /** Whether the caller may do this to at least a part of the target. */
  public boolean permitsPartly(Action action, Target target) {
    return permits(action, target)
        || target.homes().get().stream().anyMatch(home -> permitsAt(action, target, home));
  }

  /**
   * Whether the caller may know if the target's table exists, and see its definition. Any action on
   * the table except {@code AUDIT} is enough, and so is a privilege of SQL.
   */
  public boolean maySee(Target target) {
    return target.status() == Target.Status.VOUCHED
        || rights.stream()
            .filter(right -> right.coversTable(target))
            .anyMatch(right ->
                Arrays.stream(Action.values())
                    .anyMatch(action -> action != Action.AUDIT && right.includes(action)));
  }

  /** The conditions, such as {@code home in eu}, because of which this action is not permitted. */
  public Stream<String> unmetConditions(Action action, Target target) {
    Set<Region> homes = target.homes().get();
    return granted.stream()
        .flatMap(right -> right.unmetCondition(action, target, homes, callerRegion).stream());
  }

  /**
   * Whether a right permits the action on the rows with this home. It is called for every request
   * under a condition on homes, so it creates no stream.
   */
  private boolean permitsAt(Action action, Target target, Region home) {
    for (Right right : rights) {
      if (right.includes(action) && right.coversTable(target) && right.coversHome(home)) {
        return true;
      }
    }
    return false;
  }
}

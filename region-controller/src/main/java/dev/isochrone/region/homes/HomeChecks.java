package dev.isochrone.region.homes;

import com.google.errorprone.annotations.FormatMethod;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Overlaps.Activity;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.wire.failover.Standbys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The checks before a move, failover or failback. Each returns the refusal, or empty if the change
 * may go ahead. Pure functions.
 *
 * <p>A <b>scope</b> is a set of rows that move together: a partition key, the rows with one value,
 * or all rows of a region. {@code operation.check(activity, region)} gives the refusal if that
 * activity stands in the operation's way.
 *
 * @param directory that of the state
 */
record HomeChecks(GlobalDirectoryState state, Directory directory) {

  Optional<Refusal> checkFormatLevel() {
    return FormatFeature.HOME_MOVES.isOn(state.formatLevel())
        ? Optional.empty()
        : refuse(
            RefusalCode.NOT_SUPPORTED,
            "no home can move while servers may go back to 0.1.0; upgrade all of them, then run 'isochrone upgrade finalize'");
  }

  /**
   * Refuses a request that is older than the last move of one of these scopes, so that a late
   * repetition never undoes a newer move. The request names the home version that its caller has
   * seen, and a scope's epoch is the home version of its last move. An epoch below {@code
   * HomeVersions.FIRST} stands for no move.
   */
  static Optional<Refusal> checkUnmoved(HomeRequest request, List<MovedScope> scopes) {
    return scopes.stream()
        .filter(each -> each.epoch() >= HomeVersions.FIRST && each.epoch() > request.homeVersion())
        .findFirst()
        .flatMap(moved ->
            refuse(
                RefusalCode.CONDITION_FAILED,
                "rows of %s moved to %s at home version %d, and the request is based on version %d; see 'isochrone home list', and decide again",
                moved.table(),
                moved.home(),
                moved.epoch(),
                request.homeVersion()));
  }

  /** Refuses a region that can't take any rows. */
  Optional<Refusal> checkTarget(Operation operation, Region region) {
    return checkHoldsData(region)
        .or(() ->
            state.homes().isFailedOver(region)
                ? operation.check(Activity.FAILOVER, region)
                : Optional.empty());
  }

  /**
   * Checks an orderly move, whose new home waits for the last writes of all former homes. The new
   * home must be in the rows' residency domain, which is that of their present home, and keep its
   * copies in the same regions as the present home.
   *
   * <p>No region whose last writes the new home would need may be failed over. That is the present
   * home, and any former home that is "forced": its open failover happened when it lost the rows,
   * or later. A former home that was failed over before it lost the rows does not count.
   */
  Optional<Refusal> checkMove(Operation operation, TableSpec table, MovedScope present, Region to) {
    Optional<Refusal> refusal =
        checkTarget(operation, to).or(() -> operation.checkRelocation(state, table));
    if (refusal.isPresent()) {
      return refusal;
    } else if (!directory.mayHold(table, present.home(), to)) {
      DomainName domain = directory.domain(table, present.home()).orElseThrow().name();
      return refuse(
          RefusalCode.NOT_RESIDENT,
          "%s bound to the residency domain %s, and %s is outside it; choose one of %s%s",
          table.placement().isResidentByHome()
              ? "these rows of " + table.label() + " are"
              : table.label() + " is",
          domain,
          to,
          regions(region -> directory.mayHold(table, present.home(), region)),
          directory.mayHold(table, to) ? ", or add --leave-domain" : "");
    } else if (state.homes().isFailedOver(present.home())) {
      return operation.check(Activity.FAILOVER, present.home());
    }
    for (Map.Entry<Region, Integer> former : present.former().entrySet()) {
      if (state.homes().versions().isForced(former.getKey(), former.getValue())) {
        return operation.check(Activity.FAILOVER, former.getKey());
      }
    }
    return copies(table, present.home()).equals(copies(table, to))
        ? Optional.empty()
        : refuse(
            RefusalCode.NOT_SUPPORTED,
            "%s keeps the rows of %s in %s, but those of %s in %s. Rows move only between homes whose copies are in the same regions; choose another home, or add --copy-rows",
            table.name(),
            present.home(),
            copies(table, present.home()),
            to,
            copies(table, to));
  }

  /** Refuses a further moved key or value once the directory has its maximum of them. */
  Optional<Refusal> checkLimit(TableSpec table, ScopeId scope) {
    boolean isAddition =
        scope.kind() != ScopeId.Kind.REGION
            && !state.homes().of(table.name()).containsKey(scope.token());
    return isAddition && state.homes().countKeysAndValues() >= DirectoryLimits.of(state).scopes()
        ? refuse(
            RefusalCode.TOO_LARGE,
            "a cluster has at most %d moved keys and values, and only dropping their table frees them; move all rows of a region instead",
            DirectoryLimits.of(state).scopes())
        : Optional.empty();
  }

  Optional<Refusal> checkFailover(Region region, Optional<Region> heir) {
    Optional<Refusal> refusal = checkHoldsData(region).or(() -> Operation.FAIL_OVER.check(state));
    List<Region> others =
        regions(other -> !other.equals(region) && !state.homes().isFailedOver(other));
    if (refusal.isPresent()) {
      return refusal;
    } else if (others.isEmpty()) {
      return refuse(
          RefusalCode.INVALID_REQUEST,
          "no other region can take the rows of %s; start its nodes again",
          region);
    }
    return heir.filter(chosen -> !others.contains(chosen))
        .flatMap(chosen ->
            refuse(
                RefusalCode.INVALID_REQUEST,
                "%s can't take the rows of %s; choose one of %s",
                chosen,
                region,
                others));
  }

  /**
   * Refuses an heir that any former home of the rows has <b>barred</b>: DDL went on while the heir
   * was away, so it may lack what that DDL wrote.
   *
   * @param inherited the rows as the failover would leave them, so {@code home()} is their heir
   */
  Optional<Refusal> checkNotBarred(Region failed, List<MovedScope> inherited) {
    for (MovedScope rows : inherited) {
      for (Region former : rows.former().keySet()) {
        if (state.homes().versions().standbysOf(former).barred().contains(rows.home())) {
          return refuse(
              RefusalCode.INVALID_REQUEST,
              "%s can't take the rows of %s from %s: tables were changed while it was away, and it may lack their rows or index entries. Let it catch up with %s, or choose another heir. To accept that loss, add --keep-all",
              rows.home(),
              rows.table(),
              failed,
              former);
        }
      }
    }
    return Optional.empty();
  }

  Optional<Region> findHeir(TableSpec table, Region region, Optional<Region> preferred) {
    return new Standbys(directory).heir(table, region, preferred);
  }

  private Optional<Refusal> checkHoldsData(Region region) {
    if (!state.unplacedRegions().isEmpty()) {
      return refuse(
          RefusalCode.REGION_BUSY,
          "the partitions of %s are not placed yet; start their nodes",
          state.unplacedRegions());
    }
    return directory.region(region).isPresent()
        ? Optional.empty()
        : refuse(
            RefusalCode.INVALID_REQUEST,
            "%s is no region that holds data; choose one of %s",
            region,
            directory.regions().keySet());
  }

  private List<Region> copies(TableSpec table, Region home) {
    return regions(region -> directory.holds(table, home, region));
  }

  private List<Region> regions(Predicate<Region> filter) {
    return directory.regions().keySet().stream().filter(filter).toList();
  }

  @FormatMethod
  private static Optional<Refusal> refuse(RefusalCode code, String why, Object... arguments) {
    return Optional.of(Refusal.of(code, String.format(Locale.ROOT, why, arguments)));
  }
}

package dev.isochrone.region.load;

import static java.util.stream.Collectors.groupingBy;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides.MovedHome;
import dev.isochrone.region.load.Majorities.Majority;
import dev.isochrone.wire.traffic.Candidates;
import dev.isochrone.wire.traffic.Candidates.Verdict;
import dev.isochrone.wire.traffic.NodeWriters.Rows;
import dev.isochrone.wire.traffic.NodeWriters.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides which rows move to the region that writes them. For example, if most writes of a
 * customer's rows in eu-west come from us-east for a whole period, the rows move there. The period
 * is a setting of the table. Not thread-safe.
 *
 * <p>In each <b>round</b>, the leading controller gets the nodes' samples of writes through {@link
 * WriterRounds}, and calls {@code decide}. {@link Majorities} counts the writes of each table. Rows
 * with a majority elsewhere are <b>candidates</b>, and each gets a verdict that operators can list.
 * A candidate moves if its majority has lasted for the table's period, it has enough writes, the
 * cool-down after its last move has ended, the directory would accept the move, and the table's
 * last move is long enough ago. Of these candidates, each round moves the busiest.
 *
 * <p>Two fields know when rows last moved: {@code ages} for the moves that the directory records,
 * and {@code tenants} for the moves of tenants, which it does not record. The caller passes every
 * home version that it sees to {@link #observe}, also while it does not lead.
 */
public final class FollowPolicy {
  /** Why nothing moves after a restart. */
  public static final String STARTING = "the count of writes has just begun";

  /** The rows that are counted at a time, in all tables together. */
  static final int TALLIES_MAX = 50_000;

  /** The candidates that a decision lists for a table. */
  static final int CANDIDATES_MAX = 100;

  /** Trying a move copies the directory, so a decision tries only a few new ones. */
  private static final int CHECKS_MAX = 20;

  private final HomeAges ages = new HomeAges();
  private final TenantPauses tenants = new TenantPauses();
  private final SortedMap<Integer, Majorities> byTable = new TreeMap<>();

  /** The home version at the last count. Rows with a later epoch have moved since. */
  private int homeVersion;

  /** The moves that were tried with the directory of {@link #checkedVersion}. */
  private final Map<Map.Entry<Rows, Region>, Optional<Refusal>> checked = new HashMap<>();

  private long checkedVersion;
  private int checksLeft;

  /** Rows that shall get another home. */
  public record Move(TableSpec table, Rows rows, Region to) {}

  /**
   * The result of a round.
   *
   * @param move at most one, because each move pauses all writes for a moment
   */
  public record Decision(Optional<Move> move, Candidates candidates) {
    static Decision paused(String reason) {
      return new Decision(Optional.empty(), Candidates.paused(reason));
    }
  }

  private record Judgement(Verdict verdict, String reason) {}

  /**
   * The tables whose writers are counted: those whose rows may follow their users, unless a load or
   * staged commit is under way.
   */
  private static List<TableSpec> tables(Directory directory) {
    return directory.tables().values().stream()
        .filter(table -> table.placement().followUsers().isObserved())
        .filter(table -> table.load().open().isEmpty())
        .toList();
  }

  /**
   * Why nothing may move now; empty if rows may. During a failover or a removal, the writes don't
   * show where the users are.
   */
  public static Optional<String> findObstacle(Directory directory) {
    return directory.overrides().versions().failovers().keySet().stream()
        .findFirst()
        .map(region -> "region " + region + " is failed over")
        .or(() ->
            directory.departures().stream()
                .filter(Departure::isPending)
                .findFirst()
                .map(departure -> "region " + departure.region() + " is being removed"));
  }

  /** Notes when a home version first appears; cool-downs begin then. */
  public void observe(int version, long nanos) {
    ages.observe(version, nanos);
  }

  /** Forgets all writes: every majority must last a whole period again. */
  void restart() {
    byTable.clear();
  }

  /** Begins the pauses after a move. */
  public void onProposed(Move move, long nanos) {
    if (move.rows().isTenant()) {
      tenants.onMoved(move, nanos);
    }
    // The rows must keep their majority for another period in any case, so a move that fails is not
    // proposed again at once.
    postpone(move);
  }

  /** Lets rows wait for another period. */
  void postpone(Move move) {
    Optional.ofNullable(byTable.get(move.table().id()))
        .ifPresent(majorities -> majorities.restart(move.rows()));
  }

  /**
   * Takes the writes that all nodes have reported since the last round.
   *
   * @param check why the directory would refuse a move; empty if it would not
   */
  Decision decide(
      Directory directory,
      List<Writes> writes,
      long nanos,
      Function<Move, Optional<Refusal>> check) {
    observe(directory.overrides().versions().current(), nanos);
    Optional<String> obstacle = findObstacle(directory);
    if (obstacle.isPresent()) {
      restart();
      return Decision.paused(obstacle.get());
    }
    count(directory, writes, nanos);
    if (directory.version() != checkedVersion || checked.size() > TALLIES_MAX) {
      checked.clear();
      checkedVersion = directory.version();
    }
    checksLeft = CHECKS_MAX;
    Optional<Move> next = Optional.empty();
    long nextWrites = 0;
    List<Candidates.Candidate> candidates = new ArrayList<>();
    for (TableSpec table : tables(directory)) {
      List<Candidates.Candidate> ofTable = new ArrayList<>();
      Optional<Duration> untilNextMove = untilNextMove(directory, table, nanos);
      for (Majority majority : busiestFirst(table)) {
        Judgement judgement =
            findReasonToWait(table.placement().followUsers(), majority, nanos)
                .orElseGet(() -> judge(table, majority, untilNextMove, check));
        if (judgement.verdict() == Verdict.MOVES && majority.observed() > nextWrites) {
          next = Optional.of(new Move(table, majority.rows(), majority.region()));
          nextWrites = majority.observed();
        }
        ofTable.add(candidate(table, majority, judgement));
      }
      ofTable.sort(Comparator.comparing(Candidates.Candidate::verdict));
      candidates.addAll(ofTable.subList(0, Math.min(CANDIDATES_MAX, ofTable.size())));
    }
    return new Decision(next, new Candidates(candidates, Optional.empty()));
  }

  /**
   * Adds a round's writes to the counts of each table. A table begins anew if its counts don't fit
   * its settings any more. Its counts also learn which rows have moved since the last round.
   */
  private void count(Directory directory, List<Writes> writes, long nanos) {
    List<TableSpec> tables = tables(directory);
    Map<Integer, List<Writes>> written =
        writes.stream().collect(groupingBy(each -> each.rows().tableId()));
    Map<Integer, Majorities> before = new HashMap<>(byTable);
    byTable.clear();
    for (TableSpec table : tables) {
      FollowUsers settings = table.placement().followUsers();
      Majorities majorities = before.get(table.id());
      if (majorities == null || !majorities.fits(settings)) {
        majorities = new Majorities(settings, nanos);
      }
      Set<Bytes> moved =
          movedHomes(directory, table).entrySet().stream()
              .filter(home -> home.getValue().epoch() > homeVersion)
              .map(Map.Entry::getKey)
              .collect(Collectors.toSet());
      if (!moved.isEmpty()) {
        majorities.onMoved(moved);
      }
      majorities.add(
          written.getOrDefault(table.id(), List.of()), nanos, TALLIES_MAX / tables.size());
      byTable.put(table.id(), majorities);
    }
    // Moves have the home versions from FIRST on. A lower epoch does not stand for a move.
    homeVersion = Math.max(HomeVersions.FIRST - 1, directory.overrides().versions().current());
  }

  private List<Majority> busiestFirst(TableSpec table) {
    return Optional.ofNullable(byTable.get(table.id())).stream()
        .flatMap(majorities -> majorities.list().stream())
        .sorted(Comparator.comparingLong(majority -> -majority.observed()))
        .toList();
  }

  /**
   * How long the table's next move must wait, by its limit of moves per hour; empty if it need not.
   * An operator's move counts as the last one, too.
   */
  private Optional<Duration> untilNextMove(Directory directory, TableSpec table, long nanos) {
    int last =
        movedHomes(directory, table).values().stream().mapToInt(MovedHome::epoch).max().orElse(0);
    int perHour = table.placement().followUsers().movesPerHourMax();
    return ages.untilOlder(last, Duration.ofHours(1).dividedBy(perHour), nanos)
        .or(() -> tenants.ofTable(table, nanos));
  }

  /**
   * Why these rows must wait, whatever the directory says; empty if they need not. A period is
   * counted in quarters, and {@code isCurrent} tells whether the majority also holds in the quarter
   * that has not ended yet. The cool-down applies to the rows' last move, whose home version is
   * their epoch.
   */
  private Optional<Judgement> findReasonToWait(
      FollowUsers settings, Majority majority, long nanos) {
    Duration left = settings.period().minus(majority.lasted());
    if (left.compareTo(Duration.ZERO) > 0) {
      return Optional.of(waits("the majority must last " + seconds(left) + " longer"));
    } else if (majority.observed() < settings.writesMin()) {
      return Optional.of(waits("fewer than " + settings.writesMin() + " writes"));
    } else if (!majority.isCurrent()) {
      return Optional.of(waits("the latest writes have no such majority"));
    }
    return ages.untilOlder(majority.rows().epoch(), settings.coolDown(), nanos)
        .or(() -> tenants.ofTenant(majority.rows(), nanos))
        .map(coolDown -> waits("the cool-down after their last move ends in " + seconds(coolDown)));
  }

  /**
   * Judges rows that have no reason of their own to wait. It asks the directory whether it would
   * accept the move, and remembers the answer. Candidates come busiest first within each table, so
   * those use up the round's checks.
   */
  private Judgement judge(
      TableSpec table,
      Majority majority,
      Optional<Duration> untilNextMove,
      Function<Move, Optional<Refusal>> check) {
    Map.Entry<Rows, Region> move = Map.entry(majority.rows(), majority.region());
    if (!checked.containsKey(move) && checksLeft == 0) {
      return waits("busier rows come first");
    } else if (!checked.containsKey(move)) {
      checksLeft--;
      checked.put(move, check.apply(new Move(table, majority.rows(), majority.region())));
    }
    Optional<Refusal> refusal = checked.getOrDefault(move, Optional.empty());
    if (refusal.isPresent()) {
      return new Judgement(Verdict.REFUSED, refusal.get().message());
    } else if (table.placement().followUsers().mode() == FollowUsers.Mode.DRY_RUN) {
      return new Judgement(Verdict.WOULD_MOVE, "dry run");
    }
    return untilNextMove
        .map(left -> waits("the table's next move is allowed in " + seconds(left)))
        .orElse(new Judgement(Verdict.MOVES, "the busiest first"));
  }

  private static Candidates.Candidate candidate(
      TableSpec table, Majority majority, Judgement judgement) {
    return new Candidates.Candidate(
        table.name(),
        majority.rows().path().scope(),
        majority.rows().home(),
        majority.region(),
        majority.observed(),
        majority.percent(),
        majority.lasted(),
        judgement.verdict(),
        judgement.reason());
  }

  private static Map<Bytes, MovedHome> movedHomes(Directory directory, TableSpec table) {
    return directory.overrides().byTable().getOrDefault(table.id(), Collections.emptySortedMap());
  }

  private static Judgement waits(String reason) {
    return new Judgement(Verdict.WAITS, reason);
  }

  private static String seconds(Duration duration) {
    return duration.plusSeconds(1).minusNanos(1).toSeconds() + " s";
  }
}

package dev.isochrone.sql.activity;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.AtomicLongMap;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The sessions of a node, and the totals of their statements. Thread-safe. */
public final class NodeActivity {
  /** Beyond this, the statements that have not run for the longest time are forgotten. */
  static final int STATEMENTS_MAX = 5_000;

  /** The statements of a user that differ only in their constants. */
  public record Shape(String user, String shape) {}

  /**
   * The sums of some runs.
   *
   * @param rows returned or changed
   * @param roundTrips between regions
   */
  public record Totals(
      long calls, long errors, long rows, long nanos, long longestNanos, long roundTrips) {
    Totals plus(Totals other) {
      return new Totals(
          calls + other.calls,
          errors + other.errors,
          rows + other.rows,
          nanos + other.nanos,
          Math.max(longestNanos, other.longestNanos),
          roundTrips + other.roundTrips);
    }
  }

  /**
   * The totals of a statement. {@code lastRun} is the node's count of calls at the statement's last
   * run.
   */
  private record Counted(Totals totals, long lastRun) {
    Counted plus(Counted next) {
      return new Counted(totals.plus(next.totals), next.lastRun);
    }
  }

  final Set<SessionActivity> sessions = ConcurrentHashMap.newKeySet();
  private final Map<Shape, Counted> statements = new ConcurrentHashMap<>();

  private final ObservedStatements observed = new ObservedStatements();
  private final AtomicLong calls = new AtomicLong();
  private final LongAdder nanos = new LongAdder();
  private final LongAdder plans = new LongAdder();
  final LongAdder local = new LongAdder();
  final LongAdder remote = new LongAdder();

  // By the OID of the database.
  final AtomicLongMap<Integer> commits = AtomicLongMap.create();
  final AtomicLongMap<Integer> rollbacks = AtomicLongMap.create();

  volatile Work.Registry work = (what, pid) -> Work.UNLISTED;

  /** Sets where statements register their long passes over rows, which operators can then see. */
  public void listWorkIn(Work.Registry registry) {
    work = registry;
  }

  void count(Shape shape, Totals run) {
    statements.merge(shape, new Counted(run, calls.addAndGet(run.calls())), Counted::plus);
    nanos.add(run.nanos());
    if (statements.size() > STATEMENTS_MAX) {
      forgetOldest();
    }
  }

  /**
   * Forgets the statements that have not run for the longest time, until 95% of the limit remain.
   * Freeing many at once makes the sort rare.
   */
  private synchronized void forgetOldest() {
    // The negated key sorts the most recent statements first.
    statements.entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().lastRun()))
        .skip(STATEMENTS_MAX - STATEMENTS_MAX / 20)
        .forEach(each -> statements.remove(each.getKey()));
  }

  /** The number of all statements since the node's start. */
  public long calls() {
    return calls.get();
  }

  /** The total time that all statements have taken since the node's start. */
  public long nanos() {
    return nanos.sum();
  }

  public long commitsIn(int database) {
    return commits.get(database);
  }

  public long rollbacksIn(int database) {
    return rollbacks.get(database);
  }

  public void onPlan() {
    plans.increment();
  }

  /** How often a query or write was planned. */
  public long plans() {
    return plans.sum();
  }

  /**
   * The number of queries and writes of tables that have needed no other region; see {@link
   * LocalStatements}.
   */
  public long localStatements() {
    return local.sum();
  }

  public long remoteStatements() {
    return remote.sum();
  }

  /** The sessions of this node, which has this name. */
  public List<Backend> describe(String node) {
    return sessions.stream().map(session -> session.describe(node)).toList();
  }

  public List<Backend> describeIn(int database, String node) {
    return describe(node).stream().filter(session -> session.database() == database).toList();
  }

  public Optional<SessionActivity> find(int pid) {
    return sessions.stream().filter(session -> session.pid() == pid).findAny();
  }

  /** Signals a session, but no later one with the same pid. Returns whether it is there. */
  public boolean signal(int pid, Instant start, Signal signal) {
    Optional<SessionActivity> found = find(pid).filter(session -> session.start().equals(start));
    found.ifPresent(session -> session.signal(signal));
    return found.isPresent();
  }

  public Map<Shape, Totals> statements() {
    return Maps.transformValues(new HashMap<>(statements), Counted::totals);
  }

  /**
   * The recent queries and writes, from which the advice on the localities of tables is computed.
   */
  public ObservedStatements observed() {
    return observed;
  }

  /** Forgets the totals of a user's statements, and returns their number. */
  public long forget(String user) {
    List<Shape> own =
        statements.keySet().stream().filter(each -> each.user().equals(user)).toList();
    own.forEach(statements::remove);
    observed.forget(user);
    return own.size();
  }
}

package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.transaction.ListAppendChecker;
import dev.isochrone.chaos.check.transaction.ListTransaction;
import dev.isochrone.chaos.check.transaction.ListTransaction.Access;
import dev.isochrone.chaos.check.transaction.ListTransaction.Append;
import dev.isochrone.chaos.check.transaction.ListTransaction.Outcome;
import dev.isochrone.chaos.check.transaction.ListTransaction.Read;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.kernel.Scheduler;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serializable transactions that read lists and append to them, in a table that survives the loss
 * of a region. The history must be strictly serializable, and no acknowledged append may be lost.
 */
public final class Lists implements Workload {
  private static final int KEYS = 6;

  private final Scheduler scheduler = Scheduler.current();
  private final Failovers failovers;
  private final List<ListTransaction> history = new ArrayList<>();
  private long lastElement;

  public Lists(Failovers failovers) {
    this.failovers = failovers;
  }

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE lists (id int PRIMARY KEY, elements text NOT NULL) WITH (locality = 'by-row', survive = 'region');
        INSERT INTO lists (id, elements, sql_home) SELECT id, '', %s FROM generate_series(0, %s) id\
        """
            .formatted(Session.homeOf("id"), KEYS - 1));
  }

  @Override
  public void play(Session session) throws SQLException {
    if (Draws.oneIn(8)) {
      session.run(
          "UPDATE lists SET sql_home = '%s' WHERE id = %s"
              .formatted(Draws.oneOf(Shape.REGIONS), Draws.below(KEYS)));
      return;
    }
    long start = scheduler.nanos();
    if (Draws.oneIn(4)) { // A single statement reads without a snapshot.
      record(start, Outcome.COMMITTED, List.of(read(session, Draws.below(KEYS))));
      return;
    }
    List<Access> accesses = new ArrayList<>();
    Outcome outcome = Outcome.COMMITTED;
    try {
      session.transact(
          "SERIALIZABLE",
          () -> {
            for (int left = 1 + Draws.below(3); left > 0; left--) {
              accesses.add(
                  Draws.oneIn(2)
                      ? read(session, Draws.below(KEYS))
                      : append(session, Draws.below(KEYS)));
            }
          });
    } catch (SQLException e) {
      outcome = Session.isDoubt(e) ? Outcome.UNKNOWN : Outcome.ABORTED;
      throw e;
    } finally {
      record(start, outcome, accesses);
    }
  }

  private void record(long start, Outcome outcome, List<Access> accesses) {
    long end = outcome == Outcome.COMMITTED ? scheduler.nanos() : ListTransaction.NEVER;
    history.add(
        new ListTransaction(
            history.size(), /* readsNewest= */ false, start, end, outcome, accesses));
  }

  private static Read read(Session session, int key) throws SQLException {
    List<String> rows = session.run("SELECT elements FROM lists WHERE id = " + key);
    assertThat(rows).as("the rows of list %s", key).hasSize(1);
    return new Read(
        Integer.toString(key),
        Splitter.on(',').omitEmptyStrings().splitToStream(rows.get(0)).map(Long::valueOf).toList());
  }

  private Append append(Session session, int key) throws SQLException {
    long element = ++lastElement;
    long found =
        session.number(
            "UPDATE lists SET elements = elements || ',%s' WHERE id = %s RETURNING id"
                .formatted(element, key));
    return new Append(Long.toString(found), element);
  }

  @Override
  public void check(Session session) throws SQLException {
    Map<String, List<Long>> lists = new TreeMap<>();
    for (int key = 0; key < KEYS; key++) {
      lists.put(Integer.toString(key), read(session, key).elements());
    }
    List<ListTransaction> judged = history.stream().map(this::withoutReadsInFailovers).toList();
    if (ListAppendChecker.check(judged, lists) instanceof Verdict.Failed failed) {
      throw new AssertionError(failed.findings().get(0).toString());
    }
  }

  /**
   * Others can read a commit before it is acknowledged, and so before it survives. An heir also
   * does not know the reads of commits that are under way (docs/guarantees/transactions.md).
   */
  private ListTransaction withoutReadsInFailovers(ListTransaction each) {
    long end =
        Math.min(each.acknowledgedNanos(), each.invokedNanos() + Session.STATEMENT_MAX.toNanos());
    return failovers.concerns(each.invokedNanos(), end)
        ? new ListTransaction(
            each.id(),
            each.readsNewest(),
            each.invokedNanos(),
            each.acknowledgedNanos(),
            each.outcome(),
            List.copyOf(each.appends()))
        : each;
  }
}

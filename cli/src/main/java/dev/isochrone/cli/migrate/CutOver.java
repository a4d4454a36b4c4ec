package dev.isochrone.cli.migrate;

import com.google.common.collect.Lists;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.InterruptHandler;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The last step of a migration, in which the application's writes move from PostgreSQL (the source)
 * to Isochrone (the target). Triggers at the source, its {@code Source.Fence}, begin to refuse
 * writes; that is the <em>pause</em>. The target then gets the last changes and the positions of
 * the sequences, and the fence closes for good. {@code approach} does as much as possible
 * beforehand, so that the pause is short.
 */
final class CutOver {
  /** How {@code Source.writers} describes any prepared transaction, which has no process. */
  static final String PREPARED_WRITER = "a prepared transaction";

  /** The pause may begin once a catch-up takes less than this. */
  private static final Duration SHORT_ROUND = Duration.ofSeconds(1);

  /**
   * The pause may also begin if catch-ups take less than this, and have stopped getting shorter.
   */
  private static final Duration ROUND_MAX = Duration.ofSeconds(4);

  private static final Duration WRITER_WAIT_MAX = Duration.ofSeconds(4);
  private static final Duration TARGET_SILENCE_MAX = Duration.ofSeconds(15);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(20);

  /**
   * Returns a query of each sequence's position. An increment above 1 means that the application
   * reserves blocks of ids, as Hibernate does. No trigger stops that in the pause, so the position
   * skips 1,000 blocks, or a hundredth of the remaining ones if that is less.
   */
  private static final String SEQUENCE_QUERIES =
      """
      SELECT format('SELECT %L, last_value + %s * least(%s, div(%s - last_value::numeric, 100.0 * %2$s))::int8, is_called FROM %1$s',
        name, seqincrement, CASE WHEN seqcycle OR seqincrement IN (1, -1) THEN 0 ELSE 1000 END,
        CASE WHEN seqincrement > 0 THEN seqmax ELSE seqmin END)
      FROM pg_sequence JOIN
      """
          + Catalog.RELATIONS
          + " c ON c.oid = seqrelid";

  private record SequenceValue(String name, long last, boolean isCalled) {}

  private final Source source;
  private final Target target;
  private final Follower follower;
  private final Progress progress;
  private final Map<String, SequenceValue> copiedSequences = new HashMap<>();

  /** Guarded by this, since the timer and Ctrl-C cancel on their own threads. */
  private boolean isCancelled;

  CutOver(Source source, Target target, Follower follower, Progress progress) {
    this.source = source;
    this.target = target;
    this.follower = follower;
    this.progress = progress;
  }

  /** Does the work of the pause in advance, until little is left and no long writer is open. */
  void approach() throws SQLException, InputException, InterruptedException {
    Duration previous = ROUND_MAX;
    while (true) {
      copySequences();
      follower.confirm();
      Set<String> writers = awaitWriters();
      Duration round = follower.catchUp();
      // A round is one catch-up. If rounds have stopped getting shorter, more of them would not
      // shorten the pause.
      boolean isSteady = round.compareTo(previous) >= 0 && round.compareTo(ROUND_MAX) < 0;
      if (!writers.isEmpty()) {
        progress.print(
            "waiting", "for the end of " + String.join(", ", writers) + " at the source");
      } else if (isSteady || round.compareTo(SHORT_ROUND) < 0) {
        progress.print("ready", "the last changes took %s ms to apply".formatted(round.toMillis()));
        return;
      }
      previous = round;
    }
  }

  /**
   * Pauses the source's writes, completes the target, and closes the source for good. After a
   * failure, a kill or {@link #PAUSE_MAX}, the source takes writes again.
   *
   * @param catalogVersion the source's catalog version from before the comparison, to notice DDL
   *     since then
   */
  void run(String catalogVersion) throws SQLException, InputException, InterruptedException {
    target.setTimeout(TARGET_SILENCE_MAX);
    Duration start = progress.elapsed();
    InterruptHandler interrupt = InterruptHandler.open(this::cancel, /* secondsMax= */ 0);
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "migrate-pause"));
    try {
      var _ = timer.schedule(this::cancel, PAUSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
      setFence(Source.Fence.PAUSED);
      progress.print("pausing", "the source refuses writes");
      Set<String> writers = awaitWriters();
      if (!writers.isEmpty()) {
        throw Jdbc.retry("the source has not ended " + String.join(", ", writers));
      }
      follower.applyUntil(source.markPosition());
      copySequences();
      target.replicate();
      if (!source.catalogVersion().equals(catalogVersion)) {
        throw Jdbc.retry("the source has run DDL since the comparison");
      }
      switchOver(start);
    } finally {
      timer.shutdownNow();
      cancel();
      interrupt.close();
    }
  }

  /** Lets the source take writes again, unless it has already been closed for good. */
  private synchronized void cancel() {
    isCancelled = true;
    try {
      source.endPause();
    } catch (SQLException e) {
      progress.print("warning", "the source may refuse writes for another 30 s");
    }
  }

  private synchronized void setFence(Source.Fence fence) throws SQLException {
    if (isCancelled) {
      throw Jdbc.retry(
          "the pause was interrupted, or took more than " + PAUSE_MAX.toSeconds() + " s");
    }
    source.setFence(fence);
  }

  /**
   * Closes the source for good, and tells the user to switch. It holds the monitor, so that Ctrl-C
   * can't end the process between the decision and its printed line.
   */
  private synchronized void switchOver(Duration start) throws SQLException {
    setFence(Source.Fence.MOVED);
    long millis = progress.elapsed().minus(start).toMillis();
    progress.print(
        "switch",
        "point the application at Isochrone. Writes stopped %s ms ago".formatted(millis),
        Map.of("pause_millis", millis));
  }

  /** Waits for the transactions that are writing now, and returns those that take too long. */
  private Set<String> awaitWriters() throws SQLException, InterruptedException {
    Duration start = progress.elapsed();
    Set<String> awaited = new TreeSet<>(source.writers());
    while (!awaited.isEmpty() && !progress.hasPassed(WRITER_WAIT_MAX, start)) {
      Progress.sleep(Duration.ofMillis(20));
      awaited.add(PREPARED_WRITER); // An awaited transaction may have become one.
      awaited.retainAll(source.writers());
    }
    return awaited;
  }

  /** Sets the sequences that have changed. */
  private void copySequences() throws SQLException {
    List<String> queries = Jdbc.texts(source.connection(), SEQUENCE_QUERIES);
    for (List<String> some : Lists.partition(queries, 100)) {
      for (SequenceValue value :
          Jdbc.query(
              source.connection(),
              row -> new SequenceValue(row.getString(1), row.getLong(2), row.getBoolean(3)),
              String.join(" UNION ALL ", some))) {
        if (!value.equals(copiedSequences.put(value.name(), value))) {
          // After DDL, setval belongs to the transaction, so all values take one commit.
          Jdbc.execute(target.transaction(), "ALTER SEQUENCE " + value.name() + " RESTART");
          Jdbc.execute(
              target.transaction(),
              "SELECT setval(?, ?, ?)",
              value.name(),
              value.last(),
              value.isCalled());
        }
      }
      target.commit(target.checkpoint());
    }
  }
}

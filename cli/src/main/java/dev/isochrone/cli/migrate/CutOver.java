package dev.isochrone.cli.migrate;

import com.google.common.collect.Lists;
import dev.isochrone.cli.command.InputException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Stops the source's writers, and applies their last changes. Only that falls into the pause. */
final class CutOver {
  static final String PREPARED_WRITER = "a prepared transaction";

  private static final Duration SHORT_ROUND = Duration.ofSeconds(1);
  private static final Duration ROUND_MAX = Duration.ofSeconds(4);
  private static final Duration WRITER_WAIT_MAX = Duration.ofSeconds(4);
  private static final Duration TARGET_SILENCE_MAX = Duration.ofSeconds(15);

  private record SequenceValue(String name, long last, boolean isCalled) {}

  private final Source source;
  private final Target target;
  private final Follower follower;
  private final Progress progress;
  private final Map<String, SequenceValue> copiedSequences = new HashMap<>();

  CutOver(Source source, Target target, Follower follower, Progress progress) {
    this.source = source;
    this.target = target;
    this.follower = follower;
    this.progress = progress;
  }

  /** Does the work of the pause in advance, until little is left and no long writer is open. */
  void approach() throws SQLException, InputException, InterruptedException {
    copySequences();
    Duration previous = ROUND_MAX;
    while (true) {
      follower.confirm();
      Set<String> writers = awaitWriters();
      Duration round = follower.catchUp();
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
   * Closes the source for good. After a failure the source takes writes again.
   *
   * @param catalogVersion from before the comparison
   */
  void run(String catalogVersion) throws SQLException, InputException, InterruptedException {
    target.setTimeout(TARGET_SILENCE_MAX);
    Duration start = progress.elapsed();
    try {
      source.setFence(Source.Fence.PAUSED);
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
      source.setFence(Source.Fence.MOVED);
    } catch (SQLException | InputException | InterruptedException | RuntimeException e) {
      try {
        source.endPause();
      } catch (SQLException lost) {
        progress.print("warning", "the source may refuse writes until a run reaches it again");
        e.addSuppressed(lost);
      }
      throw e;
    }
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

  /** Sets only the sequences that have changed, because each takes a change of the directory. */
  private void copySequences() throws SQLException {
    List<String> queries =
        Jdbc.texts(
            source.connection(),
            "SELECT format('SELECT %L, last_value, is_called FROM %s', name, name) FROM "
                + Catalog.RELATIONS
                + " c WHERE relkind = 'S'");
    for (List<String> some : Lists.partition(queries, 100)) {
      for (SequenceValue value :
          Jdbc.query(
              source.connection(),
              row -> new SequenceValue(row.getString(1), row.getLong(2), row.getBoolean(3)),
              String.join(" UNION ALL ", some))) {
        if (!value.equals(copiedSequences.put(value.name(), value))) {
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

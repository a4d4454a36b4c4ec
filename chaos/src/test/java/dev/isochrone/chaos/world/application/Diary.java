package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Commands;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Program;
import dev.isochrone.model.Region;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Notes of moving authors, and the ways back into their past. A read of a moment must always give
 * the same rows, and so must a restore of that moment. An undrop must bring deleted notes back.
 */
public final class Diary implements Workload {
  private static final int AUTHORS = 3;
  private static final String BACKUP = " /backup --key file:/backup.key";

  private final Failovers failovers;
  private final Commands commands;
  private final List<Moment> moments = new ArrayList<>();
  private boolean isUndropping;

  private record Moment(long nanos, Instant time, List<String> notes) {}

  public Diary(Failovers failovers, Commands commands) {
    this.failovers = failovers;
    this.commands = commands;
  }

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE authors (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE notes (id serial PRIMARY KEY, author int NOT NULL REFERENCES authors) WITH (home_of = 'author');
        INSERT INTO authors (id, sql_home) SELECT id, %s FROM generate_series(0, %s) id\
        """
            .formatted(Session.homeOf("id"), AUTHORS - 1));
    try {
      var _ = WrappingKeys.createFile(Path.of("/backup.key"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    backUp(session.region());
  }

  private void backUp(Region region) {
    commands.insist(region, "backup run --once --to" + BACKUP);
  }

  @Override
  public void play(Session session) throws SQLException {
    switch (Draws.below(12)) {
      case 0, 1 ->
          session.run(
              "UPDATE authors SET sql_home = '%s' WHERE id = %s"
                  .formatted(Draws.oneOf(Shape.REGIONS), Draws.below(AUTHORS)));
      case 2, 3 -> readMoment(session).ifPresent(moments::add);
      case 4 -> {
        Optional<Moment> before = readMoment(session);
        if (before.isPresent()) {
          deleteAndUndrop(session, before.get());
        }
      }

      default ->
          session.run("INSERT INTO notes (author) VALUES (%s)".formatted(Draws.below(AUTHORS)));
    }
  }

  private static Optional<Moment> readMoment(Session session) throws SQLException {
    Instant time = Instant.ofEpochMilli(Program.current().millis());
    long nanos = Scheduler.current().nanos();
    return session.runAsOf(notesAt(time)).map(notes -> new Moment(nanos, time, notes));
  }

  private static String notesAt(Instant time) {
    return "SELECT id, author FROM notes AS OF SYSTEM TIME '%s' ORDER BY id".formatted(time);
  }

  /** The command can be refused during a fault. The notes then stay deleted. */
  private void deleteAndUndrop(Session session, Moment before) throws SQLException {
    if (isUndropping) {
      return;
    }
    isUndropping = true;
    try {

      Draws.pause(Duration.ofSeconds(1));
      session.run("DELETE FROM notes WHERE author = " + Draws.below(AUTHORS));
      Draws.pause(Duration.ofSeconds(1));
      if (commands.run(session.region(), "table undrop notes --as-of " + before.time()).isDone()) {
        List<String> after = session.run("SELECT id, author FROM notes");
        if (!failovers.concerns(before.nanos(), Scheduler.current().nanos())) {
          assertThat(after).as("the notes after an undrop").containsAll(before.notes());
        }
      }
    } finally {
      isUndropping = false;
    }
  }

  @Override
  public void check(Session session) throws SQLException {
    // An undrop that was cut off leaves the key to its user.
    session.run("ALTER TABLE notes VALIDATE CONSTRAINT notes_author_fkey");
    List<Moment> lasting =
        moments.stream()
            .filter(moment -> !failovers.concerns(moment.nanos(), moment.nanos()))
            .toList();
    for (Moment moment : lasting) {
      session
          .runAsOf(notesAt(moment.time()))
          .ifPresent(notes ->
              assertThat(notes).as("the notes of %s", moment.time()).isEqualTo(moment.notes()));
    }
    backUp(session.region());
    if (lasting.isEmpty() || !tryRestore(session, Draws.oneOf(lasting))) {
      Instant now = Instant.ofEpochMilli(Program.current().millis());
      Moment latest = new Moment(Scheduler.current().nanos(), now, session.run(notesAt(now)));
      backUp(session.region());
      assertThat(tryRestore(session, latest)).as("a restore of the present").isTrue();
    }
  }

  /**
   * Returns false for a moment in a hole, which a failover or a restart after a split can leave.
   */
  private boolean tryRestore(Session session, Moment moment) throws SQLException {
    session.run("DROP TABLE IF EXISTS restored");
    String map = failovers.gone().map(lost -> " --map " + lost + "=" + session.region()).orElse("");
    Commands.Result restore =
        commands.insist(
            session.region(),
            "restore --at " + moment.time() + " --table notes --as restored --from" + BACKUP + map,
            result -> result.isDone() || result.output().contains("the restorable moments are"));
    if (restore.isDone()) {
      compareRestored(session, moment);
    }
    return restore.isDone();
  }

  private static void compareRestored(Session session, Moment moment) throws SQLException {
    assertThat(session.run("SELECT id, author FROM restored ORDER BY id"))
        .as("the restore of %s", moment.time())
        .isEqualTo(moment.notes());
  }
}

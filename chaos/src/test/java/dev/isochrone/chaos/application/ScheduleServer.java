package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.application.Schedule.Line;
import dev.isochrone.sql.conformance.Answer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/** The tables and connections of schedules, on either server. Not thread-safe. */
final class ScheduleServer implements AutoCloseable {
  private static final String TABLES =
      """
      CREATE TABLE shelf (id int PRIMARY KEY, n int, code int UNIQUE);
      CREATE TABLE book (id int PRIMARY KEY, shelf int REFERENCES shelf);
      CREATE INDEX ON book (shelf);
      CREATE TABLE lamp (id int PRIMARY KEY, shelf int REFERENCES shelf ON DELETE CASCADE ON UPDATE CASCADE);
      CREATE TABLE sign (id int PRIMARY KEY, shelf int REFERENCES shelf (code) ON DELETE SET NULL);
      CREATE TABLE loan (id int PRIMARY KEY, shelf int REFERENCES shelf INITIALLY DEFERRED)\
      """;
  private static final String RESET =
      """
      DELETE FROM book; DELETE FROM lamp; DELETE FROM sign; DELETE FROM loan; DELETE FROM shelf;
      INSERT INTO shelf VALUES (1, 10, 1), (2, 20, 2)\
      """;

  private final Callable<Sql> connect;
  private final Sql observer;
  private final Map<Character, Sql> connections = new TreeMap<>();
  private final Map<Character, CompletableFuture<String>> running = new TreeMap<>();
  private boolean isPlaying;

  ScheduleServer(Callable<Sql> connect) throws Exception {
    this.connect = connect;
    this.observer = connect.call();
    observer.run(TABLES.split(";", -1));
  }

  /** Puts the first rows back, and begins a transaction on each connection. */
  void begin(List<Character> names) throws Exception {
    if (isPlaying) {
      disconnect();
    }
    isPlaying = true;
    observer.run(RESET);
    for (char name : names) {
      if (!connections.containsKey(name)) {
        connections.put(name, connect.call());
      }
      sql(name).run("BEGIN");
    }
  }

  /** Sends a line without waiting for its answer. */
  void send(Line line) throws SQLException {
    Sql sql = sql(line.connection());
    if (line.isCancel()) {
      cancel(line.connection());
    } else {
      running.put(
          line.connection(),
          CompletableFuture.supplyAsync(
              () -> answer(sql, line.sql()), task -> new Thread(task).start()));
    }
  }

  void cancel(char name) throws SQLException {
    driver(name).cancelQuery();
  }

  /** The connections whose answers are not taken yet. */
  Set<Character> running() {
    return new TreeSet<>(running.keySet());
  }

  /** Whether a connection is outside of a transaction block. */
  boolean isIdle(char name) throws SQLException {
    return driver(name).getTransactionState() == TransactionState.IDLE;
  }

  boolean hasAnswer(char name) {
    return requireNonNull(running.get(name)).isDone();
  }

  String takeAnswer(char name) {
    Cluster.eagerly().alias("the answer to " + name).until(() -> hasAnswer(name));
    return requireNonNull(running.remove(name)).join();
  }

  /** The connections for which this one waits. */
  Set<Character> blockers(char name) throws SQLException {
    List<String> pids =
        observer.rows(
            "SELECT unnest(pg_blocking_pids(%s))".formatted(driver(name).getBackendPID()));
    Set<Character> blockers = new TreeSet<>();
    for (char other : connections.keySet()) {
      if (pids.contains(String.valueOf(driver(other).getBackendPID()))) {
        blockers.add(other);
      }
    }
    return blockers;
  }

  /** Returns the final rows, also as the indexes find them. */
  String end() {
    isPlaying = false;
    return answer(
        observer,
        "TABLE shelf; TABLE book; TABLE lamp; TABLE sign; TABLE loan;"
            + "SELECT * FROM shelf WHERE code IN (1, 2, 3); SELECT * FROM book WHERE shelf IN (1, 2, 3)");
  }

  private static String answer(Sql sql, String statements) {
    List<String> answers = new ArrayList<>();
    for (String statement : Splitter.on(';').split(statements)) {
      answers.add(String.join(", ", Answer.of(sql.connection(), statement).lines()));
    }
    return String.join("; ", answers);
  }

  private Sql sql(char name) {
    return requireNonNull(connections.get(name));
  }

  private BaseConnection driver(char name) throws SQLException {
    return sql(name).connection().unwrap(BaseConnection.class);
  }

  private void disconnect() throws SQLException {
    for (char name : running()) {
      cancel(name);
    }
    for (Sql sql : connections.values()) {
      sql.connection().abort(Runnable::run);
    }
    running.clear();
    connections.clear();
  }

  @Override
  public void close() throws SQLException {
    disconnect();
    observer.close();
  }
}

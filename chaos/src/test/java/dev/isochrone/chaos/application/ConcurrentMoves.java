package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/**
 * A session that moves parents and writes their children, while others do the same. A query by a
 * parent must find what a scan finds, and each row that a committed write returns adds 1 to the sum
 * of {@code files.n}.
 */
record ConcurrentMoves(Sql sql, List<String> regions, SplittableRandom random) {
  /** Opens a session in a region. */
  interface Sessions {
    Sql open(String region) throws SQLException;
  }

  static final String SCHEMA =
      """
      BEGIN;
      CREATE TABLE teams (id int PRIMARY KEY) WITH (locality = 'by-row');
      CREATE TABLE projects (id int PRIMARY KEY, team int REFERENCES teams INITIALLY DEFERRED) WITH (home_of = 'team');
      CREATE TABLE files (id serial PRIMARY KEY, project int REFERENCES projects, n int) WITH (home_of = 'project');
      CREATE INDEX ON files (project);
      COMMIT;
      INSERT INTO teams VALUES (0), (1), (2);
      INSERT INTO projects VALUES (0, 0), (1, 1), (2, 2)\
      """;

  private static final int SESSIONS = 4;
  private static final int TRANSACTIONS = 40;
  private static final List<String> LEVELS =
      List.of("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

  /** A # is any id, and @ any region. */
  private static final List<String> WRITES =
      """
      UPDATE teams SET sql_home = '@' WHERE id = #
      UPDATE projects SET team = # WHERE id = #
      WITH gone AS (DELETE FROM teams WHERE id = # RETURNING id) INSERT INTO teams (id, sql_home) SELECT id, '@' FROM gone
      UPDATE files SET project = # WHERE project = # AND id % 3 = #
      UPDATE files SET id = -id WHERE project = #
      INSERT INTO files (project, n) VALUES (#, 1) RETURNING id
      INSERT INTO files (project, n) VALUES (#, 1) RETURNING id
      UPDATE files SET n = n + 1 WHERE project = # RETURNING id
      """
          .lines()
          .toList();

  /** The planner infers no home from a sum. */
  private static final String HIDDEN_FILES =
      """
      SELECT (SELECT count(*) FROM files JOIN projects p ON p.id = project + 0 WHERE team + 0 = %s)
        - (SELECT count(*) FROM files JOIN projects p ON p.id = project WHERE team = %1$s)\
      """;

  static void run(long seed, List<String> regions, Sessions sessions) throws Exception {
    SplittableRandom seeds = new SplittableRandom(seed);
    List<Callable<Integer>> work = new ArrayList<>();
    for (int i = 0; i < SESSIONS; i++) {
      String region = regions.get(i % regions.size());
      SplittableRandom own = seeds.split();
      work.add(() -> {
        try (Sql sql = sessions.open(region)) {
          return new ConcurrentMoves(sql, regions, own).runTransactions();
        }
      });
    }
    int added = 0;
    ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
    try {
      for (Future<Integer> each : threads.invokeAll(work)) {
        added += each.get();
      }
    } finally {
      threads.shutdown();
    }
    try (Sql sql = sessions.open(regions.get(0))) {
      assertThat(sql.rows("SELECT sum(n) FROM files")).containsExactly(String.valueOf(added));
      assertThat(sql.rows("SELECT * FROM verify_foreign_keys('projects')")).isEmpty();
      assertThat(sql.rows("SELECT * FROM verify_foreign_keys('files')")).isEmpty();
    }
  }

  private int runTransactions() throws SQLException {
    int added = 0;
    for (int i = 0; i < TRANSACTIONS; i++) {
      String begin = "BEGIN ISOLATION LEVEL " + any(LEVELS);
      List<String> writes = random.ints(1 + random.nextInt(2)).mapToObj(any -> write()).toList();
      try {
        sql.run(begin);
        int returned = 0;
        for (String write : writes) {
          returned += sql.rowsIfAny(write).size();
        }
        assertThat(sql.rows(HIDDEN_FILES.formatted(random.nextInt(3)))).containsExactly("0");
        sql.run("COMMIT");
        added += returned;
      } catch (SQLException e) {
        assertThat(e.getSQLState()).as("%s %s: %s", begin, writes, e).isIn("40001", "40P01");
        sql.run("ROLLBACK");
      }
    }
    return added;
  }

  private String write() {
    return Pattern.compile("[#@]")
        .matcher(any(WRITES))
        .replaceAll(
            found -> found.group().equals("@") ? any(regions) : String.valueOf(random.nextInt(3)));
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableMap;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * Runs the same random statements on a schema with localities and on one without, and expects equal
 * answers and rows. Statements run within each other, by triggers, functions and {@code WITH}. None
 * depends on the order in which it finds its rows.
 *
 * <p>Files belong to projects, and projects to teams. Between transactions, rows and tables are
 * undropped, foreign keys are dropped and added, and the projects get a second key, to payers.
 */
public final class LocalityComparison {
  /** An empty database, with a session in each region. */
  public interface Database {
    /**
     * Returns the rows of the last statement, or else {@code ERROR} with the SQLSTATE and message.
     */
    List<String> run(String region, String statements);

    HlcTimestamp now();

    /** Undrops rows with their children, and skips conflicts. */
    void undropRows(String table, HlcTimestamp moment);

    /** Undrops the last table of this name. */
    void undropTable(String table);
  }

  private static final List<String> TABLES = List.of("teams", "projects", "files");
  private static final List<String> CHILDREN = List.of("projects", "files");
  private static final List<String> REFUSED = List.of("refused");

  private static final String SCHEMA =
      """
      BEGIN;
      CREATE TABLE teams (id int PRIMARY KEY, n int, place text DEFAULT current_region());
      CREATE TABLE payers (id int PRIMARY KEY, n int, place text);
      CREATE TABLE projects (id int PRIMARY KEY, team int DEFAULT 0, n int, name int, reviewer int REFERENCES teams DEFERRABLE,
        UNIQUE (team, name)%s);
      CREATE TABLE files (id int NOT NULL, project int DEFAULT 0, n int, %s);
      ALTER TABLE projects ADD %s;
      ALTER TABLE files ADD %s;
      CREATE TABLE answers (answer text);
      CREATE FUNCTION run(statement text) RETURNS int LANGUAGE plpgsql AS $$
        DECLARE found_row record;
        BEGIN
          FOR found_row IN EXECUTE statement LOOP INSERT INTO answers VALUES (found_row::text); END LOOP;
          RETURN 1;
        END $$;
      CREATE FUNCTION attempt(statement text) RETURNS int LANGUAGE plpgsql AS $$
        BEGIN RETURN run(statement); EXCEPTION WHEN integrity_constraint_violation OR SQLSTATE '27000' THEN RETURN 0; END $$;
      CREATE FUNCTION hook() RETURNS trigger LANGUAGE plpgsql AS $$
        DECLARE
          name text := 'hook.' || TG_NAME || '_' || TG_TABLE_NAME;
          statement text := current_setting(name, true);
        BEGIN
          IF statement <> '' THEN PERFORM set_config(name, '', true); PERFORM run(statement); END IF;
          IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
          RETURN NEW;
        END $$;
      COMMIT\
      """;

  private static final String LOCALITIES =
      """
      BEGIN;
      ALTER TABLE teams SET (locality = 'by-row');
      ALTER TABLE payers SET (locality = 'by-row');
      ALTER TABLE projects SET (home_of = 'team');
      ALTER TABLE files SET (home_of = 'project');
      COMMIT\
      """;

  /** The triggers of each table, by their names. */
  private static final Map<String, String> HOOKS =
      ImmutableMap.of(
          "early", "TRIGGER early BEFORE INSERT OR UPDATE OR DELETE ON %s",
          "late", "TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON %s",
          "last", "CONSTRAINT TRIGGER last AFTER INSERT OR UPDATE OR DELETE ON %s DEFERRABLE");

  /**
   * In statements, # is any id, and @ any region. A ? is the same id throughout a transaction. A $
   * is the column of projects to which files refer.
   */
  private static final List<String> WRITES =
      """
      INSERT INTO teams (id, n) VALUES (?, 1)
      INSERT INTO teams (id, n, sql_home) VALUES (?, 1, '@') ON CONFLICT (id) DO UPDATE SET sql_home = excluded.sql_home
      UPDATE teams SET sql_home = '@' WHERE id = ?
      UPDATE teams SET sql_home = '@'
      UPDATE teams SET id = #, sql_home = '@' WHERE id = ?
      UPDATE teams SET n = n + 1 WHERE id = ?
      DELETE FROM teams WHERE id = ?
      UPDATE payers SET sql_home = '@' WHERE id = ?
      INSERT INTO projects VALUES (?, #, 1, #, #)
      INSERT INTO projects VALUES (#, ?, 1, ?) ON CONFLICT (team, name) DO UPDATE SET n = projects.n + 1
      INSERT INTO projects VALUES (?, #, 1) ON CONFLICT (id) DO UPDATE SET team = excluded.team
      UPDATE projects SET team = # WHERE id = ?
      UPDATE projects SET team = ?, name = NULL
      UPDATE projects SET team = NULL, reviewer = NULL WHERE id = ?
      UPDATE projects SET id = #, team = # WHERE id = ?
      UPDATE projects SET n = n + 1 WHERE team = ?
      DELETE FROM projects WHERE id = ?
      INSERT INTO files VALUES (#, ?, 1)
      INSERT INTO files SELECT #, $, 1 FROM projects WHERE team = ?
      UPDATE files SET project = # WHERE project = ?
      UPDATE files SET n = n + 1 WHERE project = ?
      UPDATE files SET n = n + 1
      DELETE FROM files WHERE id = # AND project IN (SELECT $ FROM projects WHERE team = ?)
      """
          .lines()
          .toList();

  private static final List<String> QUERIES =
      """
      SELECT count(*), sum(n) FROM files WHERE project = ?
      SELECT id, n FROM files WHERE project = ? FOR UPDATE
      SELECT id, n FROM projects WHERE team = ? AND name = #
      SELECT id FROM projects WHERE team = ? ORDER BY name, id LIMIT 2
      SELECT p.id, f.n FROM projects p LEFT JOIN files f ON project = p.$ WHERE team = ?
      SELECT t.n FROM files f JOIN projects p ON p.$ = project JOIN teams t ON t.id = team WHERE f.id = # AND project = ?
      SELECT b.id FROM projects a JOIN projects b USING (team) WHERE a.id = ?
      SELECT id, (SELECT sum(n) FROM files WHERE project = p.$) FROM projects p
      SELECT f.id, f.n FROM teams t JOIN projects p ON team = t.id JOIN files f ON project = p.$ WHERE t.sql_home = '@'
      SELECT b.id, b.n FROM files a JOIN files b USING (project) WHERE a.id = #
      """
          .lines()
          .toList();

  private static final String STRAYS =
      """
      SELECT p.id FROM projects p, teams t WHERE team + 0 = t.id + 0 AND p.sql_home <> t.sql_home UNION ALL
      SELECT f.id FROM files f, projects p WHERE project + 0 = p.$ + 0 AND f.sql_home <> p.sql_home\
      """;

  private static final String VALID_KEYS =
      """
      SELECT oid FROM pg_constraint
      WHERE conname = 'parent' AND convalidated AND conrelid IN ('projects'::regclass, 'files'::regclass)\
      """;

  private final Random random;
  private final List<String> regions;
  private final Database spread;
  private final Database plain;
  private final Map<String, String> foreignKeys = new HashMap<>();
  private final Collection<String> recent = EvictingQueue.create(20);
  private String region;
  private int subject;
  private String projectKey = "id";
  private boolean hasSecondKey;

  /** Whether every row must be in the home of its parent. */
  private boolean isTied = true;

  /** The statement that adds a dropped key again. */
  private Optional<String> missingKey = Optional.empty();

  public LocalityComparison(long seed, List<String> regions, Database spread, Database plain) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.regions = regions;
    this.spread = spread;
    this.plain = plain;
    this.region = regions.get(0);
  }

  public void run(int steps) {
    create();
    for (int i = 0; i < steps; i++) {
      region = any(regions);
      subject = anyId();
      switch (random.nextInt(8)) {
        case 0 -> changeSchema();
        case 1 -> refill();
        case 2 -> compare(statement(2));
        default -> transaction();
      }
      compareRows();
    }
  }

  private void changeSchema() {
    switch (random.nextInt(7)) {
      case 0 -> undropRows();
      case 1 -> undropTable();
      case 2 -> changeSecondKey();
      case 3 -> replaceKey();
      default -> changeKey();
    }
    isTied = !hasSecondKey && spread.run(region, VALID_KEYS).size() == CHILDREN.size();
  }

  private void create() {
    projectKey = any(List.of("id", "id", "id", "team"));
    foreignKeys.put("projects", foreignKey("(team) REFERENCES teams"));
    foreignKeys.put("files", foreignKey(fill("(project) REFERENCES projects ($)")));
    String schema =
        SCHEMA.formatted(
            projectKey.equals("team") ? ", UNIQUE (team)" : "",
            any(
                List.of(
                    "PRIMARY KEY (project, id)",
                    "UNIQUE (project, id)",
                    "UNIQUE (id, project) DEFERRABLE",
                    "PRIMARY KEY (id)")),
            foreignKeys.get("projects"),
            foreignKeys.get("files"));
    assertThat(compare(schema)).isEmpty();
    assertThat(spread.run(region, LOCALITIES)).isEmpty();
    List<String> triggers = new ArrayList<>();
    for (String table : TABLES) {
      HOOKS.values().stream()
          .filter(any -> random.nextInt(4) > 0)
          .map(hook -> "CREATE " + hook.formatted(table) + " FOR EACH ROW EXECUTE FUNCTION hook();")
          .forEach(triggers::add);
    }
    assertThat(compare("BEGIN;" + String.join("", triggers) + "COMMIT")).isEmpty();
    compare(fill("INSERT INTO payers (id, sql_home) VALUES (0, '@'), (1100, '@'), (2200, '@')"));
    refill();
  }

  private String foreignKey(String target) {
    List<String> actions =
        List.of(
            "NO ACTION", "NO ACTION", "NO ACTION", "CASCADE", "CASCADE", "SET NULL", "SET DEFAULT");
    return "CONSTRAINT parent FOREIGN KEY %s ON DELETE %s ON UPDATE %s %s"
        .formatted(
            target,
            any(actions),
            any(actions),
            any(List.of("", "DEFERRABLE", "INITIALLY DEFERRED")));
  }

  private void refill() {
    for (int i = 0; i < 2; i++) {
      subject = anyId();
      compare(fill("INSERT INTO teams (id, n, sql_home) VALUES (?, 1, '@')"));
      compare(fill("INSERT INTO projects VALUES (#, ?, 1, #)"));
      compare(fill("INSERT INTO files SELECT #, min($), 1 FROM projects WHERE team = ?"));
    }
  }

  private void transaction() {
    begin();
    if (random.nextInt(15) == 0) { // Its writes then close the table, as in a large transaction.
      compare("ALTER TABLE %s ALTER n SET DEFAULT %s".formatted(any(TABLES), random.nextInt(99)));
    }
    runStatements();
    commit();
  }

  /** Rows become strays, and are gathered again, within one transaction. */
  private void replaceKey() {
    if (missingKey.isEmpty()) {
      String table = any(CHILDREN);
      begin();
      compare("ALTER TABLE %s DROP CONSTRAINT parent".formatted(table));
      runStatements();
      if (compare("SET CONSTRAINTS ALL IMMEDIATE").isEmpty() && compare(addKey(table)).isEmpty()) {
        runStatements();
        commit();
      } else {
        compare("ROLLBACK");
      }
    }
  }

  private void begin() {
    compare(
        "BEGIN ISOLATION LEVEL "
            + any(List.of("READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")));
    if (random.nextBoolean()) {
      compare("SET CONSTRAINTS ALL DEFERRED");
    }
  }

  private void runStatements() {
    for (int i = random.nextInt(5); i >= 0; i--) {
      compare("SAVEPOINT s");
      if (random.nextInt(3) == 0) {
        compare(
            "SET LOCAL hook.%s_%s = %s"
                .formatted(any(List.copyOf(HOOKS.keySet())), any(TABLES), quote(statement(1))));
      }
      String next = random.nextInt(20) == 0 ? "SET CONSTRAINTS ALL IMMEDIATE" : statement(2);
      if (compare(next).equals(REFUSED) || random.nextInt(10) == 0) {
        compare("ROLLBACK TO s");
      }
    }
  }

  private void commit() {
    compare("DELETE FROM answers RETURNING *");
    compare("COMMIT");
  }

  private String statement(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 7)) {
      case 0 -> fill(any(QUERIES));
      case 1, 2 -> write();
      case 3 -> "WITH a AS (%s) %s".formatted(write(), write());
      case 4 -> "WITH a AS (%s) SELECT %s".formatted(write(), call(depth));
      default ->
          "WITH a AS (%s) SELECT count(*), %s, %s FROM a"
              .formatted(write(), call(depth), call(depth));
    };
  }

  private String write() {
    return fill(any(WRITES)) + " RETURNING id, n";
  }

  private String call(int depth) {
    return "%s(%s)".formatted(any(List.of("run", "attempt")), quote(statement(depth - 1)));
  }

  private void undropRows() {
    HlcTimestamp ofSpread = spread.now();
    HlcTimestamp ofPlain = plain.now();
    String table = any(TABLES);
    compare(any(List.of("DELETE FROM files", "TRUNCATE files")));
    compare("DELETE FROM %s WHERE id >= %s".formatted(table, anyId()));
    compare(fill("UPDATE teams SET sql_home = '@' WHERE id <= #"));
    compare(write());
    recent.add("undrop " + table);
    spread.undropRows(table, ofSpread);
    plain.undropRows(table, ofPlain);
  }

  private void undropTable() {
    // An undrop gives no key back to a column that has another one.
    String table = any(hasSecondKey ? CHILDREN : TABLES);
    compare("DROP TABLE %s CASCADE".formatted(table));
    compare(
        fill(
            table.equals("teams")
                ? "UPDATE projects SET team = # WHERE id = ?"
                : "UPDATE teams SET sql_home = '@' WHERE id <= #"));
    recent.add("undrop table " + table);
    spread.undropTable(table);
    plain.undropTable(table);
  }

  private void changeSecondKey() {
    if (hasSecondKey) {
      compare("ALTER TABLE projects DROP CONSTRAINT payer");
    } else {
      compare("ALTER TABLE projects ADD CONSTRAINT payer FOREIGN KEY (team) REFERENCES payers");
    }
    hasSecondKey = !hasSecondKey;
  }

  private String addKey(String table) {
    return "ALTER TABLE %s ADD %s".formatted(table, foreignKeys.get(table));
  }

  /** Drops a key, or adds it again, and then tries to validate all. */
  private void changeKey() {
    if (missingKey.isEmpty() && random.nextInt(3) == 0) {
      String table = any(CHILDREN);
      compare("ALTER TABLE %s DROP CONSTRAINT parent".formatted(table));
      missingKey = Optional.of(addKey(table));
    } else if (missingKey.isPresent()) {
      if (compare(missingKey.get()).equals(REFUSED)) {
        compare(missingKey.get() + " NOT VALID");
      }
      missingKey = Optional.empty();
    } else {
      compare("UPDATE projects SET team = NULL WHERE team NOT IN (SELECT id FROM teams)");
      compare(
          fill("DELETE FROM files WHERE NOT EXISTS (SELECT FROM projects p WHERE p.$ = project)"));
      compare("ALTER TABLE files VALIDATE CONSTRAINT parent");
      compare("ALTER TABLE projects VALIDATE CONSTRAINT parent");
    }
  }

  private void compareRows() {
    compare(
        "SELECT 't' || (id, n)::text FROM teams UNION ALL SELECT 'p' || p::text FROM projects p UNION ALL SELECT 'f' || f::text FROM files f");
    if (isTied) {
      assertThat(spread.run(region, fill(STRAYS))).as(this::describe).isEmpty();
    }
  }

  @CanIgnoreReturnValue
  private List<String> compare(String statement) {
    List<String> found = spread.run(region, statement);
    List<String> expected = plain.run(region, statement.replace("sql_home", "place"));
    recent.add("%s: %s -> %s".formatted(region, statement, found));
    assertThat(normalize(found)).as(this::describe).isEqualTo(normalize(expected));
    return normalize(found);
  }

  /** A statement may violate several rules, so those errors are all alike. */
  private List<String> normalize(List<String> answer) {
    if (answer.isEmpty() || !answer.get(0).startsWith("ERROR")) {
      return answer.stream().sorted().toList();
    }
    assertThat(answer.get(0)).as(this::describe).containsPattern("^ERROR (21|23|27)");
    return REFUSED;
  }

  private String describe() {
    return foreignKeys + "\n" + String.join("\n", recent);
  }

  private String fill(String statement) {
    return Pattern.compile("[#?@$]")
        .matcher(statement)
        .replaceAll(found ->
            switch (found.group()) {
              case "@" -> any(regions);
              case "$" -> projectKey;
              case "?" -> String.valueOf(subject);
              default -> String.valueOf(anyId());
            });
  }

  /** The ids have different arbiters. */
  private int anyId() {
    return 1_100 * random.nextInt(3);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String quote(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}

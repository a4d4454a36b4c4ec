package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EvictingQueue;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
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
  }

  private static final List<String> TABLES = List.of("teams", "projects", "files");
  private static final List<String> REFUSED = List.of("refused");

  private static final String SCHEMA =
      """
      BEGIN;
      CREATE TABLE teams (id int PRIMARY KEY, n int, place text DEFAULT current_region());
      CREATE TABLE projects (id int PRIMARY KEY, team int, n int, name int, reviewer int REFERENCES teams DEFERRABLE,
        UNIQUE (team, name));
      CREATE TABLE files (id int NOT NULL, project int NOT NULL, n int, %s);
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
          name text := lower('hook.' || TG_WHEN || '_' || TG_TABLE_NAME);
          statement text := current_setting(name, true);
        BEGIN
          IF statement <> '' THEN PERFORM set_config(name, '', true); PERFORM run(statement); END IF;
          IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
          RETURN NEW;
        END $$;
      COMMIT""";

  private static final String LOCALITIES =
      """
      BEGIN;
      ALTER TABLE teams SET (locality = 'by-row');
      ALTER TABLE projects SET (home_of = 'team');
      ALTER TABLE files SET (home_of = 'project');
      COMMIT""";

  /** In statements, # is any id, and @ any region. A ? is the same id throughout a transaction. */
  private static final List<String> WRITES =
      """
      INSERT INTO teams (id, n) VALUES (?, 1)
      INSERT INTO teams (id, n, sql_home) VALUES (?, 1, '@') ON CONFLICT (id) DO UPDATE SET sql_home = excluded.sql_home
      UPDATE teams SET sql_home = '@' WHERE id = ?
      UPDATE teams SET sql_home = '@'
      UPDATE teams SET id = #, sql_home = '@' WHERE id = ?
      UPDATE teams SET n = n + 1 WHERE id = ?
      DELETE FROM teams WHERE id = ?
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
      INSERT INTO files SELECT #, id, 1 FROM projects WHERE team = ?
      UPDATE files SET project = # WHERE project = ?
      UPDATE files SET n = n + 1 WHERE project = ?
      UPDATE files SET n = n + 1
      DELETE FROM files WHERE id = # AND project IN (SELECT id FROM projects WHERE team = ?)
      """
          .lines()
          .toList();

  private static final List<String> QUERIES =
      """
      SELECT count(*), sum(n) FROM files WHERE project = ?
      SELECT id, n FROM files WHERE project = ? FOR UPDATE
      SELECT id, n FROM projects WHERE team = ? AND name = #
      SELECT id FROM projects WHERE team = ? ORDER BY name, id LIMIT 2
      SELECT p.id, f.n FROM projects p LEFT JOIN files f ON project = p.id WHERE team = ?
      SELECT t.n FROM files f JOIN projects p ON p.id = project JOIN teams t ON t.id = team WHERE f.id = # AND project = ?
      SELECT b.id FROM projects a JOIN projects b USING (team) WHERE a.id = ?
      SELECT id, (SELECT sum(n) FROM files WHERE project = p.id) FROM projects p
      """
          .lines()
          .toList();

  private static final String STRAYS =
      """
      SELECT p.id FROM projects p, teams t WHERE team + 0 = t.id + 0 AND p.sql_home <> t.sql_home UNION ALL
      SELECT f.id FROM files f, projects p WHERE project + 0 = p.id + 0 AND f.sql_home <> p.sql_home""";

  private final Random random;
  private final List<String> regions;
  private final Database spread;
  private final Database plain;
  private final Map<String, String> foreignKeys = new HashMap<>();
  private final Collection<String> recent = EvictingQueue.create(12);
  private String region;
  private int subject;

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
      switch (random.nextInt(25)) {
        case 0 -> undrop();
        case 1 -> changeKey();
        case 2, 3, 4 -> refill();
        case 5, 6, 7, 8 -> compare(statement(2));
        default -> transaction();
      }
      compareRows();
    }
  }

  private void create() {
    foreignKeys.put("projects", foreignKey("(team) REFERENCES teams"));
    foreignKeys.put("files", foreignKey("(project) REFERENCES projects"));
    String key =
        any(
            List.of(
                "PRIMARY KEY (project, id)",
                "UNIQUE (project, id)",
                "UNIQUE (id, project) DEFERRABLE",
                "PRIMARY KEY (id)"));
    assertThat(
            compare(SCHEMA.formatted(key, foreignKeys.get("projects"), foreignKeys.get("files"))))
        .isEmpty();
    assertThat(spread.run(region, LOCALITIES)).isEmpty();
    for (String table : TABLES) {
      for (String when : List.of("before", "after").subList(random.nextInt(4) / 3, 2)) {
        compare(
            "CREATE TRIGGER hook_%s %1$s INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION hook()"
                .formatted(when, table));
      }
    }
    refill();
  }

  private String foreignKey(String target) {
    List<String> actions = List.of("NO ACTION", "CASCADE");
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
      compare(fill("INSERT INTO files SELECT #, min(id), 1 FROM projects WHERE team = ?"));
    }
  }

  private void transaction() {
    compare(
        "BEGIN ISOLATION LEVEL "
            + any(List.of("READ COMMITTED", "READ COMMITTED", "SERIALIZABLE")));
    if (random.nextBoolean()) {
      compare("SET CONSTRAINTS ALL DEFERRED");
    }
    for (int i = random.nextInt(5); i >= 0; i--) {
      compare("SAVEPOINT s");
      if (random.nextInt(3) == 0) {
        compare(
            "SET LOCAL hook.%s_%s = %s"
                .formatted(any(List.of("before", "after")), any(TABLES), quote(statement(1))));
      }
      if (compare(statement(2)).equals(REFUSED) || random.nextInt(10) == 0) {
        compare("ROLLBACK TO s");
      }
    }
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

  private void undrop() {
    HlcTimestamp ofSpread = spread.now();
    HlcTimestamp ofPlain = plain.now();
    String table = any(TABLES);
    compare("DELETE FROM files");
    compare("DELETE FROM %s WHERE id >= %s".formatted(table, anyId()));
    compare(fill("UPDATE teams SET sql_home = '@' WHERE id <= #"));
    compare(write());
    recent.add("undrop " + table);
    spread.undropRows(table, ofSpread);
    plain.undropRows(table, ofPlain);
  }

  /** Drops a key, or adds it again, and then tries to validate all. */
  private void changeKey() {
    if (missingKey.isEmpty() && random.nextInt(3) == 0) {
      String table = any(List.of("projects", "files"));
      compare("ALTER TABLE %s DROP CONSTRAINT parent".formatted(table));
      missingKey = Optional.of("ALTER TABLE %s ADD %s".formatted(table, foreignKeys.get(table)));
    } else if (missingKey.isPresent()) {
      if (compare(missingKey.get()).equals(REFUSED)) {
        compare(missingKey.get() + " NOT VALID");
      }
      missingKey = Optional.empty();
    } else {
      compare("UPDATE projects SET team = NULL WHERE team NOT IN (SELECT id FROM teams)");
      compare("DELETE FROM files WHERE project NOT IN (SELECT id FROM projects)");
      compare("ALTER TABLE files VALIDATE CONSTRAINT parent");
      compare("ALTER TABLE projects VALIDATE CONSTRAINT parent");
    }
  }

  private void compareRows() {
    compare(
        "SELECT 't' || (id, n)::text FROM teams UNION ALL SELECT 'p' || p::text FROM projects p UNION ALL SELECT 'f' || f::text FROM files f");
    if (compare(
                "SELECT conrelid::regclass FROM pg_constraint WHERE conname = 'parent' AND convalidated AND conrelid IN ('projects'::regclass, 'files'::regclass)")
            .size()
        == 2) {
      assertThat(spread.run(region, STRAYS)).as(this::describe).isEmpty();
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
    return Pattern.compile("[#?@]")
        .matcher(statement)
        .replaceAll(
            found ->
                switch (found.group()) {
                  case "@" -> any(regions);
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

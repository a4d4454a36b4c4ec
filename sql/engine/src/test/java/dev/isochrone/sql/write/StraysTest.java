package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.ddl.Backfill;
import dev.isochrone.sql.ddl.RowUndrop;
import dev.isochrone.sql.ddl.Undrop;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.testing.ForSeeds;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Children that are away from their parents for a while. */
class StraysTest {
  private static final List<String> REGIONS = List.of("eu-west", "us-east", "ap-south");

  private final Cluster cluster = new Cluster();
  private final TestSession europe = cluster.in("eu-west");
  private final TestSession america = cluster.in("us-east");

  StraysTest() {
    europe.run(
        """
        CREATE TABLE teams (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE projects (id int PRIMARY KEY, team int CONSTRAINT parent REFERENCES teams INITIALLY DEFERRED,
          name text, UNIQUE (team, name)) WITH (home_of = 'team');
        CREATE TABLE files (project int REFERENCES projects ON DELETE CASCADE, size int) WITH (home_of = 'project');
        INSERT INTO teams VALUES (1);
        INSERT INTO projects VALUES (1, 1, 'tea');
        INSERT INTO files VALUES (1, 10)\
        """);
  }

  @Test
  void child_anotherTransactionCommitsItsParentElsewhere_isFoundAndFollows() {
    europe.run("BEGIN; INSERT INTO projects VALUES (2, 2)");
    america.run("INSERT INTO teams VALUES (2)");

    assertThat(europe.run("SELECT id FROM projects WHERE team = 2")).containsExactly("2");
    europe.run("COMMIT");

    assertThat(europe.run("SELECT sql_home FROM projects WHERE team = 2"))
        .containsExactly("us-east");
  }

  @Test
  void transaction_separatesRowsWithinOneHome_staysLocal() {
    europe.run(
        """
        SET isochrone.regions = 'local';
        BEGIN;
        INSERT INTO projects VALUES (1101, 1102, 'early');
        INSERT INTO teams VALUES (1102);
        DELETE FROM projects WHERE id = 1\
        """);

    assertThat(europe.run("SELECT name FROM projects WHERE team = 1102")).containsExactly("early");
    assertThat(europe.stateOf("COMMIT")).isEqualTo("00000");
  }

  @Test
  void function_namesTheNewHomeOfAParent_findsItsChildren() {
    europe.run(
        """
        CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS $$ SELECT sum(size) FROM teams t
          JOIN projects p ON team = t.id JOIN files ON project = p.id WHERE t.sql_home = 'us-east' $$\
        """);

    assertThat(
            europe.run(
                "WITH m AS (UPDATE teams SET sql_home = 'us-east' RETURNING id) SELECT total() FROM m"))
        .containsExactly("10");
  }

  @Test
  void insert_ofAnIdThatItsStatementHasDeleted_replacesTheFarClaim() {
    america.run("INSERT INTO teams VALUES (2); BEGIN ISOLATION LEVEL SERIALIZABLE");

    assertThat(
            america.stateOf(
                "WITH d AS (DELETE FROM projects RETURNING id) INSERT INTO projects SELECT id, 2 FROM d"))
        .isEqualTo("00000");
  }

  @Test
  void move_ofChildrenThatViolateConstraintsWhichAreNotValid_succeeds() {
    europe.run(
        "ALTER TABLE files ADD CHECK (size < 5) NOT VALID, ADD FOREIGN KEY (size) REFERENCES teams INITIALLY DEFERRED NOT VALID");

    europe.run(
        "BEGIN; INSERT INTO files VALUES (1, 1); UPDATE teams SET sql_home = 'us-east'; COMMIT");

    assertThat(europe.run("SELECT sql_home FROM files")).containsExactly("us-east", "us-east");
  }

  @Test
  void table_withoutItsKey_takesRowsAndKeepsUniqueValues() {
    europe.run(
        "ALTER TABLE projects DROP CONSTRAINT parent; UPDATE teams SET sql_home = 'ap-south'");

    america.run("INSERT INTO projects VALUES (2, 1, 'milk')");

    assertThat(america.stateOf("INSERT INTO projects VALUES (3, 1, 'tea')")).isEqualTo("23505");
    assertThat(america.stateOf("CREATE UNIQUE INDEX ON projects (team)")).isEqualTo("23505");
    europe.run("ALTER TABLE projects ADD FOREIGN KEY (team) REFERENCES teams");
    assertThat(europe.run("SELECT sql_home FROM projects UNION SELECT sql_home FROM files"))
        .containsExactly("ap-south");
  }

  @Test
  void secondKey_toAParentElsewhere_hidesNoRowBeforeOrAfterTheFirstIsDropped() {
    String query = "SELECT sql_home FROM projects WHERE team = 1";
    america.run(
        """
        CREATE TABLE payers (id int PRIMARY KEY) WITH (locality = 'by-row');
        INSERT INTO payers VALUES (1);
        ALTER TABLE projects ADD CONSTRAINT payer FOREIGN KEY (team) REFERENCES payers;
        UPDATE payers SET sql_home = 'ap-south'\
        """);

    assertThat(america.run(query)).containsExactly("eu-west");
    assertThat(america.stateOf("DELETE FROM payers")).isEqualTo("23503");
    assertThat(america.stateOf("DELETE FROM teams")).isEqualTo("23503");
    assertThat(america.run("ALTER TABLE projects DROP CONSTRAINT parent;" + query))
        .containsExactly("eu-west");
    assertThat(america.run("ALTER TABLE projects VALIDATE CONSTRAINT payer;" + query))
        .containsExactly("ap-south");
  }

  @Test
  void createTable_homeColumnHasTwoKeys_findsItsRowsWhicheverParentMoves() {
    String query = "SELECT count(*) FROM offers WHERE owner = 1";
    europe.run(
        """
        CREATE TABLE sellers (id int PRIMARY KEY) WITH (locality = 'by-row');
        CREATE TABLE offers (owner int UNIQUE REFERENCES teams REFERENCES sellers) WITH (home_of = 'owner');
        INSERT INTO sellers VALUES (1);
        INSERT INTO offers VALUES (1);
        ALTER TABLE offers SET (home_of = 'owner')\
        """);

    assertThat(america.run("UPDATE sellers SET sql_home = 'us-east';" + query))
        .containsExactly("1");
    assertThat(america.run("UPDATE teams SET sql_home = 'ap-south';" + query)).containsExactly("1");
    assertThat(america.stateOf("INSERT INTO offers VALUES (1)")).isEqualTo("23505");
    assertThat(america.stateOf("DELETE FROM sellers")).isEqualTo("23503");
  }

  @Test
  void addKey_closesACycleOfHomes_isRefused() {
    europe.run("ALTER TABLE files ADD UNIQUE (size)");

    assertThat(
            europe.stateOf(
                "ALTER TABLE projects ADD FOREIGN KEY (team) REFERENCES files (size) NOT VALID"))
        .isEqualTo("42P16");
  }

  @Test
  void undropRows_parentsHaveMovedOrAreGone_placesTheRowsAndLeavesTheTableOpen() {
    europe.run("INSERT INTO teams VALUES (2); INSERT INTO projects VALUES (2, 2)");
    HlcTimestamp moment = cluster.now();
    europe.run(
        "DELETE FROM projects; DELETE FROM teams WHERE id = 2; UPDATE teams SET sql_home = 'us-east'");

    cluster.undropRows("projects", moment);

    assertThat(europe.run("SELECT sql_home FROM files")).containsExactly("us-east");
    assertThat(europe.run("INSERT INTO projects VALUES (3, 1) RETURNING sql_home"))
        .containsExactly("us-east");
  }

  @Test
  void parent_isMovedAndDeletedInOneStatement_andReturnsInItsNewHome_getsItsChildren() {
    europe.run(
        """
        CREATE FUNCTION move_and_delete() RETURNS void LANGUAGE sql
          AS $$ UPDATE teams SET sql_home = 'us-east' WHERE id = 1; DELETE FROM teams WHERE id = 1 $$;
        BEGIN;
        WITH other AS (INSERT INTO teams VALUES (2)) SELECT move_and_delete()\
        """);

    europe.run("INSERT INTO teams (id, sql_home) VALUES (1, 'us-east'); COMMIT");

    assertThat(europe.run("SELECT sql_home FROM projects WHERE team = 1"))
        .containsExactly("us-east");
  }

  @Test
  void cursor_locksChildrenWhoseParentHasMovedSinceItWasOpened_returnsAll() {
    europe.run(
        """
        INSERT INTO projects SELECT i, 1 FROM generate_series(2, 300) i;
        BEGIN;
        DECLARE c CURSOR FOR SELECT id FROM projects WHERE team = 1 FOR UPDATE;
        FETCH c;
        UPDATE teams SET sql_home = 'us-east'\
        """);

    assertThat(europe.run("FETCH ALL c")).hasSize(299);
  }

  @Test
  void validate_theFirstKeyIsDroppedMeanwhile_hidesNoRow() {
    addPayers("NOT VALID");
    long read = cluster.store.rowsRead();
    cluster.store.interleave(() -> {
      if (cluster.store.rowsRead() > read) {
        america.run("ALTER TABLE projects DROP CONSTRAINT IF EXISTS parent");
      }
    });

    var _ = europe.stateOf("ALTER TABLE projects VALIDATE CONSTRAINT payer");

    cluster.store.interleave(() -> {});
    assertThat(europe.run("SELECT id FROM projects WHERE team = 1")).containsExactly("1");
  }

  @Test
  void undropTable_theFirstOfTwoParentsIsGone_takesTheRowsToTheSecond() {
    addPayers("");
    europe.run("DROP TABLE files, projects, payers; DROP TABLE teams");
    cluster.store.purge(cluster.lastDropped("teams").id());

    cluster.undropTable("projects");

    assertThat(europe.run("SELECT sql_home FROM projects WHERE team = 1"))
        .containsExactly("ap-south");
  }

  @Test
  void setHomeOf_whileAParentHasReturnedElsewhere_leavesNoGrandchildBehind() {
    europe.run(
        """
        ALTER TABLE projects DROP CONSTRAINT parent;
        ALTER TABLE projects ADD FOREIGN KEY (team) REFERENCES teams INITIALLY DEFERRED;
        BEGIN;
        DELETE FROM teams;
        INSERT INTO teams (id, sql_home) VALUES (1, 'us-east')\
        """);

    europe.run("ALTER TABLE projects SET (home_of = 'team'); COMMIT");

    assertThat(europe.run("SELECT sql_home FROM projects UNION SELECT sql_home FROM files"))
        .containsExactly("us-east");
  }

  /** Gives the projects a second key, whose parent is in ap-south. */
  private void addPayers(String validity) {
    europe.run(
        """
        CREATE TABLE payers (id int PRIMARY KEY) WITH (locality = 'by-row');
        INSERT INTO payers (id, sql_home) VALUES (1, 'ap-south');
        ALTER TABLE projects ADD CONSTRAINT payer FOREIGN KEY (team) REFERENCES payers
        """
            + validity);
  }

  @ForSeeds(25)
  void randomStatements_withAndWithoutLocalities_haveEqualResults(long seed) {
    new LocalityComparison(seed, REGIONS, new Cluster(), new Cluster())
        .run(Integer.getInteger("steps", 60));
  }

  private static final class Cluster implements LocalityComparison.Database {
    final MemoryStore store = new MemoryStore();
    private final Engine engine = TestSession.node(0);
    private final Map<String, TestSession> sessions = new HashMap<>();

    Cluster() {
      store.addRegion("ap-south");
    }

    TestSession in(String region) {
      return sessions.computeIfAbsent(
          region, any -> new TestSession(store.in(region), TestSession.node(region.hashCode())));
    }

    @Override
    public List<String> run(String region, String statements) {
      try {
        return in(region).run(statements);
      } catch (SqlException e) {
        return List.of("ERROR %s %s".formatted(e.state().code(), e.getMessage()));
      }
    }

    @Override
    public HlcTimestamp now() {
      return store.now();
    }

    @Override
    public void undropRows(String table, HlcTimestamp moment) {
      int id = Schema.of(store.tables()).table(TableName.parse(table)).orElseThrow().spec().id();
      var _ =
          RowUndrop.run(
              new Backfill(engine.library(), store, own -> engine.context(store, own)),
              id,
              new RowUndrop.Options(moment, /* isCascade= */ true, /* skipsConflicts= */ true));
    }

    @Override
    public void undropTable(String table) {
      Context context =
          engine.context(store, SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {}));
      var _ = Undrop.run(engine.library(), context, lastDropped(table)).validate();
    }

    TableSpec lastDropped(String table) {
      return store.keptTables().stream()
          .filter(kept -> kept.undropped().name().equals(TableName.parse(table)))
          .max(Comparator.comparing(kept -> kept.dropped().orElseThrow().at()))
          .orElseThrow();
    }
  }
}

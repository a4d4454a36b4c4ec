package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.config.NodeFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Migrates from a real PostgreSQL, as a role that is no superuser, to the engine in memory. */
@Tag("ci")
@Timeout(300)
class MigrationTest {
  private static final String ROLE = "migration_owner";
  private static final String SCHEMA =
      """
      CREATE TYPE mood AS ENUM ('up', 'down');
      CREATE TABLE parent (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, rank int UNIQUE, n int DEFAULT 0,
        twice int GENERATED ALWAYS AS (2 * n) STORED, big text);
      CREATE TABLE "Child's ?" (parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, "k%" varchar(9), m mood,
        PRIMARY KEY (parent, "k%", m));
      CREATE TABLE keyless (t text, j json, d numeric, at timestamptz, b bytea, f float8);
      CREATE TABLE audit (id serial, op text);
      CREATE UNIQUE INDEX by_id ON audit (id);
      ALTER TABLE audit REPLICA IDENTITY USING INDEX by_id, ENABLE ROW LEVEL SECURITY;
      CREATE TABLE large (id int PRIMARY KEY, place int UNIQUE DEFERRABLE);
      CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN INSERT INTO audit (op) VALUES (TG_OP); RETURN NULL; END$$;
      CREATE TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON parent FOR EACH ROW EXECUTE FUNCTION audit();
      INSERT INTO parent (rank, big) SELECT g, (SELECT string_agg(md5(g || '.' || i), '') FROM generate_series(1, 300) i) FROM generate_series(1, 20) g\
      """;

  /** Each # becomes the same random number. */
  private static final List<String> WRITES =
      List.of(
          "INSERT INTO parent (rank, big) VALUES (#, (SELECT string_agg(md5(i::text), 'é#') FROM generate_series(1, 300) i)) ON CONFLICT DO NOTHING",
          "UPDATE parent SET n = n + 1 WHERE rank = #",
          "UPDATE parent SET id = DEFAULT WHERE rank = #",
          "DELETE FROM parent WHERE rank = #",
          "UPDATE parent SET rank = -1 WHERE rank = #; UPDATE parent SET rank = # WHERE rank = # + 1; UPDATE parent SET rank = # + 1 WHERE rank = -1",
          "INSERT INTO \"Child's ?\" SELECT id, '\\''#', 'up' FROM parent WHERE rank > # ON CONFLICT DO NOTHING",
          "INSERT INTO keyless SELECT (ARRAY['', NULL, E'a\\t\\\\N\"\\r\\n', '\\.'])[1 + # % 4], '{\"a\":  1}', round(1, # % 2), '2020-01-01 3:00+2', '\\x00ff', 0.1 FROM generate_series(1, 2)",
          "DELETE FROM keyless WHERE ctid = (SELECT ctid FROM keyless OFFSET # LIMIT 1)",
          "UPDATE keyless SET f = f / 3 WHERE ctid = (SELECT ctid FROM keyless OFFSET # LIMIT 1)",
          "UPDATE large SET id = -id WHERE abs(id) = 500 * #");

  private Postgres postgres;
  private TestServer server;
  private Connection source;
  private Connection target;
  private String from;

  /** Sees each phase that a run prints, on the run's thread. */
  private interface Observer {
    void on(String phase) throws SQLException;
  }

  @BeforeEach
  void start() throws Exception {
    postgres = Postgres.start();
    server = TestServer.start();
    String url = postgres.newDatabase();
    from = url.substring("jdbc:".length()).replace("user=postgres", "user=" + ROLE);
    source = DriverManager.getConnection(url);
    target = server.connect();
    write(
        "DO $$BEGIN CREATE USER "
            + ROLE
            + " REPLICATION; EXCEPTION WHEN duplicate_object THEN END$$");
    write(
        "ALTER DATABASE %s OWNER TO %2$s; SET ROLE %2$s; %3$s"
            .formatted(source.getCatalog(), ROLE, SCHEMA));
  }

  @AfterEach
  void stop() throws Exception {
    Command abandon = command("--abandon");
    source.close();
    target.close();
    server.close();
    postgres.close();
    assertThat(abandon.code()).as(abandon.err()).isZero();
  }

  @ForSeeds(5)
  void cutOver_underRandomWritesKillsAndLostAnswers_hasAllRows(long seed) throws Exception {
    write("INSERT INTO large SELECT g, g FROM generate_series(1, 11000) g");
    if (seed % 2 == 0) { // The changes of this table then lack their old rows.
      write("CREATE PUBLICATION ranks FOR TABLE parent (id, rank)");
    }
    FutureTask<String> writer = inBackground(() -> writeUntilRefused(new Random(seed)));
    Random random = new Random(-seed);
    for (String phase : List.of("copying", "copying", "following", "compared")) {
      assertThatThrownBy(() ->
              run(
                  phase.equals("following") ? Migration.Goal.FOLLOW : Migration.Goal.CUT_OVER,
                  failing(1 + random.nextInt(14), random.nextBoolean()),
                  killAt(phase)))
          .isInstanceOf(CancellationException.class);
    }
    assertThat(cutOver(phase -> {})).isEqualTo(ExitCode.DONE);
    assertThat(writer.get()).isEqualTo("25006");
    write("DROP PUBLICATION IF EXISTS ranks");
    assertMoved();
  }

  @Test
  void cutOver_changesByKeyAndGeneratedFloats_hasAllRowsAndWarns() throws Exception {
    write(
        """
        CREATE PUBLICATION ranks FOR TABLE parent (id, rank);
        CREATE TABLE angles (a float8, c float8 GENERATED ALWAYS AS (cos(radians(a))) STORED);
        INSERT INTO angles SELECT g / 37.0 FROM generate_series(1, 2000) g\
        """);
    List<String> phases = new ArrayList<>();
    cutOver(phase -> {
      if (phase.equals("copied")) {
        write(
            """
            UPDATE parent SET n = 1; UPDATE parent SET id = DEFAULT WHERE rank < 9; DELETE FROM parent WHERE rank % 4 = 0;
            UPDATE parent SET n = 0 WHERE rank % 3 = 0; UPDATE parent SET rank = -rank WHERE rank % 6 = 0\
            """);
      }
      phases.add(phase);
    });
    assertThat(phases).containsSequence("comparing", "warning", "compared");
    write("DROP PUBLICATION ranks");
    assertMoved();
  }

  /** With {@code -Dpostgres.url} of version 18, each table takes another path. */
  @Test
  void cutOver_withGeneratedColumns_followsTheirUpdates() throws Exception {
    write(
        """
        CREATE TABLE computed (g int GENERATED ALWAYS AS (2 * n) %s, id int PRIMARY KEY, n int);
        CREATE TABLE published (g int GENERATED ALWAYS AS (2 * n) STORED, id int PRIMARY KEY, n int);
        CREATE TABLE unkeyed (g int GENERATED ALWAYS AS (2 * n) STORED, id int, n int);
        CREATE PUBLICATION others FOR TABLE published\
        """
            .formatted(
                source.getMetaData().getDatabaseMajorVersion() >= 18 ? "VIRTUAL" : "STORED"));
    List<String> tables = List.of("computed", "published", "unkeyed");
    cutOver(phase -> {
      for (String table : phase.equals("copied") ? tables : List.<String>of()) {
        write(
            "INSERT INTO %1$s (id, n) VALUES (1, 1), (2, 2); UPDATE %1$s SET n = 5; DELETE FROM %1$s WHERE id = 1"
                .formatted(table));
      }
    });
    for (String table : tables) {
      assertThat(Jdbc.texts(target, "SELECT r::text FROM " + table + " r"))
          .containsExactly("(10,2,5)");
    }
  }

  @Test
  void cutOver_partitionedTable_followsMovesAndStopsWritesThroughTheParent() throws Exception {
    write(
        """
        CREATE TABLE logs (id serial, month int, PRIMARY KEY (id, month), owner int REFERENCES parent) PARTITION BY RANGE (month);
        CREATE INDEX ON logs (owner);
        CREATE TABLE logs_1 PARTITION OF logs FOR VALUES FROM (1) TO (2);
        CREATE TABLE logs_2 PARTITION OF logs FOR VALUES FROM (2) TO (3);
        CREATE TABLE logs_rest PARTITION OF logs DEFAULT;
        CREATE TRIGGER audit AFTER INSERT ON logs FOR EACH ROW EXECUTE FUNCTION audit();
        INSERT INTO logs (month) VALUES (1), (1), (2), (7)\
        """);
    List<String> phases = new ArrayList<>();
    cutOver(phase -> {
      if (phase.equals("copied") && !phases.contains(phase)) {
        write(
            "TRUNCATE logs_2; UPDATE logs SET month = 2 WHERE id = 1; INSERT INTO logs (month) VALUES (1); DELETE FROM logs WHERE id = 4");
      }
      phases.add(phase);
    });

    assertThat(Jdbc.texts(target, "SELECT tableoid::regclass || ' ' || id FROM logs ORDER BY id"))
        .containsExactly("logs_2 1", "logs_1 2", "logs_1 5");
    for (String table : List.of("logs", "logs_1")) {
      assertThatThrownBy(() -> write("DELETE FROM " + table)).hasMessageContaining("has moved");
    }
    assertMoved();
    assertThat(command("--abandon").code()).isZero();
    write("DELETE FROM logs");
  }

  @Test
  void cutOver_withStoredStylesAndAProvidersSchema_hasAllRows() throws Exception {
    write("CREATE TABLE spans (n int, span interval); INSERT INTO spans VALUES (1, '1 day')");
    write(
        """
        RESET ROLE; CREATE SCHEMA "Provider*"; CREATE TABLE "Provider*".beats (at money);
        CREATE FUNCTION "Provider*".watch() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
        CREATE EVENT TRIGGER watch ON ddl_command_end EXECUTE FUNCTION "Provider*".watch()\
        """);
    Jdbc.execute(target, "ALTER DATABASE isochrone SET intervalstyle = iso_8601");
    assertThat(command("--check").code()).isOne();
    AtomicBoolean isUpdated = new AtomicBoolean();
    Observer updater =
        phase -> {
          if (phase.equals("copied") && !isUpdated.getAndSet(true)) {
            write("UPDATE spans SET n = 2");
          }
        };

    ExitCode code =
        new Migration(
                new SourceUrl(from, Map.of(), List.of("Provider*")),
                server::connect,
                observed(updater),
                Migration.Goal.CUT_OVER)
            .run();

    assertThat(code).isEqualTo(ExitCode.DONE);
    assertThat(Jdbc.texts(target, "SELECT n FROM spans")).containsExactly("2");
    assertThat(Jdbc.texts(target, "SELECT nspname FROM pg_namespace")).doesNotContain("Provider*");
  }

  @Test
  @Tag("full")
  void cutOver_viewThatNeverFitsInMemory_endsWithTheCause() throws Exception {
    write(
        "CREATE MATERIALIZED VIEW huge AS SELECT count(*) FROM (SELECT generate_series(1, 900000) EXCEPT SELECT generate_series(2, 900000)) n");

    assertThatThrownBy(() -> cutOver(phase -> {})).hasMessageContainingAll("public.huge", "MiB");
  }

  @Test
  @Tag("full")
  void copy_killedOrUnansweredWithinTables_writesEachRowOnce() throws Exception {
    write("INSERT INTO keyless (t) VALUES ('a'), ('a')");
    assertThatThrownBy(() -> cutOver(killAt("copying"))).isInstanceOf(CancellationException.class);
    AtomicInteger commitsLeft = new AtomicInteger();
    List<String> phases = new ArrayList<>();
    run(
        Migration.Goal.CUT_OVER,
        failing(commitsLeft, /* isCommitted= */ true),
        phase -> {
          if (phase.equals("copying") && !phases.contains(phase)) {
            commitsLeft.set(3); // Two tables end, and then comes the chunk of keyless.
          }
          phases.add(phase);
        });
    assertThat(phases).containsSequence("copying", "retrying", "copying");
    assertMoved();
  }

  @Test
  @Tag("full")
  void cutOver_afterTruncationsAndAHugeTransaction_hasAllRows() throws Exception {
    write("INSERT INTO large SELECT g, g FROM generate_series(1, 7000) g");
    AtomicBoolean isTruncated = new AtomicBoolean();
    cutOver(phase -> {
      if (phase.equals("copying") && !isTruncated.getAndSet(true)) {
        write("UPDATE audit SET op = 'late'; TRUNCATE audit");
      } else if (phase.equals("compared")) {
        write(
            "UPDATE large SET place = 7001 - place; UPDATE parent SET n = 1; TRUNCATE parent RESTART IDENTITY CASCADE; INSERT INTO parent (rank) VALUES (1)");
      }
    });
    assertMoved();
  }

  @Test
  @Tag("full")
  void lag_betweenTheCommitsOfABacklog_isNotZero() throws Exception {
    copy();
    write("INSERT INTO keyless (t) VALUES (repeat('x', 5000000))"); // It fills a batch.
    write("INSERT INTO keyless (t) VALUES ('last')");
    AtomicLong nanos = new AtomicLong();
    List<Long> lags = new ArrayList<>();
    Progress afterEachMessage =
        new Progress(
            line -> {
              if (line.toJson().path("changes").asLong() == 2) {
                throw new CancellationException();
              }
              line.toJson().findValues("lag_millis").forEach(lag -> lags.add(lag.asLong()));
            },
            () -> nanos.addAndGet(Duration.ofMinutes(1).toNanos()));
    Migration migration =
        new Migration(
            new SourceUrl(from, Map.of()),
            server::connect,
            afterEachMessage,
            Migration.Goal.FOLLOW);

    assertThatThrownBy(migration::run).isInstanceOf(CancellationException.class);

    assertThat(lags).isNotEmpty().doesNotContain(0L);
  }

  @Test
  void pause_thatLosesItsConnection_endsUnlessTheSwitchWasDecided() throws Exception {
    SourceUrl url = new SourceUrl(from, Map.of());
    try (Source run = new Source(url)) {
      run.prepare(UUID.randomUUID().toString());
      run.setFence(Source.Fence.PAUSED);
      assertThatThrownBy(() -> write("DELETE FROM large")).hasMessageContaining("is moving");
      endRuns();
    }
    write("DELETE FROM large");

    try (Source run = new Source(url)) {
      run.setFence(Source.Fence.PAUSED);
      Jdbc.execute(run.connection(), "SELECT pg_advisory_unlock_all()");
      // A prepared statement that takes no new lock does not learn of the switch.
      write(
          "BEGIN ISOLATION LEVEL REPEATABLE READ; PREPARE put AS INSERT INTO keyless DEFAULT VALUES; EXECUTE put");
      run.setFence(Source.Fence.MOVED);
    }
    Throwable refusal = catchThrowable(() -> write("EXECUTE put"));
    write("ROLLBACK");
    assertThat(refusal).hasMessageContaining("is moving");
  }

  @Test
  void cutOver_whileTheApplicationReservesIds_doesNotRepeatThem() throws Exception {
    write(
        """
        CREATE SEQUENCE pooled INCREMENT 50; CREATE SEQUENCE falling INCREMENT -50;
        CREATE SEQUENCE short AS smallint INCREMENT 50; CREATE SEQUENCE ring INCREMENT 50 CYCLE\
        """);
    String next =
        "SELECT nextval(unnest(ARRAY['pooled', 'falling', 'short', 'ring'])::regclass)::text";
    cutOver(phase -> {});
    assertThat(Jdbc.texts(source, next)).containsExactly("1", "-1", "1", "1");
    assertThat(Jdbc.texts(target, next)).containsExactly("50001", "-50001", "301", "1");
  }

  @Test
  @Tag("full")
  void cutOver_killed_reopensTheSourceOnlyBeforeTheSwitch() throws Exception {
    assertThatThrownBy(() -> cutOver(killAt("pausing"))).isInstanceOf(CancellationException.class);
    write("DELETE FROM parent WHERE rank = 1");
    copy();
    write("UPDATE parent SET n = 5");
    assertThatThrownBy(() -> cutOver(killAt("switch"))).isInstanceOf(CancellationException.class);
    assertThat(command("-o", "json").out()).startsWith("{\"phase\":\"done\"");
    assertMoved();
  }

  @Test
  @Tag("full")
  void cutOver_withAWriterOpenInThePause_reopensAndKeepsItsWrite() throws Exception {
    List<String> phases = new ArrayList<>();
    cutOver(phase -> {
      if (phase.equals("ready") && !phases.contains(phase)) {
        write("BEGIN; UPDATE parent SET n = 7");
      } else if (phase.equals("retrying")) {
        write("COMMIT; DELETE FROM parent WHERE rank = 1");
      }
      phases.add(phase);
    });
    assertThat(phases).containsSubsequence("pausing", "retrying", "pausing", "switch");
    assertMoved();
  }

  @Test
  @Tag("full")
  void pause_endedByCtrlC_reopensTheSource() throws Exception {
    Process run =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ExitInPause.class.getName(),
                from,
                target.getMetaData().getURL(),
                target.getMetaData().getUserName())
            .redirectErrorStream(true)
            .start();
    assertThat(run.getInputStream()).asString(UTF_8).contains("pausing: ");
    assertThat(run.waitFor()).isEqualTo(130);
    write("DELETE FROM parent");
  }

  /** Ends its JVM as a signal does. */
  static final class ExitInPause {
    private ExitInPause() {}

    public static void main(String[] args) throws Exception {
      Progress progress =
          observed(phase -> {
            if (phase.equals("pausing")) {
              Runtime.getRuntime().exit(130);
            }
          });
      new Migration(
              new SourceUrl(args[0], Map.of()),
              () -> DriverManager.getConnection(args[1], args[2], ""),
              progress,
              Migration.Goal.CUT_OVER)
          .run();
    }
  }

  @Test
  @Tag("full")
  void pause_thatHangs_reopensTheSourceAndIsRepeated() throws Exception {
    AtomicInteger pauses = new AtomicInteger();
    cutOver(phase -> {
      if (phase.equals("pausing") && pauses.incrementAndGet() == 1) {
        await()
            .atMost(Duration.ofSeconds(40))
            .ignoreExceptions()
            .untilAsserted(() -> write("UPDATE parent SET n = 7"));
      }
    });
    assertThat(pauses).hasValue(2);
    assertMoved();
  }

  @Test
  @Tag("full")
  void truncate_ofTheTableBeingCopied_doesNotWaitForTheTarget() throws Exception {
    AtomicInteger commitsLeft = new AtomicInteger();
    AtomicBoolean hasFailed = new AtomicBoolean();
    FutureTask<Long> truncate =
        new FutureTask<>(() -> Jdbc.execute(source, "SET lock_timeout = '15s'; TRUNCATE audit"));
    run(
        Migration.Goal.CUT_OVER,
        () -> {
          if (hasFailed.get() && !truncate.isDone()) {
            throw Jdbc.retry("the target is down");
          }
          return failing(commitsLeft, /* isCommitted= */ false).open();
        },
        phase -> {
          if (phase.equals("copying") && !hasFailed.get()) {
            commitsLeft.set(4); // Three tables end, and then comes the chunk of audit.
          } else if (phase.equals("retrying") && !hasFailed.getAndSet(true)) {
            new Thread(truncate, "migration-test").start();
          }
        });
    assertThat(hasFailed).isTrue();
    truncate.get();
    assertMoved();
  }

  @Test
  void truncate_duringTheComparison_neitherWaitsNorRestartsIt() throws Exception {
    List<String> phases = new ArrayList<>();
    cutOver(phase -> {
      phases.add(phase);
      if (phase.equals("comparing") && Collections.frequency(phases, phase) == 2) {
        write("SET lock_timeout = '15s'; TRUNCATE audit; UPDATE parent SET n = 3 WHERE rank = 1");
      }
    });
    assertThat(phases).doesNotContain("retrying");
    assertThat(Jdbc.texts(target, "SELECT op FROM audit")).containsExactly("UPDATE");
    assertMoved();
  }

  @Test
  void connections_ignoreStoredIdleTimeouts() throws Exception {
    String alter = "ALTER DATABASE %s SET idle_session_timeout = '1min'";
    write(alter.formatted(source.getCatalog()));
    Jdbc.execute(target, alter.formatted(target.getCatalog()));
    try (Connection theirs = new SourceUrl(from, Map.of()).connectForReplication();
        Connection ours = server.connect();
        Target writer = new Target(() -> ours)) {
      assertThat(writer.identity()).isEmpty();
      assertThat(Jdbc.texts(theirs, "SHOW idle_session_timeout")).containsExactly("0");
      assertThat(Jdbc.texts(ours, "SHOW idle_session_timeout")).containsExactly("0");
    }
  }

  @Test
  void movedSource_withAnEmptyTarget_isNoSuccess() throws Exception {
    cutOver(phase -> {});
    Jdbc.execute(target, "CREATE DATABASE other");
    assertThat(command("--cut-over", "--database", "other").err()).contains("to another database");
    assertThat(command("--cut-over").code()).isZero();
  }

  @Test
  @Tag("full")
  void cutOver_besideAFollowingRun_endsBoth() throws Exception {
    Set<String> phases = ConcurrentHashMap.newKeySet();
    FutureTask<ExitCode> follower =
        inBackground(() -> run(Migration.Goal.FOLLOW, server::connect, phases::add));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> phases.contains("following") || follower.isDone());
    write("UPDATE parent SET n = 5");
    Command cutOver = command("--cut-over");
    assertThat(cutOver.out())
        .as(cutOver.err())
        .contains("compared: all 60 rows are equal", "done: ");
    assertThat(follower.get()).isEqualTo(ExitCode.DONE);
    assertMoved();
  }

  @Test
  void ddl_isNamed_andBreaksNoUpdate() throws Exception {
    copy();
    write("CREATE UNLOGGED TABLE fresh (a int)");
    assertThat(command().err()).contains("public.fresh is a new table");
    write(
        "DROP TABLE fresh; ALTER TABLE large DROP CONSTRAINT large_pkey; UPDATE large SET place = 1");
    assertThat(command().err()).contains("large_pkey");
    write(
        "ALTER TABLE large ADD PRIMARY KEY (id); ALTER TABLE audit ADD x int; UPDATE audit SET x = 1; ALTER TABLE audit DROP x");
    assertThat(command().err()).contains("columns or the replica identity of public.audit");
  }

  @Test
  @Tag("full")
  void cutOver_afterARewriteThatTheStreamLacks_leavesTheSourceOpen() throws Exception {
    ExitCode code =
        cutOver(phase -> {
          if (phase.equals("compared")) {
            write("ALTER TABLE audit ALTER op TYPE text USING lower(op)");
          }
        });
    assertThat(code).isEqualTo(ExitCode.NEGATIVE);
    assertThat(command("--cut-over").out()).contains("different: public.audit");
    write("DELETE FROM parent");
  }

  @Test
  void follow_intoAChangedTarget_stops() throws Exception {
    copy();
    Jdbc.execute(target, "DELETE FROM audit WHERE id = 1");
    write("DELETE FROM audit");
    assertThat(command().err()).contains("public.audit lacks");
    Jdbc.execute(target, "UPDATE isochrone_migrate.progress SET wal_position = 1");
    assertThat(command().err()).contains("slot has passed");
    Jdbc.execute(target, "DROP SCHEMA isochrone_migrate CASCADE");
    assertThat(command().err()).contains("to another database");
  }

  @Test
  void abandon_restoresTheSource() throws Exception {
    String identities =
        "SELECT relname || relreplident::text FROM pg_class WHERE relkind = 'r' ORDER BY oid";
    List<String> before = Jdbc.texts(source, identities);
    assertThat(command("--check").code()).isZero();
    copy();
    assertThat(command("--abandon").code()).isZero();
    assertThat(Jdbc.texts(source, identities)).isEqualTo(before);
    assertNoSlotOrPublication();
    assertThat(command().err()).contains("abandoned migration");
  }

  @Test
  void url_withAPassword_isRefusedAndNotRepeated() {
    for (String url :
        List.of(
            from + "&password=secret",
            from.replace("//", "//a:secret@"),
            from.replace("//", "//a:secret/ @"),
            "password=secret")) {
      Command refused = Command.at(endpoint(), "migrate", "--from", url);
      assertThat(refused.err()).contains("--from").doesNotContain("secret");
      assertThat(refused.code()).isEqualTo(2);
    }
  }

  private String writeUntilRefused(Random random) throws InterruptedException {
    try {
      while (true) {
        write(
            WRITES
                .get(random.nextInt(WRITES.size()))
                .replace("#", String.valueOf(random.nextInt(22))));
        Progress.sleep(Duration.ofMillis(10)); // Limits the rate.
      }
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  private void assertMoved() throws SQLException {
    for (String table : List.of("parent", "\"Child's ?\"", "keyless", "audit", "large")) {
      String rows = "SELECT r::text COLLATE \"C\" FROM " + table + " r ORDER BY 1";
      assertThat(Jdbc.texts(target, rows)).as(table).isEqualTo(Jdbc.texts(source, rows));
      assertThatThrownBy(() -> write("TRUNCATE " + table + " CASCADE"))
          .hasMessageContaining("has moved");
    }
    String next = "SELECT nextval('parent_id_seq') || ' ' || nextval('audit_id_seq')";
    assertThat(Jdbc.texts(target, next)).isEqualTo(Jdbc.texts(source, next));
    assertThat(Jdbc.texts(target, "SELECT nspname FROM pg_namespace"))
        .doesNotContain("isochrone_migrate");
    assertNoSlotOrPublication();
  }

  private void assertNoSlotOrPublication() throws SQLException {
    assertThat(
            Jdbc.texts(
                source,
                "SELECT pubname FROM pg_publication UNION SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND NOT temporary"))
        .isEmpty();
  }

  /** Ends the run's connections first, so that it can't tidy up. */
  private Observer killAt(String fatal) {
    return phase -> {
      if (phase.equals(fatal)) {
        endRuns();
        throw new CancellationException();
      }
    };
  }

  private void endRuns() throws SQLException {
    Jdbc.execute(
        source,
        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = current_database() AND usename = ?",
        ROLE);
  }

  private Jdbc.Connector failing(int commit, boolean isCommitted) {
    return failing(new AtomicInteger(commit), isCommitted);
  }

  /** The commit that counts down to zero loses its connection. */
  private Jdbc.Connector failing(AtomicInteger commitsLeft, boolean isCommitted) {
    return () -> {
      Connection real = server.connect();
      return (Connection)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Connection.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("commit") && commitsLeft.decrementAndGet() == 0) {
                  if (isCommitted) {
                    real.commit();
                  }
                  real.close();
                }
                try {
                  return method.invoke(real, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getTargetException();
                }
              });
    };
  }

  private void copy() {
    assertThatThrownBy(() -> cutOver(killAt("copied"))).isInstanceOf(CancellationException.class);
  }

  private ExitCode cutOver(Observer observer) throws Exception {
    return run(Migration.Goal.CUT_OVER, server::connect, observer);
  }

  private ExitCode run(Migration.Goal goal, Jdbc.Connector connector, Observer observer)
      throws Exception {
    return new Migration(new SourceUrl(from, Map.of()), connector, observed(observer), goal).run();
  }

  private static Progress observed(Observer observer) {
    return new Progress(
        line -> {
          line.toText().forEach(System.out::println);
          try {
            observer.on(line.toJson().path("phase").asText());
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
        },
        Ticker.system());
  }

  private Command command(String... options) {
    return Command.at(
        endpoint(),
        Stream.concat(Stream.of("migrate", "--from", from), Stream.of(options))
            .toArray(String[]::new));
  }

  private String endpoint() {
    return "127.0.0.1:" + (server.port() - NodeFile.Sql.PORT_OFFSET);
  }

  private void write(String sql) throws SQLException {
    Jdbc.execute(source, sql);
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task, "migration-test").start();
    return task;
  }
}

package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Snapshot;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreStatement;
import dev.isochrone.sql.store.StoreTable;
import dev.isochrone.sql.store.StoreTransaction;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a session asks of the store, and when it repeats a request. */
class StoreUseTest {
  private final MemoryStore memory = new MemoryStore();
  private final List<StoreTransaction.Options> begun = new CopyOnWriteArrayList<>();

  /** The next commits fail with these states. */
  private final Queue<SqlState> failures = new ConcurrentLinkedQueue<>();

  private final TestServer server =
      TestServer.start(Reflection.newProxy(Store.class, this::onStoreCall));
  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final Map<Key, Optional<StoreTransaction.Row>> guesses = new ConcurrentHashMap<>();
  private RawClient client;

  private Object onStoreCall(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (!method.getName().equals("begin")) {
      return call(memory, method, arguments);
    }
    begun.add((StoreTransaction.Options) arguments[0]);
    var transaction = (StoreTransaction) call(memory, method, arguments);
    return watch(StoreTransaction.class, transaction, transaction);
  }

  /** Notes the calls of a transaction, and of the objects that it returns. */
  private Object watch(Class<?> type, Object target, StoreTransaction transaction) {
    return Reflection.newProxy(
        type,
        (self, step, values) -> {
          steps.add(step.getName());
          if (step.getName().equals("guessEntry")) {
            return staleEntry(transaction, (TableSpec) values[0], (Key) values[1]);
          }
          if (step.getName().equals("commit") && !failures.isEmpty()) {
            throw failures.remove().error("as planned");
          }
          Object result = call(target, step, values);
          return Set.of(StoreTable.class, StoreStatement.class, Snapshot.class)
                  .contains(step.getReturnType())
              ? watch(step.getReturnType(), result, transaction)
              : result;
        });
  }

  /** An entry as it was at its first use. */
  private Optional<StoreTransaction.Row> staleEntry(
      StoreTransaction transaction, TableSpec entries, Key key) {
    return guesses.computeIfAbsent(
        key,
        any ->
            transaction
                .table(entries)
                .get(List.of(key), StoreTransaction.Guard.NONE)
                .get(0)
                .map(found -> new StoreTransaction.Row(key, found)));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  @BeforeEach
  void createTable() throws IOException {
    client = RawClient.logIn(server.port(), "any");
    client.query("CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
    begun.clear();
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  @Test
  void statements_withoutTables_beginNoTransaction() throws IOException {
    assertThat(client.query("BEGIN; SAVEPOINT s; SELECT now(); COMMIT")).endsWith("C(COMMIT) Z(I)");
    assertThat(begun).isEmpty();
  }

  @Test
  void pointRead_limitedToOneRow_pinsNoSnapshot() throws IOException {
    client.query(
        "BEGIN ISOLATION LEVEL READ COMMITTED; DECLARE one CURSOR FOR SELECT n FROM t WHERE k = 1");
    assertThat(steps).doesNotContain("pin");
    client.query("DECLARE many CURSOR FOR TABLE t");
    assertThat(steps).contains("pin");
  }

  @Test
  void uniqueLookup_takesOneGet_unlessItsGuessIsOutdated() throws IOException {
    String lookup = "SELECT n FROM u WHERE name = 'a'";
    client.query(
        "CREATE TABLE u (k int PRIMARY KEY, name text UNIQUE, n int); INSERT INTO u VALUES (1, 'a', 1)");
    steps.clear();
    assertThat(client.query(lookup)).contains("D(1)");
    assertThat(steps).containsOnlyOnce("get");

    client.query("UPDATE u SET name = 'b'");
    assertThat(client.query(lookup)).contains("SELECT 0");
    client.query("DELETE FROM u; INSERT INTO u VALUES (2, 'a', 2)");
    assertThat(client.query(lookup)).contains("D(2)");
  }

  @Test
  void savepoint_besideACursor_computesItsRowsOnlyIfItLocks() throws IOException {
    client.query("CREATE SEQUENCE s; INSERT INTO t VALUES (2), (3)");
    String form =
        "BEGIN; DECLARE c CURSOR FOR SELECT nextval('s') FROM t %s; SAVEPOINT p; ROLLBACK; SELECT currval('s')";
    assertThat(client.query(form.formatted(""))).contains("D(1)");
    assertThat(client.query(form.formatted("FOR UPDATE"))).contains("D(4)");
  }

  @Test
  void statementThatCreatesAndFills_commitFailsDuringAnUpgrade_leavesNothingHalfDone()
      throws IOException {
    memory.setFormatLevel(3);
    client.query("CREATE MATERIALIZED VIEW later AS TABLE t WITH NO DATA");
    for (String statement :
        List.of(
            "CREATE TABLE copied AS TABLE t",
            "CREATE MATERIALIZED VIEW m AS TABLE t",
            "REFRESH MATERIALIZED VIEW later")) {
      failures.add(SqlState.SERIALIZATION_FAILURE);
      assertThat(client.query(statement)).contains("40001");
    }

    assertThat(client.query("TABLE later")).contains("55000");
    assertThat(client.query("CREATE TABLE copied AS TABLE t")).isEqualTo("C(SELECT 1) Z(I)");
    assertThat(client.query("CREATE MATERIALIZED VIEW m AS TABLE t")).isEqualTo("C(SELECT 1) Z(I)");
    assertThat(client.query("SELECT FROM copied, m")).contains("C(SELECT 1)");
  }

  @Test
  void options_promiseOneStatementOrRead_onlyIfTheRequestEndsThere() throws IOException {
    String get = "SELECT n FROM t WHERE k = 1";
    client.query(get);
    var unused = client.run(get).sync();
    client.query("UPDATE t SET n = 1 WHERE k = 1");
    client.query(get + ";" + get);
    unused = client.run(get).run(get).sync();
    unused = client.run(get).message('H').sync();
    client.query("SELECT 1;" + get);
    client.query("BEGIN");
    client.query(get);

    assertThat(begun)
        .map(StoreTransaction.Options::isSingleStatement)
        .containsExactly(true, true, true, false, false, false, false, false);
    assertThat(begun)
        .map(StoreTransaction.Options::isOneRead)
        .containsExactly(true, true, false, false, false, false, false, false);
  }

  @Test
  void options_takeTheSettings_butWritersReadStrongly() throws IOException {
    client.query(
        "SET isochrone.consistency = 'bounded-staleness'; SET isochrone.max_staleness = '5s'");
    client.query(
        "SET isochrone.write_concern = 'regions=2'; SET default_transaction_isolation = serializable");
    client.query("TABLE t");
    client.query("BEGIN READ ONLY; TABLE t; COMMIT");
    client.query("DELETE FROM t");
    client.query("BEGIN; TABLE t; COMMIT");
    client.query("BEGIN AS OF SYSTEM TIME '2020-01-01 00:00Z'; TABLE t");

    ReadLevel stale = ReadLevel.within(Duration.ofSeconds(5));
    ReadLevel strong = ReadLevel.of(Consistency.STRONG);
    assertThat(begun)
        .map(StoreTransaction.Options::level)
        .containsExactly(
            stale, stale, strong, strong, ReadLevel.asOf(Instant.parse("2020-01-01T00:00:00Z")));
    assertThat(begun)
        .allMatch(options -> options.concern().count() == 2 && !options.isReadCommitted());
  }

  @Test
  void options_ofASingleQuery_takeTheLevelOfItsTables_unlessTheSessionHasOne() throws IOException {
    client.query(
        "CREATE TABLE e (id int PRIMARY KEY, n int UNIQUE) WITH (consistency = 'eventual')");
    client.query(
        "CREATE TABLE b (id int PRIMARY KEY) WITH (consistency = 'bounded-staleness', max_staleness = '5s')");
    ReadLevel strong = ReadLevel.of(Consistency.STRONG);

    assertThat(levelOf("TABLE e")).isEqualTo(ReadLevel.EVENTUAL);
    assertThat(levelOf("SELECT FROM e, b")).isEqualTo(ReadLevel.within(Duration.ofSeconds(5)));
    for (String query :
        List.of(
            "SELECT FROM e, t",
            "SELECT FROM e WHERE n = 1",
            "SELECT FROM e FOR UPDATE",
            "DELETE FROM e",
            "BEGIN; TABLE e; COMMIT")) {
      assertThat(levelOf(query)).as(query).isEqualTo(strong);
    }
    client.query("SET isochrone.consistency = 'strong'");
    assertThat(levelOf("TABLE e")).isEqualTo(strong);
    client.query("RESET isochrone.consistency");
    assertThat(levelOf("TABLE e")).isEqualTo(ReadLevel.EVENTUAL);
  }

  @Test
  void options_leased_areOnlyForReaders() throws IOException {
    client.query(
        "CREATE FUNCTION bump() RETURNS int LANGUAGE sql AS 'UPDATE t SET n = n + 1 RETURNING n'");
    client.query("SET isochrone.consistency = 'leased'");

    for (String reader : List.of("TABLE t", "BEGIN READ ONLY; TABLE t; COMMIT")) {
      assertThat(levelOf(reader).consistency()).as(reader).isEqualTo(Consistency.LEASED);
    }
    for (String writer :
        List.of("SELECT bump()", "SELECT FROM t FOR UPDATE", "BEGIN; TABLE t; COMMIT")) {
      assertThat(levelOf(writer).consistency()).as(writer).isEqualTo(Consistency.STRONG);
    }
  }

  private ReadLevel levelOf(String query) throws IOException {
    begun.clear();
    client.query(query);
    return begun.get(begun.size() - 1).level();
  }

  @Test
  void asOf_inAQuery_coversOnlyThatQuery() throws IOException {
    client.query("SELECT * FROM (SELECT * FROM t AS OF SYSTEM TIME '1577836800000.7') q, t u");
    client.query("TABLE t");
    for (String refused :
        List.of(
            "BEGIN; SELECT * FROM t AS OF SYSTEM TIME '-1s'",
            "SELECT * FROM t AS OF SYSTEM TIME '-1s'; TABLE t",
            "SELECT * FROM t a AS OF SYSTEM TIME '-1s', t b AS OF SYSTEM TIME '-2s'",
            "CREATE VIEW v AS SELECT * FROM t AS OF SYSTEM TIME '-1s'",
            "INSERT INTO t SELECT * FROM t AS OF SYSTEM TIME '-1s'")) {
      client.query(refused);
      client.query("ROLLBACK");
    }

    assertThat(begun)
        .map(StoreTransaction.Options::level)
        .containsExactly(
            ReadLevel.asOf(HlcTimestamp.of(1_577_836_800_000L, 7)),
            ReadLevel.of(Consistency.STRONG));
  }

  @Test
  void writeConcern_afterTheTransactionHasBegun_isRefused() throws IOException {
    assertThat(client.query("BEGIN; DELETE FROM t; SET LOCAL isochrone.write_concern = 'all'"))
        .endsWith("E(25001) Z(E)");
  }

  @Test
  void conflict_ofAnImplicitTransaction_isHidden() throws IOException {
    String update = "UPDATE t SET n = n + 1 RETURNING n";
    failures.addAll(List.of(SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED));
    assertThat(client.query(update + ";" + update))
        .isEqualTo("T D(1) C(UPDATE 1) T D(2) C(UPDATE 1) Z(I)");
    assertThat(client.parse("s", update).sync()).isEqualTo("1 Z(I)");

    failures.add(SqlState.SERIALIZATION_FAILURE);
    client.bind("", "s").execute("", 0).message('C', 'S', "s");
    client
        .parse("s", "UPDATE t SET n = n * 10 RETURNING n")
        .parse("new", "")
        .bind("", "s")
        .execute("", 0);

    assertThat(client.sync()).isEqualTo("2 D(3) C(UPDATE 1) 3 1 1 2 D(30) C(UPDATE 1) Z(I)");
    assertThat(failures).isEmpty();
  }

  @Test
  void conflict_afterSomethingThatLasts_reachesTheClient() throws IOException {
    String update = "UPDATE t SET n = n + 1";
    for (String before :
        List.of("BEGIN", "COMMIT", "PREPARE p AS SELECT 1", "SELECT repeat('x', 99999)")) {
      failures.add(SqlState.SERIALIZATION_FAILURE);
      String text = before + ";" + update + (before.equals("BEGIN") ? "; COMMIT" : "");
      assertThat(client.query(text)).as(before).contains("E(40001)").endsWith("Z(I)");
    }
    failures.add(SqlState.SERIALIZATION_FAILURE);
    assertThat(client.run(update).message('H').sync()).isEqualTo("1 2 C(UPDATE 1) E(40001) Z(I)");
    assertThat(client.query("SELECT n FROM t")).contains("D(0)");
  }

  @Test
  void commit_withAnUnknownOutcomeOrEndlessConflicts_failsWithoutATag() throws IOException {
    failures.add(SqlState.STATEMENT_COMPLETION_UNKNOWN);
    assertThat(client.run("DELETE FROM t").sync()).isEqualTo("1 2 E(40003) Z(I)");

    failures.addAll(Collections.nCopies(100, SqlState.SERIALIZATION_FAILURE));
    assertThat(client.query("DELETE FROM t")).isEqualTo("E(40001) Z(I)");
  }

  @Test
  void nextval_blockIsUnconfirmed_failsWithoutDoubt() throws IOException {
    client.query("CREATE SEQUENCE s");
    failures.add(SqlState.STATEMENT_COMPLETION_UNKNOWN);

    assertThat(client.query("INSERT INTO t VALUES (nextval('s'))")).isEqualTo("E(58000) Z(I)");
  }
}

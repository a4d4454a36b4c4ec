package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.TestPorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logins, limits, cancels and the end of connections. */
@Tag("ci")
class SqlServerTest {
  private static final int SESSIONS_MAX = 3;
  private static final int CANCEL = 80877102;
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  private final AtomicLong nanos = new AtomicLong();
  private final MemoryStore store = new MemoryStore();
  private final List<RawClient> clients = new ArrayList<>();
  private final TestServer server =
      TestServer.start(TestPorts.free(), SESSIONS_MAX, nanos::get, this::logIn, new FakeNode());
  private volatile boolean isValid = true;
  private volatile boolean hasLease = true;

  private final class FakeNode implements SqlServer.Node {
    @Override
    public int nextPid() {
      return ALONE.nextPid();
    }

    @Override
    public Optional<String> whyOutOfService() {
      return hasLease ? Optional.empty() : Optional.of("it has no lease");
    }
  }

  private Authenticator.Login logIn(
      String user, SocketAddress peer, Optional<SSLSession> tls, Authenticator.Prompt client) {
    if (user.equals("ann") && !client.password().equals("secret")) {
      throw SqlState.INVALID_PASSWORD.error("wrong");
    }
    return new Authenticator.Login(
        user,
        store,
        () -> {
          if (!isValid) {
            throw SqlState.INVALID_AUTHORIZATION_SPECIFICATION.error("expired");
          }
        });
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    server.close();
  }

  private RawClient connect() throws IOException {
    clients.add(new RawClient(server.port()));
    return clients.get(clients.size() - 1);
  }

  private RawClient session() throws IOException {
    clients.add(RawClient.logIn(server.port(), "any"));
    return clients.get(clients.size() - 1);
  }

  /** Returns a client that holds a row's lock, and one that waits for it. */
  private List<RawClient> holderAndWaiter(String firstStatement) throws IOException {
    RawClient holder = session();
    holder.query("CREATE TABLE t (k int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
    holder.query("BEGIN; UPDATE t SET n = 1");
    RawClient waiter = session();
    waiter.query(firstStatement);
    waiter.message('Q', "UPDATE t SET n = n + 2 RETURNING n").send();
    await().atMost(DEADLINE).until(() -> store.waiting() == 1);
    return List.of(holder, waiter);
  }

  @Test
  void startup_declinesEncryption_negotiatesTheVersion_andAppliesOptions() throws IOException {
    RawClient client = connect();
    assertThat(client.untyped(80877104).readByte()).isEqualTo('N');
    assertThat(client.untyped(80877103).readByte()).isEqualTo('N');

    client.untyped(
        RawClient.VERSION + 2,
        "user",
        "u",
        "_pq_.x",
        "1",
        "options",
        "-c search_path=a,\\ b --statement-timeout=60000",
        "");

    assertThat(client.answers()).startsWith("v(196608) R(0)").contains("S(client_encoding UTF8)");
    assertThat(
            client.query(
                "SET search_path = c; RESET ALL; SHOW search_path; SHOW statement_timeout"))
        .contains("D(a, b)", "D(1min)");
  }

  @Test
  void startup_thatCannotBeHonored_isRefused() throws IOException {
    assertThat(connect().untyped(2 << 16).answers()).isEqualTo("E(0A000) closed");
    assertThat(connect().untyped(RawClient.VERSION, "").answers()).isEqualTo("E(28000) closed");
    assertThat(connect().raw(1 << 20).answers()).isEqualTo("E(08P01) closed");
    assertThat(
            connect()
                .untyped(RawClient.VERSION, "user", "u", "client_encoding", "MULE_INTERNAL", "")
                .answers())
        .isEqualTo("E(0A000) closed");
  }

  @Test
  void login_needsThePassword_andEndsWithItsCredentials() throws IOException {
    RawClient wrong = connect().untyped(RawClient.VERSION, "user", "ann", "");
    RawClient right = connect().untyped(RawClient.VERSION, "user", "ann", "");
    assertThat(List.of(wrong.answers(), right.answers())).containsOnly("R(3)");

    assertThat(wrong.message('p', "guess").answers()).isEqualTo("E(28P01) closed");
    assertThat(right.message('p', "secret").answers()).endsWith("Z(I)");
    isValid = false;
    assertThat(right.query("SELECT 1")).isEqualTo("E(28000) closed");
  }

  @Test
  void login_thatTakesTooLong_isClosed_butNoIdleSession() throws IOException {
    RawClient idle = session();
    RawClient slow = connect();
    assertThat(slow.untyped(RawClient.VERSION, "user", "ann", "").answers()).isEqualTo("R(3)");

    nanos.addAndGet(SqlServer.LOGIN_MAX.toNanos() + 1);
    server.server().sweep();

    assertThat(slow.answers()).isEqualTo("closed");
    assertThat(idle.query("")).isEqualTo("I Z(I)");
  }

  @Test
  void cancel_endsAWait_onlyWithTheRightKey_alsoAtTheLimitOfSessions() throws IOException {
    RawClient waiter = holderAndWaiter("").get(1);
    RawClient idle = session();
    assertThat(connect().untyped(RawClient.VERSION, "user", "u", "").answers())
        .isEqualTo("E(53300) closed");
    byte[] wrong = waiter.key();
    wrong[7] ^= 1;

    assertThat(connect().untyped(CANCEL, wrong).answers()).isEqualTo("closed");
    assertThat(connect().untyped(CANCEL, idle.key()).answers()).isEqualTo("closed");
    assertThat(idle.query("SELECT 1")).contains("D(1)");
    assertThat(store.waiting()).isEqualTo(1);
    assertThat(connect().untyped(CANCEL, waiter.key()).answers()).isEqualTo("closed");

    assertThat(waiter.answers()).isEqualTo("T E(57014) Z(I)");
    assertThat(waiter.query("SELECT n FROM t")).contains("D(0)");
  }

  @Test
  void statementTimeout_endsAWait() throws IOException {
    RawClient waiter = holderAndWaiter("SET statement_timeout = '2s'").get(1);

    nanos.addAndGet(Duration.ofSeconds(3).toNanos());

    assertThat(waiter.answers()).isEqualTo("T E(57014) Z(I)");
    assertThat(waiter.query("SELECT n FROM t")).contains("D(0)");
  }

  /** Each commit fails after 4.9 s. A delay marks the lack of a leader or standby. */
  @ParameterizedTest
  @CsvSource({"5s, 0, 57014, 2", "4s, 20, 57014, 1", "0, 20, 40001, 2", "0, 0, 40001, 11"})
  void request_commitKeepsFailing_runsAgainUntilItsDeadline(
      String timeout, int delayMillis, String state, int commits) throws IOException {
    RawClient client = session();
    client.query("CREATE TABLE t (k int PRIMARY KEY); SET statement_timeout = '" + timeout + "'");
    Duration delay = Duration.ofMillis(delayMillis);
    store.beforeWrite(() -> {
      nanos.addAndGet(Duration.ofMillis(4_900).toNanos());
      throw errorOf(Refusal.later(RefusalCode.TRANSACTION_CONFLICT, "refused", delay));
    });

    assertThat(client.query("INSERT INTO t VALUES (1)")).isEqualTo("E(" + state + ") Z(I)");
    assertThat(Duration.ofNanos(nanos.get())).isEqualTo(Duration.ofMillis(4_900L * commits));
  }

  @Test
  void statementTimeout_passesDuringACommit_letsItSucceed() throws IOException {
    RawClient client = session();
    client.query("CREATE TABLE t (k int PRIMARY KEY); SET statement_timeout = '1s'");
    store.beforeWrite(() -> nanos.addAndGet(Duration.ofSeconds(4).toNanos()));

    assertThat(client.query("INSERT INTO t VALUES (1)")).isEqualTo("C(INSERT 0 1) Z(I)");
  }

  @Test
  void statementTimeout_afterARepeatAndACommit_holdsForTheNextStatement() throws IOException {
    RawClient client = session();
    client.query("CREATE TABLE t (k int PRIMARY KEY); SET statement_timeout = '2s'");
    AtomicInteger failures = new AtomicInteger(3);
    store.interleave(() -> {
      if (failures.getAndDecrement() > 0) {
        throw errorOf(Refusal.of(RefusalCode.NOT_READY, "no leader"));
      }
    });
    // After the commit, it takes three seconds to begin a transaction.
    store.beforeWrite(
        () -> store.interleave(() -> nanos.addAndGet(Duration.ofSeconds(3).toNanos())));

    assertThat(client.query("INSERT INTO t VALUES (1); COMMIT; TABLE t"))
        .contains("C(COMMIT)")
        .endsWith("E(57014) Z(I)");
  }

  /** Three statements take 4 s each, of their 5 s. The first commit meets a short election. */
  @Test
  void request_isLongAndItsCommitFailsAtOnce_runsAgainWithATimeoutForEachStatement()
      throws IOException {
    RawClient client = session();
    client.query("CREATE TABLE t (k int PRIMARY KEY); SET statement_timeout = '5s'");
    AtomicInteger failures = new AtomicInteger(1);
    store.beforeStatement(() -> nanos.addAndGet(Duration.ofSeconds(4).toNanos()));
    store.beforeWrite(() -> {
      if (failures.getAndDecrement() > 0) {
        throw errorOf(Refusal.of(RefusalCode.NOT_READY, "no leader"));
      }
    });

    assertThat(client.query("TABLE t; TABLE t; INSERT INTO t VALUES (1); SELECT"))
        .endsWith("C(SELECT 1) Z(I)");
    assertThat(Duration.ofNanos(nanos.get())).isEqualTo(Duration.ofSeconds(24));
  }

  private static SqlException errorOf(Refusal refusal) {
    return SqlState.SERIALIZATION_FAILURE.error("%s", refusal.message()).causedBy(refusal);
  }

  @Test
  void disconnect_rollsTheTransactionBack() throws IOException {
    List<RawClient> pair = holderAndWaiter("");

    pair.get(0).close();

    assertThat(pair.get(1).answers()).isEqualTo("T D(2) C(UPDATE 1) Z(I)");
  }

  @Test
  void disconnect_whileAStatementRuns_rollsTheTransactionBack() throws IOException {
    List<RawClient> pair = holderAndWaiter("");
    pair.get(0).message('Q', "SELECT count(*) FROM generate_series(1, 1000000000000)").send();

    pair.get(0).close();

    assertThat(pair.get(1).answers()).isEqualTo("T D(2) C(UPDATE 1) Z(I)");
  }

  @Test
  void close_tellsIdleAndRunningSessions() throws IOException {
    RawClient idle = session();
    RawClient running = session();
    running.message('Q', "SELECT count(*) FROM generate_series(1, 1000000000000)").send();

    server.close();

    assertThat(idle.answers()).isEqualTo("E(57P01) closed");
    assertThat(running.answers()).endsWith("E(57P01) closed");
  }

  @Test
  void close_duringALogin_sendsTheClientToItsNextHost() throws IOException {
    RawClient client = connect().untyped(3 << 16, "user", "ann", "");
    client.send();
    assertThat(client.next()).startsWith("R");

    server.close();

    assertThat(client.answers()).isEqualTo("E(57P03) closed");
  }

  @Test
  void outOfService_refusesLoginsAndEndsSessions_exceptThoseThatStay() throws IOException {
    RawClient idle = session();
    RawClient running = session();
    running.message('Q', "SELECT count(*) FROM generate_series(1, 1000000000000)").send();

    hasLease = false;
    RawClient staying =
        connect().untyped(3 << 16, "user", "bo", "options", "-c isochrone.stay_connected=on", "");
    assertThat(staying.answers()).endsWith("Z(I)");
    server.server().sweep();

    assertThat(connect().untyped(3 << 16, "user", "bo", "").answers()).isEqualTo("E(57P03) closed");
    assertThat(idle.answers()).isEqualTo("E(57P01) closed");
    assertThat(running.answers()).endsWith("E(57P01) closed");
    assertThat(staying.query("SELECT 1")).endsWith("Z(I)");
  }

  @Test
  void limits_failTheStatement_andTheSessionGoesOn() throws IOException {
    RawClient client = session();
    assertThat(client.query(" ".repeat(MessageReader.MESSAGE_BYTES_MAX)))
        .isEqualTo("E(54000) Z(I)");
    assertThat(client.query("SELECT " + "(".repeat(10_000))).isEqualTo("E(54001) Z(I)");
    assertThat(client.query("SELECT " + "(SELECT ".repeat(60) + "1" + ")".repeat(60)))
        .contains("D(1)");

    client.parse("", "SHOW timezone");
    IntStream.rangeClosed(0, 1_000).forEach(i -> client.bind("p" + i, ""));
    assertThat(client.sync()).endsWith("2 E(54000) Z(I)");
    IntStream.rangeClosed(0, 10_000).forEach(i -> client.parse("s" + i, ""));
    assertThat(client.sync()).endsWith("1 E(54000) Z(I)");

    assertThat(client.run("DEALLOCATE ALL").parse("s0", "").sync())
        .isEqualTo("1 2 C(DEALLOCATE ALL) 1 Z(I)");
  }

  @Test
  void cursor_whoseRestExceedsItsMemory_survivesALaterWrite() throws IOException {
    RawClient client = session();
    client.query("CREATE TABLE t (k int PRIMARY KEY)");
    client.query(
        "BEGIN; DECLARE c CURSOR FOR SELECT repeat('x', 1000000 + g) FROM generate_series(1, 40) g");

    assertThat(client.query("INSERT INTO t VALUES (1); MOVE 30 c")).endsWith("C(MOVE 30) Z(T)");
    assertThat(client.query("MOVE ALL c")).isEqualTo("C(MOVE 10) Z(T)");
  }

  @Test
  void rollback_duringAnUpgrade_warnsOfTheDefinitionsThatStay() throws IOException {
    store.setFormatLevel(3);
    RawClient client = session();

    assertThat(client.query("BEGIN; CREATE TABLE t (k int); SAVEPOINT s; ROLLBACK TO s; ROLLBACK"))
        .endsWith("C(SAVEPOINT) C(ROLLBACK) N(01000) C(ROLLBACK) Z(I)");
    assertThat(client.query("BEGIN; TRUNCATE t; ROLLBACK")).doesNotContain("N(", "E(");
  }

  @Test
  void metrics_countConnectionsAndOutcomes() throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    server.server().bind(registry);

    session().query("SELECT 1; SELECT 2; SELECT nothing");

    assertThat(registry.get("isochrone_connections").gauge().value()).isEqualTo(1);
    assertThat(Stream.of("done", "failed", "repeated"))
        .map(outcome ->
            registry
                .get("isochrone_sql_statements")
                .tag("outcome", outcome)
                .functionCounter()
                .count())
        .containsExactly(2.0, 1.0, 0.0);
  }
}

package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements from America about tables and tenants in Europe. */
class ForwardingTest {
  private static final String INCREMENT = "UPDATE tenants SET n = n + 1 WHERE id = 1 RETURNING n";

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = new TestSession(store, TestSession.node(1));
  private final TestGateway gateway = new TestGateway(store);
  private final TestSession america = gateway.session;

  ForwardingTest() {
    europe.run(
        """
        CREATE TABLE products (id int PRIMARY KEY);
        CREATE TABLE tenants (id bigserial PRIMARY KEY, slug text UNIQUE, n int DEFAULT 0);
        CREATE TABLE orders (id bigserial PRIMARY KEY, product_id int REFERENCES products,
          tenant_id bigint REFERENCES tenants ON DELETE CASCADE);
        CREATE INDEX ON orders (tenant_id);
        INSERT INTO products VALUES (1);
        INSERT INTO tenants (slug) VALUES ('a'), ('b')\
        """);
  }

  private void convert() {
    europe.run(
        """
        ALTER TABLE products SET (locality = 'global');
        ALTER TABLE tenants SET (locality = 'by-row');
        ALTER TABLE orders SET (home_of = 'tenant_id');
        UPDATE tenants SET sql_home = 'us-east' WHERE id = 2\
        """);
  }

  /** Runs statements, and checks what was forwarded. */
  @CanIgnoreReturnValue
  private List<String> run(String text, Boolean... forwarded) {
    gateway.forwarded.clear();
    List<String> rows = america.run(text);
    assertThat(gateway.forwarded).as(text).containsExactly(forwarded);
    return rows;
  }

  @Test
  void literalNow_inARepeatedStatement_isNotCachedAtItsHome() {
    String stamp =
        "UPDATE tenants SET n = extract(epoch FROM timestamptz 'now') WHERE id = 1 RETURNING n";
    for (int second = 1; second <= 4; second++) {
      gateway.millis = 1_000L * second;
      assertThat(run(stamp, true)).containsExactly(Integer.toString(second));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void statements_withOneRemoteHome_runThere(boolean isConverted) {
    if (isConverted) {
      convert();
    }
    assertThat(run("EXPLAIN " + INCREMENT)).last().asString().startsWith("Forwarded to eu-west");
    assertThat(run(INCREMENT, true)).containsExactly("1");
    List<String> id =
        run("INSERT INTO orders (tenant_id, product_id) VALUES (1, 1) RETURNING id", true);
    assertThat(run("SELECT lastval()")).isEqualTo(id);
    assertThat(
            run(
                "SELECT o.id FROM orders o JOIN products p ON p.id = product_id WHERE tenant_id = 1",
                true))
        .isEqualTo(id);
    run("SET app.user = 'ada'; SET TIME ZONE 'Asia/Tokyo'");
    run(
        "PREPARE p AS SELECT current_region(), current_setting('app.user'), now()::text FROM tenants WHERE slug = $1");
    assertThat(run("EXECUTE p('a')", true)).containsExactly("us-east|ada|1970-01-01 09:00:00+09");
    run("DELETE FROM tenants WHERE id = 1", true);
    assertThat(run("TABLE orders")).isEmpty();
  }

  @Test
  void statements_thatNeedThisRegion_stay() {
    convert();
    run("UPDATE tenants SET n = 1 WHERE id = 2; UPDATE tenants SET n = 1 WHERE id IN (1, 2)");
    run("INSERT INTO tenants (slug) VALUES ('c'); INSERT INTO products VALUES (2)");
    assertThat(run("INSERT INTO orders (tenant_id) VALUES (1), (NULL) RETURNING sql_home", false))
        .containsExactly("eu-west", "us-east");
    run("UPDATE tenants SET sql_home = 'us-east' WHERE id = 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN",
        "CREATE TEMP TABLE t ()",
        "SELECT pg_advisory_lock(1)",
        "SET isochrone.push_down = off"
      })
  void statement_ofASessionWithState_stays(String before) {
    assertThat(run(before + ";" + INCREMENT)).containsExactly("1");
  }

  @Test
  void statement_thatTheSettingsForbid_isNotSent() {
    assertThat(america.stateOf("SET isochrone.regions = 'local';" + INCREMENT)).isEqualTo("42501");
    assertThat(america.stateOf("RESET ALL; SET default_transaction_read_only = on;" + INCREMENT))
        .isEqualTo("25006");
    assertThat(gateway.forwarded).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pg_backend_pid()",
        "set_config('a.b', 'c', false)",
        "current_setting('a.b', true)",
        "pg_try_advisory_lock_shared(1)",
        "pg_advisory_unlock(1)",
        "nextval('orders_id_seq')",
        "repeat('x', 2000000)"
      })
  void write_thatTheHomeCannotFinish_isHandedBackAndRunsOnce(String value) {
    europe.run("CREATE VIEW v AS SELECT " + value + " AS x");
    america.run(INCREMENT + ", (TABLE v)");
    assertThat(gateway.forwarded).doesNotContain(true);
    assertThat(europe.run("SELECT sum(n) FROM tenants")).containsExactly("1");
  }

  @Test
  void ids_whereverTheirInsertsRun_ascendWithoutGaps() {
    String insert = "INSERT INTO orders (tenant_id) VALUES (1), (1) RETURNING id";
    assertThat(run(insert, true)).containsExactly("1", "2");
    assertThat(run("BEGIN;" + insert)).containsExactly("3", "4");
    run("COMMIT");
    gateway.isCurrent = List.of(true, false).iterator()::next;
    assertThat(run(insert, false)).containsExactly("5", "6");
    gateway.isCurrent = () -> true;
    europe.run("CREATE TABLE notes (order_id bigint DEFAULT lastval(), id serial PRIMARY KEY)");
    assertThat(run("INSERT INTO notes DEFAULT VALUES RETURNING *", false)).containsExactly("6|1");
  }

  @Test
  void violation_atTheHome_keepsItsFields() {
    assertThatThrownBy(() -> america.run("INSERT INTO tenants (slug) VALUES ('a')"))
        .isInstanceOfSatisfying(
            SqlException.class,
            e ->
                assertThat(e.fields())
                    .containsEntry(SqlException.Field.CONSTRAINT, "tenants_slug_key"));
    assertThat(gateway.forwarded).containsExactly(true);
  }

  @Test
  void cancel_failsOnlyAWriteThatHasNotCommitted() {
    gateway.beforeAnswer = america::cancel;
    assertThat(run(INCREMENT, true)).containsExactly("1");
    gateway.isCurrent = () -> false;
    assertThat(america.stateOf(INCREMENT)).isEqualTo("57014");
  }
}

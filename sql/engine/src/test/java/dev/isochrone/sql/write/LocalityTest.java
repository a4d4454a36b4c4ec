package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tables with localities, used from two regions. */
class LocalityTest {
  private static final String SCHEMA =
      """
      CREATE TABLE products (id bigint PRIMARY KEY, code text UNIQUE, price int);
      CREATE TABLE tenants (id bigint PRIMARY KEY, n int);
      CREATE TABLE users (id bigint PRIMARY KEY, tenant_id bigint REFERENCES tenants ON DELETE SET NULL ON UPDATE CASCADE,
        email text UNIQUE, n int UNIQUE DEFERRABLE);
      CREATE TABLE orders (id bigint PRIMARY KEY, tenant_id bigint REFERENCES tenants ON DELETE CASCADE DEFERRABLE,
        n int, user_id bigint REFERENCES users, UNIQUE (tenant_id, n));
      CREATE TABLE lines (order_id bigint REFERENCES orders ON DELETE CASCADE ON UPDATE CASCADE,
        product_id bigint REFERENCES products ON UPDATE CASCADE);
      INSERT INTO products VALUES (0, 'a', 10);
      INSERT INTO tenants VALUES (0, 0);
      INSERT INTO users VALUES (0, 0, 'ada', 0);
      INSERT INTO orders VALUES (0, 0, 0, 0);
      INSERT INTO lines VALUES (0, 0)\
      """;

  private static final String LOCALITIES =
      """
      ALTER TABLE products SET (locality = 'global');
      ALTER TABLE tenants SET (locality = 'by-row');
      ALTER TABLE users SET (home_of = 'tenant_id');
      ALTER TABLE orders SET (home_of = 'tenant_id');
      ALTER TABLE lines SET (home_of = 'order_id')\
      """;

  /** In these, # is an id. */
  private static final List<String> STATEMENTS =
      """
      INSERT INTO products VALUES (#, '#', #) ON CONFLICT (code) DO UPDATE SET price = products.price + 1 RETURNING *
      INSERT INTO products VALUES (#, '#', #) ON CONFLICT (id) DO UPDATE SET code = excluded.code
      UPDATE products SET id = # WHERE id = #
      DELETE FROM products WHERE code = '#'
      INSERT INTO tenants VALUES (#, #)
      INSERT INTO tenants VALUES (#, #) ON CONFLICT (id) DO UPDATE SET n = tenants.n + 1 RETURNING *
      UPDATE tenants SET id = # WHERE id = #
      DELETE FROM tenants WHERE id = # AND n > #
      INSERT INTO users VALUES (#, #, '#', #)
      INSERT INTO users VALUES (#, #, '#', NULL) ON CONFLICT (email) DO UPDATE SET tenant_id = excluded.tenant_id
      UPDATE users SET email = '#' WHERE id = #
      UPDATE users SET n = 2800 - n
      DELETE FROM users WHERE email = '#'
      INSERT INTO orders VALUES (#, #, #, #)
      INSERT INTO orders VALUES (#, #, #), (#, #, #) ON CONFLICT DO NOTHING
      WITH t AS (INSERT INTO tenants VALUES (#) RETURNING id) INSERT INTO orders SELECT #, id FROM t
      UPDATE orders SET tenant_id = # WHERE id = #
      UPDATE orders SET id = #, tenant_id = # WHERE id = #
      DELETE FROM orders WHERE tenant_id = # AND n = #
      INSERT INTO lines VALUES (#, #)
      INSERT INTO lines SELECT id, 0 FROM orders WHERE tenant_id = #
      SELECT * FROM users WHERE email IN ('#', '#') OR n = #
      SELECT * FROM orders WHERE id IN (#, #, #) FOR UPDATE
      SELECT id FROM orders ORDER BY tenant_id DESC, n DESC, id DESC LIMIT 2
      SELECT * FROM orders o JOIN lines ON order_id = o.id JOIN products p ON p.id = product_id WHERE tenant_id = #
      SELECT * FROM lines WHERE order_id IN (#, #)
      REINDEX TABLE users
      """
          .lines()
          .toList();

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = new TestSession(store, TestSession.node(1));
  private final TestSession america = new TestSession(store.in("us-east"), TestSession.node(2));

  LocalityTest() {
    europe.run(SCHEMA + ";" + LOCALITIES + "; UPDATE tenants SET sql_home = 'us-east'");
  }

  @Test
  void homeRegion_ofHomesAndOtherNames_isNullForTheLatter() {
    assertThat(
            europe.run(
                "SELECT home_region('users', sql_home), home_region('users', 'mars'), home_region('pg_class', sql_home) FROM users"))
        .containsExactly("us-east|NULL|NULL");
  }

  @Test
  void move_ofSeveralBatches_keepsUniqueValues() {
    europe.run(
        """
        ALTER TABLE orders ADD note text;
        INSERT INTO tenants VALUES (1);
        INSERT INTO orders SELECT g, 1, g, NULL, repeat('x', 50000) FROM generate_series(1, 40) g;
        UPDATE orders SET id = id + 1, tenant_id = 0 WHERE tenant_id = 1;
        UPDATE tenants SET sql_home = 'eu-west'\
        """);

    assertThat(america.run("SELECT sql_home, count(*), max(id) FROM orders GROUP BY 1"))
        .containsExactly("eu-west|41|41");
    assertThat(america.stateOf("INSERT INTO orders VALUES (41, 1)")).isEqualTo("23505");
  }

  @ForSeeds(10)
  void statements_whileTenantsMove_answerAsWithoutLocalities(long seed) {
    Random random = new Random(seed);
    TestSession model = new TestSession(new MemoryStore(), TestSession.node(3));
    model.run(SCHEMA);
    List<TestSession> sessions = List.of(europe, europe, america, new TestGateway(store).session);
    for (int i = 0; i < 400; i++) {
      TestSession session = sessions.get(random.nextInt(sessions.size()));
      String statement = fill(STATEMENTS.get(random.nextInt(STATEMENTS.size())), random);
      assertThat(answer(session, statement)).as(statement).isEqualTo(answer(model, statement));
      session.run(fill("UPDATE tenants SET sql_home = current_region() WHERE id = #", random));
      String all = "TABLE " + List.of("products", "tenants", "users", "orders", "lines").get(i % 5);
      assertThat(answer(session, all)).as(all).isEqualTo(answer(model, all));
    }
  }

  private static String fill(String statement, Random random) {
    return Pattern.compile("#")
        .matcher(statement)
        .replaceAll(any -> String.valueOf(700 * random.nextInt(5)));
  }

  /** A statement may violate several constraints, so those errors are all alike. */
  private static List<String> answer(TestSession session, String statement) {
    try {
      return session.run(statement).stream().sorted().toList();
    } catch (SqlException e) {
      assertThat(e.state().code()).as("%s: %s", statement, e).startsWith("23");
      return List.of("refused");
    }
  }

  @Test
  void requests_ofAMovedTenant_stayInItsRegion() {
    america.run(
        "CREATE TABLE notes (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), tenant_id bigint REFERENCES tenants) WITH (home_of = 'tenant_id')");
    america.run("SET isochrone.regions = 'local'");
    for (String statement :
        List.of(
            "SELECT * FROM users WHERE email = 'ada' LIMIT 1",
            "SELECT * FROM products WHERE code = 'a' OR price > 0",
            "SELECT * FROM orders WHERE tenant_id = 0 ORDER BY n DESC LIMIT 20",
            "SELECT count(*) FROM users WHERE tenant_id = 0",
            "SELECT * FROM orders WHERE id = 1500",
            "INSERT INTO orders VALUES (1500, 0, 1, 0)",
            "INSERT INTO lines VALUES (1500, 0)",
            "INSERT INTO notes (tenant_id) SELECT 0 FROM generate_series(1, 30)",
            "UPDATE tenants SET n = n + 1 WHERE id = 0",
            "DELETE FROM orders WHERE id = 0")) {
      assertThatCode(() -> america.run(statement)).as(statement).doesNotThrowAnyException();
    }
    assertThat(america.stateOf("UPDATE users SET email = 'new' WHERE id = 0")).isEqualTo("42501");
    assertThat(america.stateOf("UPDATE products SET price = 1")).isEqualTo("42501");
  }

  @Test
  void largeValues_inGlobalAndMovedRows_stayWhole() {
    for (String table : List.of("products", "orders")) {
      europe.run(
          "ALTER TABLE %s ADD body text; UPDATE %1$s SET body = repeat('x', 1500000)"
              .formatted(table));
      america.run(
          "UPDATE %s SET body = body || 'y'; UPDATE tenants SET sql_home = 'eu-west'"
              .formatted(table));
      assertThat(europe.run("SELECT length(body) FROM " + table)).containsExactly("1500001");
      europe.run("UPDATE tenants SET sql_home = 'us-east'");
    }
  }

  @Test
  void template_withLocalitiesAndALargeValue_isCopiedWhole() {
    europe.run("CREATE DATABASE model");
    new TestSession(store, TestSession.node(3), Map.of("database", "model"))
        .run(
            SCHEMA
                + ";"
                + LOCALITIES
                + "; ALTER TABLE products ADD body text; UPDATE products SET body = repeat('x', 1100000)");
    europe.run("CREATE DATABASE shop TEMPLATE model");
    var shop =
        new TestSession(store.in("us-east"), TestSession.node(4), Map.of("database", "shop"));

    assertThat(shop.stateOf("INSERT INTO tenants VALUES (0)")).isEqualTo("23505");
    shop.run("UPDATE tenants SET sql_home = 'us-east'");
    assertThat(shop.run("SELECT l.sql_home, length(body) FROM lines l, products"))
        .containsExactly("us-east|1100000");
  }

  @Test
  void hiddenColumn_unlessNamed_isInvisible() {
    europe.run("ALTER TABLE lines ADD n int; CREATE VIEW v AS SELECT * FROM lines");

    assertThat(europe.run("INSERT INTO lines VALUES (0, 0, 7) RETURNING *, sql_home"))
        .containsExactly("0|0|7|us-east");
    assertThat(europe.run("SELECT v FROM v WHERE n = 7")).containsExactly("(0,0,7)");
    assertThat(europe.run("SELECT sql_home, count(sql_home) FROM lines GROUP BY 1"))
        .containsExactly("us-east|2");
    assertThat(europe.run("SELECT 1 FROM pg_attribute WHERE attname = 'sql_home'")).isEmpty();
  }

  @Test
  void writes_thatWouldPartAChildFromItsParent_areRefused() {
    assertThat(europe.stateOf("UPDATE orders SET sql_home = 'eu-west'")).isEqualTo("23514");
    assertThat(europe.stateOf("UPDATE tenants SET sql_home = 'mars'")).isEqualTo("23514");
    assertThat(europe.stateOf("ALTER TABLE tenants SET (home = 'eu-west')")).isEqualTo("2BP01");
  }

  @Test
  void alter_throughAllLayouts_keepsRowsAndKey() {
    europe.run(
        "CREATE TABLE t (id int PRIMARY KEY, region text DEFAULT current_region()); INSERT INTO t VALUES (1, 'us-east')");
    int tables = store.tables().all().size();
    for (String action :
        List.of(
            "SET (locality = 'by-row')",
            "SET (home_column = 'region')",
            "ALTER id TYPE numeric",
            "ALTER id TYPE int",
            "DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id)",
            "SET (locality = 'global')",
            "SET (locality = 'by-row')",
            "SET (home = 'us-east')")) {
      europe.run("ALTER TABLE t " + action);

      assertThat(america.run("TABLE t")).as(action).containsExactly("1|us-east");
      assertThat(europe.run("SELECT id FROM t WHERE id = 1")).as(action).containsExactly("1");
      assertThat(List.of(europe, america))
          .as(action)
          .allMatch(each -> each.stateOf("INSERT INTO t VALUES (1)").equals("23505"));
    }
    assertThat(store.tables().all()).hasSize(tables);
  }
}

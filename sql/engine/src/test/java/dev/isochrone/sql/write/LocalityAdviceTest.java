package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.sql.store.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Advice for schemas that are created in Europe, and used in America. */
class LocalityAdviceTest {
  private static final String ADVICE =
      "SELECT statement FROM isochrone_locality_advice ORDER BY step";
  private static final String REMOTE =
      "SELECT query, calls, reason FROM isochrone_remote_statements";
  private static final String ORM =
      """
      CREATE TABLE products (id bigint PRIMARY KEY, price int);
      INSERT INTO products VALUES (1, 10), (2, 20);
      CREATE SEQUENCE invoices;
      CREATE TABLE tenants (id bigserial PRIMARY KEY, balance int);
      CREATE TABLE users (id bigserial PRIMARY KEY, email text UNIQUE, tenant_id bigint NOT NULL REFERENCES tenants ON DELETE CASCADE);
      CREATE TABLE projects (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants ON DELETE CASCADE);
      CREATE TABLE counters (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants ON DELETE CASCADE);
      CREATE TABLE orders (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants ON DELETE CASCADE);
      CREATE TABLE lines (id bigserial PRIMARY KEY, product_id bigint REFERENCES products,
        order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE)\
      """;

  private final MemoryStore store = new MemoryStore();
  private final TestSession europe = new TestSession(store, TestSession.node(1));
  private final TestSession america = new TestSession(store.in("us-east"), TestSession.node(2));

  @Test
  void advice_forAnOrmSchema_makesItsRequestsLocal() {
    europe.run(ORM);
    serve();
    assertThat(america.run(REMOTE))
        .hasSize(8)
        .contains("SELECT price FROM products WHERE id = $1|1|needs eu-west for rows of products");
    assertThat(europe.run(REMOTE)).isEmpty();
    assertThat(europe.run(ADVICE)).isEqualTo(america.run(ADVICE));

    assertThat(followAdvice())
        .containsExactlyInAnyOrder(
            "ALTER TABLE public.products SET (locality = 'global');",
            "ALTER TABLE public.tenants SET (locality = 'by-row');",
            "ALTER TABLE public.users SET (home_of = 'tenant_id');",
            "ALTER TABLE public.projects SET (home_of = 'tenant_id');",
            "ALTER TABLE public.counters SET (home_of = 'tenant_id');",
            "ALTER TABLE public.orders SET (home_of = 'tenant_id');",
            "ALTER TABLE public.lines SET (home_of = 'order_id');",
            "ALTER SEQUENCE public.invoices SET (locality = 'regional');");
    serve();
    assertThat(america.run(REMOTE))
        .containsExactlyInAnyOrder(
            "SELECT count(*) FROM counters|2|needs eu-west for rows of counters",
            "INSERT INTO users (tenant_id, email) VALUES ($1, $2)|2|needs eu-west for uniqueness of users_email_key");
    assertThat(america.run("SELECT pg_stat_statements_reset();" + REMOTE)).isEmpty();
  }

  @Test
  void advice_forUniqueTexts_namesThoseWithOneArbiter_andItsRemediesWork() {
    europe.run(
        """
        CREATE TABLE tenants (id serial PRIMARY KEY);
        CREATE TABLE sessions (key text PRIMARY KEY, token uuid UNIQUE DEFAULT gen_random_uuid(),
          device text, tenant int NOT NULL REFERENCES tenants, UNIQUE (device, tenant))\
        """);
    assertThat(america.run("SELECT reason FROM isochrone_locality_advice WHERE reason ~ 'values'"))
        .singleElement()
        .asString()
        .contains("new values of key still need one region");
    var _ = followAdvice();
    String insert = "INSERT INTO sessions (key, device, tenant) SELECT '%s', '%<s', %s";
    String tenant = america.run("INSERT INTO tenants DEFAULT VALUES RETURNING id").get(0);
    america.run(insert.formatted("a", tenant));
    assertThat(america.run(REMOTE))
        .singleElement()
        .asString()
        .endsWith("uniqueness of sessions_pkey");

    europe.run("ALTER TABLE sessions SET (home_of = 'tenant', arbiter = 'us-east')");

    america.run("SET isochrone.regions = 'local'");
    america.run(insert.formatted("b", tenant));
    assertThatThrownBy(() -> america.run("UPDATE sessions SET key = 'a' WHERE key = 'b'"))
        .hasMessageContaining("sessions_pkey")
        .hasMessageContaining("duplicate");
  }

  private void serve() {
    String tenant = america.run("INSERT INTO tenants (balance) VALUES (0) RETURNING id").get(0);
    String order =
        america
            .run("INSERT INTO orders (tenant_id) VALUES (%s) RETURNING id".formatted(tenant))
            .get(0);
    america.run(
        """
        INSERT INTO users (tenant_id, email) VALUES (%1$s, '%1$s');
        SELECT price FROM products WHERE id = 1;
        INSERT INTO lines (order_id, product_id) VALUES (%2$s, 1);
        UPDATE tenants SET balance = balance + 1 WHERE id = %1$s;
        SELECT nextval('invoices');
        SELECT count(*) FROM counters\
        """
            .formatted(tenant, order));
  }

  @Test
  void advice_withCyclesAndOddNamesButNoCascades_findsTheTenants() {
    america.run(
        """
        CREATE TABLE countries (id int PRIMARY KEY);
        CREATE TABLE kinds (id int PRIMARY KEY, above int REFERENCES kinds);
        CREATE TABLE products (id int PRIMARY KEY, kind int NOT NULL REFERENCES kinds);
        CREATE TABLE "Firm" (id int PRIMARY KEY, country int NOT NULL REFERENCES countries);
        CREATE TABLE "user" (id int PRIMARY KEY, "Firm's" int NOT NULL REFERENCES "Firm");
        ALTER TABLE "Firm" ADD boss int REFERENCES "user";
        CREATE TABLE sites (firm int REFERENCES "Firm");
        CREATE TABLE orders (id int PRIMARY KEY, buyer int NOT NULL REFERENCES "user", firm int NOT NULL REFERENCES "Firm");
        CREATE TABLE lines (product int NOT NULL REFERENCES products, o int NOT NULL REFERENCES orders);
        CREATE MATERIALIZED VIEW sold AS SELECT count(*) FROM lines;
        CREATE TABLE logs (firm int NOT NULL REFERENCES "Firm", month int) PARTITION BY LIST (month);
        CREATE TABLE logs_1 PARTITION OF logs FOR VALUES IN (1);
        CREATE SEQUENCE dice MAXVALUE 6 CYCLE;
        CREATE TEMP SEQUENCE scratch\
        """);
    assertThat(followAdvice())
        .containsExactlyInAnyOrder(
            "ALTER TABLE public.countries SET (locality = 'global');",
            "ALTER TABLE public.kinds SET (locality = 'global');",
            "ALTER TABLE public.products SET (locality = 'global');",
            "ALTER TABLE public.\"Firm\" SET (locality = 'by-row');",
            "ALTER TABLE public.\"user\" SET (home_of = 'Firm''s');",
            "ALTER TABLE public.sites SET (home_of = 'firm');",
            "ALTER TABLE public.orders SET (home_of = 'firm');",
            "ALTER TABLE public.lines SET (home_of = 'o');");
  }

  @Test
  void advice_withoutForeignKeys_followsTheStatementsOfEachSchema() {
    europe.run(
        "CREATE SCHEMA a; CREATE TABLE a.t (n int); CREATE TABLE t (n int); CREATE TABLE idle (n int)");
    america.run("TABLE t;" + "INSERT INTO t VALUES (1);".repeat(100));
    america.run("SET search_path = a;" + "TABLE t;".repeat(100));
    assertThat(followAdvice())
        .containsExactlyInAnyOrder(
            "ALTER TABLE public.t SET (locality = 'by-row');",
            "ALTER TABLE a.t SET (locality = 'global');");
  }

  /** Django cascades in Python, so its keys don't tell a line's order from its book. */
  @Test
  void advice_forEquallyStrongKeys_prefersTheChildOrTheWrittenTable() {
    america.run(
        """
        CREATE TABLE books (id int PRIMARY KEY);
        CREATE TABLE customers (id serial PRIMARY KEY);
        CREATE TABLE orders (id serial PRIMARY KEY, customer int REFERENCES customers);
        CREATE TABLE lines (book int NOT NULL REFERENCES books, o int NOT NULL REFERENCES orders)\
        """);
    String[] expected = {
      "ALTER TABLE public.books SET (locality = 'global');",
      "ALTER TABLE public.customers SET (locality = 'by-row');",
      "ALTER TABLE public.lines SET (home_of = 'o');"
    };
    assertThat(america.run(ADVICE)).contains(expected);

    america.run(
        "CREATE TABLE authors (id int PRIMARY KEY); ALTER TABLE books ADD author int REFERENCES authors");
    america.run("INSERT INTO orders DEFAULT VALUES;".repeat(11));
    assertThat(america.run(ADVICE)).contains(expected);

    america.run("CREATE TABLE payments (o int NOT NULL REFERENCES orders)");
    america.run("INSERT INTO customers DEFAULT VALUES;".repeat(11));
    assertThat(followAdvice()).contains(expected);
  }

  @Test
  void advice_forAShopThatSeemsToOwnItsLines_keepsTheCatalogTogether() {
    europe.run(
        """
        CREATE TABLE brands (id serial PRIMARY KEY);
        CREATE TABLE products (id serial PRIMARY KEY, brand int NOT NULL REFERENCES brands);
        CREATE TABLE pictures (product int NOT NULL REFERENCES products);
        CREATE TABLE orders (id serial PRIMARY KEY);
        CREATE TABLE lines (o int NOT NULL REFERENCES orders, product int NOT NULL REFERENCES products ON DELETE CASCADE)\
        """);
    america.run("INSERT INTO brands VALUES (1); INSERT INTO products VALUES (1, 1)");
    assertThat(america.run("SELECT reason FROM isochrone_locality_advice"))
        .isNotEmpty()
        .allMatch(reason -> reason.startsWith("guess: "));
    assertThat(america.run("TABLE isochrone_locality_forecast")).isEmpty();

    america.run(
        "INSERT INTO orders DEFAULT VALUES; INSERT INTO lines VALUES (lastval(), 1);".repeat(60));

    assertThat(followAdvice())
        .containsExactly(
            "ALTER TABLE public.brands SET (locality = 'global');",
            "ALTER TABLE public.products SET (locality = 'global');",
            "ALTER TABLE public.pictures SET (locality = 'global');",
            "ALTER TABLE public.orders SET (locality = 'by-row');",
            "ALTER TABLE public.lines SET (home_of = 'o');");
  }

  @Test
  void advice_withNamedTenants_makesThemTheRoot() {
    america.run(
        """
        CREATE TABLE countries (id int PRIMARY KEY);
        CREATE TABLE stores (id int PRIMARY KEY, country int NOT NULL REFERENCES countries);
        CREATE TABLE customers (id int PRIMARY KEY, store int NOT NULL REFERENCES stores);
        CREATE TABLE rentals (customer int NOT NULL REFERENCES customers)\
        """);
    assertThat(america.run(ADVICE))
        .contains(
            "ALTER TABLE public.stores SET (locality = 'global');",
            "ALTER TABLE public.customers SET (locality = 'by-row');");
    assertThat(america.stateOf("SET isochrone.tenants = 'shops';" + ADVICE)).isEqualTo("42P01");

    america.run("SET isochrone.tenants = 'public.stores'");

    assertThat(followAdvice())
        .containsExactly(
            "ALTER TABLE public.countries SET (locality = 'global');",
            "ALTER TABLE public.stores SET (locality = 'by-row');",
            "ALTER TABLE public.customers SET (home_of = 'store');",
            "ALTER TABLE public.rentals SET (home_of = 'customer');");
    assertThat(america.stateOf("SET isochrone.tenants = 'countries';" + ADVICE)).isEqualTo("22023");
  }

  /** Runs the proposals. Each must leave the later ones as they were. */
  private List<String> followAdvice() {
    List<String> advice = america.run(ADVICE);
    for (int i = 0; i < advice.size(); i++) {
      europe.run(advice.get(i));
      assertThat(america.run(ADVICE))
          .containsExactlyInAnyOrderElementsOf(advice.subList(i + 1, advice.size()));
    }
    return advice;
  }
}

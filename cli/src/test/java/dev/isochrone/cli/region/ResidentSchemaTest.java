package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of six related tables in two residency domains. The values of each domain have a mark,
 * for which the last test searches disks and wires. The tests build on each other.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Timeout(600)
class ResidentSchemaTest {
  private static final String WEST = "eu-west";
  private static final String NORTH = "eu-north";
  private static final String US = "us-east";
  private static final List<String> ALL = List.of(WEST, NORTH, US);
  private static final String EU_MARK = "EuropeanMark";
  private static final String US_MARK = "AmericanMark";

  private final Map<String, Tap> taps = new HashMap<>();
  private SoftAssertions softly = new SoftAssertions();
  private Path dir;
  private SmallRegions cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    var _ = WrappingKeys.createFile(dir.resolve("backup.key"));
    cluster = new SmallRegions(dir, WEST, NORTH, US);
    for (String region : ALL) {
      taps.put(region, cluster.tap(region));
    }
    cluster.startAll(WEST, NORTH, US);
    eventually(() -> done(command(US, "residency create eu --regions eu-west,eu-north")));
    done(command(US, "residency create us --regions us-east"));
    eventually(() -> assertThat(cluster.directory(WEST).domains()).hasSize(2));
  }

  @AfterEach
  void report() {
    SoftAssertions last = softly;
    softly = new SoftAssertions();
    last.assertAll();
  }

  @AfterAll
  void stop() throws IOException {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    for (Tap tap : taps.values()) {
      tap.close();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  @Order(1)
  void setResidency_filledTables_eachDomainKeepsItsRowsAndThePastGoes() {
    run(
        WEST,
        """
        CREATE TABLE products (id int PRIMARY KEY, name text) WITH (locality = 'global');
        CREATE TABLE tenants (id bigserial PRIMARY KEY, name text UNIQUE) WITH (locality = 'by-row');
        CREATE TABLE users (id bigserial PRIMARY KEY, tenant bigint NOT NULL REFERENCES tenants,
          email text UNIQUE) WITH (home_of = 'tenant');
        CREATE TABLE orders (id bigserial PRIMARY KEY, tenant bigint NOT NULL REFERENCES tenants,
          buyer bigint NOT NULL REFERENCES users, note text, total int) WITH (home_of = 'tenant');
        CREATE TABLE lines (id bigserial PRIMARY KEY, of bigint NOT NULL REFERENCES orders,
          product int REFERENCES products, note text);
        INSERT INTO products VALUES (1, 'tea'), (2, 'pot'), (3, 'cup')\
        """);
    signUp(WEST, "early-eu");
    signUp(US, "early-us");
    backUp(WEST, "all");
    String convert = "ALTER TABLE tenants SET (residency = 'by-home:eu,us')";
    String inherit = "ALTER TABLE lines SET (home_of = 'of');";
    refuse(WEST, convert, "42P16", "\"lines\" lacks");
    refuse(WEST, "ALTER TABLE tenants SET (residency = 'eu')", "23514", "home outside");
    refuse(WEST, "ALTER TABLE tenants SET (residency = 'by-home:eu,mars')", "22023", "mars");
    refuse(WEST, inherit + "UPDATE orders SET total = 2;" + convert, "0A000", "Commit first");
    run(WEST, "UPDATE orders SET buyer = (SELECT id FROM users WHERE email = 'early-eu')");
    refuse(WEST, inherit + convert, "23503", US);
    run(WEST, "UPDATE orders SET buyer = (SELECT id FROM users WHERE email = note)");

    run(WEST, inherit + convert);

    expect(NORTH, "SELECT note FROM lines", "early-eu");
    expect(US, "SELECT note FROM lines", "early-us");
    softly.assertThat(cluster.directory(WEST).sqlTables().kept()).isEmpty();
    refuse(WEST, "ALTER TABLE tenants SET (residency = 'eu')", "42501", "must stay");
    refuse(WEST, "ALTER TABLE products SET (home = 'eu-west')", "42501", "foreign key");
    run(
        US,
        """
        CREATE TABLE addresses (id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
          owner bigint NOT NULL REFERENCES users, street text) WITH (home_of = 'owner')\
        """);
  }

  @Test
  @Order(2)
  void statements_seeTheirDomain_andScanItOnlyOnRequest() {
    for (String region : ALL) {
      signUp(region, nameIn(region));
      run(
          region,
          "INSERT INTO addresses (owner, street) SELECT id, email FROM users WHERE email = '%s'"
              .formatted(nameIn(region)));
    }
    String login = "SELECT count(*) FROM users WHERE email = '%s'".formatted(nameIn(NORTH));

    expect(WEST, "RESET isochrone.domain;" + login, "1");
    expect(WEST, "SELECT count(*) FROM users WHERE email = '" + EU_MARK + "'", "0");
    refuse(WEST, "RESET isochrone.domain; DELETE FROM lines", "42501", "isochrone.domain = 'eu'");
    refuse(WEST, "SET isochrone.domain = us;" + login, "42501", "domain eu");
    refuse(WEST, "SELECT * FROM users WHERE sql_home = 'us-east'", "42501", "domain us");
    refuse(WEST, "INSERT INTO tenants (name) VALUES ('%s')".formatted(nameIn(NORTH)), "23505", "");
    expect(US, "SELECT count(*) FROM lines JOIN products p ON p.id = product", "2");
    expect(WEST, "SELECT name FROM tenants ORDER BY name DESC LIMIT 1", "early-eu");
    for (String region : ALL) {
      run(region, "UPDATE products SET name = name || '!'; UPDATE users SET email = email");
    }
    for (String level : List.of("snapshot", "eventual")) {
      String weak = "SET isochrone.consistency = " + level;
      eventually(() -> assertThat(sql(WEST, weak, login)).isEqualTo("1"));
      eventually(() -> assertThat(sql(US, weak, "SELECT count(*) FROM orders")).isEqualTo("2"));
    }
  }

  @Test
  @Order(3)
  void migrations_reachAllDomains() {
    run(
        US,
        """
        BEGIN;
        SET LOCAL TIME ZONE 'Asia/Tokyo';
        CREATE UNIQUE INDEX ON orders (note);
        SAVEPOINT s; TRUNCATE lines; ROLLBACK TO s;
        ALTER TABLE orders RENAME total TO cents;
        ALTER TABLE orders ALTER cents TYPE numeric USING cents * 100, ALTER note SET NOT NULL,
          ADD CHECK (cents > 50), ADD token uuid UNIQUE DEFAULT gen_random_uuid(), ADD day date DEFAULT '1970-01-02';
        ALTER TABLE orders ALTER day TYPE timestamptz;
        ALTER TABLE lines ALTER note SET NOT NULL, ADD FOREIGN KEY (note) REFERENCES orders (note);
        REINDEX TABLE users;
        COMMIT\
        """);
    run(US, "CREATE UNIQUE INDEX CONCURRENTLY ON addresses (street)");

    expect(
        WEST,
        "SELECT sum(cents), count(DISTINCT token), max(extract(epoch FROM day))::int FROM orders",
        "30000|3|54000");
    for (String region : ALL) {
      expectWhole(region, nameIn(region));
    }
  }

  @Test
  @Order(4)
  void migrations_thatFailInAnotherDomain_changeNothingAndQuoteNoValue() {
    refuse(US, "ALTER TABLE orders ADD CHECK (note NOT LIKE 'Eu%')", "23514", "orders_note_check");
    refuse(US, "CREATE UNIQUE INDEX ON users (left(email, 12))", "23505", "domain of eu-");
    refuse(
        US,
        "ALTER TABLE addresses ALTER street TYPE int USING CASE WHEN street LIKE 'Eu%' THEN street::int END",
        "22P02",
        "domain of eu-");
    refuse(
        US,
        "ALTER TABLE lines ADD remark text; UPDATE lines SET remark = note WHERE note LIKE 'Eu%'; ALTER TABLE lines DROP note",
        "55000",
        "in each domain");
    refuse(US, "ALTER TABLE lines ADD n serial", "55000", "sequence");
    refuse(US, "ALTER TABLE addresses SET (home = 'us-east')", "42501", "domain of eu-");
    run(US, "ALTER TABLE lines ADD CONSTRAINT c CHECK (note NOT LIKE 'Eu%') NOT VALID");
    refuse(US, "ALTER TABLE lines VALIDATE CONSTRAINT c", "23514", "domain of eu-");
    run(US, "ALTER TABLE lines DROP CONSTRAINT c");

    expectWhole(WEST, nameIn(WEST));
  }

  @Test
  @Order(5)
  void globalRow_withChildrenInAnotherDomain_stays() {
    run(WEST, "UPDATE lines SET product = 2");

    refuse(US, "DELETE FROM products WHERE id = 2", "23503", "domain of eu-");
    refuse(US, "UPDATE products SET id = 9 WHERE id = 2", "23503", "domain of eu-");
    softly.assertThat(command(US, "delete products us-east/2").code()).isNotZero();
    refuse(US, "ALTER TABLE products SET (ttl = '1 day')", "0A000", "several residency domains");
    run(US, "DELETE FROM products WHERE id = 3");
    refuse(WEST, "UPDATE lines SET product = 3", "23503", "");
  }

  @Test
  @Order(6)
  void tableWithHomeColumn_getsOneDomainThenTwo_andIndexesWithoutThatColumn() {
    run(
        WEST,
        """
        CREATE TABLE visits (region text, id serial, who text UNIQUE, n int, PRIMARY KEY (region, id))
          WITH (home_column = 'region');
        INSERT INTO visits (region, who, n) VALUES ('eu-north', 'early', 1)\
        """);
    run(WEST, "ALTER TABLE visits SET (residency = 'eu')");
    run(WEST, "INSERT INTO visits (region, who, n) VALUES ('eu-west', '" + EU_MARK + "', 2)");
    run(WEST, "ALTER TABLE visits SET (residency = 'by-home:eu,us')");
    run(US, "CREATE UNIQUE INDEX ON visits (n)");
    run(US, "INSERT INTO visits (region, who, n) VALUES ('us-east', '" + US_MARK + "', 2)");

    expect(NORTH, "SELECT who FROM visits WHERE n = 2", EU_MARK);
    expect(NORTH, "SELECT n FROM visits ORDER BY n DESC LIMIT 2", "2,1");
    refuse(NORTH, "INSERT INTO visits (region, n) VALUES ('eu-north', 2)", "23505", "");
    run(US, "TRUNCATE visits");
    expect(WEST, "SELECT count(*) FROM visits", "0");

    // The deletion closes the table, which looks empty in this domain.
    run(US, "INSERT INTO products VALUES (4); ALTER TABLE visits ADD p int REFERENCES products");
    run(WEST, "INSERT INTO visits (region) VALUES ('eu-west')");
    run(US, "DELETE FROM products WHERE id = 4");
    run(US, "INSERT INTO visits (region, n) SELECT 'us-east', generate_series(1, 3000)");
    run(WEST, "ALTER TABLE visits ALTER n TYPE numeric");
    expect(WEST, "SELECT count(*) FROM visits", "1");
    expect(US, "SELECT count(*) FROM visits", "3000");
    refuse(US, "ALTER TABLE visits DROP n", "55000", "without isochrone.domain");
    refuse(US, "DROP TABLE visits", "55000", "without isochrone.domain");
    run(US, "RESET isochrone.domain; DROP TABLE visits");
  }

  @Test
  @Order(7)
  void continuousView_hasTheRowsOfItsDomain() {
    run(
        US,
        "CREATE MATERIALIZED VIEW v WITH (residency = 'us', refresh = 'continuous') AS SELECT count(*) FROM tenants");
    run(US, "INSERT INTO tenants (name) VALUES ('late')");

    eventually(() -> assertThat(sql(US, "TABLE v")).isEqualTo("3"));
    run(US, "DROP MATERIALIZED VIEW v");
  }

  @Test
  @Order(8)
  void tenant_movesAndFailsOverWithinItsDomain() {
    String move = "UPDATE tenants SET sql_home = '%s' WHERE name = '" + nameIn(NORTH) + "'";
    refuse(NORTH, move.formatted(US), "23514", "another residency domain");
    run(NORTH, move.formatted(WEST));
    expect(NORTH, "SELECT DISTINCT sql_home FROM lines", WEST);
    run(
        NORTH,
        "CREATE INDEX ON orders (buyer)"); // Its commit waits until all copies have the move.

    cluster.stopNode(WEST);
    eventually(() -> done(command(US, "region failover eu-west --isolated --timeout 30")));
    eventually(() -> assertThat(sql(US, "REINDEX TABLE users")).isEmpty());

    expectWhole(NORTH, nameIn(NORTH));
    signUp(NORTH, EU_MARK + "-meanwhile");
    cluster.startNodes(WEST);
    eventually(() -> done(command(US, "region failback eu-west")));
    expectWhole(WEST, nameIn(WEST));
  }

  @Test
  @Order(9)
  void erasedTenant_isInNoQueryAndNoRestore() throws Exception {
    String erased = nameIn(NORTH);
    backUpAll();
    String before = Instant.ofEpochMilli(PhysicalClock.system().millis()).toString();
    String past = "BEGIN AS OF SYSTEM TIME '%s'".formatted(before);
    softly.assertThat(sql(WEST, past, countsOf(erased))).isEqualTo("1|1|1|1|1");
    String id = sql(WEST, "SELECT id FROM tenants WHERE name = '%s'".formatted(erased));

    softly
        .assertThat(sql(WEST, "SELECT * FROM erase('tenants', %s)".formatted(id)))
        .contains("addresses", "lines");

    expect(NORTH, countsOf(erased), "0|0|0|0|0");
    softly.assertThat(sql(NORTH, past, countsOf(erased))).isEqualTo("0|0|0|0|0");
    backUpAll();
    try (var next = new BackedUpCluster(dir, WEST, NORTH, US)) {
      next.runAll(
          "restore --from DIR/all --from DIR/eu --from DIR/us KEY --waive transit --at " + before);
      softly.assertThat(sql(next.regions, WEST, countsOf(erased))).isEqualTo("0|0|0|0|0");
      for (String region : List.of(WEST, US)) {
        softly
            .assertThat(sql(next.regions, region, countsOf(nameIn(region))))
            .isEqualTo("1|1|1|1|1");
      }
    }
  }

  private void backUpAll() {
    backUp(WEST, "all");
    backUp(WEST, "eu");
    backUp(US, "us");
  }

  private void backUp(String region, String domain) {
    String line =
        "backup run --once --to %s --key file:%s"
            .formatted(dir.resolve(domain), dir.resolve("backup.key"));
    done(command(region, domain.equals("all") ? line : line + " --domain " + domain));
  }

  @Test
  @Order(10)
  void marks_areOnTheDisksAndWiresOfTheirDomainOnly() throws IOException {
    eventually(() -> done(command(US, "residency check")));
    eventually(() -> done(command(US, "verify")));
    for (String region : ALL) {
      softly
          .assertThat(marksIn(cluster.files("data-" + region)))
          .as("the disk of %s", region)
          .containsExactly(markOf(region));
      softly
          .assertThat(marksIn(Objects.requireNonNull(taps.get(region)).streams()))
          .as("the port of %s", region)
          .isEqualTo(region.equals(US) ? List.of() : List.of(EU_MARK));
      softly.assertThat(marksIn(cluster.files(region + "-ctl"))).isEmpty();
    }
  }

  private static List<String> marksIn(List<byte[]> contents) {
    return Stream.of(EU_MARK, US_MARK)
        .filter(mark ->
            contents.stream()
                .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(mark)))
        .toList();
  }

  private static String markOf(String region) {
    return region.equals(US) ? US_MARK : EU_MARK;
  }

  private static String nameIn(String region) {
    return markOf(region) + "-" + region;
  }

  private void signUp(String region, String name) {
    run(
        region,
        """
        INSERT INTO tenants (name) VALUES ('NAME');
        INSERT INTO users (tenant, email) VALUES (currval('tenants_id_seq'), 'NAME');
        INSERT INTO orders VALUES (DEFAULT, currval('tenants_id_seq'), currval('users_id_seq'), 'NAME', 100);
        INSERT INTO lines VALUES (DEFAULT, currval('orders_id_seq'), 1, 'NAME')\
        """
            .replace("NAME", name));
  }

  /** Counts a tenant's rows in each table, by an index where there is one. */
  private static String countsOf(String name) {
    return """
    SELECT (SELECT count(*) FROM tenants WHERE name = 'NAME'), (SELECT count(*) FROM users WHERE email = 'NAME'),
      (SELECT count(*) FROM orders WHERE note = 'NAME'), (SELECT count(*) FROM lines WHERE note = 'NAME'),
      (SELECT count(*) FROM addresses WHERE street = 'NAME')\
    """
        .replace("NAME", name);
  }

  private void expectWhole(String region, String name) {
    expect(region, countsOf(name), "1|1|1|1|1");
  }

  private void run(String region, String statements) {
    expect(region, statements, "");
  }

  private void expect(String region, String query, String rows) {
    softly.assertThat(sql(region, query)).as("%s", query).isEqualTo(rows);
  }

  private void refuse(String region, String statements, String state, String reason) {
    softly
        .assertThat(sql(region, statements))
        .as("%s", statements)
        .startsWith(state)
        .contains(reason)
        .doesNotContain(region.equals(US) ? EU_MARK : US_MARK);
  }

  private String sql(String region, String... requests) {
    return sql(cluster, region, requests);
  }

  /** Returns the rows of a new connection, or its error. */
  private static String sql(SmallRegions regions, String region, String... requests) {
    StringJoiner rows = new StringJoiner(",");
    try (Connection connection = regions.connectSql(region);
        Statement statement = connection.createStatement()) {
      statement.execute("SET isochrone.domain = " + region.substring(0, 2));
      for (String request : requests) {
        for (boolean hasRows = statement.execute(request);
            hasRows || statement.getUpdateCount() >= 0;
            hasRows = statement.getMoreResults()) {
          for (ResultSet result = statement.getResultSet(); hasRows && result.next(); ) {
            StringJoiner row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
              row.add(result.getString(i));
            }
            rows.add(row.toString());
          }
        }
      }
      return rows.toString();
    } catch (SQLException e) {
      return e.getSQLState() + " " + e.getMessage();
    }
  }

  private Command command(String region, String line) {
    return Command.at(cluster.endpoint(region), line.split(" ", -1));
  }
}

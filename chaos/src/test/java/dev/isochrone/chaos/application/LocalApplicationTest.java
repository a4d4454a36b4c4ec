package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A schema as an ORM makes it, created in Europe, converted with its rows, and used in America. */
@Tag("full")
class LocalApplicationTest {

  @AutoClose private final Cluster cluster;
  @AutoClose private final Sql america;

  LocalApplicationTest(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US));
    try (Sql europe = cluster.connectSql(EU)) {
      europe.run(
          """
          CREATE TABLE products (id bigserial PRIMARY KEY, price int);
          CREATE TABLE tenants (id bigserial PRIMARY KEY, orders int DEFAULT 0);
          CREATE TABLE users (id serial PRIMARY KEY, tenant_id bigint REFERENCES tenants, email text UNIQUE);
          CREATE TABLE orders (id bigserial PRIMARY KEY, tenant_id bigint NOT NULL REFERENCES tenants);
          CREATE TABLE lines (id bigserial PRIMARY KEY, product_id bigint REFERENCES products,
            order_id bigint NOT NULL REFERENCES orders ON DELETE CASCADE);
          CREATE INDEX ON orders (tenant_id);
          CREATE INDEX ON lines (order_id);
          INSERT INTO products (price) VALUES (0);
          INSERT INTO tenants (orders) VALUES (1), (1), (1);
          INSERT INTO users (tenant_id, email) VALUES (1, 'ada');
          INSERT INTO orders (tenant_id) VALUES (1), (2), (3);
          INSERT INTO lines (order_id, product_id) SELECT id, 1 FROM orders\
          """,
          """
          ALTER TABLE products SET (locality = 'global');
          ALTER TABLE tenants SET (locality = 'by-row');
          ALTER TABLE users SET (home_of = 'tenant_id');
          ALTER TABLE orders SET (home_of = 'tenant_id')\
          """,
          "ALTER TABLE lines SET (home_of = 'order_id')",
          "UPDATE tenants SET sql_home = 'us-east' WHERE id = 1");
    }
    america = cluster.connectSql(US);
  }

  @Test
  void requests_whileTheFirstRegionIsDownOrFailedOver_work() throws Exception {
    cluster.kill(EU);
    serve(1);
    assertThat(america.rows("SELECT tenant_id FROM users WHERE email = 'ada'"))
        .containsExactly("1");

    cluster.run(US, "region failover eu-west --isolated", any -> {}).requireDone();
    america.run("SET isochrone.regions = 'local'", "UPDATE products SET price = 7");
    serve(2);
    assertThat(america.state("INSERT INTO users (tenant_id, email) VALUES (2, 'ada')"))
        .isEqualTo("23505");

    cluster.restart(EU);
    try (IsochroneClient client = cluster.connect(US)) {
      Cluster.patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
    }
    cluster.run(US, "region failback eu-west", any -> {}).requireDone();
    try (Sql europe = cluster.connectSql(EU)) {
      assertThat(europe.rows("SELECT price FROM products")).containsExactly("7");
      order(europe, 2);
    }
    cluster.kill(EU);
    serve(1);
  }

  /** The ids from 1024 on have their arbiter in America, where tenant 1 lives. */
  @Test
  void insert_idThatAnotherHasOrHolds_failsOrWaits() throws Exception {
    america.run("INSERT INTO orders VALUES (1024, 1), (1025, 2)");
    assertThat(america.state("INSERT INTO orders VALUES (1026, 1), (1024, 1)")).isEqualTo("23505");
    assertThat(america.state("INSERT INTO orders VALUES (1025, 1)")).isEqualTo("23505");

    try (Sql other = cluster.connectSql(US)) {
      america.run("BEGIN", "INSERT INTO orders VALUES (1026, 1)");
      var duplicate = cluster.startBlocked(other, "INSERT INTO orders VALUES (1026, 1), (1027, 1)");
      america.run("INSERT INTO orders VALUES (1027, 1)", "COMMIT");
      assertThat(duplicate.get()).isEqualTo("23505");
    }
  }

  /** Replaces the only order of a tenant. */
  private void serve(int tenant) throws SQLException {
    order(america, tenant);
    List<String> ids =
        america.rows(
            "SELECT id FROM orders WHERE tenant_id = %s ORDER BY id DESC LIMIT 20"
                .formatted(tenant));
    assertThat(ids).hasSize(2);
    america.run("DELETE FROM orders WHERE id = " + ids.get(1));
    assertThat(america.rows("SELECT count(*) FROM lines WHERE order_id = " + ids.get(0)))
        .containsExactly("1");
    assertThat(america.rows("SELECT count(*) FROM products")).containsExactly("1");
    assertThat(america.rows("SELECT count(*) FROM users WHERE tenant_id = " + tenant))
        .containsExactly(tenant == 1 ? "1" : "0");
  }

  private static void order(Sql sql, int tenant) throws SQLException {
    sql.run("BEGIN");
    String id =
        sql.rows("INSERT INTO orders (tenant_id) VALUES (%s) RETURNING id".formatted(tenant))
            .get(0);
    sql.run("INSERT INTO lines (order_id, product_id) VALUES (%s, 1)".formatted(id));
    assertThat(
            sql.rows(
                "UPDATE tenants SET orders = orders + 1 WHERE id = %s RETURNING id"
                    .formatted(tenant)))
        .hasSize(1);
    sql.run("COMMIT");
  }
}

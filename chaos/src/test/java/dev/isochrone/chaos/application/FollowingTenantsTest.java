package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenants in Europe whose users write from both regions. */
@Tag("full")
class FollowingTenantsTest {
  @Test
  void tenant_writtenFromAnotherRegion_movesThereWithItsRows(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US), 1);
        Sql europe = cluster.connectSql(EU);
        Sql america = cluster.connectSql(US)) {
      europe.run(
          """
          CREATE TABLE tenants ("Its Id" bigserial PRIMARY KEY) WITH (locality = 'by-row');
          CREATE TABLE carts (id serial PRIMARY KEY, tenant int REFERENCES tenants, n int) WITH (home_of = 'tenant');
          INSERT INTO tenants VALUES (1), (2);
          INSERT INTO carts VALUES (1, 1, 0), (2, 2, 0)\
          """);
      cluster
          .run(
              EU,
              "table alter tenants --follow-users on --follow-period 12s --follow-writes 3",
              any -> {})
          .requireDone();
      String homes = "SELECT home_region('carts', sql_home) FROM carts ORDER BY id";
      AtomicInteger writes = new AtomicInteger();

      Cluster.patiently()
          .until(() -> {
            america.run(
                "UPDATE carts SET n = n + 1 WHERE id = 1",
                "UPDATE carts SET n = n + 1 WHERE id = 2");
            europe.run("UPDATE carts SET n = n + 1 WHERE id = 2");
            writes.incrementAndGet();
            return america.rows(homes).contains("us-east");
          });

      assertThat(america.rows(homes)).containsExactly("us-east", "eu-west");
      cluster.kill(EU);
      assertThat(america.rows("SELECT n FROM carts WHERE tenant = 1"))
          .containsExactly(writes.toString());
      cluster.run(US, "region failover eu-west --isolated", any -> {}).requireDone();
      assertThat(america.rows(homes)).containsExactly("us-east", "us-east");
    }
  }
}

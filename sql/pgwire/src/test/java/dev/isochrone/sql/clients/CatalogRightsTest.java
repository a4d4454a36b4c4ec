package dev.isochrone.sql.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.store.Store;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class CatalogRightsTest {
  private static final String DESCRIBE =
      """
      SELECT concat(n::regclass, pg_get_indexdef(n), pg_get_constraintdef(n), pg_get_viewdef(n),
        obj_description(n), col_description(n, 1))
      FROM generate_series(16384, 18000) AS n
      """;

  @Test
  void catalog_relationsWithoutARight_appearNowhere() throws SQLException {
    Store all = new MemoryStore();
    try (TestServer owner = TestServer.start(all);
        TestServer stranger = TestServer.start(withoutSecrets(all));
        Connection connection = owner.connect();
        Statement statement = connection.createStatement()) {
      statement.execute(
          """
          CREATE TABLE everyones (a int);
          CREATE TABLE secret (secret_id serial PRIMARY KEY, secret_b int UNIQUE CHECK (secret_b > 0));
          CREATE VIEW secret_view AS SELECT secret_b FROM secret;
          COMMENT ON COLUMN secret.secret_id IS 'secret';
          """);

      assertThat(wholeCatalog(owner)).contains("everyones", "secret");
      assertThat(wholeCatalog(stranger)).contains("everyones").doesNotContain("secret");
    }
  }

  @Test
  void dump_schemaWithAHiddenTable_failsWithoutNamingIt(@TempDir Path directory) throws Exception {
    Store all = new MemoryStore();
    try (TestServer owner = TestServer.start(all);
        TestServer stranger = TestServer.start(withoutSecrets(all))) {
      new Clients(owner.url(), directory)
          .script(
              "CREATE TABLE secret (); CREATE TABLE a (); CREATE SCHEMA s; CREATE TABLE s.b ()");
      Clients clients = new Clients(stranger.url(), directory);

      assertThatThrownBy(() -> clients.tool("pg_dump", ""))
          .hasMessageContaining("LOCK TABLE public.\"relations to which you have no right")
          .hasMessageNotContaining("secret");
      assertThat(clients.tool("pg_dump", "", "--table=a")).contains("CREATE TABLE public.a");
      assertThat(clients.tool("pg_dump", "", "--schema=s")).contains("CREATE TABLE s.b");
    }
  }

  private static Store withoutSecrets(Store store) {
    return Reflection.newProxy(
        Store.class,
        (proxy, method, arguments) ->
            method.getName().equals("canSee")
                ? !((TableSpec) arguments[0]).name().table().contains("secret")
                : method.invoke(store, arguments));
  }

  private static String wholeCatalog(TestServer server) throws SQLException {
    StringBuilder text = new StringBuilder();
    try (Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      append(text, statement.executeQuery(DESCRIBE));
      for (SystemTable table : Catalog.library(Routines.BUILT_IN).tables()) {
        String name = table.schema() + "." + table.name();
        append(text, statement.executeQuery("SELECT t::text FROM " + name + " AS t"));
      }
    }
    return text.toString();
  }

  private static void append(StringBuilder text, ResultSet rows) throws SQLException {
    while (rows.next()) {
      text.append(rows.getString(1)).append('\n');
    }
  }
}

package dev.isochrone.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlCommandTest {
  private static Command sql(TestServer server, String... arguments) {
    String[] all = Stream.concat(Stream.of("sql"), Stream.of(arguments)).toArray(String[]::new);
    return Command.at("127.0.0.1:" + (server.port() - NodeFile.Sql.PORT_OFFSET), all);
  }

  @Test
  void script_endsStatementsOnlyAtBareSemicolons() throws IOException {
    List<String> statements =
        List.of(
            "a ';''\r\n;' \";\"",
            "b E'\\';''\\';' -- ;\n /* ; /* ; */ ; */ (;)",
            "c $x$ $$; $x$ d$e$ $1",
            "/* open ;");
    Script script = new Script(new StringReader("-- ;\n;; /* ; */" + String.join(";", statements)));

    for (String statement : statements) {
      assertThat(script.next()).contains(statement);
    }
    assertThat(script.next()).isEmpty();
  }

  @Test
  void sql_ofAFile_printsTablesAndCopies_andStopsAtTheFirstError(@TempDir Path dir)
      throws IOException {
    String script =
        """
        CREATE TABLE t (k int PRIMARY KEY, s text);
        COPY t FROM stdin;
        1\ta;'
        2\t\\N
        \\.
        SELECT * FROM t ORDER BY k; COPY (SELECT 1, '{"a": 1}'::jsonb ? 'a') TO STDOUT CSV;
        INSERT INTO t VALUES (1);
        DELETE FROM t;
        """;
    try (TestServer server = TestServer.start()) {
      Command command =
          sql(server, "-f", Files.writeString(dir.resolve("a.sql"), script).toString());

      assertThat(command.out()).isEqualTo("done\ndone: 2 rows\nk  s\n1  a;'\n2\n(2 rows)\n1,t\n");
      assertThat(command.err()).contains("duplicate key", "\n  Detail: ", "23505");
      assertThat(command.code()).isEqualTo(2);
      assertThat(sql(server, "DELETE FROM t").out()).isEqualTo("done: 2 rows\n");
    }
  }

  @Test
  void sql_withADatabase_reachesOnlyThatOne() throws IOException {
    try (TestServer server = TestServer.start()) {
      assertThat(sql(server, "--database=shop", "SELECT 1").err()).contains("3D000");
      assertThat(sql(server, "CREATE DATABASE shop").code()).isZero();
      assertThat(sql(server, "--database=shop", "CREATE TABLE t (k int)").code()).isZero();
      assertThat(sql(server, "TABLE t").err()).contains("42P01");
    }
  }

  /** The recipe of docs/developing/import-export.md. */
  @Test
  void sql_copyThroughATemporaryTable_replacesRows(@TempDir Path dir) throws IOException {
    String script =
        """
        CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE);
        INSERT INTO users (email) VALUES ('kept'), ('old');
        CREATE TEMP TABLE incoming (id int, email text);
        COPY incoming FROM STDIN CSV HEADER;
        id,email
        2,replaced
        3,added
        \\.
        INSERT INTO users (id, email) SELECT * FROM incoming
          ON CONFLICT (id) DO UPDATE SET email = excluded.email;
        COPY (SELECT * FROM users ORDER BY id) TO STDOUT CSV;
        """;
    try (TestServer server = TestServer.start()) {
      Command command =
          sql(server, "-f", Files.writeString(dir.resolve("a.sql"), script).toString());

      assertThat(command.out()).endsWith("rows\n1,kept\n2,replaced\n3,added\n");
    }
  }

  @Test
  void sql_asJson_keepsTypes() {
    try (TestServer server = TestServer.start()) {
      String query =
          "SELECT 1.50 a, true a, NULL b, 'NaN'::float8 c, '[1]'::jsonb d, '{}'::jsonb ? 'x' e";

      assertThat(sql(server, "-o", "json", query).out())
          .isEqualToIgnoringWhitespace(
              """
              {"columns": ["a", "a", "b", "c", "d", "e"], "rows": [[1.50, true, null, "NaN", [1], false]]}
              """);
    }
  }

  @Test
  void localityAdvise_ofADatabase_printsItsProposals() {
    try (TestServer server = TestServer.start()) {
      sql(
          server,
          "CREATE DATABASE \"a b\"; CREATE TABLE t (k int PRIMARY KEY); CREATE TABLE u (k int REFERENCES t)");
      String at = "127.0.0.1:" + (server.port() - NodeFile.Sql.PORT_OFFSET);
      assertThat(Command.at(at, "locality", "advise").out())
          .containsSubsequence(
              "a guess",
              "public.t SET (locality = 'by-row');",
              "public.u SET (home_of = 'k');",
              "a row of t",
              "cross regions");
      assertThat(Command.at(at, "locality", "advise", "--database", "a b", "-o", "json").out())
          .containsIgnoringWhitespaces(
              """
              "database": "a b", "advice": {"columns": ["statement", "reason"], "rows": []}, "remote_statements": {
              """);
      sql(server, "INSERT INTO t VALUES (1);" + "SELECT FROM u;".repeat(49));
      assertThat(Command.at(at, "locality", "advise", "--tenants", "u").out())
          .containsSubsequence(
              "50 recent calls",
              "0 % are local",
              "public.u SET (locality = 'by-row');",
              "no condition names the home of u");
    }
  }

  @Test
  void sql_withATimeout_passesItToTheServer() {
    try (TestServer server = TestServer.start()) {
      assertThat(sql(server, "--timeout", "120", "SHOW statement_timeout").out()).contains("2min");
    }
  }

  @Test
  void sql_withoutAServer_saysToTryLater() {
    assertThat(
            Command.at(
                    "127.0.0.1:" + TestPorts.free(),
                    "sql",
                    "--port",
                    "" + TestPorts.free(),
                    "SELECT 1")
                .code())
        .isEqualTo(3);
  }
}

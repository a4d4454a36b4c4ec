package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * One feature on one kind of table. It has a schema of its own with the indexed table {@code
 * people}, and uses it from us-east.
 */
record Cell(Cluster cluster, Sql sql, TableKind kind, String schema, Path dir) {
  /** The product says that the feature and the table don't go together. */
  static final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }
  }

  void create() throws SQLException {
    sql.run(
        "SET search_path = %s; SET isochrone.domain = 'local'".formatted(schema),
        """
        CREATE SCHEMA %s;
        CREATE TABLE people (id bigint PRIMARY KEY, name text NOT NULL, age int DEFAULT 30, until timestamptz) WITH (%s);
        CREATE INDEX ON people (name)\
        """
            .formatted(schema, kind.options),
        "INSERT INTO people (id, name, until) VALUES (1, 'Ada', '2001-01-01'), (2, 'Bob', NULL)");
  }

  /** Runs statements, in which {@code KIND} stands for the table's options. */
  void run(String... statements) throws SQLException, Refused {
    try {
      for (String statement : statements) {
        sql.run(statement.replace("KIND", kind.options));
      }
    } catch (PSQLException e) {
      if (!List.of("0A000", "54000").contains(e.getSQLState())) {
        throw e;
      }
      ServerErrorMessage error = Objects.requireNonNull(e.getServerErrorMessage());
      String detail = error.getDetail();
      throw refused(
          detail == null || detail.startsWith("Isochrone's code")
              ? String.valueOf(error.getMessage())
              : detail);
    }
  }

  /** Runs a command of {@code isochrone}, and returns its output. */
  @CanIgnoreReturnValue
  String command(String line) throws Refused {
    Cluster.Result result =
        cluster.run(
            Cluster.US,
            line.replace("TABLE", schema + ".people").replace("KEY", kind.key),
            any -> {});
    Matcher refusal =
        Pattern.compile("isochrone: (?:NOT_SUPPORTED|INVALID_REQUEST): (.*)")
            .matcher(result.output());
    if (refusal.find()) {
      throw refused(refusal.group(1));
    }
    result.requireDone();
    return result.output();
  }

  private Refused refused(String reason) {
    String text = reason.replace(schema + ".people", "the table");
    return new Refused(
        Character.toUpperCase(text.charAt(0))
            + text.substring(1)
            + (text.endsWith(".") ? "" : "."));
  }

  void await(String query, String... rows) {
    Cluster.patiently()
        .untilAsserted(() -> assertThat(sql.rows(query)).as(query).containsExactlyInAnyOrder(rows));
  }

  /** Reads the names by a scan, and through their index. */
  void awaitNames(String... names) {
    await("SELECT name FROM people", names);
    await("SELECT name FROM people WHERE name IN ('Ada', 'Bob', 'Eve')", names);
  }

  void fails(String statement, String state) {
    assertThat(sql.state(statement)).as(statement).isEqualTo(state);
  }

  /** The option for commands that read one domain. */
  String domain() {
    return kind == TableKind.RESIDENT ? " --domain us" : "";
  }

  /** The URI of a new wrapping key. */
  String newKey() throws IOException {
    Path file = dir.resolve(schema + ".key");
    var _ = WrappingKeys.createFile(file);
    return "file:" + file;
  }
}

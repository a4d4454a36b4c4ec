package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares our results with those of queries in PostgreSQL. Each value is wrapped in a record,
 * whose text and binary form show the value's text, bytes and type.
 */
final class Oracle {
  static final int ROWS_MAX = 20;
  private static final String ERROR = "ERROR ";

  /** Two answers to one query. */
  record Difference(String query, String postgres, String ours) {
    boolean hasError() {
      return postgres.startsWith(ERROR) || ours.startsWith(ERROR);
    }

    @Override
    public String toString() {
      return "%s\n  postgres: %s\n  ours:     %s"
          .formatted(query, Ascii.truncate(postgres, 200, "..."), Ascii.truncate(ours, 200, "..."));
    }
  }

  /** The rows of one column. */
  record Result(Type type, List<@Nullable Object> values) {
    static Result of(Type type, @Nullable Object value) {
      return new Result(type, Collections.singletonList(value));
    }
  }

  private final Connection connection;
  private final Environment environment;
  private final List<Difference> differences = new ArrayList<>();

  /** Begins a transaction, so that both sides have one current time. */
  Oracle(Connection connection, String zone) throws SQLException {
    this.connection = connection;
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET TIME ZONE '" + zone + "'");
      statement.execute(
          """
          CREATE FUNCTION pg_temp.answer(query text, OUT answer text) LANGUAGE plpgsql AS $$ BEGIN
            EXECUTE 'SELECT string_agg(r::text || record_send(r)::text, '''') FROM (' || query || ') r'
              INTO answer;
          EXCEPTION WHEN others THEN answer = 'ERROR ' || sqlstate;
          END $$
          """);
      ResultSet now = statement.executeQuery("SELECT now()");
      now.next();
      environment =
          new FixedEnvironment(ZoneId.of(zone), now.getObject(1, OffsetDateTime.class).toInstant());
    }
  }

  Environment environment() {
    return environment;
  }

  List<Difference> differences() {
    return differences;
  }

  /** Notes a difference, unless we say that we lack the feature. */
  void compare(String select, Supplier<Result> computation) {
    String query = "SELECT " + select + " LIMIT " + ROWS_MAX;
    String ours = ours(computation);
    if (!ours.equals(ERROR + SqlState.FEATURE_NOT_SUPPORTED.code())) {
      String postgres = postgres(query);
      if (!withOneNan(postgres).equals(withOneNan(ours))) {
        differences.add(new Difference(select, postgres, ours));
      }
    }
  }

  /** The sign of a NaN depends on the processor. */
  private static String withOneNan(String answer) {
    return answer.replace("ffc00000", "7fc00000").replace("fff8000000000000", "7ff8000000000000");
  }

  private String ours(Supplier<Result> computation) {
    try {
      Result result = computation.get();
      Type row = Types.record(List.of(new Type.Field("value", result.type())));
      return result.values().stream()
          .map(Collections::singletonList)
          .map(value ->
              row.format(value, environment) + "\\x" + row.encode(value, environment).toHex())
          .collect(Collectors.joining());
    } catch (SqlException e) {
      return ERROR + e.state().code();
    } catch (RuntimeException e) {
      return e + " at " + e.getStackTrace()[0];
    }
  }

  private String postgres(String query) {
    try (PreparedStatement statement = connection.prepareStatement("SELECT pg_temp.answer(?)")) {
      statement.setString(1, query);
      ResultSet answer = statement.executeQuery();
      answer.next();
      return Strings.nullToEmpty(answer.getString(1));
    } catch (SQLException e) {
      throw new AssertionError(query, e);
    }
  }
}

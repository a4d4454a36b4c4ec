package dev.isochrone.sql.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.Field;
import org.postgresql.core.Query;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.ResultCursor;
import org.postgresql.core.ResultHandlerBase;
import org.postgresql.core.Tuple;

/**
 * What a server answers to a statement, as lines that two servers must agree on: the columns and
 * then the rows, or the command tag, or {@code ERROR} and the SQLSTATE. Rows are sorted, unless the
 * statement has an outermost {@code ORDER BY}.
 *
 * @param message the text of an error, which is not compared
 */
public record Answer(List<String> lines, String message) {
  private static final int FLAGS =
      QueryExecutor.QUERY_ONESHOT
          | QueryExecutor.QUERY_SUPPRESS_BEGIN
          | QueryExecutor.QUERY_EXECUTE_AS_SIMPLE;

  /** Runs the statement below JDBC, which would hide its tag and rewrite its text. */
  public static Answer of(Connection connection, String sql) {
    Collector collector = new Collector(isOrdered(sql));
    try {
      QueryExecutor executor = connection.unwrap(BaseConnection.class).getQueryExecutor();
      executor.execute(executor.createSimpleQuery(sql), null, collector, 0, 0, FLAGS);
      return new Answer(collector.lines, "");
    } catch (SQLException e) {
      return new Answer(List.of("ERROR " + e.getSQLState()), String.valueOf(e.getMessage()));
    }
  }

  boolean isError() {
    return !message.isEmpty();
  }

  boolean isRefusal() {
    return lines.equals(List.of("ERROR 0A000"));
  }

  /** The same answer with its rows sorted. */
  Answer sorted() {
    return new Answer(
        Stream.concat(lines.stream().limit(1), lines.stream().skip(1).sorted()).toList(), message);
  }

  @Override
  public String toString() {
    return lines.stream().limit(12).collect(joining("\n    "))
        + (lines.size() > 12 ? "\n    ... " + lines.size() + " lines" : "")
        + (isError() ? " (" + message.replace('\n', ' ') + ")" : "");
  }

  private static boolean isOrdered(String sql) {
    String outer = sql.replaceAll("'[^']*'", "");
    for (String before = ""; !before.equals(outer); outer = outer.replaceAll("\\([^()]*\\)", "")) {
      before = outer;
    }
    return outer.toUpperCase(Locale.ROOT).contains("ORDER BY");
  }

  private static String column(Field field) {
    // Only enums have OIDs that differ between servers.
    Optional<Type> type = Types.withOid(field.getOID());
    String name =
        field.getMod() < 0
            ? type.filter(Types.all()::contains).map(Type::name).orElse("other")
            : type.map(t -> Types.withModifier(t, field.getMod()).displayName()).orElse("other");
    return field.getColumnLabel() + " " + name;
  }

  private static String row(Tuple tuple) {
    return IntStream.range(0, tuple.fieldCount())
        .mapToObj(i -> cell(tuple.get(i)))
        .collect(joining(" | "));
  }

  private static String cell(byte @Nullable [] bytes) {
    if (bytes == null) {
      return "NULL";
    }
    String text = new String(bytes, UTF_8).replace("\n", "\\n").replace("\r", "\\r");
    boolean isPlain = !text.isEmpty() && !text.equals("NULL") && text.equals(text.strip());
    return isPlain ? text : "'" + text + "'";
  }

  private static final class Collector extends ResultHandlerBase {
    private final List<String> lines = new ArrayList<>();
    private final boolean isOrdered;

    Collector(boolean isOrdered) {
      this.isOrdered = isOrdered;
    }

    @Override
    public void handleResultRows(
        Query query, Field[] fields, List<Tuple> tuples, @Nullable ResultCursor cursor) {
      lines.add(Stream.of(fields).map(Answer::column).collect(joining(" | ")));
      Stream<String> rows = tuples.stream().map(Answer::row);
      (isOrdered ? rows : rows.sorted()).forEach(lines::add);
    }

    @Override
    public void handleCommandStatus(String tag, long count, long oid) {
      lines.add(tag);
    }

    @Override
    public void handleWarning(SQLWarning notice) {
      // Notices are not compared.
    }
  }
}

package dev.isochrone.sql.conformance;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates queries over {@link #SCHEMA} whose results don't depend on the plan: nothing can fail
 * for only some rows, equal numbers have equal scales, and every limit follows a total order.
 *
 * <p>In templates, {@code $I}, {@code $N}, {@code $T}, {@code $B} and {@code $D} stand for
 * expressions of a {@link Kind}.
 */
final class QueryGenerator {
  static final String SCHEMA =
      """
      CREATE TABLE a (id int PRIMARY KEY, x int, y bigint, s text, n numeric(8,2), b boolean, d date);
      CREATE INDEX ON a (x);
      CREATE INDEX ON a (s, y);
      CREATE TABLE b (id int, x smallint, a_id int REFERENCES a ON DELETE CASCADE,
        s varchar(2) NOT NULL DEFAULT 'z', n numeric(8,2) CHECK (n >= 0), PRIMARY KEY (id, x));
      CREATE INDEX ON b (a_id);
      CREATE INDEX ON b (n);
      CREATE TABLE c (id int UNIQUE, x int, a_id int REFERENCES a ON DELETE SET NULL, s text, d date);
      CREATE INDEX ON c (d);
      CREATE VIEW v AS SELECT a.id, b.x, a.s, b.n FROM a LEFT JOIN b ON b.a_id = a.id\
      """;

  /** Types whose values can be mixed in an expression. */
  enum Kind {
    INTEGER(
        "int",
        List.of("0", "1", "2", "3", "4", "5", "7", "9", "(-1)"),
        "($I + $I)",
        "($I - $I)",
        "($I * 2)",
        "($I / NULLIF($I, 0))",
        "($I % 3)",
        "abs($I)",
        "length($T)",
        "$I::bigint",
        "$N::int",
        "($D - $D)"),
    NUMERIC(
        "numeric",
        List.of("0.00", "1.00", "1.50", "2.25", "(-0.50)"),
        "($N + $I)",
        "($N - $N)",
        "round($N * $N, 2)",
        "round($N / NULLIF($I, 0), 2)"),
    TEXT(
        "text",
        List.of("''", "'a'", "'ab'", "'b'", "'B'", "'é'"),
        "($T || $T)",
        "upper($T)",
        "left($T, 1)",
        "$I::text",
        "concat($T, $N)"),
    BOOLEAN(
        "boolean",
        List.of("true", "false"),
        "($B AND $B)",
        "($B AND $B)",
        "($B OR $B)",
        "(NOT $B)",
        "($B IS NOT TRUE)",
        "($T LIKE 'a%')",
        "($I < $N)",
        "($N = $I)",
        "(($I, $T) < ($I, $T))"),
    DATE(
        "date",
        List.of("date '2024-02-28'", "date '2024-02-29'", "date '2024-03-01'"),
        "($D + $I::int)");

    private final String type;
    private final ImmutableList<String> literals;
    private final ImmutableList<String> templates;

    Kind(String type, List<String> literals, String... templates) {
      this.type = type;
      this.literals = ImmutableList.copyOf(literals);
      this.templates = ImmutableList.copyOf(templates);
    }

    static Kind withInitial(char initial) {
      return Stream.of(values())
          .filter(kind -> kind.name().charAt(0) == initial)
          .findAny()
          .orElseThrow();
    }
  }

  /** A column, or an aggregate or window function that stands for one. */
  record Column(String sql, Kind kind) {}

  /** An item of FROM. */
  record Source(String sql, List<Column> columns) {}

  private static final ImmutableMap<String, String> COLUMNS =
      ImmutableMap.of(
          "a", "id:I x:I y:I s:T n:N b:B d:D",
          "b", "id:I x:I a_id:I s:T n:N",
          "c", "id:I x:I a_id:I s:T d:D",
          "v", "id:I x:I s:T n:N");
  private static final Pattern HOLE = Pattern.compile("\\$([INTBD])");

  private final Choices choose;
  private int names;

  QueryGenerator(Choices choose) {
    this.choose = choose;
  }

  String query() {
    names = 0;
    return query(choose.some(3, this::kind), List.of(), choose.below(3));
  }

  static List<Column> columnsOf(String table, String prefix) {
    return Stream.of(requireNonNull(COLUMNS.get(table)).split(" "))
        .map(c ->
            new Column(
                prefix + c.substring(0, c.length() - 2),
                Kind.withInitial(c.charAt(c.length() - 1))))
        .toList();
  }

  String literal(Kind kind) {
    return choose.oneIn(8) ? "NULL::" + kind.type : choose.of(kind.literals);
  }

  /** A query with the columns c0, c1 and so on. The depth bounds the nesting of further queries. */
  String query(List<Kind> kinds, List<Column> outer, int depth) {
    String body =
        switch (choose.below(depth > 0 ? 9 : 6)) {
          case 6 ->
              "(%s) %s%s (%s)"
                  .formatted(
                      query(kinds, outer, depth - 1),
                      choose.of("UNION", "INTERSECT", "EXCEPT"),
                      choose.of("", " ALL"),
                      query(kinds, outer, depth - 1));
          case 7 -> withCommonTable(kinds, outer, depth);
          default -> select(kinds, from(outer, depth), outer, depth);
        };
    if (!choose.oneIn(4)) {
      return body;
    }
    String order =
        IntStream.rangeClosed(1, kinds.size())
            .mapToObj(i -> i + direction())
            .collect(joining(", "));
    return body
        + " ORDER BY "
        + order
        + choose.of("", " LIMIT 3", " LIMIT 2 OFFSET 1", " OFFSET 2");
  }

  private String withCommonTable(List<Kind> kinds, List<Column> outer, int depth) {
    String name = "w" + names++;
    List<Kind> own = List.of(Kind.INTEGER, kind());
    String first = query(own, outer, depth - 1);
    String definition =
        choose.oneIn(3)
            ? "RECURSIVE %s AS (SELECT 0 AS c0, c1 FROM (%s) s UNION %s SELECT c0 + 1, c1 FROM %1$s WHERE c0 < 2)"
                .formatted(name, first, choose.of("", "ALL"))
            : "%s AS (%s)".formatted(name, first);
    Source from = derived(name, own);
    from =
        choose.oneIn(2)
            ? from
            : join(from, choose.oneIn(2) ? derived(name, own) : table(), outer, 0);
    return "WITH " + definition + " " + select(kinds, from, outer, depth - 1);
  }

  private String select(List<Kind> kinds, Source from, List<Column> outer, int depth) {
    List<Column> scope = concat(from.columns(), choose.oneIn(2) ? outer : List.of());
    String rest =
        " FROM " + from.sql() + (choose.oneIn(3) ? "" : " WHERE " + condition(scope, depth));
    int shape = choose.below(6);
    if (shape < 2) {
      List<Column> keys =
          choose.oneIn(3) ? List.of() : choose.some(2, () -> choose.of(from.columns()));
      List<Column> grouped =
          concat(keys, kinds.stream().map(k -> aggregate(k, from.columns(), false)).toList());
      rest += keys.isEmpty() ? "" : " GROUP BY " + list(keys);
      rest += choose.oneIn(3) ? " HAVING " + condition(grouped, 0) : "";
      return items(kinds, grouped, 0) + rest;
    } else if (shape == 2) {
      return windowed(kinds, from.columns(), rest);
    }
    return items(kinds, scope, depth) + rest;
  }

  private String items(List<Kind> kinds, List<Column> scope, int depth) {
    return IntStream.range(0, kinds.size())
        .mapToObj(i -> expression(kinds.get(i), scope, choose.below(2), depth) + " AS c" + i)
        .collect(joining(", ", choose.oneIn(5) ? "SELECT DISTINCT " : "SELECT ", ""));
  }

  /** Functions that count rows need an order in which only equal rows tie. */
  private String windowed(List<Kind> kinds, List<Column> columns, String rest) {
    boolean isTotal = choose.oneIn(2);
    List<Column> order =
        isTotal ? concat(List.of(choose.of(columns)), columns) : List.of(choose.of(columns));
    String unit =
        isTotal
            ? "ROWS"
            : order.get(0).kind() == Kind.INTEGER ? choose.of("RANGE", "GROUPS") : "GROUPS";
    String frame =
        " %s BETWEEN %s AND %s"
            .formatted(
                unit,
                choose.of("UNBOUNDED PRECEDING", "2 PRECEDING", "CURRENT ROW"),
                choose.of("CURRENT ROW", "1 FOLLOWING", "UNBOUNDED FOLLOWING"));
    List<Column> calls = new ArrayList<>(List.of(choose.of(columns)));
    for (Kind kind : kinds) {
      String value = expression(kind, columns, 0, 0) + (kind == Kind.TEXT ? "::text" : "");
      List<String> options = new ArrayList<>(List.of(aggregate(kind, columns, true).sql()));
      if (isTotal) {
        options.add(
            choose
                .of(
                    "lag(%s)",
                    "lead(%s, 2)", "first_value(%s)", "last_value(%s)", "nth_value(%s, 2)")
                .formatted(value));
      }
      if (kind == Kind.INTEGER) {
        options.add(
            isTotal ? choose.of("row_number()", "ntile(3)") : choose.of("rank()", "dense_rank()"));
      }
      calls.add(new Column(choose.of(options) + " OVER w", kind));
    }
    return "%s%s WINDOW w AS (%sORDER BY %s%s)"
        .formatted(
            items(kinds, calls, 0),
            rest,
            choose.oneIn(2) ? "" : "PARTITION BY " + choose.of(columns).sql() + " ",
            order.stream().map(column -> column.sql() + direction()).collect(joining(", ")),
            choose.oneIn(2) ? "" : frame);
  }

  private Column aggregate(Kind kind, List<Column> columns, boolean isWindow) {
    String template =
        switch (kind) {
          case INTEGER ->
              choose.of("count(*)", "count(%s$T)", "sum(%s$I::int)", "min(%s$I)", "max(%s$I)");
          case NUMERIC -> choose.of("sum(%s$N)", "min(%s$N)");
          case TEXT -> choose.of("min(%s$T)", "max(%s$T)");
          case BOOLEAN -> choose.of("bool_and(%s$B)", "bool_or(%s$B)");
          case DATE -> "max(%s$D)";
        };
    String call = template.replace("%s", !isWindow && choose.oneIn(4) ? "DISTINCT " : "");
    return new Column(
        fill(call + (choose.oneIn(5) ? " FILTER (WHERE $B)" : ""), columns, choose.below(2), 0),
        kind);
  }

  private Source from(List<Column> outer, int depth) {
    Source from = source(outer, depth);
    for (int joins = choose.below(depth + 2); joins > 0 && from.columns().size() < 14; joins--) {
      if (depth > 0 && choose.oneIn(6)) {
        Source right = subquery(concat(outer, from.columns()), depth);
        from =
            new Source(
                "%s %sJOIN LATERAL %s ON true"
                    .formatted(from.sql(), choose.of("", "LEFT "), right.sql()),
                concat(from.columns(), right.columns()));
      } else {
        from = join(from, source(outer, depth), outer, depth);
      }
    }
    return from;
  }

  private Source source(List<Column> outer, int depth) {
    return depth > 0 && choose.oneIn(4)
        ? subquery(outer, depth)
        : choose.oneIn(10) ? joinUsing() : table();
  }

  private Source table() {
    String table = choose.of(COLUMNS.keySet().asList());
    String alias = table + names++;
    return new Source(table + " " + alias, columnsOf(table, alias + "."));
  }

  private Source joinUsing() {
    String alias = "u" + names++;
    return new Source(
        "((SELECT id, x, n FROM %s) l %s JOIN (SELECT id, x, d FROM %s) r USING (id, x)) %s"
            .formatted(choose.of("a", "b"), joinType(), choose.of("a", "c"), alias),
        columnsOf("a", alias + ".").stream()
            .filter(c -> c.sql().matches(".*\\.(id|x|n|d)"))
            .toList());
  }

  private Source subquery(List<Column> outer, int depth) {
    List<Kind> kinds = List.of(Kind.INTEGER, kind());
    return derived("(" + query(kinds, outer, depth - 1) + ")", kinds);
  }

  private Source derived(String sql, List<Kind> kinds) {
    String alias = "q" + names++;
    return new Source(
        sql + " " + alias,
        IntStream.range(0, kinds.size())
            .mapToObj(i -> new Column(alias + ".c" + i, kinds.get(i)))
            .toList());
  }

  private Source join(Source left, Source right, List<Column> outer, int depth) {
    List<Column> columns = concat(left.columns(), right.columns());
    String type = joinType();
    String equality =
        column(Kind.INTEGER, left.columns()) + " = " + column(Kind.INTEGER, right.columns());
    String other = condition(concat(columns, outer), Math.max(0, depth - 1));
    // PostgreSQL refuses a full join without an equality.
    String on =
        choose.of(equality, equality + " AND " + other, type.equals("FULL") ? equality : other);
    return new Source("%s %s JOIN %s ON %s".formatted(left.sql(), type, right.sql(), on), columns);
  }

  private String joinType() {
    return choose.of("INNER", "INNER", "LEFT", "LEFT", "RIGHT", "FULL");
  }

  String condition(List<Column> scope, int depth) {
    return String.join(
        " AND ",
        choose.some(choose.oneIn(3) ? 2 : 1, () -> predicate(scope, choose.below(2), depth)));
  }

  private String predicate(List<Column> scope, int size, int depth) {
    Column column = choose.of(scope);
    String left = choose.oneIn(4) ? expression(column.kind(), scope, size, depth) : column.sql();
    String operator = choose.of("=", "=", "<>", "<", "<=", ">", ">=");
    String not = choose.of("", "", "NOT ");
    if (depth > 0 && choose.oneIn(3)) {
      String query = "(" + query(List.of(column.kind()), scope, depth - 1) + ")";
      return "("
          + choose.of(
              not + "EXISTS ",
              left + " " + not + "IN ",
              left + " " + operator + choose.of(" ANY ", " ALL "))
          + query
          + ")";
    }
    String template =
        choose.of(
            operator + " $",
            operator + " $",
            operator + " $",
            "IS " + not + "NULL",
            "IS " + not + "DISTINCT FROM $",
            not + "BETWEEN $ AND $",
            not + "IN ($, $, $)");
    return size > 0 && choose.oneIn(2)
        ? fill(choose.of(Kind.BOOLEAN.templates), scope, size, depth)
        : "(" + left + " " + fill(ofKind(template, column.kind()), scope, 0, depth) + ")";
  }

  /** The size bounds the nesting of operators. */
  String expression(Kind kind, List<Column> scope, int size, int depth) {
    if (depth > 0 && choose.oneIn(10)) {
      return "(SELECT c0 FROM (%s) s ORDER BY 1%s LIMIT 1)"
          .formatted(query(List.of(kind), scope, depth - 1), direction());
    } else if (size == 0) {
      return choose.oneIn(4) ? literal(kind) : column(kind, scope);
    } else if (kind == Kind.BOOLEAN) {
      return predicate(scope, size - 1, depth);
    }
    String general =
        choose.of(
            "COALESCE($, $)",
            "NULLIF($, $)",
            "GREATEST($, $)",
            "CASE WHEN $B THEN $ END",
            "CASE $I WHEN $I THEN $ ELSE $ END");

    return fill(
        choose.oneIn(3) ? ofKind(general, kind) : choose.of(kind.templates),
        scope,
        size - 1,
        depth);
  }

  private String fill(String template, List<Column> scope, int size, int depth) {
    return HOLE.matcher(template)
        .replaceAll(
            hole -> expression(Kind.withInitial(hole.group(1).charAt(0)), scope, size, depth));
  }

  /** Gives each bare {@code $} the kind. */
  private static String ofKind(String template, Kind kind) {
    return template.replaceAll("\\$(?![A-Z])", "\\$" + kind.name().charAt(0));
  }

  private String column(Kind kind, List<Column> scope) {
    List<String> fitting = scope.stream().filter(c -> c.kind() == kind).map(Column::sql).toList();
    return fitting.isEmpty() ? literal(kind) : choose.of(fitting);
  }

  private Kind kind() {
    return choose.oneIn(3) ? Kind.INTEGER : choose.of(List.of(Kind.values()));
  }

  private String direction() {
    return choose.of("", "", " DESC", " NULLS FIRST", " DESC NULLS LAST");
  }

  private static String list(List<Column> columns) {
    return columns.stream().map(Column::sql).collect(joining(", "));
  }

  static List<Column> concat(List<Column> first, List<Column> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}

package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Random writes and searches give the same answers with inverted indexes as without any. */
public record Searches(Choices random, Function<String, List<String>> sql) {
  private static final String COLUMNS =
      "id int PRIMARY KEY, n int, tags int[], j jsonb, v tsvector, s varchar";

  /** Creates the tables {@code plain} and {@code indexed}, the latter with a clause of options. */
  public void create(String options, int rows) {
    run("CREATE TABLE plain (%s); CREATE TABLE indexed (%1$s) %s".formatted(COLUMNS, options));
    run("CREATE INDEX ON indexed USING gin (tags, v); CREATE INDEX ON indexed (n)");
    compare(
        IntStream.range(0, rows)
            .mapToObj(id ->
                "(%s, %s, %s, '%s', %s, %s)"
                    .formatted(id, id % 3, tags(), json(2), vector(), text()))
            .collect(Collectors.joining(", ", "INSERT INTO @t VALUES ", "")));
    run("CREATE INDEX CONCURRENTLY ON indexed USING gin (j)");
    run(
        "CREATE EXTENSION IF NOT EXISTS pg_trgm; CREATE INDEX ON indexed USING gin (s gin_trgm_ops)");
    run("CREATE INDEX ON indexed USING gin ((j -> 'a') jsonb_path_ops) WHERE n = 1");
  }

  public void compareSome(int statements) {
    for (int i = 0; i < statements; i++) {
      String where =
          " WHERE "
              + condition()
              + random.of("", "", " AND n = 1", " AND " + condition(), " OR " + condition());
      String few = " WHERE id %% 20 = %s AND %s".formatted(random.below(20), condition());
      compare(
          random.oneIn(5)
              ? random.of(
                      "DELETE FROM @t",
                      "UPDATE @t SET id = -id, v = " + vector(),
                      "UPDATE @t SET s = " + text(),
                      "UPDATE @t SET n = 1 - n, tags = %s, j = '%s'".formatted(tags(), json(2)))
                  + few
              : random.of(
                  "SELECT count(*), sum(id) FROM @t" + where,
                  "SELECT id FROM @t" + where + " ORDER BY id LIMIT 5",
                  "SELECT count(*), sum(id) FROM (VALUES (%s), (%s)) w (wanted) JOIN @t ON tags @> wanted"
                          .formatted(tags(), tags())
                      + where));
    }
  }

  private void compare(String statement) {
    assertThat(run(statement.replace("@t", "indexed")))
        .as("%s", statement)
        .isEqualTo(run(statement.replace("@t", "plain")));
  }

  @CanIgnoreReturnValue
  private List<String> run(String statement) {
    return sql.apply(statement);
  }

  private String condition() {
    return random.of(
        "tags" + random.of(" @> ", " && ", " <@ ") + tags(),
        random.of("j", "j -> 'a'") + " @> '" + json(2) + "'",
        "j " + random.of("? 'a'", "?| '{b,c}'", "?& '{a,b}'", "?& '{}'"),
        "s %s '%%' || %s || '%s'"
            .formatted(random.of("LIKE", "ILIKE"), text(), random.of("%", "_", "")),
        random.of("s %% %s", "%s <%% s", "s %%>> %s", "similarity(%s, s) > 0.2").formatted(text()),
        "v @@ to_tsquery('%s')".formatted(TextSearchTest.query(random, 2)));
  }

  /** Small numbers are frequent. */
  private String tags() {
    return random.oneIn(12)
        ? random.of("NULL", "'{}'", "'{0,NULL}'") + "::int[]"
        : "ARRAY" + random.some(6, () -> random.below(1 << random.below(6)));
  }

  private String text() {
    return random
        .some(7, () -> random.of("a", "B", "ab", "ς", "Σ", "İ", "i", " ", "_", "%"))
        .stream()
        .collect(Collectors.joining("", "'", "'"));
  }

  private String vector() {
    return TextSearchTest.vector(random);
  }

  private String json(int depth) {
    if (depth == 0 || random.oneIn(4)) {
      return random.of("1", "1.0", "10", "1e1", "0.0", "0", "null", "\"a\"", "\"1\"", "[]", "{}");
    }
    return random.oneIn(3)
        ? random.some(2, () -> json(depth - 1)).toString()
        : "{"
            + String.join(
                ", ",
                random.some(2, () -> "\"%s\": %s".formatted(random.of("a", "b"), json(depth - 1))))
            + "}";
  }
}

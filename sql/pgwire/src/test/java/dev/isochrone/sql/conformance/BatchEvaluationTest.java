package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches give the values, scales and errors of the evaluator of single rows. */
class BatchEvaluationTest {
  private static final List<String> INTEGERS =
      List.of(
          "0",
          "1",
          "-1",
          "181",
          "32767",
          "-32768",
          "46341",
          "2147483647",
          "-2147483648",
          "3037000500",
          "9223372036854775807",
          "-9223372036854775808");
  private static final List<String> DECIMALS =
      List.of(
          "0.00",
          "1.0",
          "1",
          "-0.05",
          "9999999999999.99",
          "0.000000001",
          "0.000000000000000001",
          "0.0000000000000000001",
          "999999999999999999",
          "92233720368547758.07",
          "-92233720368547758.08",
          "9223372036854775808",
          "1e30");
  private static final List<String> TIMES =
      List.of(
          "2024-02-29",
          "1969-12-31 23:59:59.999999",
          "1970-01-01",
          "infinity",
          "-infinity",
          "4000-01-01 BC",
          "200000-01-01",
          "5000000-01-01");
  private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");

  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));
  private final Random random = new Random(0);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void randomQuery_overEdgeValues_hasTheAnswerOfSingleRows(long seed) {
    random.setSeed(seed);
    session.run(
        "CREATE TABLE t (id int PRIMARY KEY, gone int DEFAULT 3, s int2, i int4, b int8, long_name_1 numeric(15,2), long_name_2 numeric, d date, ts timestamp, tz timestamptz, c text)");
    insert(0);
    session.run("ALTER TABLE t DROP gone, ADD long_name numeric DEFAULT 2.50");
    insert(40);
    Set<String> states = new HashSet<>();
    for (int i = 0; i < 300; i++) {
      String query = query();
      List<String> expected = answer(query, "off");
      assertThat(answer(query, "on")).as(query).isEqualTo(expected);
      states.addAll(expected);
    }
    assertThat(states)
        .contains("22003", "22012")
        .doesNotContain("42601", "42883")
        .hasSizeGreaterThan(200);
  }

  @Test
  void largeComputedValues_ofManyRows_passOneByOne() {
    session.run("CREATE TABLE t AS SELECT g AS id FROM generate_series(1, 200) g");
    assertThat(session.run("SELECT count(repeat('x', 1000000 + id)), sum(id) FROM t"))
        .containsExactly("200|20100");
  }

  @Test
  void page_thatFillsAmidABatch_countsEachRowOnce() {
    session.run("CREATE TABLE t AS SELECT g AS id FROM generate_series(1, 3000) g");
    assertThat(
            session.run(
                "SELECT count(*), sum(n) FROM (SELECT sum(id) AS n FROM t GROUP BY lpad(id::text, 2000)) q"))
        .containsExactly("3000|4501500");
  }

  private void insert(int first) {
    for (int id = first; id < first + 40; id++) {
      session.run(
          "INSERT INTO t (id, s, i, b, long_name_1, long_name_2, d, ts, tz, c) VALUES (%s, %s, %s, %s, %s, %s, %s, %s, %s, repeat('x', %s))"
              .formatted(
                  id,
                  literal(INTEGERS.subList(0, 6)),
                  literal(INTEGERS.subList(0, 9)),
                  literal(INTEGERS),
                  literal(DECIMALS.subList(0, 5)),
                  literal(DECIMALS),
                  literal(TIMES),
                  literal(TIMES.subList(0, 7)),
                  literal(TIMES.subList(0, 7)),
                  100 * random.nextInt(3)));
    }
  }

  private List<String> answer(String query, String pushDown) {
    session.run("SET isochrone.push_down = " + pushDown);
    String state = session.stateOf(query);
    return state.equals("00000") ? session.run(query).stream().sorted().toList() : List.of(state);
  }

  private String query() {
    String rows =
        " FROM t WHERE " + condition() + (random.nextBoolean() ? "" : " AND " + condition());
    return switch (random.nextInt(5)) {
      case 0 -> "SELECT id, d, ts, tz, long_name_2" + rows;
      case 1 -> "SELECT id" + rows + " LIMIT 1";
      case 2 -> "SELECT id, max(" + number(2) + ")" + rows + " GROUP BY id";
      case 3 -> "SELECT " + aggregate() + ", " + aggregate() + rows;
      default ->
          "SELECT "
              + pick(List.of("c", "d", number(1) + " + s"))
              + ", count(*), "
              + aggregate()
              + rows
              + " GROUP BY 1";
    };
  }

  private String aggregate() {
    return pick(List.of("sum", "sum", "avg", "count", "min", "var_pop"))
        + "("
        + number(2)
        + ")"
        + (random.nextInt(3) == 0 ? " FILTER (WHERE " + condition() + ")" : "");
  }

  private String condition() {
    return switch (random.nextInt(6)) {
      case 0 -> time() + " " + pick(COMPARISONS) + " " + time();
      case 1 ->
          "(" + condition() + ") " + pick(List.of("OR", "AND", "<")) + " (" + condition() + ")";
      default -> number(1) + " " + pick(COMPARISONS) + " " + number(1);
    };
  }

  private String time() {
    return pick(
        List.of(
            "d",
            "ts",
            "tz",
            literal(TIMES) + "::date",
            literal(TIMES.subList(0, 7)) + "::timestamp"));
  }

  private String number(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 9)) {
      case 0 -> "(" + pick(random.nextBoolean() ? INTEGERS : DECIMALS) + ")";
      case 1, 2, 3 -> pick(List.of("s", "i", "b", "long_name", "long_name_1", "long_name_2"));
      case 4 ->
          number(depth - 1) + "::" + pick(List.of("int4", "int8", "numeric", "numeric(40,1)"));
      default ->
          "("
              + number(depth - 1)
              + pick(List.of(" + ", " - ", " * ", " * ", " / "))
              + number(depth - 1)
              + ")";
    };
  }

  private String literal(List<String> values) {
    return random.nextInt(8) == 0 ? "NULL" : "'" + pick(values) + "'";
  }

  private String pick(List<String> values) {
    return values.get(random.nextInt(values.size()));
  }
}

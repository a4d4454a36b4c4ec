package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/**
 * Sends the queries and writes of a seed to both servers of a pair, and fails on any difference.
 */
public final class GeneratedStatements {
  private static final List<String> OTHER_WAYS =
      List.of("isochrone.push_down = off", "isochrone.rewrite = off", "work_mem = '1kB'");

  private GeneratedStatements() {}

  public static void compare(long seed, int statements, Pair pair) {
    compare(seed, statements, pair, List.of());
  }

  /**
   * The same after statements that give our tables localities. The rows of {@code a} then keep
   * moving.
   */
  public static void compare(long seed, int statements, Pair pair, List<String> localities) {
    Choices choose = new Choices(seed);
    QueryGenerator queries = new QueryGenerator(choose);
    WriteGenerator writes = new WriteGenerator(choose, queries);
    Tally tally = new Tally();
    pair.require(QueryGenerator.SCHEMA);
    localities.forEach(sql -> assertThat(pair.ours(sql).message()).isEmpty());
    boolean isAlike = true;
    for (int i = 0; i < statements && isAlike; i++) {
      boolean isWrite = i < 40 || choose.oneIn(5);
      String sql = !isWrite ? queries.query() : i < 40 ? writes.insert() : writes.write();
      Answer theirs = comparable(sql, pair.postgres(sql));
      // A text gets a cached plan with its third run, as a query does in the last other way.
      for (int run = 0; isWrite && i % 2 == 0 && run < 2; run++) {
        List.of("BEGIN", sql, "ROLLBACK").forEach(pair::ours);
      }
      tally.add(sql, theirs, comparable(sql, pair.ours(sql)));
      for (String setting : isWrite || theirs.isError() ? List.<String>of() : OTHER_WAYS) {
        pair.ours("SET " + setting);
        Answer other = comparable(sql, pair.ours(sql));
        pair.ours("RESET " + setting.split(" ", -1)[0]);
        // As written, a plan also computes parts that can fail, and that nothing needs.
        if (!other.isError() || !setting.startsWith("isochrone.rewrite")) {
          tally.add(setting + ": " + sql, theirs, other);
        }
      }
      if (isWrite) {
        if (!localities.isEmpty()) {
          pair.ours(
              "UPDATE a SET sql_home = '%s' WHERE id %% 3 = %s"
                  .formatted(choose.of("eu-west", "us-east"), choose.below(3)));
        }
        pair.ours("ANALYZE");
        String content = "TABLE a; TABLE b; TABLE c";
        Answer expected = pair.postgres(content);
        Answer ours = pair.ours(content);
        isAlike = ours.equals(expected);
        if (!isAlike) {
          tally.add("the tables after " + sql, expected, ours);
        }
      }
    }
    tally.check(0);
  }

  /**
   * Unlike us, PostgreSQL drops the branches that constants rule out, and can then keep a modifier.
   */
  private static Answer comparable(String sql, Answer answer) {
    if (!sql.contains("CASE") && !sql.contains("COALESCE")) {
      return answer;
    }
    return new Answer(
        answer.lines().stream()
            .map(line ->
                line.replace("numeric(8,2)", "numeric").replace("character varying(2)", "varchar"))
            .toList(),
        answer.message());
  }
}

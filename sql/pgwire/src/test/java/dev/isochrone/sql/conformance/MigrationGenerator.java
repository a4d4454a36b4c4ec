package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Generates blocks of DDL, writes and savepoints. They have few names, so many of them fail. */
public record MigrationGenerator(Choices choose) {
  private static final List<String> TABLES = List.of("p", "q", "r");

  /**
   * In these, T and U are tables, C and D columns, N and K indexes or constraints, and # a number.
   */
  private static final List<String> STATEMENTS =
      """
      CREATE TABLE T (id int CONSTRAINT K PRIMARY KEY, a int, b int DEFAULT #)
      CREATE TABLE T (id int CONSTRAINT K PRIMARY KEY, a int CONSTRAINT N UNIQUE, c int)
      CREATE TABLE T AS TABLE U
      DROP TABLE T CASCADE
      ALTER TABLE T RENAME TO U
      ALTER TABLE T ADD C int DEFAULT #
      ALTER TABLE T DROP C, ADD D int NOT NULL DEFAULT #
      ALTER TABLE T RENAME C TO D
      ALTER TABLE T ALTER C SET NOT NULL
      ALTER TABLE T ALTER C TYPE bigint USING D + #
      ALTER TABLE T ADD CONSTRAINT N CHECK (C <> #)
      ALTER TABLE T ADD CONSTRAINT N CHECK (C <> #) NOT VALID
      ALTER TABLE T ADD CONSTRAINT N FOREIGN KEY (id) REFERENCES U ON DELETE CASCADE
      ALTER TABLE T VALIDATE CONSTRAINT N
      ALTER TABLE T DROP CONSTRAINT N
      CREATE INDEX N ON T (C)
      CREATE UNIQUE INDEX N ON T (C)
      DROP INDEX N
      REINDEX TABLE T
      TRUNCATE T CASCADE
      INSERT INTO T VALUES (#, #)
      INSERT INTO T VALUES (#, #), (#, #)
      INSERT INTO T SELECT g, g FROM generate_series(#, 6) g ON CONFLICT DO NOTHING
      INSERT INTO T (id, C) SELECT id, D FROM U
      UPDATE T SET C = # WHERE id = #
      UPDATE T SET C = # WHERE D > #
      DELETE FROM T WHERE C = #
      WITH w AS (DELETE FROM T WHERE id = # RETURNING id) SELECT count(*) FROM T, w
      SELECT * FROM T WHERE C = #
      SELECT C FROM T ORDER BY 1 DESC LIMIT 3
      """
          .lines()
          .toList();

  /** Only we get these. They must change no answer. */
  private static final List<String> LOCALITIES =
      List.of(
          "ALTER TABLE T SET (locality = 'global')",
          "ALTER TABLE T SET (locality = 'by-row')",
          "UPDATE T SET sql_home = 'us-east' WHERE id > #",
          "ALTER TABLE T SET (home = 'eu-west')");

  /** Runs blocks on both servers. A statement may have several faults, so errors are all alike. */
  public void compare(int blocks, Pair pair) throws SQLException {
    List<String> trace = new ArrayList<>();
    for (int i = 0; i < blocks; i++) {
      String placing = fill(choose.of(LOCALITIES));
      Answer placed = pair.ours(placing);
      trace.add(placing + "; " + placed.message());
      assertThat(outcome(placed)).as(() -> String.join("\n", trace)).doesNotContain("ERROR XX");
      for (String statement : block()) {
        Answer ours = pair.ours(statement);
        trace.add(statement + "; " + ours.message());
        assertThat(outcome(ours))
            .as(() -> String.join("\n", trace))
            .isEqualTo(outcome(pair.postgres(statement)));
      }
    }
  }

  private static String outcome(Answer answer) {
    return answer.lines().toString().replaceAll("ERROR (23|42|55|2B)\\w+", "ERROR");
  }

  private List<String> block() {
    List<String> block =
        new ArrayList<>(
            List.of(
                "BEGIN ISOLATION LEVEL " + choose.of("READ COMMITTED", "SERIALIZABLE"),
                "SAVEPOINT early"));
    for (String statement : choose.some(20, () -> fill(choose.of(STATEMENTS)))) {
      block.addAll(List.of("SAVEPOINT s", statement, "SAVEPOINT s", "ROLLBACK TO s"));
      if (choose.oneIn(4)) {
        block.add(choose.of("SAVEPOINT early", "SAVEPOINT early", "ROLLBACK TO early"));
      }
    }
    block.add(choose.oneIn(5) ? "ROLLBACK" : "COMMIT");
    TABLES.forEach(table -> block.add("TABLE " + table));
    return block;
  }

  private String fill(String statement) {
    String table = choose.of(TABLES);
    return Pattern.compile("\\b[TUCDNK]\\b|#")
        .matcher(statement)
        .replaceAll(found ->
            switch (found.group()) {
              case "T" -> table;
              case "U" -> choose.of(TABLES);
              case "C", "D" -> choose.of("a", "a", "b", "c");
              case "N" -> "n" + choose.below(4);
              case "K" -> "k" + choose.below(1_000);
              default -> String.valueOf(choose.below(7));
            });
  }
}

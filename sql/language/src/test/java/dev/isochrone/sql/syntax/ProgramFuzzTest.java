package dev.isochrone.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.testing.ForSeeds;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgramFuzzTest {
  private static final List<String> VALID =
      """
      # variable_conflict use_column << a >> DECLARE n CONSTANT t . c % TYPE NOT NULL := 1 ; m ALIAS FOR $1 ; BEGIN r . f [ 1 ] = 2 ; EXIT a ; END a
      DECLARE c CURSOR ( a int ) FOR TABLE t ; BEGIN OPEN c ( 1 ) ; FETCH NEXT FROM c INTO a , b ; CLOSE c ; FOR r IN c ( 2 ) LOOP END LOOP ; END
      BEGIN FOR i IN REVERSE 9 .. 1 BY 2 LOOP CONTINUE WHEN i > 1 ; END LOOP ; FOREACH x IN ARRAY a LOOP NULL ; END LOOP ; WHILE b LOOP END LOOP ; END
      BEGIN IF a THEN RETURN NEXT 1 ; ELSIF b THEN RETURN QUERY EXECUTE 'x' USING 1 ; ELSE CASE a WHEN 1 , 2 THEN ASSERT b , 'x' ; END CASE ; END IF ; END
      BEGIN INSERT INTO t VALUES ( 1 ) RETURNING * INTO STRICT r ; EXECUTE 'x' INTO a USING 1 ; PERFORM f ( ) FROM g ( ) , ( SELECT 1 ) t ; END ;
      BEGIN RAISE NOTICE '%' , 1 USING HINT = 'x' ; EXCEPTION WHEN no_data_found OR SQLSTATE '22012' THEN GET STACKED DIAGNOSTICS a = MESSAGE_TEXT ; END
      """
          .lines()
          .toList();

  @ForSeeds(10)
  void parse_mutatedBody_givesATreeOrAnError(long seed) {
    VALID.forEach(text -> assertThat(Program.parse(text, false).block()).isPresent());
    Mutations mutations = new Mutations(seed, VALID);
    for (int i = 0; i < 2_000; i++) {
      String text = i % 4 == 0 ? mutations.ofCharacters() : mutations.ofTokens();
      try {
        assertThat(Program.parse(text, false).block()).isPresent();
      } catch (SqlException e) {
        assertThat(e.position()).as(text).isEmpty();
      }
    }
  }

  @Test
  void parse_deepBlocks_areRefused() {
    assertThatThrownBy(() -> Program.parse("BEGIN ".repeat(50_000), false))
        .hasMessageContaining("too deeply");
  }

  @Test
  void usesTables_isFalseOnlyWithoutTables() {
    assertThat(
            List.of(
                "SELECT 1 FROM t",
                "SELECT 1 FROM f(), t",
                "SELECT FROM f() JOIN t ON true",
                "SELECT (TABLE t)",
                "SELECT FROM ONLY (t)",
                "SELECT FROM (a CROSS JOIN f())",
                "SELECT trim((SELECT a FROM t))",
                "TRUNCATE t"))
        .allMatch(text -> Program.parse(text, true).usesTables());
    assertThat(
            List.of(
                "SELECT a IS DISTINCT FROM b",
                "SELECT substring(a FROM b)",
                "SELECT a, b FROM unnest(a, b), (SELECT 1, c) d"))
        .noneMatch(text -> Program.parse(text, true).usesTables());
  }
}

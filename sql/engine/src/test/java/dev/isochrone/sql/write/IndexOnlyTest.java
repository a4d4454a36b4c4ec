package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An index answers for its own columns, if its keys have their exact values. */
class IndexOnlyTest {
  private final TestSession session = new TestSession(new MemoryStore(), TestSession.node(1));

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          bigint;      -9223372036854775808;       0;        true
          text;        ä;                          '';       true
          boolean;     t;                          f;        true
          timestamptz; 1969-12-31 23:59:59.999999; infinity; true
          numeric;     1.0;                        1.00;     false
          float8;      0;                          -0;       false\
          """)
  void lookup_ofIndexedColumns_returnsTheStoredValues(
      String type, String first, String second, boolean isAlone) {
    session.run(
        """
        CREATE TABLE t (k int PRIMARY KEY, g int, down %1$s, up %1$s);
        INSERT INTO t VALUES (1, 7, '%2$s', '%3$s'), (2, 7, NULL, '%2$s'), (3, 7, '%3$s', NULL)\
        """
            .formatted(type, first, second));
    String lookup = "SELECT k, down, up FROM t WHERE g = 7";
    List<String> stored = session.run(lookup);
    session.run("CREATE INDEX ON t (g, down DESC, up NULLS FIRST)");

    assertThat(session.run(lookup)).hasSize(3).containsExactlyInAnyOrderElementsOf(stored);
    assertThat(session.run("EXPLAIN " + lookup).toString().contains("alone")).isEqualTo(isAlone);
  }
}

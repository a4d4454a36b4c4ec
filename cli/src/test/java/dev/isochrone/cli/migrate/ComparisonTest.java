package dev.isochrone.cli.migrate;

import org.junit.jupiter.api.Test;
import java.sql.DriverManager;
import static org.assertj.core.api.Assertions.assertThat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.ValueSource;
import java.sql.Connection;
@Tag("ci")
class ComparisonTest extends TwoDatabases {
  @Test
  void run_allTypesUnderOtherSettings_findsThemEqual() throws Exception {
    createAllTypes();
    copySchema();
    copyRows();
    Catalog.execute(source, "SET timezone = 'Asia/Tokyo'; SET intervalstyle = sql_standard; SET bytea_output = escape; SET extra_float_digits = 0");

    assertThat(Comparison.begin(source, target).run()).hasSize(6).allMatch(Comparison.Result::isEqual);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UPDATE t SET a = 'y' WHERE a = 'x'", "UPDATE t SET a = '' WHERE a IS NULL", "UPDATE t SET b = 5 - b WHERE b > 1",
      "UPDATE t SET b = 2.0 WHERE b = 2", "INSERT INTO t VALUES ('x', 1)", "DELETE FROM t"})
  void run_afterAChange_namesOnlyThatTable(String change) throws Exception {
    Catalog.execute(source, "CREATE TABLE t (a text, b numeric); INSERT INTO t VALUES ('x', 1), ('x', 1), (NULL, 2), ('z', 3); CREATE TABLE u AS TABLE t");
    copySchema();
    copyRows();
    Catalog.execute(target, change);

    assertThat(Comparison.begin(source, target).run()).filteredOn(result -> !result.isEqual()).extracting(Comparison.Result::table).containsExactly("public.t");
  }

  @Test
  void run_writesAfterTheSnapshots_ignoresThem() throws Exception {
    Catalog.execute(source, "CREATE TABLE t (a int); CREATE TABLE u (a int)");
    copySchema();
    try (Connection exporter = DriverManager.getConnection(sourceUrl); Connection writer = server.connect()) {
      exporter.setAutoCommit(false);
      String snapshot = Catalog.column(exporter, "SELECT pg_export_snapshot()").get(0);
      Catalog.execute(source, "INSERT INTO u VALUES (1)");
      Comparison comparison = Comparison.begin(source, target, snapshot);
      Catalog.execute(writer, "INSERT INTO u VALUES (2)");

      assertThat(comparison.run()).hasSize(2).allMatch(Comparison.Result::isEqual);
    }
  }
}

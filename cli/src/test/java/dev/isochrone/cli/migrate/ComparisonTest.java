package dev.isochrone.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.sql.Connection;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class ComparisonTest extends TwoDatabases {
  @Test
  void digest_ofAllTypesUnderOtherSettings_isEqual() throws Exception {
    createAllTypes();
    copySchema();
    copyRows();
    Jdbc.execute(
        source,
        "SET timezone = 'Asia/Tokyo'; SET intervalstyle = sql_standard; SET bytea_output = escape; SET extra_float_digits = 0");

    assertThat(digests(target)).hasSize(6).isEqualTo(digests(source));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET a = 'y' WHERE a = 'x'",
        "UPDATE t SET a = '' WHERE a IS NULL",
        "UPDATE t SET b = 5 - b WHERE b > 1",
        "UPDATE t SET b = 2.0 WHERE b = 2",
        "INSERT INTO t VALUES ('x', 1)",
        "DELETE FROM t"
      })
  void digest_afterAChange_differsOnlyForThatTable(String change) throws Exception {
    Jdbc.execute(
        source,
        "CREATE TABLE t (a text, b numeric); INSERT INTO t VALUES ('x', 1), ('x', 1), (NULL, 2), ('z', 3); CREATE TABLE u AS TABLE t");
    copySchema();
    copyRows();
    Jdbc.execute(target, change);

    assertThat(Maps.difference(digests(source), digests(target)).entriesDiffering())
        .containsOnlyKeys("public.t");
  }

  private Map<String, Comparison.Digest> digests(Connection side) throws Exception {
    Map<String, Comparison.Digest> digests = new HashMap<>();
    for (PublishedTable table : PublishedTable.readAll(source)) {
      digests.put(table.name(), Comparison.digest(side, table, rows -> {}));
    }
    return digests;
  }
}

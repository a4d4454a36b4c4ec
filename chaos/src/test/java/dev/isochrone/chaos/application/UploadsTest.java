package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.zone.disk.DiskWatermarks;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Statements whose rows exceed an ordinary commit, on a real node. */
@Tag("full")
class UploadsTest {
  /** The index closes the table, so a few megabytes take the path of a large update. */
  private static final String UPDATE = "CREATE INDEX ON t (id); UPDATE t SET n = n + 1";

  private static final DiskWatermarks ROOMY =
      new DiskWatermarks(0.98, 0.999, 0.99, Optional.empty());
  private static final DiskWatermarks NEARLY_FULL =
      new DiskWatermarks(1e-12, 0.999, 1e-12, Optional.empty());
  private static final DiskWatermarks FULL =
      new DiskWatermarks(1e-12, 2e-12, 1e-12, Optional.empty());

  @Test
  void copy_closesItsTable_andFindsAStoredKey(@TempDir Path dir) throws Exception {
    String data =
        IntStream.range(0, 130_000).mapToObj(id -> id + "\n").collect(Collectors.joining());
    try (Cluster cluster = new Cluster(dir, Set.of(EU));
        Sql sql = cluster.connectSql(EU)) {
      CopyManager copies = sql.connection().unwrap(PGConnection.class).getCopyAPI();
      sql.run("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (7)");

      assertThatThrownBy(() -> copies.copyIn("COPY t FROM STDIN", new StringReader(data)))
          .hasMessageContaining("(id)=(7)");

      sql.run("UPDATE t SET id = -1");
      assertThat(copies.copyIn("COPY t FROM STDIN", new StringReader(data))).isEqualTo(130_000);
      assertThat(sql.rows("SELECT count(*), min(id), max(id) FROM t"))
          .containsExactly("130001 -1 129999");
    }
  }

  @Test
  void update_diskLacksRoom_isRefusedWithoutEffect(@TempDir Path dir) throws Exception {
    var disk = new AtomicReference<>(ROOMY);
    try (Cluster cluster =
        new Cluster(
            dir,
            Set.of(EU),
            3,
            node -> node.with(draft -> draft.disk = Objects.requireNonNull(disk.get())))) {
      try (Sql sql = cluster.connectSql(EU)) {
        sql.run(
            "CREATE TABLE t (id serial PRIMARY KEY, n int, s text); CREATE INDEX ON t (n)",
            "INSERT INTO t (n, s) SELECT 0, repeat('x', 10000) FROM generate_series(1, 500)");
      }
      int rows = 500;
      for (DiskWatermarks marks : List.of(NEARLY_FULL, FULL, ROOMY)) {
        cluster.stop(EU);
        disk.set(marks);
        cluster.restart(EU);
        try (Sql sql = cluster.connectSql(EU)) {
          boolean fits = marks.equals(ROOMY);

          assertThat(sql.state(UPDATE)).isEqualTo(fits ? "00000" : "53000");

          assertThat(sql.rows("SELECT n, count(*) FROM t GROUP BY n"))
              .containsExactly((fits ? "1 " : "0 ") + rows);
          assertThat(sql.rows("SELECT id FROM t WHERE n = 1")).hasSize(fits ? rows : 0);
          sql.run("DELETE FROM t WHERE id = " + rows--); // The table is open again.
        }
      }
    }
  }
}

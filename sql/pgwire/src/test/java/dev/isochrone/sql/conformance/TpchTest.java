package dev.isochrone.sql.conformance;

import com.google.common.base.Splitter;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.testing.Postgres;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** The queries of TPC-H give PostgreSQL's answers. */
@Tag("full")
class TpchTest {
  @Test
  void queries_withMuchMemoryAndLittle_giveTheAnswersOfPostgres(@TempDir Path dir)
      throws IOException, SQLException {
    MemoryStore store = new MemoryStore();
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres, store)) {
      for (String statement : Splitter.on('\n').omitEmptyStrings().split(Tpch.SCHEMA)) {
        pair.require(statement);
      }
      for (String table : Tpch.writeRows(dir, 0.01)) {
        for (Connection connection : pair.connections()) {
          try (Reader rows = Files.newBufferedReader(dir.resolve(table + ".tbl"))) {
            connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY " + table + " FROM STDIN (DELIMITER '|')", rows);
          }
        }
      }
      var _ = pair.postgres(Tpch.INDEXES);
      compare(pair, "32MB");
      compare(pair, "64kB");
      Splitter.on(';').split(Tpch.INDEXES).forEach(pair::require);
      compare(pair, "32MB");
    }
  }

  private static void compare(Pair pair, String memory) throws IOException {
    pair.require("SET work_mem = '" + memory + "'");
    for (int number = 1; number <= Tpch.QUERIES; number++) {
      Tpch.query(number).forEach(pair::require);
    }
  }
}

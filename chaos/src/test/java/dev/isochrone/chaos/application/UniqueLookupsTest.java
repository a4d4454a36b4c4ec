package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lookup guesses its row from its node's replica of the index, which lags at a follower. */
@Tag("full")
class UniqueLookupsTest {
  private static final int ROUNDS = 40;

  @Test
  void lookup_whileItsValueMovesBetweenRows_findsTheNewestAtEveryNode(@TempDir Path dir)
      throws Exception {
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    try (Cluster cluster =
            new Cluster(dir, new TreeMap<>(Map.of(Cluster.EU, zones)), 3, same -> same);
        Sql writer = cluster.connectSql(Cluster.EU)) {
      writer.run(
          "CREATE TABLE seat (id int PRIMARY KEY, guest text UNIQUE, n int)",
          "INSERT INTO seat VALUES (0, 'ann', 0)");
      for (NodeId node : cluster.servers().nodes()) {
        try (Sql reader = Sql.connect(cluster.servers().sqlAddress(node), "user=postgres")) {
          for (int round = 0; round < ROUNDS; round++) {
            reader.run("SET isochrone.consistency = " + (round % 2 == 0 ? "strong" : "leased"));
            readDuringAMove(reader, writer);
          }
        }
      }
    }
  }

  private static void readDuringAMove(Sql reader, Sql writer) throws Exception {
    int before = seatOfAnn(reader);
    CompletableFuture<String> move =
        writer.start(
            "UPDATE seat SET guest = NULL WHERE guest = 'ann'; INSERT INTO seat VALUES (%1$s, 'ann', %1$s)"
                .formatted(before + 1));
    while (!move.isDone()) {
      assertThat(seatOfAnn(reader)).isBetween(before, before + 1);
    }
    assertThat(seatOfAnn(reader))
        .as("after a move with the state %s", move.get())
        .isEqualTo(before + 1);
  }

  private static int seatOfAnn(Sql reader) throws SQLException {
    return Integer.parseInt(
        Iterables.getOnlyElement(reader.rows("SELECT n FROM seat WHERE guest = 'ann'")));
  }
}

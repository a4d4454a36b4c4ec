package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only replicas of a region move to another node, so the leaving ones have all history. */
@Tag("full")
class RowHistoryMoveTest {
  private static final String EU = "eu-west";
  private static final int ROWS = 16;

  @Test
  void asOf_nodeIsStoppedRightAfterItsDrain_readsTheFormerVersions(@TempDir Path dir)
      throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, EU)) {
      String file = cluster.describe(List.of(EU), List.of());
      cluster.startControllers(EU);
      done(Command.run("init", "-f", file));
      cluster.startNodes(EU);
      String first = cluster.endpoint(EU);
      eventually(() -> done(run(first, "table create rows --key id:int64 --pinned eu-west")));
      writeRows(first, "{\"n\":1}");
      String moment =
          new ObjectMapper()
              .readTree(done(run(first, "history rows " + (ROWS - 1) + " -o json")))
              .at("/versions/0/as_of")
              .asText();
      writeRows(first, "{\"n\":2}");
      cluster.closeNodes(EU); // So that the new replicas get a state, and not the whole log.
      cluster.startNodes(EU);
      String second = cluster.startSecondNode(EU);

      eventually(() -> done(run(second, "node drain eu-west-a")));
      cluster.node(EU).close();

      assertThat(cluster.partitionFiles(EU, 0)).doesNotExist();
      assertThat(cluster.partitionFiles(EU, 1)).doesNotExist();
      assertThat(done(run(second, "scan rows --as-of " + moment)))
          .contains(ROWS + " rows", "{\"n\":1}")
          .doesNotContain("{\"n\":2}");
      assertThat(cluster.failures).isEmpty();
    }
  }

  @Test
  void drain_childWhoseParentHasMerged_movesItsRows(@TempDir Path dir) throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, EU)) {
      cluster.startAll(EU);
      String first = cluster.endpoint(EU);
      eventually(() -> done(run(first, "table create rows --key id:int64 --pinned eu-west")));
      writeRows(first, "{}");
      done(run(first, "partition split eu-west 0"));
      done(run(first, "partition split eu-west 2"));
      done(run(first, "partition merge eu-west 2"));

      String second = cluster.startSecondNode(EU);
      eventually(() -> done(run(second, "node drain eu-west-a")));
      eventually(() -> assertThat(cluster.partitionFiles(EU, 3)).doesNotExist());

      assertThat(done(run(second, "scan rows"))).contains(ROWS + " rows");
      assertThat(cluster.failures).isEmpty();
    }
  }

  @Test
  void drain_nodeGivesNoStatus_doesNotClaimThatItStoresNothing(@TempDir Path dir) throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, EU)) {
      cluster.startAll(EU);
      cluster.startSecondNode(EU);
      String first = cluster.endpoint(EU);
      eventually(() -> assertThat(done(run(first, "node list"))).contains("eu-west-b"));
      cluster.stopNode("eu-west-b");

      Command drain = Command.at(first, "node", "drain", "eu-west-b");

      assertThat(done(drain)).contains("has no partitions").doesNotContain("stores nothing");
      assertThat(drain.err()).contains("isochrone_history_pending_copies");
    }
  }

  private static void writeRows(String node, String document) {
    IntStream.range(0, ROWS).forEach(id -> done(run(node, "put rows " + id + " " + document)));
  }

  private static Command run(String node, String line) {
    return Command.at(node, (line + " --timeout 60").split(" ", -1));
  }
}

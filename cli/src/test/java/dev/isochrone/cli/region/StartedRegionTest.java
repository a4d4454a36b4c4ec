package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.model.FormatLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region starts while another one is down, so no peer confirms that its disks are its newest. */
@Tag("full")
class StartedRegionTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";

  private String endpoint = "";

  @Test
  void split_beforeThePeerReturns_isRefusedButRowsAreServed(@TempDir Path dir) throws IOException {
    try (SmallRegions cluster = new SmallRegions(dir, EU, US, SmallRegions.WITNESS)) {
      endpoint = cluster.endpoint(EU);
      String file = cluster.describe(List.of(EU, US, SmallRegions.WITNESS), List.of());
      cluster.startControllers(EU, US, SmallRegions.WITNESS);
      done(Command.run("init", "-f", file));
      cluster.startNodes(EU, US);
      eventually(() -> done(run("table create rows --key id:int64 --pinned eu-west")));
      eventually(() -> done(run("put rows 1 {\"v\":1} --write-concern all")));
      eventually(() -> assertThat(cluster.formatLevel(EU)).isEqualTo(FormatLevel.NEWEST));

      cluster.stopNode(US);
      cluster.stopNode(EU);
      cluster.startNodes(EU);

      eventually(() -> done(run("put rows 1 {\"v\":2}")));
      assertThat(run("partition split eu-west 0").err()).contains("disks are its newest");
      done(run("put rows 1 {\"v\":3}"));

      cluster.startNodes(US);

      eventually(() -> done(run("partition split eu-west 0")));
      eventually(() -> assertThat(done(run("get rows 1 -o json"))).contains("\"v\":3"));
      assertThat(cluster.failures).isEmpty();
    }
  }

  private Command run(String line) {
    return Command.at(endpoint, line.split(" ", -1));
  }
}

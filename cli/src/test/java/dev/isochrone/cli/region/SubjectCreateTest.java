package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code subject create} looks for rows that are stored without the subject's key. */
@Tag("full")
class SubjectCreateTest {
  private static final String CREATE = "subject create ann --rows carts --key file:DIR/ann.key";

  @Test
  void create_copyLacksAnOlderRow_failsUntilItFindsTheRow(@TempDir Path dir) throws Exception {
    var _ = WrappingKeys.createFile(dir.resolve("ann.key"));
    try (var cluster = new BackedUpCluster(dir, "eu-west", "us-east", SmallRegions.WITNESS)) {
      cluster.runAll(
          """
          table create carts --key id --policy lww
          replication pause --from us-east --to eu-west
          replication pause --from eu-west --to us-east
          put carts ann {"item":"tea"} --region us-east\
          """);
      long written = cluster.now().millis();
      // Both copies fall behind, or the command would search the other one. It may miss the rows of
      // the last 5 s.
      eventually(() -> assertThat(cluster.now().millis()).isGreaterThan(written + 5_000));

      Command behind = cluster.run(CREATE + " --timeout 10");

      assertThat(behind.err()).as("%s", behind).contains("STALE");
      assertThat(behind.code()).isEqualTo(ExitCode.LATER.number());
      done(cluster.run("replication resume --from us-east --to eu-west"));
      cluster.assertRefused(CREATE + " --timeout 60", "has such rows already");
    }
  }
}

package dev.isochrone.region.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.relocation.RelocationCommand;
import dev.isochrone.server.Stalls;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OperationDriverTest {
  private long nanos;
  private int commits;
  private Outcome<GlobalDirectoryCommand> decision = OperationDriver.waitFor("eu-west");
  private final Stalls stalls = new Stalls(new NodeId("leader"), () -> nanos);
  private final OperationDriver<GlobalDirectoryCommand> driver =
      new OperationDriver<>(new HomeFixture().controlPlane(stalls)) {
        @Override
        protected void attemptAll(GlobalDirectoryState state) {
          attempt("work", () -> CompletableFuture.completedFuture(decision));
        }

        @Override
        protected void onCommitted(GlobalDirectoryCommand command) {
          commits++;
        }
      };

  @Test
  void advance_obstacle_isNamedUntilTheLeaderProposes() {
    advanceForLong();
    assertThat(driver.obstacleOf("work")).contains("eu-west");
    assertThat(stalls.list()).isEmpty();

    decision = Outcome.done(new GlobalDirectoryCommand.RaiseFormatLevel(3));
    driver.advance(/* isLeader= */ false);
    driver.advance(/* isLeader= */ true);

    assertThat(driver.obstacleOf("work")).isEmpty();
    assertThat(commits).isEqualTo(1);
  }

  @Test
  void advance_commandIsAlwaysRefused_isAStall() {
    decision = Outcome.done(new RelocationCommand.Cancel(7));

    advanceForLong();

    assertThat(stalls.list()).hasSize(1);
    assertThat(commits).isZero();
  }

  private void advanceForLong() {
    for (int round = 0; round < 3; round++) {
      nanos += Stalls.PATIENCE.toNanos();
      driver.advance(/* isLeader= */ true);
    }
  }
}

package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Assertions of the tests that run commands on {@link SmallRegions}. */
final class Outcomes {
  private Outcomes() {}

  /** The output of a command that must have succeeded. */
  static String done(Command command) {
    assertThat(command.code()).as("%s", command).isZero();
    return command.out();
  }

  /** Repeats an assertion until it holds. Refusals count as not yet. */
  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .ignoreException(RefusedException.class)
        .untilAsserted(assertion);
  }
}

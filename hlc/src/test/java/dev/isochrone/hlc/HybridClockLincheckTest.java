package dev.isochrone.hlc;

import java.time.Duration;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that concurrent calls of a clock are linearizable, in all interleavings up to a limit. The
 * wall clock stands still, so the clock itself serves as the sequential specification.
 */
public class HybridClockLincheckTest {
  private final HybridClock clock = HybridClock.unbounded(() -> 1_000, Duration.ofMillis(500));

  @Operation
  public TickResult tick() {
    return clock.tick();
  }

  @Operation
  public HlcTimestamp issueAfterFloorAhead() {
    return clock.issueAfter(HlcTimestamp.of(1_000, 3), 2);
  }

  @Operation
  public ObserveResult observe() {
    return clock.observe(new ClockReading(HlcTimestamp.of(1_000, 5)));
  }

  @Operation
  public HlcTimestamp latest() {
    return clock.latest();
  }

  @Tag("full")
  @Test
  void concurrentCalls_areLinearizable() {
    new ModelCheckingOptions()
        // Each iteration tests a different choice of calls, of 65,000 possible ones (4 calls in 8
        // places), and takes one to two seconds.
        .iterations(15)
        .invocationsPerIteration(300)
        .threads(3)
        .actorsPerThread(2)
        .actorsBefore(1)
        .actorsAfter(1)
        .check(HybridClockLincheckTest.class);
  }
}

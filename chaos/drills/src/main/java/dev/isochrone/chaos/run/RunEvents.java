package dev.isochrone.chaos.run;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.Phase;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Receives the events of one run of a drill. The thread that runs the drill calls the methods, with
 * three exceptions: {@link #onProgress}, {@code onNote}, and {@link #onFault} for the fault that
 * kills servers at every step of a protocol, which has threads of its own.
 */
public interface RunEvents {
  /** Ignores all events. */
  RunEvents NONE = new RunEvents() {};

  /** Tables and clients are being created. */
  default void onPrepare() {}

  /**
   * A phase begins.
   *
   * @param length the planned duration; the maximum for phases that end when the cluster has
   *     recovered
   */
  default void onPhase(Phase.Kind phase, Duration length) {}

  /**
   * A fault was injected or removed.
   *
   * @param description the fault and its target
   */
  default void onFault(String description, boolean begins) {}

  /**
   * The planned time of a fault is over. The fault stays until this method returns, and the later
   * steps of the round are delayed by as much.
   *
   * @param history returns what was recorded so far; thread-safe
   */
  default void onFaultExpired(Supplier<History> history) {}

  /**
   * Reports the progress twice a second, on a separate thread.
   *
   * @param counts number of operations since the run began, by outcome
   * @param lag the greatest lag of all regions
   */
  default void onProgress(Recorder.Counts counts, Duration lag) {}

  /**
   * The random operator, which runs commands of an administrator beside the faults, takes a step,
   * or a step has ended; on any thread.
   */
  default void onNote(String line) {}

  /** A check has a result. */
  default void onCheckResult(CheckResult checkResult) {}
}

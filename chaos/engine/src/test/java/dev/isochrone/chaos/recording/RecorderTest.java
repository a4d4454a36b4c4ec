package dev.isochrone.chaos.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.hlc.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that the recorder stores each operation once, with ordered times, up to its limit. */
class RecorderTest {
  private static final Provenance PROVENANCE = new Provenance("test", 1, "");
  private static final Client CLIENT = new Client(0, "", "");
  private static final Answer WRITTEN = new Answer.Written(Optional.empty());

  private final AtomicLong clock = new AtomicLong();
  private final Ticker ticker = clock::incrementAndGet;

  @Test
  void invoke_thenOutcome_recordsBothTimes() {
    Recorder recorder = new Recorder(ticker, RecorderLimits.DEFAULT);

    Recorder.PendingOperation first = invoke(recorder);
    Recorder.PendingOperation second = invoke(recorder);
    Recorder.PendingOperation third = invoke(recorder);
    invoke(recorder);
    second.failed("NOT_LEADER");
    first.ok(WRITTEN);
    third.unknown("TIMEOUT");

    assertThat(recorder.history(PROVENANCE).operations())
        .extracting(Operation::invokedNanos)
        .containsExactly(1L, 2L, 3L, 4L);
    assertThat(recorder.history(PROVENANCE).operations())
        .extracting(Operation::outcome)
        .containsExactly(
            new OperationOutcome.Ok(6, WRITTEN),
            new OperationOutcome.Failed(5, "NOT_LEADER"),
            new OperationOutcome.Unknown(7, "TIMEOUT"),
            OperationOutcome.Open.OPEN);
  }

  @Test
  void faultBegins_thenEnds_usesClockOfOperations() {
    Recorder recorder = new Recorder(ticker, RecorderLimits.DEFAULT);

    recorder.faultBegins("kill", "eu-west-1");
    invoke(recorder);
    recorder.faultEnds("kill", "eu-west-1");

    assertThat(recorder.history(PROVENANCE).faults())
        .containsExactly(
            new FaultEvent(1, "kill", "eu-west-1", true),
            new FaultEvent(3, "kill", "eu-west-1", false));
  }

  @Test
  void invoke_historyFull_returnsEmpty() {
    Recorder recorder = new Recorder(ticker, new RecorderLimits(1, 0));
    Recorder.PendingOperation only = invoke(recorder);

    assertThat(recorder.invoke(CLIENT, "x", new Action.Members())).isEmpty();
    only.ok(WRITTEN);

    assertThat(recorder.history(PROVENANCE).operations()).hasSize(1);
    assertThatThrownBy(() -> recorder.faultBegins("kill", "x"))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void pendingOperation_secondOutcome_fails() {
    Recorder.PendingOperation pendingOperation =
        invoke(new Recorder(ticker, RecorderLimits.DEFAULT));
    pendingOperation.ok(WRITTEN);

    assertThatThrownBy(() -> pendingOperation.unknown("TIMEOUT"))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void invoke_manyThreads_recordsAll() throws Exception {
    Recorder recorder = new Recorder(ticker, RecorderLimits.DEFAULT);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Thread thread =
          new Thread(() -> {
            for (int j = 0; j < 1_000; j++) {
              invoke(recorder).ok(WRITTEN);
            }
          });
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }

    History history = recorder.history(PROVENANCE);
    assertThat(history.operations()).hasSize(8_000).allMatch(Operation::isAcknowledgedWrite);
    assertThat(history.operations()).isSortedAccordingTo((a, b) -> Long.compare(a.id(), b.id()));
  }

  private static Recorder.PendingOperation invoke(Recorder recorder) {
    return recorder.invoke(CLIENT, "x", new Action.Write("a")).orElseThrow();
  }
}

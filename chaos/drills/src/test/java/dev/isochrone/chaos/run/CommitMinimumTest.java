package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CommitMinimumTest {
  private static final Answer COMMITTED = new Answer.Written(Optional.empty());

  private final AtomicLong now = new AtomicLong();
  private final Recorder recorder = new Recorder(now::incrementAndGet, RecorderLimits.DEFAULT);

  @Test
  void check_tooFewAcknowledgedSinceTheFaults_isInconclusive() {
    transfer().ok(COMMITTED);
    CommitMinimum minimum = new CommitMinimum(2, now.incrementAndGet());
    transfer().ok(COMMITTED);
    Recorder.PendingOperation open = transfer();

    assertThat(minimum.isReached(history())).isFalse();
    assertThat(minimum.check(history()).verdict()).isInstanceOf(Verdict.Inconclusive.class);

    open.ok(COMMITTED);

    assertThat(minimum.isReached(history())).isTrue();
    assertThat(minimum.check(history()).verdict()).isInstanceOf(Verdict.Passed.class);
  }

  private Recorder.PendingOperation transfer() {
    return recorder
        .invoke(new Client(1, "", "eu-west"), "bank/receipts", new Action.Add("at " + now))
        .orElseThrow();
  }

  private History history() {
    return recorder.history(new Provenance("bank", 1, ""));
  }
}

package dev.isochrone.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.wire.TransactionStatus;
import dev.isochrone.wire.cluster.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionsInDoubtTest {
  private static final NodeStatus NODE =
      new NodeStatus(new Region("eu"), new NodeId("eu-a"), HlcTimestamp.of(60_000, 0), List.of());
  private static final TransactionStatus OPEN = status("t0", 50, /* isInDoubt= */ false);

  @Test
  void of_severalInDoubt_namesTheOldestAndItsReason() {
    List<TransactionStatus> all = List.of(OPEN, status("t2", 5, true), status("t1", 20, true));

    Problem problem = TransactionsInDoubt.of(NODE, all).orElseThrow();

    assertThat(problem.says()).contains("t1 and 1 more are in doubt at eu-a", "reason of t1");
    assertThat(problem.since()).contains(Instant.ofEpochSecond(40));
  }

  @Test
  void of_noneInDoubt_isNoProblem() {
    assertThat(TransactionsInDoubt.of(NODE, List.of(OPEN))).isEmpty();
  }

  private static TransactionStatus status(String id, int seconds, boolean isInDoubt) {
    return new TransactionStatus(id, Duration.ofSeconds(seconds), "", isInDoubt, "reason of " + id);
  }
}

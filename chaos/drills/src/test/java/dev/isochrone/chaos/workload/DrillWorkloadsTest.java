package dev.isochrone.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class DrillWorkloadsTest {
  @Test
  void create_knownName_returnsWorkload() {
    assertThat(DrillWorkloads.names())
        .containsExactly(
            "registers",
            "inserts",
            "documents",
            "siblings",
            "bank",
            "lists",
            "loads",
            "counters",
            "sql-bank",
            "sql-lists",
            "sql-items",
            "sql-orders",
            "sql-tenants",
            "sql-shop",
            "backup")
        .allSatisfy(name ->
            assertThat(DrillWorkloads.create(name, unreachableCluster()).orElseThrow().name())
                .isEqualTo(name));
    assertThat(DrillWorkloads.create("nothing", unreachableCluster())).isEmpty();
  }

  /**
   * No server listens at this address: preparing fails, the workers retry, and all checks are
   * inconclusive.
   */
  @Test
  void workload_withoutCluster_isInconclusive() throws Exception {
    try (DrillWorkload workload =
        DrillWorkloads.create("documents", unreachableCluster()).orElseThrow()) {
      assertThatThrownBy(workload::prepare).isInstanceOf(RefusedException.class);
      workload.start();
      workload.stop();

      assertThat(workload.check())
          .isNotEmpty()
          .allSatisfy(checkResult ->
              assertThat(checkResult.verdict()).isInstanceOf(Verdict.Inconclusive.class));
    }
  }

  @Test
  void sets_duplicateRow_isKeptTwice() {
    ReplicaDump.Row first = new ReplicaDump.Row("inserts/eu-west/1-0", List.of());
    ReplicaDump.Row second = new ReplicaDump.Row("inserts/us-east/1-1", List.of());

    assertThat(InsertWorkload.sets(new ReplicaDump("eu-west", List.of(first, first, second))))
        .isEqualTo(
            Map.of("inserts/eu-west", List.of("1-0", "1-0"), "inserts/us-east", List.of("1-1")));
  }

  private static WorkloadParams unreachableCluster() {
    return new WorkloadParams(
        ClientConfig.forEndpoints("127.0.0.1:1").withTimeout(Duration.ofMillis(200)),
        List.of(new Region("eu-west"), new Region("us-east")),
        new Recorder(Ticker.system(), RecorderLimits.DEFAULT),
        /* seed= */ 1,
        /* keepsTables= */ false);
  }
}

package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.LYON;
import static dev.isochrone.client.FakeCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client whose only endpoint and own region are failed over. */
@Timeout(120)
@Tag("ci")
class FollowsFailoverTest {
  private static final String[] EUROPE = {"eu-1", "eu-2", "eu-3"};
  private static final Document NAME = Document.of(Map.of("name", new Value.Text("Lyon")));

  private FakeCluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    cluster = FakeCluster.start();
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void put_refusedUntilTheFailover_goesToTheHeir() throws Exception {
    Refusal fenced = Refusal.later(RefusalCode.NOT_CONFIRMED, "no lease", Duration.ZERO);
    inEurope(request -> {
      if (cluster.directoryNow().version() == 1) {
        cluster.publishFailover();
      }
      request.refuse(fenced);
    });
    try (IsochroneClient client = IsochroneClient.connect(cluster.config())) {
      assertThat(client.table("cities").put(LYON, NAME).header().served().region()).isEqualTo(US);
    }
  }

  @Test
  void requestsInFlight_regionFallsSilent_readFollows_andWriteStaysUnknown() throws Exception {
    inEurope(request -> {});
    try (IsochroneClient client = IsochroneClient.connect(cluster.config())) {
      Table cities = client.table("cities");
      cluster.publishFailover();
      CompletableFuture<ReadAnswer> read =
          cities.getAsync(new KeyForm.Text(LYON), Consistency.STRONG);

      RefusedException write =
          catchThrowableOfType(RefusedException.class, () -> cities.put(LYON, NAME));

      assertThat(write.refusal().code()).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
      assertThat(read.get().header().served().region()).isEqualTo(US);
      assertThat(cluster.requestCount("us-1", "us-2")).isOne();
    }
  }

  @Test
  void nearReadsAndMultiMasterWrites_avoidTheFailedRegion() throws Exception {
    cluster.publishFailover();
    try (IsochroneClient client = IsochroneClient.connect(cluster.config())) {
      var unusedRead = client.table("cities").get(LYON, Consistency.EVENTUAL);
      var unusedWrite = client.table("visits").put(LYON, NAME);

      assertThat(cluster.requestCount(EUROPE)).isZero();
    }
  }

  private void inEurope(Consumer<FakeNode.ReceivedRequest> reaction) {
    Stream.of(EUROPE).forEach(node -> cluster.node(node).defaultReaction(reaction));
  }
}

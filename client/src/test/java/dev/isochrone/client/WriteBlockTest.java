package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how rows become blocks, and what becomes of a refused block. */
@Timeout(120)
class WriteBlockTest {

  private static final Refusal INVALID = Refusal.of(RefusalCode.INVALID_REQUEST, "no");

  private FakeCluster cluster;
  private IsochroneClient client;

  @BeforeEach
  void start() throws Exception {
    cluster = FakeCluster.start();
    client = cluster.connect();
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void send_rowsOfTwoHomes_takesOneRequestForEach() {
    assertThat(refusalsOf(Stream.of("FR/1", "US/2", "XX/3", "FR/4", "US/5")))
        .containsExactly(RefusalCode.NO_HOME);

    for (String node : List.of("eu-1", "us-1")) {
      assertThat(cluster.node(node).requests())
          .singleElement()
          .matches(it -> it.operation().getWrite().getBlock());
    }
  }

  @Test
  void send_oneRowIsRefused_writesAllOthers() {
    cluster.node("eu-1").then(it -> it.refuse(INVALID)).then(it -> it.refuse(INVALID));

    assertThat(refusalsOf(IntStream.range(0, 100).mapToObj(id -> "FR/" + id)))
        .containsExactly(RefusalCode.INVALID_REQUEST);
    assertThat(cluster.requestCount("eu-1")).isEqualTo(101);
  }

  @Test
  void send_dividedAfterAnUnknownOutcome_writesEachRow_andCallsNoneRefused() {
    Queue<Refusal> refusals =
        new ConcurrentLinkedQueue<>(
            List.of(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "lost"), INVALID, INVALID));
    for (String node : List.of("eu-1", "eu-2", "eu-3")) {
      cluster
          .node(node)
          .defaultReaction(
              it -> Optional.ofNullable(refusals.poll()).ifPresentOrElse(it::refuse, it::answer));
    }

    assertThat(refusalsOf(Stream.of("FR/1", "FR/2", "FR/3")))
        .containsExactly(RefusalCode.OUTCOME_UNKNOWN);
  }

  private List<RefusalCode> refusalsOf(Stream<String> keys) {
    List<RowWrite> rows =
        keys.map(key -> RowWrite.put(new KeyForm.Text(key), Document.EMPTY)).toList();
    List<RefusalCode> codes = new ArrayList<>();
    for (WriteBlock block : new Table(client, TableName.parse("cities")).toBlocks(rows)) {
      for (CompletableFuture<WriteAnswer> answer : block.send().values()) {
        try {
          WriteAnswer unused = IsochroneClient.join(answer);
        } catch (RefusedException e) {
          codes.add(e.refusal().code());
        }
      }
    }
    return codes;
  }
}

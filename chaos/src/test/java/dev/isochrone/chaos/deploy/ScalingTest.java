package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.RateLimiter;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets {@code terraform/local} follow {@code isochrone scale advice}, while a client writes. */
@Tag("processes")
@Tag("full")
class ScalingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String FIRST_NODE = "127.31.9.8:7400";
  private static final Region EU_WEST = new Region("eu-west");
  private static final Document NOTE = Document.EMPTY;

  /** With one processor for each server, the clients keep a node busy on any machine. */
  private final Tool terraform =
      Terraform.find().with(Map.of("JAVA_TOOL_OPTIONS", "-XX:ActiveProcessorCount=1"));

  private final Tool isochrone =
      new Tool(
          Sources.root().resolve("isochrone"),
          Map.of("ISOCHRONE_ENDPOINTS", FIRST_NODE, "ISOCHRONE_REGION", "eu-west"));
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Path local;

  @BeforeEach
  void create(@TempDir Path scratch) throws Exception {
    local = Sources.copy("terraform", scratch).resolve("local");
    Files.writeString(
        local.resolve("terraform.tfvars"),
        """
        regions = { eu-west = { cidr = "127.31.9.0/24", zones = ["a"], replicas = 1, partitions = 4 } }
        controller_settings = { scale = { max-nodes = 2, out-after = "2s", in-after = "15s" } }
        isochrone = "%s"
        """
            .formatted(isochrone.program()));
    terraform.run(local, TIMEOUT, "init");
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");
    isochrone.run(
        local, TIMEOUT, "table", "create", "notes", "--key", "id:int64", "--pinned", "eu-west");
  }

  @AfterEach
  void destroy() throws Exception {
    threads.shutdownNow();
    terraform.run(local, TIMEOUT, "destroy", "-auto-approve");
  }

  @Test
  void apply_adviceForARisingAndFallingLoad_addsAndRemovesANode_withoutAFailedWrite()
      throws Exception {
    try (IsochroneClient client = connect()) {
      Table notes = client.table("notes");
      AtomicBoolean isWriting = new AtomicBoolean(true);
      Future<Long> written = threads.submit(() -> write(notes, isWriting));
      List<Future<Void>> loads =
          Stream.generate(() -> threads.submit(ScalingTest::overload)).limit(8).toList();

      followAdvice(client, 2);
      await().atMost(TIMEOUT).until(() -> partitionsByNode(client), List.of(2, 2)::equals);
      loads.forEach(load -> load.cancel(/* mayInterruptIfRunning= */ true));
      followAdvice(client, 1);

      isWriting.set(false);
      assertThat(partitionsByNode(client)).containsExactly(4);
      assertThat(local.resolve("cluster/regions/eu-west/eu-west-a-1")).doesNotExist();
      assertThat(written.get()).isPositive();
      for (long id = 0; id < written.get(); id++) {
        assertThat(notes.get(KeyForm.of(id)).document()).as("row %s", id).isPresent();
      }
    }
  }

  private void followAdvice(IsochroneClient client, int nodes) throws Exception {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(client.moves().nodes(EU_WEST).advice())
                .anyMatch(zone -> zone.advised() == nodes));
    Files.writeString(
        local.resolve("scale.auto.tfvars.json"),
        isochrone.run(local, TIMEOUT, "scale", "advice", "-o", "json"));
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");
  }

  private static List<Integer> partitionsByNode(IsochroneClient client) throws RefusedException {
    return client.moves().nodes(EU_WEST).nodes().stream()
        .map(node -> node.partitions().size())
        .toList();
  }

  /** Writes the rows from 0 on, and returns their number. */
  private static long write(Table notes, AtomicBoolean isWriting) throws RefusedException {
    RateLimiter pace = RateLimiter.create(20);
    long id = 0;
    for (; isWriting.get(); id++) {
      pace.acquire();
      notes.put(KeyForm.of(id), NOTE);
    }
    return id;
  }

  /** Writes other rows as fast as possible, until it is interrupted. */
  private static Void overload() throws Exception {
    try (IsochroneClient client = connect()) {
      Table notes = client.table("notes");
      Semaphore outstanding = new Semaphore(512);
      for (long count = 0; ; count++) {
        outstanding.acquire();
        var _ =
            notes
                .putAsync(KeyForm.of(-1 - count % 50_000), NOTE, Condition.None.NONE)
                .whenComplete((answer, failure) -> outstanding.release());
      }
    }
  }

  private static IsochroneClient connect() throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(FIRST_NODE).withRegion(EU_WEST).withTimeout(TIMEOUT));
  }
}

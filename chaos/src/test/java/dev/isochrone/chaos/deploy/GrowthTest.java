package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.RateLimiter;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.cluster.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills one partition on three nodes until the advice has made them nine, and empties it again.
 * Controllers and {@code terraform/local} do the rest. {@code -Dgrowth.mib=5120} sets the size; the
 * figures go to {@code target/growth.txt}.
 */
@Tag("processes")
@Tag("full")
class GrowthTest {
  private static final long MIB = Long.getLong("growth.mib", 200);
  private static final Duration TIMEOUT = Duration.ofHours(2);
  private static final String FIRST_NODE = "127.31.10.8:7400";
  private static final Region EU_WEST = new Region("eu-west");
  private static final int ROW_BYTES = 64 << 10;
  private static final int ROWS_PER_SECOND = 160;

  /**
   * While nodes or rows change. At the full rate, 2 cores copy little faster than the rows grow.
   */
  private static final int ROWS_PER_BUSY_SECOND = 16;

  private final Tool terraform = Terraform.find();
  private final Tool isochrone =
      new Tool(
          Sources.root().resolve("isochrone"),
          Map.of("ISOCHRONE_ENDPOINTS", FIRST_NODE, "ISOCHRONE_REGION", "eu-west"));
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean isWriting = new AtomicBoolean(true);
  private final RateLimiter fillPace = RateLimiter.create(ROWS_PER_SECOND);
  private final AtomicLong longestNanos = new AtomicLong();
  private final long startNanos = System.nanoTime();
  private final Path figures = Sources.root().resolve("chaos/target/growth.txt");
  private Path local;

  @BeforeEach
  void create(@TempDir Path scratch) throws Exception {
    local = Sources.copy("terraform", scratch).resolve("local");
    Files.writeString(
        local.resolve("terraform.tfvars"),
        """
        regions = { eu-west = { cidr = "127.31.10.0/24", zones = ["a", "b", "c"], partitions = 1 } }
        memory = "768m"
        controller_settings = {
          balance = { after = "3s", partition-size = "%sMiB" }
          scale   = { max-nodes = 3, out-after = "3s", in-after = "3s", node-size = "120MiB" }
        }
        isochrone = "%s"
        """
            .formatted(MIB * 2 / 5, isochrone.program()));
    terraform.run(local, TIMEOUT, "init");
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");
    for (String table : List.of("notes", "bulk")) {
      isochrone.run(
          local, TIMEOUT, "table", "create", table, "--key", "id:int64", "--pinned", "eu-west");
    }
    Files.writeString(figures, "");
  }

  @AfterEach
  void destroy() throws Exception {
    threads.shutdownNow();
    terraform.run(local, TIMEOUT, "destroy", "-auto-approve");
  }

  @Test
  void cluster_dataGrowsAndShrinks_followsTheAdvice_withEvenDisksAndNoLostWrite() throws Exception {
    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(FIRST_NODE).withRegion(EU_WEST).withTimeout(TIMEOUT))) {
      Table notes = client.table("notes");
      Future<Long> written = threads.submit(() -> writeNotes(notes));
      Future<Long> filled = threads.submit(() -> fill(client.table("bulk")));

      followAdvice(client, () -> filled.isDone() && hasNineEvenNodes(client));
      requireRows(client.table("bulk"), filled.get());
      isochrone.run(local, TIMEOUT, "table", "drop", "bulk", "--purge", "--yes");
      followAdvice(client, () -> client.moves().nodes(EU_WEST).nodes().size() == 3);
      int partitions = countPartitions(client);
      followAdvice(client, () -> countPartitions(client) < partitions);

      isWriting.set(false);
      requireRows(notes, written.get());
    }
  }

  private void followAdvice(IsochroneClient client, Callable<Boolean> isDone) {
    await()
        .pollInterval(Duration.ofSeconds(5))
        .atMost(TIMEOUT)
        .until(() -> {
          NodeReport report = client.moves().nodes(EU_WEST);
          note(client, report);
          boolean isAdvised =
              report.advice().stream().mapToInt(NodeReport.Advice::advised).max().stream()
                  .anyMatch(inZone -> 3 * inZone != report.nodes().size());
          fillPace.setRate(isCalm(report) && !isAdvised ? ROWS_PER_SECOND : ROWS_PER_BUSY_SECOND);
          if (isAdvised) {
            Files.writeString(
                local.resolve("scale.auto.tfvars.json"),
                isochrone.run(local, TIMEOUT, "scale", "advice", "-o", "json"));
            terraform.run(local, TIMEOUT, "apply", "-auto-approve");
          }
          return isDone.call();
        });
  }

  private void note(IsochroneClient client, NodeReport report) throws Exception {
    Files.writeString(
        figures,
        "%s s: %s partitions, longest write %s ms, MiB by node %s %s%n"
            .formatted(
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                countPartitions(client),
                Duration.ofNanos(longestNanos.getAndSet(0)).toMillis(),
                storedMib(client),
                report.upkeep()),
        StandardOpenOption.APPEND);
  }

  private static int countPartitions(IsochroneClient client) throws RefusedException {
    return client.partitions().layout(EU_WEST).partitions().size();
  }

  private static boolean hasNineEvenNodes(IsochroneClient client) throws RefusedException {
    List<Long> sizes = storedMib(client);
    return isCalm(client.moves().nodes(EU_WEST))
        && sizes.size() == 9
        && Collections.max(sizes) <= 1.2 * Collections.min(sizes);
  }

  private static boolean isCalm(NodeReport report) {
    return report.upkeep().stream().noneMatch(note -> note.startsWith("the replicas of"));
  }

  private static List<Long> storedMib(IsochroneClient client) throws RefusedException {
    client.refreshDirectory();
    return client.status().values().stream()
        .flatMap(answer -> answer.toOptional().stream())
        .map(node ->
            node.replicas().stream()
                    .mapToLong(replica -> replica.storage().content().storedBytes())
                    .sum()
                >> 20)
        .toList();
  }

  /** Writes the rows from 0 on, and returns their number. */
  private long writeNotes(Table notes) throws RefusedException, IOException {
    RateLimiter pace = RateLimiter.create(50);
    long id = 0;
    for (; isWriting.get(); id++) {
      pace.acquire();
      long start = System.nanoTime();
      notes.put(KeyForm.of(id), Document.EMPTY);
      Duration took = Duration.ofNanos(System.nanoTime() - start);
      longestNanos.accumulateAndGet(took.toNanos(), Math::max);
      if (took.toSeconds() > 0) {
        Files.writeString(
            figures,
            "a write of %s ms ended at %s%n".formatted(took.toMillis(), Instant.now()),
            StandardOpenOption.APPEND);
      }
    }
    return id;
  }

  private long fill(Table bulk) throws Exception {
    byte[] content = new byte[ROW_BYTES];
    new Random(1).nextBytes(content);
    Document row = Document.of(Map.of("content", new Value.Binary(Bytes.wrap(content))));
    Deque<Future<?>> outstanding = new ArrayDeque<>();
    long rows = (MIB << 20) / ROW_BYTES;
    for (long id = 0; id < rows; id++) {
      fillPace.acquire();
      outstanding.add(bulk.putAsync(KeyForm.of(id), row, Condition.None.NONE));
      if (outstanding.size() > 8) {
        outstanding.remove().get();
      }
    }
    for (Future<?> put : outstanding) {
      put.get();
    }
    return rows;
  }

  /**
   * A scan may reach a follower that still lacks the last rows, so the leader has the last word.
   */
  private void requireRows(Table table, long rows) throws RefusedException, IOException {
    BitSet unseen = new BitSet();
    unseen.set(0, Math.toIntExact(rows));
    try (RowScan scan = table.scan(ScanRange.ALL)) {
      for (var row = scan.next(); row.isPresent(); row = scan.next()) {
        unseen.flip((int) ((KeyPart.Int64) row.get().key().parts().get(0)).value());
      }
    }
    Files.writeString(
        figures,
        "a scan of %s rows missed %s%n".formatted(rows, unseen),
        StandardOpenOption.APPEND);
    assertThat(rows).isPositive();
    for (long id : unseen.stream().toArray()) {
      assertThat(id).as("a row that the scan missed").isBetween(rows - ROWS_PER_SECOND, rows - 1);
      assertThat(table.get(KeyForm.of(id), Consistency.STRONG).document())
          .as("row %s", id)
          .isPresent();
    }
  }
}

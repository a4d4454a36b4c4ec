package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Splits and merges meet a transaction whose primary is in a region that is away. */
@Tag("full")
@Timeout(300)
class SplitInDoubtTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";

  private SmallRegions cluster;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, EU, US, SmallRegions.WITNESS);
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(EU, US, SmallRegions.WITNESS);
    done(Command.run("init", "-f", file));
    cluster.startNodes(EU, US);
    eventually(
        () -> done(run("table create rows --key id:int64 --pinned eu-west --transactional")));
    writeRows();
  }

  @AfterEach
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void splitAndMerge_transactionHasJustFallenIntoDoubt_areRefusedAndRowsAreServed()
      throws Exception {
    assertWaitsForTheOtherRegion("partition split eu-west 0", 0);
    assertWaitsForTheOtherRegion("partition merge eu-west 2", 2);
  }

  private void assertWaitsForTheOtherRegion(String change, int giver) throws Exception {
    eventually(() -> done(run(change + " --dry-run")));
    Layout before = region(EU).layout();
    cluster.stopNode(US);
    prepare(cluster.node(EU).replica(giver).orElseThrow());

    Command refused = run(change);

    assertThat(refused.err()).contains("it waits for a transaction");
    assertThat(region(EU).layout()).isEqualTo(before);
    writeRows();
    cluster.startNodes(US);
    eventually(() -> done(run(change)));
    eventually(() -> assertThat(region(EU).moves()).isEmpty());
    writeRows();
  }

  private void prepare(PartitionReplica leader) {
    RegionEntry away = region(US);
    TransactionCommand.Prepare prepare =
        new TransactionCommand.Prepare(
            new TransactionId(leader.lastChange(), away.origin(), away.nodes().firstKey()),
            /* part= */ 0,
            new Deciders(
                new OriginPartition(away.origin(), 0),
                Optional.empty(),
                /* homeVersion= */ 0,
                /* canAppeal= */ false),
            List.of(),
            List.of());
    TimeLimit deadline = TimeLimit.in(Duration.ofMinutes(1), Ticker.system());
    eventually(() ->
        assertThat(leader.prepare(prepare, deadline).join()).isInstanceOf(ApplyResult.At.class));
  }

  /** Writes rows of all partitions in one transaction. */
  private void writeRows() throws RefusedException {
    try (IsochroneClient client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofMinutes(1)))) {
      Table rows = client.table("rows");
      client.transact(tx -> {
        for (long id = 0; id < 32; id++) {
          tx.put(rows, KeyForm.of(id), Document.EMPTY);
        }
      });
    }
  }

  private RegionEntry region(String name) {
    return cluster.directory(EU).region(new Region(name)).orElseThrow();
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }
}

package dev.isochrone.cli.demo;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;

import dev.isochrone.cli.demo.DemoCommand.Clients;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.failover.FailoverOrder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Shows the failover of a region that crashes with a write that its heir lacks, and the region's
 * return.
 */
final class FailoverDemo {
  private static final String TABLE = "cities";
  private static final String NEW_YORK = "US/5128581";

  private final DemoOutput output;
  private final IsochroneClient client;
  private final InProcessCluster cluster;

  FailoverDemo(DemoOutput output, Clients clients, InProcessCluster cluster) {
    this.output = output;
    this.client = clients.europe();
    this.cluster = cluster;
  }

  void run() throws IOException, RefusedException, InterruptedException {
    Table cities = client.table(TABLE);
    Document original = cities.get(NEW_YORK, Consistency.STRONG).document().orElseThrow();

    output.chapter("us-east crashes:  isochrone region failover us-east --to eu-west --isolated");
    setPaused(/* paused= */ true);
    WriteAnswer late =
        cities.put(NEW_YORK, Document.of(Map.of("name", new Value.Text("New Amsterdam"))));
    output.line("its last write has not reached eu-west: " + DemoOutput.written(late));
    cluster.kill(US_EAST);
    printPreview(client.failovers().failOver(FailoverOrder.of(US_EAST).to(EU_WEST).isolated()));
    output.line(
        "the same client writes New York again: "
            + DemoOutput.written(cities.put(NEW_YORK, original)));

    output.chapter("us-east returns:  isochrone region failback us-east");
    cluster.start(List.of(US_EAST));
    setPaused(/* paused= */ false);
    Conflict conflict = DemoWait.until("the late write was not recorded", () -> find(cities, late));
    output.line("its late write is kept: isochrone conflicts list " + TABLE);
    output.line(
        "replaced   "
            + conflict.document().map(DocumentJson::text).orElse("deletion")
            + ", version "
            + conflict.loser().version());
    List<TableName> unused = client.failovers().failBack(US_EAST);
    output.line("its rows are back: " + DemoOutput.written(cities.put(NEW_YORK, original)));
  }

  /** Repeats the order until the region has a leader that takes it. */
  private void setPaused(boolean paused) throws RefusedException, InterruptedException {
    LinkOrder order = new LinkOrder(US_EAST, EU_WEST, paused);
    Integer unused =
        DemoWait.until(
            "us-east elected no leader", () -> client.setLinkPaused(order).stream().findAny());
  }

  private void printPreview(FailoverPreview preview) {
    for (FailoverPreview.TableChange table : preview.tables()) {
      output.line(
          "%s: new home %s, which has all writes up to %s"
              .formatted(
                  table.table(),
                  table.heir().map(Region::name).orElse("none"),
                  table.completeUpTo().map(Object::toString).orElse("an unknown time")));
    }
  }

  private static Optional<Conflict> find(Table table, WriteAnswer write) throws RefusedException {
    return table.conflicts(Bytes.EMPTY, /* max= */ 0).conflicts().stream()
        .filter(
            conflict -> write.header().version().equals(Optional.of(conflict.loser().version())))
        .findAny();
  }
}

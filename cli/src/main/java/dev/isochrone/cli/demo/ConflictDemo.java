package dev.isochrone.cli.demo;

import dev.isochrone.cli.demo.DemoCommand.Clients;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.conflict.Conflict;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Shows two regions that write the same row of a multi-master table before they receive each
 * other's write: a conflict, and a row that merges.
 */
final class ConflictDemo {
  private static final String TABLE = "profiles";
  private static final String KEY = "ada";
  private static final int LISTED_MAX = 100;

  private final DemoOutput output;
  private final Clients clients;

  ConflictDemo(DemoOutput output, Clients clients) {
    this.output = output;
    this.clients = clients;
  }

  void run() throws RefusedException, InterruptedException {
    output.chapter(
        "Two regions write the same row at the same time, in the multi-master table"
            + " profiles: the last write wins");
    Table europe = clients.europe().table(TABLE);
    Table asia = clients.asia().table(TABLE);
    setPaused(/* paused= */ true);
    try {
      output.line(
          "replication between eu-west and ap-south is paused, so neither region sees the"
              + " other's write");
      europe.put(KEY, city("London"));
      output.line("written in eu-west   " + format(readLocal(europe)));
      asia.put(KEY, city("Mumbai"));
      output.line("written in ap-south  " + format(readLocal(asia)));
    } finally {
      setPaused(/* paused= */ false);
    }
    Conflict conflict = awaitConflict(europe, asia);
    output.line("replication is resumed, and both regions have   " + format(readLocal(europe)));
    output.line("the replaced version is kept: isochrone conflicts list " + TABLE);
    output.line(
        "replaced   "
            + conflict.document().map(DocumentJson::text).orElse("deletion")
            + " from "
            + conflict.loser().region().map(Object::toString).orElse("another region")
            + ", by version "
            + conflict.winner().version());
  }

  void showCart() throws RefusedException, InterruptedException {
    TableSpec spec = DemoTable.carts();
    output.chapter(
        "The same with the policy merge: Ada's cart in " + spec.name() + " merges by itself");
    try {
      DemoCluster.createMissing(clients.europe(), List.of(spec));
    } catch (RefusedException e) { // A demo that continues with the data of 0.2.0.
      output.line("left out: " + e.refusal().message());
      return;
    }
    Table europe = clients.europe().table(spec.name().toString());
    Table asia = clients.asia().table(spec.name().toString());
    setPaused(/* paused= */ true);
    try {
      europe.patch(KEY, Patch.EMPTY.add("items", "tea").add("cents", 450));
      output.line("patched in eu-west   " + format(readLocal(europe)));
      asia.patch(KEY, Patch.EMPTY.add("items", "mango").add("cents", 120));
      output.line("patched in ap-south  " + format(readLocal(asia)));
    } finally {
      setPaused(/* paused= */ false);
    }
    String merged =
        DemoWait.until(
            "the carts did not merge",
            () -> {
              String inAsia = format(readLocal(asia));
              return Optional.of(format(readLocal(europe))).filter(inAsia::equals);
            });
    output.line("replication is resumed, and both regions have   " + merged);
  }

  private static Document city(String name) {
    return Document.of(Map.of("city", new Value.Text(name)));
  }

  private static ReadAnswer readLocal(Table table) throws RefusedException {
    return table.get(KEY, Consistency.REGION_STRONG);
  }

  private static String format(ReadAnswer answer) {
    return answer.document().map(DocumentJson::text).orElse("no such row");
  }

  private void setPaused(boolean paused) throws RefusedException {
    IsochroneClient client = clients.europe();
    client.setLinkPaused(new LinkOrder(DemoTable.EU_WEST, DemoTable.AP_SOUTH, paused));
    client.setLinkPaused(new LinkOrder(DemoTable.AP_SOUTH, DemoTable.EU_WEST, paused));
  }

  /**
   * Waits until both regions know the conflict and agree on the row; returns the newest conflict.
   */
  private Conflict awaitConflict(Table europe, Table asia)
      throws RefusedException, InterruptedException {
    return DemoWait.until(
        "no conflict was recorded",
        () -> {
          Optional<Conflict> inEurope = newest(europe);
          boolean isSettled =
              newest(asia).map(Conflict::id).equals(inEurope.map(Conflict::id))
                  && format(readLocal(europe)).equals(format(readLocal(asia)));
          return isSettled ? inEurope : Optional.empty();
        });
  }

  /** Conflicts are sorted by the time of the replaced version, so the last one is the newest. */
  private static Optional<Conflict> newest(Table table) throws RefusedException {
    return table.conflicts(Bytes.EMPTY, LISTED_MAX).conflicts().stream()
        .reduce((before, after) -> after);
  }
}

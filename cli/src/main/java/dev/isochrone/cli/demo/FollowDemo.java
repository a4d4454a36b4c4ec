package dev.isochrone.cli.demo;

import dev.isochrone.cli.demo.DemoCommand.Clients;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.WriteAnswer;
import java.util.Map;
import java.util.Optional;

/** Shows a row that moves to the region from which its user writes it. */
final class FollowDemo {
  private static final String TABLE = "trips";
  private static final String KEY = "ada";

  private final DemoOutput output;
  private final Clients clients;
  private int stops;

  FollowDemo(DemoOutput output, Clients clients) {
    this.output = output;
    this.clients = clients;
  }

  void run() throws RefusedException, InterruptedException {
    output.chapter("Ada travels, and her row in " + TABLE + " follows her");
    WriteAnswer first = write(clients.europe());
    output.line("from eu-west   " + DemoOutput.written(first));
    // A demo that continues with its data finds the row in Asia.
    IsochroneClient far = isAtHome(first, clients.europe()) ? clients.asia() : clients.europe();
    output.line("from " + far.region() + "  " + DemoOutput.written(write(far)));
    WriteAnswer near =
        DemoWait.until(
            "the row did not move",
            () -> Optional.of(write(far)).filter(answer -> isAtHome(answer, far)));
    output.line("she keeps writing there, so the row moves; after " + stops + " writes:");
    output.line("from " + far.region() + "  " + DemoOutput.written(near));
  }

  private WriteAnswer write(IsochroneClient client) throws RefusedException {
    return client.table(TABLE).put(KEY, Document.of(Map.of("stops", new Value.Int64(++stops))));
  }

  private static boolean isAtHome(WriteAnswer answer, IsochroneClient client) {
    return answer.header().served().region().equals(client.region());
  }
}

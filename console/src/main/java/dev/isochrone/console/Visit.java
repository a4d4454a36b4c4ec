package dev.isochrone.console;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.zone.boot.FrontEnd;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One call that a page of the console makes: its caller, its JSON arguments, and a client with the
 * caller's rights.
 *
 * @param closed completes when the browser has left, or the connection's time is over
 */
record Visit(
    FrontEnd node,
    Caller caller,
    JsonNode arguments,
    CompletionStage<?> closed,
    Clients.Lease lease) {
  private static final Demand MONITOR = Demand.toInspect(Action.MONITOR);

  /** A client with the caller's rights. */
  IsochroneClient client() throws RefusedException {
    Checks.require(caller.authenticate("Console"));
    return lease.client();
  }

  boolean canMonitor() {
    return caller.meets(MONITOR);
  }

  /**
   * A client for questions to all nodes, which need the right to monitor. The right is checked
   * here, so that there is one refusal instead of one on each node.
   */
  IsochroneClient monitor() throws RefusedException {
    if (!canMonitor()) {
      Checks.require(caller.admit("Cluster/Status", MONITOR));
    }
    return client();
  }

  /** The status of all nodes, with the row counts of these tables. */
  StatusResponses status(List<TableSpec> counted) throws RefusedException {
    IsochroneClient client = monitor();
    return new StatusResponses(client.directory(), client.monitoring().briefStatus(counted));
  }

  /** Empty text if the argument is missing. */
  String text(String name) {
    return arguments.path(name).asText();
  }

  <T> T parse(String name, Function<String, T> parser) throws RefusedException {
    return FieldPath.toOutcome(name, () -> parser.apply(text(name))).orThrow();
  }

  Bytes bytes(String name) throws RefusedException {
    return parse(name, hex -> Bytes.wrap(HexFormat.of().parseHex(hex)));
  }

  /** The table that the argument {@code table} names. */
  Table table() throws RefusedException {
    return client().table(text("table"));
  }

  TableSpec spec() throws RefusedException {
    TableName name = table().name();
    return client()
        .directory()
        .table(name)
        .orElseThrow(
            () -> Refusal.of(RefusalCode.NO_SUCH_TABLE, name + " was dropped").asException());
  }

  /**
   * Refuses rows with this home if they must not pass through this node. The serving node checks
   * that too, but its directory may be older.
   */
  void requireResident(TableSpec table, Region home) throws RefusedException {
    Directory directory = client().directory();
    if (!directory.mayHold(table, home, node.region())) {
      // Find the regions to suggest. If the home is this node's own region, it says nothing about
      // where the rows are, so all regions that may store the table are named.
      List<String> others =
          directory.regions().keySet().stream()
              .filter(region ->
                  directory.mayHold(table, region)
                      && (home.equals(node.region()) || directory.mayHold(table, home, region)))
              .map(Region::name)
              .toList();
      throw Refusal.of(
              RefusalCode.NOT_RESIDENT,
              "these rows of %s must not pass through %s; open the console of a node in %s"
                  .formatted(table.label(), node.region(), String.join(" or ", others)))
          .asException();
    }
  }
}

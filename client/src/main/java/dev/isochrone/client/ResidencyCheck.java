package dev.isochrone.client;

import dev.isochrone.api.v1.CountAnswer;
import dev.isochrone.api.v1.CountRequest;
import dev.isochrone.api.v1.ResidencyGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.ResidencyCount;
import dev.isochrone.wire.grpc.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Asks a node what it stores of a table with residency domains. Thread-safe. */
public record ResidencyCheck(IsochroneClient client) {
  /**
   * Lets the node read all its records of the table, and returns one count for each domain that has
   * any. Blocks; the client's timeout applies to each step of about 50,000 records.
   *
   * @throws RefusedException the node did not answer, or could not read everything
   */
  public List<ResidencyCount> count(NodeEntry node, TableSpec table) throws RefusedException {
    Map<Optional<DomainName>, ResidencyCount> counts = new LinkedHashMap<>();
    CountRequest.Builder request =
        CountRequest.newBuilder().setTable(table.name().toString()).setTableId(table.id());
    do {
      CountAnswer answer =
          client.askUntilReady(
              List.of(Address.of(node.client())),
              ResidencyGrpc.getCountMethod(),
              request.build(),
              Outcome::done);
      for (ResidencyCount count :
          FieldPath.of("count").list(answer.getCountList(), ResidencyCount::read)) {
        counts.merge(count.domain(), count, ResidencyCount::plus);
      }
      request.setFrom(answer.getNext());
    } while (!request.getFrom().isEmpty());
    return List.copyOf(counts.values());
  }
}

package dev.isochrone.zone.feed;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads small sets of rows for metrics, on the node that leads them. Blocks on the disk. */
public record LeaderRows(LocalNode node, Gateway gateway, LocalReplicas replicas) {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRows.class);
  private static final int ROWS_MAX = 1_000;

  /** The rows of a partition key; none if another node leads them, or if they can't be read. */
  public <T> List<T> read(TableSpec table, Key partitionKey, Function<Document, T> parse) {
    try {
      return readDocuments(table, partitionKey).stream().map(parse).toList();
    } catch (FormatException | RefusedException | StoreException | IllegalArgumentException e) {
      LOG.debug("the rows of {} can't be read for a metric", table.name());
      return List.of();
    }
  }

  private List<Document> readDocuments(TableSpec table, Key partitionKey)
      throws RefusedException, FormatException {
    RangeLocation place =
        RangePlacement.place(
                gateway.directory(), table, ScanRange.of(partitionKey), gateway.localRegion())
            .orThrow();
    Optional<PartitionReplica> leader =
        place
            .partitionKey()
            .filter(key -> key.home().region().equals(gateway.localRegion()))
            .flatMap(key -> replicas.findLeader(node.region().layout().owner(key.slot()).id()));
    List<Document> documents = new ArrayList<>();
    if (leader.isPresent()) {
      try (StoreSnapshot snapshot = leader.get().store().snapshot()) {
        Iterator<KeyedRow> rows = snapshot.rows(place.keys());
        while (rows.hasNext() && documents.size() < ROWS_MAX) {
          KeyedRow row = rows.next();
          node.sealer()
              .document(row.key(), RecordCodec.decode(row.key(), row.row().record()))
              .ifPresent(documents::add);
        }
      }
    }
    return documents;
  }
}

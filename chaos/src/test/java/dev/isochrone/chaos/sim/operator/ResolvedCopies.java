package dev.isochrone.chaos.sim.operator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A node's copies of rows as of the least time that all regions have resolved there. */
record ResolvedCopies(Node node, HlcTimestamp at, Map<Key, Optional<Document>> documents) {
  /** Empty if the node lacks a replica, a first batch, or the history since then. */
  static Optional<ResolvedCopies> read(Node node, List<Row> rows) {
    Directory directory = node.world.global().directory();
    RegionEntry region = node.replicas().region();
    List<PartitionReplica> replicas = new ArrayList<>();
    for (Row row : rows) {
      RowPlace place = row.place(directory);
      node.replicas()
          .find(region.layout().owner(place.slot()).id())
          .filter(replica -> OwnSlots.checkCopied(replica, place.key()).isEmpty())
          .ifPresent(replicas::add);
    }
    HlcTimestamp at =
        replicas.stream()
            .map(replica -> resolved(replica.metadata(), region.origin(), directory))
            .reduce(HlcTimestamp.MAX, HlcTimestamp::min);
    if (replicas.size() < rows.size() || at.equals(HlcTimestamp.MIN)) {
      return Optional.empty();
    }
    Map<Key, Optional<Document>> documents = new LinkedHashMap<>();
    for (int i = 0; i < rows.size(); i++) {
      StoredKey key = rows.get(i).place(directory).key();
      PartitionStore store = replicas.get(i).store();
      if (!(store.history().asOf(key, store.newest(key), at)
          instanceof Outcome.Done<Optional<StoredRow>> done)) {
        return Optional.empty();
      }
      documents.put(rows.get(i).key(), done.value().flatMap(row -> content(key, row)));
    }
    return Optional.of(new ResolvedCopies(node, at, documents));
  }

  private static HlcTimestamp resolved(
      PartitionMetadata metadata, Origin own, Directory directory) {
    Set<Origin> others = new TreeSet<>();
    directory.regions().values().forEach(region -> others.add(region.origin()));
    metadata.parts().cursors().keySet().forEach(sender -> others.add(sender.origin()));
    others.remove(own);
    return others.stream()
        .map(origin -> OriginFrontier.resolved(metadata, origin))
        .reduce(metadata.time().resolved(), HlcTimestamp::min);
  }

  private static Optional<Document> content(StoredKey key, StoredRow row) {
    try {
      return Row.content(RecordCodec.decode(key, row.record()));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  Optional<Document> documentOf(Row row) {
    return Objects.requireNonNull(documents.get(row.key()));
  }

  @Override
  public String toString() {
    return "the copies on "
        + node
        + " as of "
        + at
        + ", read at "
        + node.scheduler.millis()
        + " ms";
  }
}

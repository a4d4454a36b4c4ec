package dev.isochrone.chaos.sim.operator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.routing.DepartingHomes;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A node's copies of rows as of their safe time. */
record ResolvedCopies(Node node, HlcTimestamp at, Map<Key, Optional<Document>> documents) {
  /** Empty if the node lacks a replica, some rows, a first batch, or the history since then. */
  static Optional<ResolvedCopies> read(Node node, List<Row> rows) {
    return read(node, rows, Optional.empty());
  }

  /** The same as of a moment. */
  static Optional<ResolvedCopies> read(Node node, List<Row> rows, Optional<HlcTimestamp> moment) {
    Directory directory = node.directory();
    if (directory.table(rows.get(0).table()).isEmpty()
        || directory.region(node.site().region()).isEmpty()) {
      return Optional.empty();
    }
    RegionEntry region = node.replicas().region();
    List<PartitionReplica> replicas = new ArrayList<>();
    for (Row row : rows) {
      RowPlace place = row.place(directory);
      node.replicas()
          .find(region.layout().owner(place.slot()).id())
          .filter(replica -> OwnSlots.checkCopied(replica, place.key()).isEmpty())
          .ifPresent(replicas::add);
    }
    TableSpec table = directory.table(rows.get(0).table()).orElseThrow();
    if (!directory.holdsAll(table, region.region())
        || replicas.stream()
            .anyMatch(replica -> DepartingHomes.mayLackRows(table, directory, replica))) {
      return Optional.empty();
    }
    Moments.Rows all = new Moments.Rows(directory, table, TableHomes.of(directory, table));
    Optional<Moments.Span> span =
        replicas.stream()
            .map(replica -> node.gateway().moments().span(all, replica))
            .reduce(Moments.Span::intersect);
    HlcTimestamp at = moment.or(() -> span.map(Moments.Span::safe)).orElse(HlcTimestamp.MIN);
    if (replicas.size() < rows.size()
        || at.equals(HlcTimestamp.MIN)
        || span.orElseThrow().check(at).isPresent()) {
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

  /** A row's safe time must stay below each prepare that may still write it. */
  static void checkPrepares(Node node, Row row) {
    Directory directory = node.directory();
    Optional<TableSpec> table = directory.table(row.table());
    if (table.isEmpty() || directory.region(node.site().region()).isEmpty()) {
      return;
    }
    RowPlace place = row.place(directory);
    var rows = new Moments.Rows(directory, table.get(), List.of(place.home()));
    for (PartitionReplica replica :
        node.replicas().find(node.replicas().region().layout().owner(place.slot()).id()).stream()
            .toList()) {
      for (OpenTransactions.Prepared prepared : replica.transactions().writing(place.key())) {
        node.scheduler.require(
            prepared.at().isAfter(node.gateway().moments().span(rows, replica).safe()),
            () -> "a safe time has passed a prepare: " + row + " on " + node);
      }
    }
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

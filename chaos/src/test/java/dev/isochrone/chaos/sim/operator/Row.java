package dev.isochrone.chaos.sim.operator;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RowPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A key, with its writes and strong reads. A deleted row is not written again. */
record Row(
    TableName table,
    Key key,
    List<Write> writes,
    List<Row.Read> reads,
    List<Row.NearbyRead> nearbyReads) {
  static final TableName TABLE = TableName.parse("users");

  /** Rows move in groups. */
  static final int GROUPS = 6;

  /** A strong read, and the writes that it has returned or that these have superseded. */
  record Read(History.Answer answer, List<Write> lineage) {}

  /** An eventual read, and the time up to which its staleness promises all writes. */
  record NearbyRead(Node node, long freshUpToMillis, List<Write> lineage) {}

  Row(TableName table, int group, long id) {
    this(
        table,
        Key.of(new KeyPart.Text("g" + group), new KeyPart.Int64(id)),
        new ArrayList<>(),
        new ArrayList<>(),
        new ArrayList<>());
  }

  /** A table in which each of these regions is the first home of some groups of rows. */
  static TableSpec define(
      TableName name, int partitionKeyColumns, TableAttributes attributes, List<Site> homes) {
    SortedMap<String, Region> byGroup = new TreeMap<>();
    for (int group = 0; group < GROUPS; group++) {
      byGroup.put("g" + group, homes.get(group % homes.size()).region());
    }
    return new TableSpec(
        1,
        name,
        List.of(new KeyColumn("team", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        partitionKeyColumns,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByValue("team", byGroup),
            Partitioning.HASH),
        TableSpec.Versions.FIRST,
        attributes);
  }

  /** The table with this name, also while it is dropped. */
  static TableSpec find(Directory directory, TableName name) {
    return directory
        .table(name)
        .orElseGet(
            () ->
                directory.tables().values().stream()
                    .filter(
                        kept -> kept.dropped().isPresent() && kept.undropped().name().equals(name))
                    .findAny()
                    .orElseThrow());
  }

  RowPlace place(Directory directory) {
    return ((Outcome.Done<RowPlace>) Placement.place(directory, find(directory, table), key))
        .value();
  }

  /** The put of this document. */
  Write writeOf(Document document) {
    return writes.stream()
        .filter(write -> write.document().equals(Optional.of(document)))
        .findAny()
        .orElseThrow();
  }

  /** The writes that have led to this content. Without one, those that may have deleted the row. */
  List<Write> lineage(Optional<Document> content) {
    return content
        .map(document -> writeOf(document).lineage())
        .orElseGet(() -> deletions().flatMap(write -> write.lineage().stream()).toList());
  }

  /** The same for a stored version. */
  List<Write> lineage(RowVersion version) {
    return lineage(content(version));
  }

  static Optional<Document> content(RowVersion version) {
    try {
      return version.tombstone()
          ? Optional.empty()
          : Optional.of(DocumentCodec.decode(version.payload()));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  /** The deletions that were not refused. */
  Stream<Write> deletions() {
    return writes.stream().filter(write -> write.isDeletion() && !write.isRefused());
  }

  /** Whether no put is under way that could create the row again. */
  boolean mayBeDeleted() {
    return writes.stream()
        .noneMatch(write -> write.isFirst() && !write.isRefused() && write.answer().isEmpty());
  }

  @Override
  public String toString() {
    return table + "/" + KeyText.format(key);
  }
}

package dev.isochrone.chaos.sim.operator;

import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What a replica stores of a row. */
record Copy(Node node, Optional<RowVersion> version, List<ConflictRecord> conflicts) {
  private static final int CONFLICTS_MAX = 10_000;

  /** The copies on the running nodes of the regions that hold the row. */
  static List<Copy> all(World world, Row row) {
    return stored(world, row).stream()
        .filter(copy -> copy.isHeld(row, world.global().directory()))
        .toList();
  }

  /** Whether the directory gives the row to this region. */
  boolean isHeld(Row row, Directory directory) {
    TableSpec table = Row.find(directory, row.table());
    return (table.placement().domains().isEmpty() && table.placement().copies().isAll())
        || directory.holds(table, row.place(directory).home().region(), node.site().region());
  }

  boolean isEmpty() {
    return version.isEmpty() && conflicts.isEmpty();
  }

  /** What all running nodes store, also those that should have nothing. */
  static List<Copy> stored(World world, Row row) {
    RowPlace place = row.place(world.global().directory());
    return world.members().stream()
        .flatMap(site -> site.openNodes().stream())
        .flatMap(node -> of(node, place).stream())
        .toList();
  }

  private static Optional<Copy> of(Node node, RowPlace place) {
    StoredKey key = place.key();
    return node.replicas()
        .find(node.replicas().region().layout().owner(place.slot()).id())
        .map(
            replica ->
                new Copy(
                    node,
                    replica
                        .records()
                        .row(key)
                        .<Optional<RowVersion>>fold(row -> row, why -> Optional.empty()),
                    replica
                        .records()
                        .conflicts(key.tableId(), Optional.empty(), CONFLICTS_MAX)
                        .<List<ConflictRecord>>fold(all -> all, why -> List.of())
                        .stream()
                        .filter(conflict -> conflict.key().equals(key))
                        .toList()));
  }

  /** The row and its lost versions. */
  Stream<RowVersion> versions() {
    return Stream.concat(version.stream(), conflicts.stream().map(ConflictRecord::loser));
  }

  /** Whether both have the same version, and records of the same lost versions. */
  boolean matches(Copy other) {
    return version.equals(other.version) && losers().equals(other.losers());
  }

  private List<Version> losers() {
    return conflicts.stream().map(conflict -> conflict.loser().version()).toList();
  }

  @Override
  public String toString() {
    return "%s on %s, with the conflicts %s"
        .formatted(
            version
                .map(row -> row.version() + " " + Row.content(row).map(Document::fields))
                .orElse("nothing"),
            node,
            losers());
  }
}

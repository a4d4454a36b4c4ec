package dev.isochrone.wire.conflict;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.Optional;

/**
 * A version that lost a conflict: another version replaced it, and its writer had not seen the
 * loser. In a table with home regions that happens only in a failover.
 *
 * @param id opaque; the same in all regions
 * @param document what the loser had written; empty if it was a delete
 * @param winner the version that replaced it
 * @param withdrawn whether it turned out later that a writer in another region had seen the loser
 *     and replaced it deliberately, so that nothing was lost
 * @param late whether the loser reached the heir of its row after a failover; the policy says
 *     nothing then
 * @param settled {@code DROP} or {@code REPLAY}, once an operator has done so
 * @param committedAt in a transactional table: the time of the loser's commit. All records of a
 *     transaction have the same
 */
public record Conflict(
    Bytes id,
    Key key,
    Writing loser,
    Optional<Document> document,
    Writing winner,
    Policy policy,
    boolean withdrawn,
    boolean late,
    Optional<Settlement> settled,
    Optional<HlcTimestamp> committedAt) {
  /** Creates a conflict of a table that is not transactional. */
  public Conflict(
      Bytes id,
      Key key,
      Writing loser,
      Optional<Document> document,
      Writing winner,
      Policy policy,
      boolean withdrawn,
      boolean late,
      Optional<Settlement> settled) {
    this(id, key, loser, document, winner, policy, withdrawn, late, settled, Optional.empty());
  }

  /** Creates an unsettled conflict of a multi-master table. */
  public Conflict(
      Bytes id,
      Key key,
      Writing loser,
      Optional<Document> document,
      Writing winner,
      Policy policy,
      boolean withdrawn) {
    this(id, key, loser, document, winner, policy, withdrawn, /* late= */ false, Optional.empty());
  }

  /** Whether the version is lost, and can still be replayed or dropped. */
  public boolean isOpen() {
    return !withdrawn && settled.isEmpty();
  }

  /** The conflict with the row that SQL would see in its stored document. */
  public Conflict shownBy(ColumnView view) {
    return new Conflict(
        id,
        key,
        loser,
        document.map(lost -> show(view, lost)),
        winner,
        policy,
        withdrawn,
        late,
        settled,
        committedAt);
  }

  /**
   * Shows a lost document as a row of SQL. In a table that merges, a conflict loses single fields,
   * so the other fields get no defaults.
   */
  private static Document show(ColumnView view, Document lost) {
    Document implied = view.table().placement().isMerging() ? view.impliedBy(lost) : Document.EMPTY;
    return view.show(lost).filter(name -> !implied.fields().containsKey(name));
  }

  /** The conflict after this settlement. */
  public Conflict settledBy(Settlement settlement) {
    Settlement done = settlement == Settlement.DROP ? settlement : Settlement.REPLAY;
    return new Conflict(
        id, key, loser, document, winner, policy, withdrawn, late, Optional.of(done), committedAt);
  }

  /**
   * A version and the region in which it was written.
   *
   * @param region empty if the node does not know the version's origin
   */
  public record Writing(Version version, Optional<Region> region) {}

  /**
   * The conflict policy that chose the winner.
   *
   * @param version counts the changes of the table's policy
   */
  public record Policy(ConflictPolicy policy, int version) {}
}

package dev.isochrone.wire.conflict;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.row.Settlement;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A transaction that a failover has undone. An operator <b>settles</b> it, by replaying its writes
 * or by dropping them.
 *
 * @param id opaque; ids sort by commit time
 * @param rows the number of rows, by the name of their table
 * @param settled {@code DROP} or {@code REPLAY}, once all its rows are settled
 * @param incomplete why rows may be missing; empty if it is whole
 */
public record LostTransaction(
    String id,
    HlcTimestamp committedAt,
    SortedMap<String, Integer> rows,
    Optional<Settlement> settled,
    Optional<String> incomplete) {

  /**
   * A row that it wrote. A deletion and an erased row have no document.
   *
   * @param base the row before the lost write; empty if history no longer has it
   * @param present the row now, which a replay would replace; empty if it can't be read
   */
  public record Row(
      String table,
      Document key,
      Optional<Document> document,
      Optional<Content> base,
      Optional<Content> present) {
    /** A row whose base and present content are not known. */
    public Row(String table, Document key, Optional<Document> document) {
      this(table, key, document, Optional.empty(), Optional.empty());
    }
  }

  /** What a row is at some moment. The document is empty if there is no row. */
  public record Content(Optional<Document> document) {}

  /** Transactions without their rows, or one transaction with rows. */
  public record Page(List<LostTransaction> transactions, List<Row> rows) {}

  /**
   * The result of replays or drops.
   *
   * @param skipped the reasons, by the ids of the transactions that were refused
   * @param next the id after which to go on; empty at the end
   */
  public record Settled(int count, SortedMap<String, String> skipped, String next) {}
}

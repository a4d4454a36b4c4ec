package dev.isochrone.zone.conflicts;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.placement.Layout;
import java.util.Optional;

/**
 * The continuation token of a conflict listing, valid on every node of the region. A listing goes
 * through the partitions in the order of their ids. This class also encodes the ids of conflicts
 * for clients.
 *
 * @param partition the partition that is listed next
 * @param after the last record returned; empty at the start of the partition
 * @param merges how many partitions had merged, or were merging, when the listing began. A later
 *     merge can move records into a partition that was already listed, so it invalidates the token
 */
record ConflictPageToken(int partition, Optional<ConflictId> after, int merges) {
  private static final int FORMAT = 1;

  /**
   * Decodes a token; an empty one starts a new listing. Refused with {@code INVALID_REQUEST} if the
   * token belongs to another table, or if partitions have merged since the listing began.
   */
  static ConflictPageToken decode(Bytes token, int table, Layout layout) throws RefusedException {
    if (token.isEmpty()) {
      return new ConflictPageToken(0, Optional.empty(), merges(layout));
    }
    try {
      ByteReader in = new ByteReader(token);
      in.checkFormat(FORMAT, "page token");
      int tableId = in.nonNegativeInt("table id");
      int merges = in.u16();
      int partition = in.u16();
      if (merges != merges(layout)) {
        throw invalid("page_token: partitions have merged since the listing began; begin it again");
      }
      Bytes last = in.rest();
      Optional<ConflictId> after =
          last.isEmpty() ? Optional.empty() : Optional.of(ConflictId.decode(last));
      if (tableId == table
          && layout.contains(partition)
          && after.stream().allMatch(id -> id.key().tableId() == table)) {
        return new ConflictPageToken(partition, after, merges);
      }
    } catch (FormatException e) {
      throw invalid("page_token: " + e.getMessage());
    }
    throw invalid("page_token: belongs to another table");
  }

  ConflictPageToken continueAfter(ConflictId last) {
    return new ConflictPageToken(partition, Optional.of(last), merges);
  }

  /**
   * The token for the start of the next partition; empty after the last partition. Skips a
   * partition that is merging, because it has already given up its slots.
   */
  Optional<ConflictPageToken> nextPartition(Layout layout) {
    return layout.partitions().stream()
        .filter(next -> next.id() > partition && !next.isMerging())
        .findFirst()
        .map(next -> new ConflictPageToken(next.id(), Optional.empty(), merges));
  }

  private static int merges(Layout layout) {
    return (int)
        layout.entries().stream().filter(entry -> entry.isMerging() || entry.isMerged()).count();
  }

  /**
   * Encodes the token.
   *
   * @param table the id of the listed table
   */
  Bytes encode(int table) {
    return new ByteWriter(64)
        .u8(FORMAT)
        .u32(table)
        .u16(merges)
        .u16(partition)
        .raw(after.map(ConflictId::encode).orElse(Bytes.EMPTY))
        .toBytes();
  }

  /** Encodes the id of a conflict. */
  static Bytes encode(ConflictId id) {
    return new ByteWriter(64).u8(FORMAT).raw(id.encode()).toBytes();
  }

  /**
   * Decodes the id of a conflict; refused with {@code INVALID_REQUEST} if it is invalid or belongs
   * to another table.
   */
  static ConflictId decodeId(Bytes bytes, int table) throws RefusedException {
    try {
      ByteReader in = new ByteReader(bytes);
      in.checkFormat(FORMAT, "id");
      ConflictId id = ConflictId.decode(in.rest());
      if (id.key().tableId() == table) {
        return id;
      }
    } catch (FormatException e) {
      throw invalid("id: " + e.getMessage());
    }
    throw invalid("id: belongs to a conflict of another table");
  }

  /** The partition that holds the row of a conflict. */
  static int partitionOf(ConflictId id, Layout layout) throws RefusedException {
    return layout
        .owner(
            id.key().slot().orElseThrow(() -> invalid("id: belongs to a range-partitioned table")))
        .id();
  }

  private static RefusedException invalid(String message) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, message).asException();
  }
}

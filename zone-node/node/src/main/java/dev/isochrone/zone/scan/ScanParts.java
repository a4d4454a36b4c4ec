package dev.isochrone.zone.scan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import java.util.List;
import java.util.Optional;

/**
 * A scan in the order of the primary key, divided into one part for each partition of this region.
 * Rows are spread over the partitions by hash, so one node reads the pages of all parts, and merges
 * them in order.
 *
 * @param whole the undivided request, with its read level, and with its moment if it reads the past
 */
public record ScanParts(ScanRequest whole, int tableId, List<ScanRequest.Part> parts) {
  public static final Refusal NEEDS_UPGRADE =
      Refusal.of(
          RefusalCode.NOT_SUPPORTED,
          "a scan in the order of keys needs format level 4, which a cluster without controllers never has. With controllers, upgrade all servers, then run 'isochrone upgrade finalize'");

  static ScanParts of(LocatedScan scan, Layout layout) {
    int tableId = scan.table().id();
    return new ScanParts(
        scan.request().withLevel(scan.level()),
        tableId,
        layout.entries().stream()
            .filter(entry -> !entry.slots().isEmpty())
            .map(entry -> part(entry, tableId))
            .toList());
  }

  /**
   * Whether the layout has the part's partition with the same slots. False after a split or merge
   * that only one of two nodes knows, or that came during the scan.
   */
  static boolean exists(ScanRequest.Part part, Layout layout, int tableId) {
    return layout.entries().stream()
        .anyMatch(entry -> entry.id() == part.partition() && part(entry, tableId).equals(part));
  }

  private static ScanRequest.Part part(PartitionEntry entry, int tableId) {
    return new ScanRequest.Part(
        entry.id(),
        entry.slots().stream()
            .map(slots ->
                StoredKeyRange.ofSlots(tableId, new Slot(slots.first()), new Slot(slots.last())))
            .toList());
  }

  public ScanDirection direction() {
    return whole.direction().orElseThrow();
  }

  /**
   * The request for the rows of a part after an encoded key, or else from where the scan begins.
   */
  public ScanRequest request(ScanRequest.Part part, Optional<Bytes> after, int rowsMax) {
    return whole
        .withOrder(Optional.of(new ScanRequest.Order(direction(), Optional.of(part))))
        .withRest(new ScanRequest.Limits(rowsMax, 0), after.map(this::token).or(whole::resume));
  }

  /** The token with which the scan resumes after this encoded key. */
  public ResumeToken token(Bytes after) {
    return new ResumeToken(
        tableId, whole.range(), new ResumeToken.AfterKey(direction(), after), whole.moment());
  }
}

package dev.isochrone.zone.transaction;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.scan.TableHomes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Where the scan of a transaction continues. It visits the table's homes by their origins, and in
 * each the slots in their order. Pure.
 *
 * @param homes see {@link Routes#homes}
 * @param from the least key that is not read yet; empty at the beginning of the slot
 */
record ScanPosition(long homes, Origin region, Slot slot, Bytes from) {
  private static final int FORMAT = 1;

  /** The regions that are homes of rows in the range, in the order of the scan. */
  static List<RegionEntry> regions(Routes routes, TableSpec table, RangeLocation range) {
    return range
        .partitionKey()
        .map(key -> List.of(key.home()))
        .orElseGet(() -> TableHomes.of(routes.directory(), table))
        .stream()
        .map(home -> routes.region(home.region()))
        .sorted(Comparator.comparing(RegionEntry::origin))
        .toList();
  }

  static ScanPosition start(Routes routes, RegionEntry region, RangeLocation range) {
    return new ScanPosition(
        routes.homes(),
        region.origin(),
        range.partitionKey().map(RangeLocation.PartitionKey::slot).orElse(Slot.FIRST),
        Bytes.EMPTY);
  }

  /** The rest of the range in the partition at this position. */
  ScanSegment segment(RegionEntry entry, RangeLocation range) {
    return ScanSegment.at(entry.layout(), range.keys().atOrAbove(from), slot);
  }

  /** The position after a row. */
  ScanPosition after(StoredKey key, RangeLocation range) {
    return new ScanPosition(
        homes, region, key.slot().orElseThrow(), range.keys().after(key).from());
  }

  /** The position after a segment; empty at the end of the scan. */
  Optional<ScanPosition> after(
      ScanSegment segment, List<RegionEntry> regions, RangeLocation range) {
    if (range.partitionKey().isPresent()) {
      return Optional.empty();
    }
    return segment
        .next()
        .map(next -> new ScanPosition(homes, region, next, Bytes.EMPTY))
        .or(
            () ->
                regions.stream()
                    .map(RegionEntry::origin)
                    .filter(next -> next.compareTo(region) > 0)
                    .findFirst()
                    .map(next -> new ScanPosition(homes, next, Slot.FIRST, Bytes.EMPTY)));
  }

  Bytes encode() {
    return new ByteWriter()
        .u8(FORMAT)
        .u64(homes)
        .origin(region)
        .u16(slot.number())
        .raw(from)
        .toBytes();
  }

  static ScanPosition decode(Bytes token) throws RefusedException {
    try {
      ByteReader in = new ByteReader(token);
      in.checkFormat(FORMAT, "resume token");
      return new ScanPosition(in.u64(), in.origin(), new Slot(in.u16()), in.rest());
    } catch (FormatException | IllegalArgumentException e) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST, "the resume token is not from a scan of a transaction")
          .asException();
    }
  }
}

package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.scan.ScanSegment;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The position of a transaction's paged scan, decoded from its resume token. The scan visits the
 * homes of the range in the order of their origins, and within each home the slots in ascending
 * order. It reads one <b>segment</b> at a time: a contiguous part of the range that lies in one
 * partition. Pure.
 *
 * @param location the stored keys of the range, and its partition key if it has only one
 * @param version the version of the homes. A token has it too, and is refused if rows of the table
 *     have moved since
 * @param homes all homes that the scan visits, in this order
 * @param home the home that the scan reads now
 * @param slot the slot at which the scan continues
 * @param segment the rest of the range in the partition of that slot
 */
record ScanCursor(
    RangeLocation location,
    HomesVersion version,
    List<RegionEntry> homes,
    RegionEntry home,
    Slot slot,
    ScanSegment segment) {
  private static final int FORMAT = 1;

  /** The cursor of a resume token. An empty token gives the cursor at the beginning of the scan. */
  static ScanCursor of(Routes routes, TableSpec table, ScanRange range, Bytes resume, Region reader)
      throws RefusedException {
    RangeLocation location = RangePlacement.place(routes.directory(), table, range).orThrow();
    List<RegionEntry> homes = routes.homes(table, range, location, reader);
    if (homes.isEmpty()) {
      throw Refusal.of(
              RefusalCode.NOT_RESIDENT,
              "the residency domain of " + reader + " has no home of " + table.visibleName())
          .asException();
    }
    Slot first = location.partitionKey().map(RangeLocation.PartitionKey::slot).orElse(Slot.FIRST);
    ByteReader in =
        new ByteReader(
            resume.isEmpty() ? token(routes.homes(), homes.get(0), first, Bytes.EMPTY) : resume);
    try {
      in.checkFormat(FORMAT, "resume token");
      if (routes.hasMoved(table, HomesVersion.read(in))) {
        throw Refusals.RANGE_MOVED.asException();
      }
      Origin origin = in.origin();
      RegionEntry home =
          homes.stream()
              .filter(each -> each.origin().equals(origin))
              .findAny()
              .orElseThrow(() -> FormatException.malformed("no home of the range"));
      Slot slot = new Slot(in.u16());
      ScanSegment segment =
          ScanSegment.at(home.layout(), location.keys().atOrAbove(in.rest()), slot);
      return new ScanCursor(location, routes.homes(), homes, home, slot, segment);
    } catch (FormatException | IllegalArgumentException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "the resume token is not from this scan")
          .asException();
    }
  }

  OriginPartition partition() {
    return new OriginPartition(home.origin(), segment.partition());
  }

  Call.Range range() {
    return new Call.Range(segment.keys(), version);
  }

  /** The partitions that the whole scan reads. */
  Set<OriginPartition> allPartitions() {
    Set<OriginPartition> all = new TreeSet<>(Set.of(partition()));
    if (location.partitionKey().isEmpty()) {
      for (RegionEntry region : homes) {
        region
            .layout()
            .partitions()
            .forEach(each -> all.add(new OriginPartition(region.origin(), each.id())));
      }
    }
    return all;
  }

  /** The token that continues after a row. */
  Bytes afterRow(StoredKey key) {
    return token(version, home, key.slot().orElseThrow(), location.keys().after(key).from());
  }

  /** The token of the next segment; empty at the end of the scan. */
  Bytes afterSegment() {
    if (location.partitionKey().isEmpty() && segment.next().isPresent()) {
      return token(version, home, segment.next().get(), Bytes.EMPTY);
    }
    int next = homes.indexOf(home) + 1;
    return next < homes.size()
        ? token(version, homes.get(next), Slot.FIRST, Bytes.EMPTY)
        : Bytes.EMPTY;
  }

  /**
   * Encodes a position of the scan.
   *
   * @param from the lowest stored key that is still to be read; empty to begin at the start of the
   *     slot
   */
  private static Bytes token(HomesVersion version, RegionEntry home, Slot slot, Bytes from) {
    return version
        .write(new ByteWriter().u8(FORMAT))
        .origin(home.origin())
        .u16(slot.number())
        .raw(from)
        .toBytes();
  }
}

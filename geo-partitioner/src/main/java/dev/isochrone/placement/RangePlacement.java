package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * Determines the home, slot and stored-key range of a scan range. The counterpart of {@link
 * Placement} for ranges. All methods are pure functions.
 */
public final class RangePlacement {
  private RangePlacement() {}

  /**
   * Determines the location of the rows in a range. Refuses with {@code INVALID_KEY}, {@code
   * TOO_LARGE}, {@code NO_HOME} or {@code NOT_SUPPORTED}.
   *
   * @param table a table of this directory
   * @param writeRegion the region that accepts the writes of multi-master rows: {@link
   *     Directory#servingRegion}
   */
  public static Outcome<RangeLocation> place(
      Directory directory, TableSpec table, ScanRange range, Region writeRegion) {
    return place(directory, table, range, Optional.of(writeRegion));
  }

  /**
   * Determines the location of a range in a table with home regions. Refuses a range within one
   * partition key of a multi-master table with {@code NO_SINGLE_HOME}.
   */
  public static Outcome<RangeLocation> place(
      Directory directory, TableSpec table, ScanRange range) {
    return place(directory, table, range, Optional.empty());
  }

  private static Outcome<RangeLocation> place(
      Directory directory, TableSpec table, ScanRange range, Optional<Region> writeRegion) {
    RangeLocation.Tuples tuples =
        new RangeLocation.Tuples(tuple(range.prefix()), tuple(range.from()), tuple(range.to()));
    Optional<Refusal> refusal =
        Placement.checkSupported(table)
            .or(() -> checkBound(table, range.prefix(), tuples.prefix()))
            .or(() -> checkBound(table, range.from(), tuples.from()))
            .or(() -> checkBound(table, range.to(), tuples.to()));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    boolean isInPartitionKey =
        range.prefix().filter(key -> key.parts().size() >= table.partitionKeyColumns()).isPresent();
    return isInPartitionKey
        ? placeInPartitionKey(directory, table, range.prefix().orElseThrow(), tuples, writeRegion)
        : Outcome.done(
            new RangeLocation(
                StoredKeyRange.ofTable(table.id()), Optional.of(tuples), Optional.empty()));
  }

  private static Outcome<RangeLocation> placeInPartitionKey(
      Directory directory,
      TableSpec table,
      Key prefix,
      RangeLocation.Tuples tuples,
      Optional<Region> writeRegion) {
    int columns = table.partitionKeyColumns();
    Slot slot =
        Slot.of(
            prefix.parts().size() == columns
                ? tuples.prefix()
                : KeyTuple.encode(prefix.prefix(columns)));
    StoredKeyRange all = StoredKeyRange.ofPrefix(table.id(), slot, tuples.prefix());
    StoredKeyRange above = all.atOrAbove(StoredKey.row(table.id(), slot, tuples.from()).bytes());
    StoredKeyRange between =
        tuples.to().isEmpty()
            ? above
            : above.below(StoredKey.row(table.id(), slot, tuples.to()).bytes());
    return HomeResolver.resolve(directory, table, prefix, writeRegion)
        .map(home ->
            new RangeLocation(
                between,
                Optional.empty(),
                Optional.of(new RangeLocation.PartitionKey(home, slot))));
  }

  private static Bytes tuple(Optional<Key> key) {
    return key.map(KeyTuple::encode).orElse(Bytes.EMPTY);
  }

  private static Optional<Refusal> checkBound(TableSpec table, Optional<Key> bound, Bytes tuple) {
    List<KeyPart> parts = bound.map(Key::parts).orElse(List.of());
    if (parts.size() > table.key().size()) {
      return refusal(RefusalCode.INVALID_KEY, KeyText.miscount(table, parts.size()));
    }
    Optional<Refusal> mistyped = Placement.checkTypes(table, parts);
    if (mistyped.isPresent()) {
      return mistyped;
    }
    return tuple.length() > KeyTuple.BYTES_MAX
        ? refusal(RefusalCode.TOO_LARGE, "a bound has more than " + KeyTuple.BYTES_MAX + " bytes")
        : Optional.empty();
  }

  private static Optional<Refusal> refusal(RefusalCode code, String message) {
    return Optional.of(Refusal.of(code, message));
  }
}

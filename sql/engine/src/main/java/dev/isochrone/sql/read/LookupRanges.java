package dev.isochrone.sql.read;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.schema.CopyIndex;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexTokens;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.IndexFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a lookup to disjoint ranges of a table's keys, or of an index's entries.
 *
 * <p>A {@link Lookup} asks an index for rows. With an index on {@code (a, b)}, {@code a IN (1, 2)
 * AND b > 5} has the <b>prefixes</b> {@code [1]} and {@code [2]}, and a lower <b>bound</b>. Each
 * prefix gives its own ranges. In a table with a locality, keys begin with their home, so each
 * range is repeated for each home. A range includes its start, and excludes its end.
 */
public final class LookupRanges {
  private LookupRanges() {}

  /**
   * Ranges with at least the rows of a lookup. Keys have a limited length. A prefix that is too
   * long matches no key, so its range is dropped. A bound of the table's key that is too long is
   * left out, which only widens its range.
   */
  public static List<ScanRange> of(Lookup lookup) {
    Index index = lookup.index();
    List<ScanRange> ranges =
        lookup.prefixes().stream()
            .flatMap(prefix ->
                index.isKey()
                    ? ofKey(lookup, prefix).stream()
                    : index
                        .entries()
                        .ranges(Arrays.asList(Lookup.values(prefix)), lookup.from(), lookup.to())
                        .stream())
            .flatMap(range -> inHomes(lookup, range))
            .map(range -> index.isKey() ? storable(range) : range)
            .filter(range -> range.prefix().stream().allMatch(KeyValues::fits))
            .distinct()
            .toList();
    // Only a range of entries can still have a bound that is too long for a key. Leaving that bound
    // out could make ranges overlap, because the ranges for different prefixes of the lookup may
    // differ only in their bounds. So the whole index is read instead.
    return ranges.stream().allMatch(range -> storable(range).equals(range))
        ? ranges
        : List.of(ScanRange.ALL);
  }

  private static Stream<ScanRange> inHomes(Lookup lookup, ScanRange range) {
    List<String> homes = lookup.homes().isEmpty() ? lookup.index().table().homes() : lookup.homes();
    return homes.isEmpty()
        ? Stream.of(range)
        : homes.stream().map(home -> HomeKeys.under(home, range));
  }

  /** Selects at least the rows of a lookup in the index of a multi-master table. */
  static IndexFilter filter(Lookup lookup) {
    return new CopyIndex(lookup.index())
        .filter(
            Lists.transform(lookup.prefixes(), prefix -> Arrays.asList(Lookup.values(prefix))),
            lookup.from(),
            lookup.to());
  }

  /** Tests whether a row of the table is in the ranges of a lookup. */
  public static Predicate<@Nullable Object[]> matcher(Lookup lookup) {
    if (lookup.index().isInverted()) {
      return row -> lookup.tokens().matches(IndexTokens.of(lookup.index(), row, () -> {}));
    } else if (lookup.index().isPerCopy()) {
      CopyIndex index = new CopyIndex(lookup.index());
      RangeSet<Bytes> positions = filter(lookup).positions();
      return row -> index.position(row).filter(positions::contains).isPresent();
    }
    RangeSet<Bytes> keys = TreeRangeSet.create();
    for (ScanRange range : of(lookup)) {
      Bytes prefix = range.prefix().map(KeyTuple::encode).orElse(Bytes.EMPTY);
      keys.add(
          Range.closedOpen(
              range.from().map(KeyTuple::encode).orElse(prefix),
              range.to().map(KeyTuple::encode).orElseGet(() -> append(prefix, 0xFF))));
    }
    Index index = lookup.index();
    return row ->
        index.isKey()
            ? keys.contains(KeyTuple.encode(RowCodec.keyOf(row)))
            : index
                .entry(row)
                .filter(entry -> keys.contains(KeyTuple.encode(entry.key())))
                .isPresent();
  }

  /**
   * The range of the table's keys for one prefix and the lookup's bounds; empty if no key is in it.
   *
   * <p>A range includes its start and excludes its end. So an exclusive lower bound and an
   * inclusive upper bound become the edge after their rows: for integers, {@code b > 5} starts at
   * 6, and {@code b <= 9} ends at 10. An upper bound without an edge lies after all keys of the
   * prefix, and so limits nothing.
   */
  private static Optional<ScanRange> ofKey(Lookup lookup, List<Object> prefix) {
    Optional<Bound> lower = lookup.from().filter(bound -> !bound.values().isEmpty());
    Optional<Key> from =
        lower.flatMap(bound -> edge(lookup.index(), prefix, bound, !bound.isInclusive()));
    Optional<Key> to =
        lookup
            .to()
            .filter(bound -> !bound.values().isEmpty())
            .flatMap(bound -> edge(lookup.index(), prefix, bound, bound.isInclusive()));
    // A lower bound without an edge lies after all keys of the prefix, so no key is in the range.
    boolean isEmpty =
        from.isEmpty()
            ? lower.isPresent()
            : (to.isPresent()
                && KeyTuple.encode(from.get()).compareTo(KeyTuple.encode(to.get())) >= 0);
    Optional<Key> first =
        prefix.isEmpty() ? Optional.empty() : Optional.of(TableReader.key(lookup.index(), prefix));
    return isEmpty ? Optional.empty() : Optional.of(new ScanRange(first, from, to));
  }

  /**
   * The key before or after all rows that have the prefix and a bound's values. Empty if no key
   * with that prefix comes after them.
   */
  private static Optional<Key> edge(
      Index index, List<Object> prefix, Bound bound, boolean isAfter) {
    Key key =
        TableReader.key(index, Stream.concat(prefix.stream(), bound.values().stream()).toList());
    if (!isAfter) {
      return Optional.of(key);
    }
    List<KeyPart> parts = new ArrayList<>(key.parts());
    // Increments the last component. If that has its greatest value already, it is dropped, and the
    // one before it is incremented, as in a carry. The prefix must not change.
    while (parts.size() > prefix.size()) {
      KeyPart next = successor(parts.remove(parts.size() - 1));
      if (next != null) {
        parts.add(next);
        return Optional.of(new Key(parts));
      }
    }
    return Optional.empty();
  }

  /** The next greater component; null after the greatest. */
  private static @Nullable KeyPart successor(KeyPart part) {
    return switch (part) {
      case KeyPart.Int64 number ->
          number.value() == Long.MAX_VALUE ? null : new KeyPart.Int64(number.value() + 1);
      case KeyPart.Timestamp at ->
          at.micros() == Long.MAX_VALUE ? null : new KeyPart.Timestamp(at.micros() + 1);
      case KeyPart.Date date ->
          date.epochDay() == Integer.MAX_VALUE ? null : new KeyPart.Date(date.epochDay() + 1);
      case KeyPart.Text text -> new KeyPart.Text(text.value() + '\0');
      case KeyPart.Binary binary -> new KeyPart.Binary(append(binary.value(), 0));
      case KeyPart.Uuid uuid -> {
        long low = uuid.value().getLeastSignificantBits() + 1;
        long high = uuid.value().getMostSignificantBits() + (low == 0 ? 1 : 0);
        yield (low == 0 && high == 0) ? null : new KeyPart.Uuid(new UUID(high, low));
      }
      default -> ((KeyPart.Bool) part).value() ? null : new KeyPart.Bool(true);
    };
  }

  private static Bytes append(Bytes bytes, int last) {
    return new ByteWriter().raw(bytes).u8(last).toBytes();
  }

  /** Leaves out bounds that are longer than any key. */
  private static ScanRange storable(ScanRange range) {
    return new ScanRange(
        range.prefix(), range.from().filter(KeyValues::fits), range.to().filter(KeyValues::fits));
  }
}

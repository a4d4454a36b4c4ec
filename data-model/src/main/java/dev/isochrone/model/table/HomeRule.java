package dev.isochrone.model.table;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyPart;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Determines the home region of a table's rows from their keys. The module geo-partitioner
 * evaluates the rules.
 *
 * <p>A rule contains everything it depends on, including weights and coordinates. A home therefore
 * changes only with the version of the rule, never because a region was added or moved.
 */
public sealed interface HomeRule {
  /** The default column of {@link ByRegionColumn}. */
  String REGION_COLUMN = "region";

  /**
   * The key columns that the rule reads, with their required types. All belong to the partition
   * key.
   */
  default List<KeyColumn> columns() {
    return List.of();
  }

  /** The regions that the rule names, ascending; empty if any region can be the home. */
  SortedSet<Region> homes();

  /**
   * A key component contains the name of the home region.
   *
   * @param column a string column of the partition key
   */
  record ByRegionColumn(String column) implements HomeRule {
    public ByRegionColumn {
      ColumnName.check(column);
    }

    @Override
    public List<KeyColumn> columns() {
      return List.of(new KeyColumn(column, KeyType.STRING));
    }

    @Override
    public SortedSet<Region> homes() {
      return Collections.emptySortedSet();
    }
  }

  /**
   * A map from the values of a key component, such as ISO country codes, to home regions. Values
   * that are not in the map have no home.
   *
   * @param column a string column of the partition key
   */
  record ByValue(String column, SortedMap<String, Region> regions) implements HomeRule {
    public ByValue {
      SortedMap<String, Region> ascending = new TreeMap<>();
      // Not the copy constructor, which would keep the other map's order and might treat "fr" like
      // "FR".
      ascending.putAll(regions);
      regions = Collections.unmodifiableSortedMap(ascending);
      if (regions.isEmpty()) {
        throw new IllegalArgumentException(
            "the home rule for column " + column + " maps no values");
      }
    }

    @Override
    public List<KeyColumn> columns() {
      return List.of(new KeyColumn(column, KeyType.STRING));
    }

    @Override
    public SortedSet<Region> homes() {
      return ascending(regions.values());
    }
  }

  /** All rows have the same home region. */
  record Pinned(Region region) implements HomeRule {
    @Override
    public SortedSet<Region> homes() {
      return ascending(List.of(region));
    }
  }

  /**
   * The home is the region nearest to the coordinates in the key, along a great circle. Both
   * columns contain whole microdegrees: with text or floating-point numbers, one location would
   * have several keys.
   *
   * @param latitude an int64 column of the partition key
   * @param longitude another int64 column of the partition key
   * @param regions the possible home regions, with their coordinates at the time the rule was
   *     defined
   */
  record ByLocation(String latitude, String longitude, SortedMap<Region, Coordinates> regions)
      implements HomeRule {
    public ByLocation {
      regions = Collections.unmodifiableSortedMap(new TreeMap<>(regions));
      if (latitude.equals(longitude)) {
        throw new IllegalArgumentException(
            "latitude and longitude use the same column " + latitude);
      }
      if (regions.isEmpty()) {
        throw new IllegalArgumentException(
            "a home rule by location needs regions with coordinates");
      }
    }

    @Override
    public List<KeyColumn> columns() {
      return List.of(
          new KeyColumn(latitude, KeyType.INT64), new KeyColumn(longitude, KeyType.INT64));
    }

    @Override
    public SortedSet<Region> homes() {
      return ascending(regions.keySet());
    }
  }

  /**
   * Maps ranges of a key component to home regions. Values between two ranges have no home.
   *
   * @param column a column of the partition key, of the same type as the bounds
   * @param spans ascending and not overlapping
   */
  record ByRange(String column, List<Span> spans) implements HomeRule {
    /**
     * The values from {@code from} (inclusive) to {@code to} (exclusive). A missing bound means no
     * limit.
     */
    public record Span(Optional<KeyPart> from, Optional<KeyPart> to, Region region) {
      public Span {
        if (from.isPresent()
            && to.isPresent()
            && (from.get().type() != to.get().type() || !from.get().sortsBefore(to.get()))) {
          throw new IllegalArgumentException(
              "a span of " + region + " has an upper bound that is not above its lower bound");
        }
      }

      /** Whether the value lies within the bounds. */
      public boolean contains(KeyPart value) {
        return from.filter(value::sortsBefore).isEmpty()
            && to.filter(bound -> !value.sortsBefore(bound)).isEmpty();
      }

      private boolean endsBefore(Span next) {
        return to.isPresent() && next.from.isPresent() && !next.from.get().sortsBefore(to.get());
      }

      private Optional<KeyType> type() {
        return from.or(() -> to).map(KeyPart::type);
      }
    }

    public ByRange {
      ColumnName.check(column);
      spans = List.copyOf(spans);
      if (spans.stream().flatMap(span -> span.type().stream()).distinct().count() != 1) {
        throw new IllegalArgumentException(
            "the spans of column " + column + " need bounds of a single type");
      }
      for (int i = 1; i < spans.size(); i++) {
        if (!spans.get(i - 1).endsBefore(spans.get(i))) {
          throw new IllegalArgumentException(
              "span " + i + " of column " + column + " begins before the previous span ends");
        }
      }
    }

    /** The type of the bounds, which is the type of the column. */
    public KeyType type() {
      return spans.stream().flatMap(span -> span.type().stream()).findFirst().orElseThrow();
    }

    @Override
    public List<KeyColumn> columns() {
      return List.of(new KeyColumn(column, type()));
    }

    @Override
    public SortedSet<Region> homes() {
      return ascending(spans.stream().map(Span::region).toList());
    }
  }

  /**
   * The home is chosen by the hash of the partition key, in proportion to the weights of the
   * regions.
   *
   * @param weights 1 to {@link #WEIGHT_MAX}
   */
  record ByHash(SortedMap<Region, Integer> weights) implements HomeRule {
    public static final int WEIGHT_MAX = 1_000;

    public ByHash {
      weights = Collections.unmodifiableSortedMap(new TreeMap<>(weights));
      if (weights.isEmpty()) {
        throw new IllegalArgumentException("a home rule by hash needs regions with weights");
      }
      weights.forEach((region, weight) -> {
        if (weight < 1 || weight > WEIGHT_MAX) {
          throw new IllegalArgumentException(
              "region " + region + " has weight " + weight + ", not 1 to " + WEIGHT_MAX);
        }
      });
    }

    @Override
    public SortedSet<Region> homes() {
      return ascending(weights.keySet());
    }
  }

  /** Rows have no home region. For multi-master tables, which every region writes. */
  enum Everywhere implements HomeRule {
    EVERYWHERE;

    @Override
    public SortedSet<Region> homes() {
      return Collections.emptySortedSet();
    }
  }

  private static SortedSet<Region> ascending(Collection<Region> regions) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(regions));
  }
}

package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.geography.Continent;
import dev.isochrone.model.geography.Countries;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The home rule of a table in a cluster file. Exactly one component is present.
 *
 * @param pinned one region for all rows
 * @param byRegionColumn key column that contains the region's name
 * @param byHash regions with their weights
 */
public record HomePart(
    @Nullable String pinned,
    @Nullable String byRegionColumn,
    @Nullable ByValue byValue,
    @Nullable SortedMap<String, Integer> byHash,
    @Nullable ByLocation byLocation,
    @Nullable ByRange byRange) {

  public HomePart {
    long count =
        Stream.of(pinned, byRegionColumn, byValue, byHash, byLocation, byRange)
            .filter(Objects::nonNull)
            .count();
    if (count != 1) {
      throw new IllegalArgumentException(
          "'home' must have exactly one of 'pinned', 'by-region-column', 'by-value', 'by-hash',"
              + " 'by-location' and 'by-range', not "
              + count);
    }
    byHash = byHash == null ? null : copy(byHash);
  }

  /**
   * Maps the values of a key column to regions.
   *
   * @param regions region by value
   * @param continents region by continent, for all its countries that {@code regions} does not
   *     contain. This release defines which country belongs to which continent
   */
  public record ByValue(
      String column,
      @Nullable SortedMap<String, String> regions,
      @Nullable SortedMap<String, String> continents) {
    public ByValue {
      required(column, "column");
      if (regions == null && continents == null) {
        throw new IllegalArgumentException("'by-value' needs 'regions' or 'continents', or both");
      }
      regions = regions == null ? null : copy(regions);
      continents = continents == null ? null : copy(continents);
      if (continents != null) {
        continents.keySet().forEach(ByValue::continent);
      }
    }

    private static Continent continent(String name) {
      return YamlFile.parseEnum(Continent.class, name);
    }

    private HomeRule rule() {
      SortedMap<String, Region> homes = new TreeMap<>();
      if (continents != null) {
        Map<Continent, Region> regionsByContinent = new TreeMap<>();
        continents.forEach(
            (name, region) -> regionsByContinent.put(continent(name), new Region(region)));
        homes.putAll(Countries.load().homes(regionsByContinent));
      }
      if (regions != null) {
        regions.forEach((value, region) -> homes.put(value, new Region(region)));
      }
      return new HomeRule.ByValue(column, homes);
    }
  }

  /**
   * Selects the region nearest to a location in the key.
   *
   * @param latitude key column with the latitude in microdegrees
   * @param longitude key column with the longitude in microdegrees
   * @param regions locations of the regions; absent: all regions of the file that have coordinates
   */
  public record ByLocation(
      String latitude, String longitude, @Nullable SortedMap<String, CoordinatesPart> regions) {
    public ByLocation {
      required(latitude, "latitude");
      required(longitude, "longitude");
      regions = regions == null ? null : copy(regions);
    }

    private HomeRule rule(SortedMap<Region, Coordinates> defaults) {
      SortedMap<Region, Coordinates> places = new TreeMap<>();
      if (regions == null) {
        places.putAll(defaults);
      } else {
        regions.forEach((region, coordinatesPart) ->
            places.put(new Region(region), coordinatesPart.toCoordinates()));
      }
      if (places.isEmpty()) {
        throw new IllegalArgumentException(
            "'by-location' needs 'regions', or regions of this file with 'coordinates'");
      }
      return new HomeRule.ByLocation(latitude, longitude, places);
    }
  }

  /** Selects the region by the range that contains a key column's value. Ranges are ascending. */
  public record ByRange(String column, List<Span> spans) {
    public ByRange {
      required(column, "column");
      spans = List.copyOf(required(spans, "spans"));
    }

    /**
     * A range of values.
     *
     * @param from inclusive, in key syntax; absent: no lower bound
     * @param to exclusive, in key syntax; absent: no upper bound
     */
    public record Span(@Nullable String from, @Nullable String to, String region) {
      public Span {
        required(region, "region");
      }
    }

    private HomeRule rule(List<KeyColumn> key) {
      KeyColumn keyColumn =
          key.stream()
              .filter(candidate -> candidate.name().equals(column))
              .findAny()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "'by-range' has no key column "
                          + column
                          + "; the columns are "
                          + key.stream().map(KeyColumn::name).toList()));
      List<HomeRule.ByRange.Span> ranges = new ArrayList<>();
      for (Span span : spans) {
        ranges.add(
            new HomeRule.ByRange.Span(
                bound(keyColumn, span.from()),
                bound(keyColumn, span.to()),
                new Region(span.region())));
      }
      return new HomeRule.ByRange(column, ranges);
    }

    private static Optional<KeyPart> bound(KeyColumn column, @Nullable String text) {
      return text == null
          ? Optional.empty()
          : Optional.of(
              KeyText.parseComponent(column, text)
                  .<KeyPart>fold(
                      part -> part,
                      refusal -> {
                        throw new IllegalArgumentException(
                            "invalid bound '" + text + "': " + refusal.message());
                      }));
    }
  }

  /** Converts a rule for a file; null for multi-master tables, which have no home. */
  static @Nullable HomePart of(HomeRule rule) {
    return switch (rule) {
      case HomeRule.Pinned pinned ->
          new HomePart(pinned.region().name(), null, null, null, null, null);
      case HomeRule.ByRegionColumn byRegionColumn ->
          new HomePart(null, byRegionColumn.column(), null, null, null, null);
      case HomeRule.ByValue byValue -> {
        SortedMap<String, String> regions = new TreeMap<>();
        byValue.regions().forEach((value, region) -> regions.put(value, region.name()));
        yield new HomePart(
            null, null, new ByValue(byValue.column(), regions, null), null, null, null);
      }
      case HomeRule.ByHash byHash -> {
        SortedMap<String, Integer> weights = new TreeMap<>();
        byHash.weights().forEach((region, weight) -> weights.put(region.name(), weight));
        yield new HomePart(null, null, null, weights, null, null);
      }
      case HomeRule.ByLocation byLocation -> {
        SortedMap<String, CoordinatesPart> regions = new TreeMap<>();
        byLocation
            .regions()
            .forEach((region, coordinates) ->
                regions.put(region.name(), CoordinatesPart.of(coordinates)));
        ByLocation part = new ByLocation(byLocation.latitude(), byLocation.longitude(), regions);
        yield new HomePart(null, null, null, null, part, null);
      }
      case HomeRule.ByRange byRange -> {
        List<ByRange.Span> spans =
            byRange.spans().stream()
                .map(span ->
                    new ByRange.Span(text(span.from()), text(span.to()), "" + span.region()))
                .toList();
        yield new HomePart(null, null, null, null, null, new ByRange(byRange.column(), spans));
      }
      case HomeRule.Everywhere _ -> null;
      default -> throw new AssertionError(rule);
    };
  }

  /**
   * Converts this part to a home rule.
   *
   * @param key key columns of the table
   * @param places coordinates of the file's regions that may hold the table
   */
  HomeRule rule(List<KeyColumn> key, SortedMap<Region, Coordinates> places) {
    if (pinned != null) {
      return new HomeRule.Pinned(new Region(pinned));
    } else if (byRegionColumn != null) {
      return new HomeRule.ByRegionColumn(byRegionColumn);
    } else if (byValue != null) {
      return byValue.rule();
    } else if (byHash != null) {
      SortedMap<Region, Integer> weights = new TreeMap<>();
      byHash.forEach((region, weight) -> weights.put(new Region(region), weight));
      return new HomeRule.ByHash(weights);
    } else if (byLocation != null) {
      return byLocation.rule(places);
    }
    return required(byRange, "by-range").rule(key);
  }

  private static @Nullable String text(Optional<KeyPart> bound) {
    return bound.map(part -> KeyText.format(Key.of(part))).orElse(null);
  }

  private static <V> SortedMap<String, V> copy(SortedMap<String, V> map) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }
}

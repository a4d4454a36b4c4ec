package dev.isochrone.model.geography;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeRule;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The continent of each country, used to distribute rows with a country column over regions. A
 * country on two continents belongs to the one where more of its people live.
 *
 * @param continents by ISO 3166-1 alpha-2 code; XK is Kosovo, which has no official code
 */
public record Countries(SortedMap<String, Continent> continents) {
  private static final String RESOURCE = "countries.tsv";
  private static final String HEADER = "country\tcontinent";

  public Countries {
    SortedMap<String, Continent> ascending = new TreeMap<>();
    ascending.putAll(continents);
    continents = Collections.unmodifiableSortedMap(ascending);
  }

  /** Loads the mapping that is part of this release. Used once, when a cluster is set up. */
  public static Countries load() {
    try (InputStream in = Countries.class.getResourceAsStream(RESOURCE)) {
      if (in == null) {
        throw new IllegalStateException("this build does not contain " + RESOURCE);
      }
      return parse(
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).lines().toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The home regions of countries, for {@link HomeRule.ByValue}.
   *
   * @param regions the region for each continent; countries of other continents get no home
   */
  public SortedMap<String, Region> homes(Map<Continent, Region> regions) {
    SortedMap<String, Region> homes = new TreeMap<>();
    continents.forEach((country, continent) -> {
      Region region = regions.get(continent);
      if (region != null) {
        homes.put(country, region);
      }
    });
    return Collections.unmodifiableSortedMap(homes);
  }

  private static Countries parse(List<String> lines) {
    if (lines.isEmpty() || !lines.get(0).equals(HEADER)) {
      throw new IllegalStateException(RESOURCE + " has no header");
    }
    SortedMap<String, Continent> continents = new TreeMap<>();
    for (String line : lines.subList(1, lines.size())) {
      int tab = line.indexOf('\t');
      continents.put(line.substring(0, tab), Continent.coded(line.substring(tab + 1)));
    }
    return new Countries(continents);
  }
}

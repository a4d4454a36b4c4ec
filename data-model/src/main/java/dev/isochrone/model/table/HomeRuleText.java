package dev.isochrone.model.table;

import dev.isochrone.model.Region;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Describes home rules for people. */
public final class HomeRuleText {
  private HomeRuleText() {}

  /** Describes how the home region of rows is selected. */
  public static String of(HomeRule rule) {
    if (rule instanceof HomeRule.ByRegionColumn byRegionColumn) {
      return "by-region-column " + byRegionColumn.column();
    } else if (rule instanceof HomeRule.ByValue byValue) {
      return "by-value of " + byValue.column() + ", " + byValue.regions().size() + " mapped";
    } else if (rule instanceof HomeRule.Pinned pinned) {
      return "pinned to " + pinned.region();
    } else if (rule instanceof HomeRule.ByHash byHash) {
      return "by-hash, " + weights(byHash.weights());
    } else if (rule instanceof HomeRule.ByLocation byLocation) {
      return "by-location of " + byLocation.latitude() + ", " + byLocation.longitude();
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return "by-range of " + byRange.column() + ", " + byRange.spans().size() + " spans";
    } else if (rule instanceof HomeRule.Everywhere) {
      return "none: every region takes writes";
    }
    throw new AssertionError(rule);
  }

  private static String weights(SortedMap<Region, Integer> weights) {
    return weights.entrySet().stream()
        .map(weight -> weight.getKey() + " " + weight.getValue())
        .collect(Collectors.joining(", "));
  }
}

package dev.isochrone.wire.cluster;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.KeyWire;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts home rules and the coordinates of regions to and from protobuf. */
public final class HomeRuleWire {
  private HomeRuleWire() {}

  static dev.isochrone.api.v1.HomeRule toProto(HomeRule rule) {
    dev.isochrone.api.v1.HomeRule.Builder proto = dev.isochrone.api.v1.HomeRule.newBuilder();
    if (rule instanceof HomeRule.ByValue byValue) {
      proto.getByValueBuilder().setColumn(byValue.column());
      byValue
          .regions()
          .forEach((value, region) -> proto.getByValueBuilder().putRegion(value, region.name()));
    } else if (rule instanceof HomeRule.Pinned pinned) {
      proto.getPinnedBuilder().setRegion(pinned.region().name());
    } else if (rule instanceof HomeRule.ByRegionColumn byRegionColumn) {
      proto.getByRegionColumnBuilder().setColumn(byRegionColumn.column());
    } else if (rule instanceof HomeRule.ByLocation byLocation) {
      proto.setByLocation(byLocation(byLocation));
    } else if (rule instanceof HomeRule.ByRange byRange) {
      proto.setByRange(byRange(byRange));
    } else if (rule instanceof HomeRule.ByHash byHash) {
      byHash
          .weights()
          .forEach((region, weight) -> proto.getByHashBuilder().putWeight(region.name(), weight));
    } else if (rule instanceof HomeRule.Everywhere) {
      proto.setEverywhere(dev.isochrone.api.v1.HomeRule.Everywhere.getDefaultInstance());
    } else {
      throw new AssertionError(rule);
    }
    return proto.build();
  }

  static HomeRule read(dev.isochrone.api.v1.HomeRule rule, FieldPath path) throws RefusedException {
    return switch (rule.getRuleCase()) {
      case BY_VALUE -> byValue(rule.getByValue(), path.field("by_value"));
      case PINNED ->
          new HomeRule.Pinned(
              path.field("pinned").field("region").region(rule.getPinned().getRegion()));
      case BY_REGION_COLUMN ->
          path.field("by_region_column")
              .field("column")
              .construct(() -> new HomeRule.ByRegionColumn(rule.getByRegionColumn().getColumn()));
      case BY_LOCATION -> byLocation(rule.getByLocation(), path.field("by_location"));
      case BY_RANGE -> byRange(rule.getByRange(), path.field("by_range"));
      case BY_HASH -> byHash(rule.getByHash(), path.field("by_hash"));
      case EVERYWHERE -> HomeRule.Everywhere.EVERYWHERE;
      case RULE_NOT_SET ->
          throw path.refused(RefusalCode.NEWER_FORMAT, "a rule that this release does not know");
    };
  }

  public static dev.isochrone.api.v1.Coordinates toProto(Coordinates coordinates) {
    return dev.isochrone.api.v1.Coordinates.newBuilder()
        .setLatitudeMicrodegrees(coordinates.latitude())
        .setLongitudeMicrodegrees(coordinates.longitude())
        .build();
  }

  public static Coordinates read(dev.isochrone.api.v1.Coordinates coordinates, FieldPath path)
      throws RefusedException {
    return path.construct(() ->
        new Coordinates(
            coordinates.getLatitudeMicrodegrees(), coordinates.getLongitudeMicrodegrees()));
  }

  private static dev.isochrone.api.v1.HomeRule.ByLocation byLocation(HomeRule.ByLocation rule) {
    dev.isochrone.api.v1.HomeRule.ByLocation.Builder proto =
        dev.isochrone.api.v1.HomeRule.ByLocation.newBuilder()
            .setLatitudeColumn(rule.latitude())
            .setLongitudeColumn(rule.longitude());
    rule.regions()
        .forEach((region, coordinates) -> proto.putRegion(region.name(), toProto(coordinates)));
    return proto.build();
  }

  private static dev.isochrone.api.v1.HomeRule.ByRange byRange(HomeRule.ByRange rule) {
    dev.isochrone.api.v1.HomeRule.ByRange.Builder proto =
        dev.isochrone.api.v1.HomeRule.ByRange.newBuilder().setColumn(rule.column());
    for (HomeRule.ByRange.Span span : rule.spans()) {
      dev.isochrone.api.v1.HomeRule.ByRange.Span.Builder entry =
          proto.addSpanBuilder().setRegion(span.region().name());
      span.from().map(KeyWire::component).ifPresent(entry::setFrom);
      span.to().map(KeyWire::component).ifPresent(entry::setTo);
    }
    return proto.build();
  }

  private static HomeRule byValue(dev.isochrone.api.v1.HomeRule.ByValue rule, FieldPath path)
      throws RefusedException {
    SortedMap<String, Region> regions = new TreeMap<>();
    for (Map.Entry<String, String> entry : rule.getRegionMap().entrySet()) {
      FieldPath entryPath = path.field("region").entry(entry.getKey());
      regions.put(entry.getKey(), entryPath.region(entry.getValue()));
    }
    return path.construct(() -> new HomeRule.ByValue(rule.getColumn(), regions));
  }

  private static HomeRule byLocation(dev.isochrone.api.v1.HomeRule.ByLocation rule, FieldPath path)
      throws RefusedException {
    SortedMap<Region, Coordinates> regions = new TreeMap<>();
    for (Map.Entry<String, dev.isochrone.api.v1.Coordinates> entry :
        rule.getRegionMap().entrySet()) {
      FieldPath entryPath = path.field("region").entry(entry.getKey());
      regions.put(entryPath.region(entry.getKey()), read(entry.getValue(), entryPath));
    }
    return path.construct(() ->
        new HomeRule.ByLocation(rule.getLatitudeColumn(), rule.getLongitudeColumn(), regions));
  }

  private static HomeRule byRange(dev.isochrone.api.v1.HomeRule.ByRange rule, FieldPath path)
      throws RefusedException {
    List<HomeRule.ByRange.Span> spans =
        path.field("span").list(rule.getSpanList(), HomeRuleWire::span);
    return path.construct(() -> new HomeRule.ByRange(rule.getColumn(), spans));
  }

  private static HomeRule.ByRange.Span span(
      dev.isochrone.api.v1.HomeRule.ByRange.Span span, FieldPath path) throws RefusedException {
    Optional<KeyPart> from =
        span.hasFrom()
            ? Optional.of(KeyWire.part(span.getFrom(), path.field("from")))
            : Optional.empty();
    Optional<KeyPart> to =
        span.hasTo() ? Optional.of(KeyWire.part(span.getTo(), path.field("to"))) : Optional.empty();
    Region region = path.field("region").region(span.getRegion());
    return path.construct(() -> new HomeRule.ByRange.Span(from, to, region));
  }

  private static HomeRule byHash(dev.isochrone.api.v1.HomeRule.ByHash rule, FieldPath path)
      throws RefusedException {
    SortedMap<Region, Integer> weights = new TreeMap<>();
    for (Map.Entry<String, Integer> entry : rule.getWeightMap().entrySet()) {
      FieldPath entryPath = path.field("weight").entry(entry.getKey());
      weights.put(entryPath.region(entry.getKey()), entry.getValue());
    }
    return path.construct(() -> new HomeRule.ByHash(weights));
  }
}

package dev.isochrone.region.format;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.HomeRule;

/**
 * Encodes and decodes home rules, by which a table computes each row's home from its key. A rule is
 * stored as one byte for its kind, which is one of the constants, and then its body with a length
 * in front.
 */
final class HomeRuleCodecs {
  private static final int BY_VALUE = 1;
  private static final int PINNED = 2;
  private static final int BY_REGION_COLUMN = 3;
  private static final int BY_LOCATION = 4;
  private static final int BY_RANGE = 5;
  private static final int BY_HASH = 6;
  private static final int EVERYWHERE = 7;

  private HomeRuleCodecs() {}

  static void rule(ByteWriter out, HomeRule rule) {
    ByteWriter body = new ByteWriter();
    switch (rule) {
      case HomeRule.ByValue byValue -> {
        out.u8(BY_VALUE);
        body.string(byValue.column()).varint(byValue.regions().size());
        byValue.regions().forEach((value, region) -> body.string(value).string(region.name()));
      }
      case HomeRule.Pinned pinned -> {
        out.u8(PINNED);
        body.string(pinned.region().name());
      }
      case HomeRule.ByRegionColumn byRegion -> {
        out.u8(BY_REGION_COLUMN);
        body.string(byRegion.column());
      }
      case HomeRule.ByLocation byLocation -> {
        out.u8(BY_LOCATION);
        byLocation(body, byLocation);
      }
      case HomeRule.ByRange byRange -> {
        out.u8(BY_RANGE);
        body.string(byRange.column());
        CodecSupport.<HomeRule.ByRange.Span>list(body, byRange.spans(), HomeRuleCodecs::span);
      }
      case HomeRule.ByHash byHash -> {
        out.u8(BY_HASH);
        body.varint(byHash.weights().size());
        byHash.weights().forEach((region, weight) -> body.string(region.name()).u32(weight));
      }
      case HomeRule.Everywhere _ -> out.u8(EVERYWHERE);
      default -> throw new AssertionError(rule);
    }
    out.bytes(body);
  }

  static HomeRule rule(ByteReader in) throws FormatException {
    int kind = in.u8();
    ByteReader body = in.slice(in.count(1));
    HomeRule rule = rule(kind, body);
    body.checkEnd("home rule");
    return rule;
  }

  private static HomeRule rule(int kind, ByteReader body) throws FormatException {
    return switch (kind) {
      case BY_VALUE ->
          new HomeRule.ByValue(
              body.string(), CodecSupport.map(body, ByteReader::string, TopologyCodecs::region));
      case PINNED -> new HomeRule.Pinned(TopologyCodecs.region(body));
      case BY_REGION_COLUMN -> new HomeRule.ByRegionColumn(body.string());
      case BY_LOCATION ->
          new HomeRule.ByLocation(
              body.string(),
              body.string(),
              CodecSupport.map(
                  body, TopologyCodecs::region, from -> new Coordinates(from.u32(), from.u32())));
      case BY_RANGE ->
          new HomeRule.ByRange(
              body.string(), CodecSupport.<HomeRule.ByRange.Span>list(body, HomeRuleCodecs::span));
      case BY_HASH ->
          new HomeRule.ByHash(CodecSupport.map(body, TopologyCodecs::region, ByteReader::u32));
      case EVERYWHERE -> HomeRule.Everywhere.EVERYWHERE;
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT, "home rule of kind " + kind);
    };
  }

  private static void byLocation(ByteWriter body, HomeRule.ByLocation rule) {
    body.string(rule.latitude()).string(rule.longitude()).varint(rule.regions().size());
    rule.regions()
        .forEach((region, coordinates) ->
            body.string(region.name()).u32(coordinates.latitude()).u32(coordinates.longitude()));
  }

  private static void span(ByteWriter out, HomeRule.ByRange.Span span) {
    CodecSupport.optional(out, span.from(), HomeRuleCodecs::bound);
    CodecSupport.optional(out, span.to(), HomeRuleCodecs::bound);
    out.string(span.region().name());
  }

  private static HomeRule.ByRange.Span span(ByteReader in) throws FormatException {
    return new HomeRule.ByRange.Span(
        CodecSupport.optional(in, HomeRuleCodecs::bound),
        CodecSupport.optional(in, HomeRuleCodecs::bound),
        TopologyCodecs.region(in));
  }

  private static void bound(ByteWriter out, KeyPart bound) {
    out.bytes(KeyTuple.encode(Key.of(bound)));
  }

  private static KeyPart bound(ByteReader in) throws FormatException {
    Key key = KeyTuple.decode(in.bytes());
    if (key.parts().size() != 1) {
      throw FormatException.malformed(
          "a bound has " + key.parts().size() + " components instead of one");
    }
    return key.parts().get(0);
  }
}

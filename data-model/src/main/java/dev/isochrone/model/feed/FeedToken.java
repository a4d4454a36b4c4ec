package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a consumer has read a feed: docs/formats.md, section 26. It names no partition or node,
 * so it is valid everywhere.
 *
 * @param scope {@link FeedScope#fingerprint}
 * @param since the feed has the versions with later times
 * @param lastChange the time of the latest change that the consumer has got; at least {@code since}
 * @param homeVersion the failovers up to this version have lost nothing that the consumer has read
 * @param positions in the changes of each region
 * @param replaced present while the consumer gets the replacement with which the table began
 */
public record FeedToken(
    int tableId,
    int scope,
    HlcTimestamp since,
    HlcTimestamp lastChange,
    int homeVersion,
    SortedMap<Origin, FeedPosition> positions,
    Optional<ReplacedRow> replaced) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("token of a feed", 1);
  private static final int POSITION_BYTES = 16;

  public FeedToken {
    positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
  }

  /** A token outside a replacement. */
  public FeedToken(
      int tableId,
      int scope,
      HlcTimestamp since,
      HlcTimestamp lastChange,
      int homeVersion,
      SortedMap<Origin, FeedPosition> positions) {
    this(tableId, scope, since, lastChange, homeVersion, positions, Optional.empty());
  }

  /** The same token at another row of its replacement, or after all of them. */
  public FeedToken atRow(Optional<ReplacedRow> row) {
    return new FeedToken(tableId, scope, since, lastChange, homeVersion, positions, row);
  }

  /** The same token, at other positions. */
  public FeedToken at(SortedMap<Origin, FeedPosition> others) {
    return new FeedToken(tableId, scope, since, lastChange, homeVersion, others, replaced);
  }

  /** The same token for a scope with this fingerprint. */
  public FeedToken inScope(int other) {
    return new FeedToken(tableId, other, since, lastChange, homeVersion, positions, replaced);
  }

  /** The token of the feed's start, as of this token's home version. */
  public FeedToken rewound() {
    SortedMap<Origin, FeedPosition> first = new TreeMap<>(positions);
    first.replaceAll((origin, position) -> FeedPosition.endOf(since));
    return new FeedToken(tableId, scope, since, since, homeVersion, first);
  }

  /** The same token, after a page that was read at this home version. */
  public FeedToken after(int version, HlcTimestamp change) {
    return new FeedToken(
        tableId, scope, since, lastChange.max(change), version, positions, replaced);
  }

  public Bytes encode() {
    return FORMAT.encode(
        out -> {
          out.u32(tableId)
              .u32(scope)
              .hlc(since)
              .hlc(lastChange)
              .u32(homeVersion)
              .varint(positions.size());
          positions.forEach((origin, position) -> position.encode(out.origin(origin)));
          replaced.ifPresent(row -> row.encode(out));
        });
  }

  public static FeedToken decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    int tableId = in.nonNegativeInt("table id");
    int scope = in.u32();
    HlcTimestamp since = in.hlc();
    HlcTimestamp lastChange = in.hlc();
    int homeVersion = in.nonNegativeInt("home version");
    SortedMap<Origin, FeedPosition> positions = new TreeMap<>();
    for (int left = in.count(POSITION_BYTES); left > 0; left--) {
      positions.put(in.origin(), FeedPosition.decode(in));
    }
    Optional<ReplacedRow> replaced = ReplacedRow.decodeRest(in);
    in.checkEnd(FORMAT.name());
    return new FeedToken(tableId, scope, since, lastChange, homeVersion, positions, replaced);
  }
}

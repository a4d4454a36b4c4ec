package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a consumer has read a feed. The consumer sends it with each request, so no server
 * remembers consumers. It names no partition or node, so it is valid everywhere. The exception is a
 * multi-master table: each region receives its versions in another order, so the token follows one
 * region's copy.
 *
 * <p>A table can replace another one, for example by a rewrite. The feed then first returns the
 * difference between the two tables, the <i>replacement</i>, row by row.
 *
 * @param scope a checksum of the feed's scope and cluster ({@link FeedScope#fingerprint}), which
 *     tells this feed's tokens from others
 * @param since the feed's start: it has the versions with later times
 * @param lastChange the time of the latest change that the consumer has got; at least {@code since}
 * @param homeVersion the failovers up to this version have lost nothing that the consumer has read
 * @param positions how far the consumer has read the changes of each region
 * @param replaced the next row of the replacement; present while the consumer gets the replacement
 *     with which the table began
 * @param safeOrigins the loss of these regions takes away nothing that the consumer has read
 * @param copy the region's copy that the feed follows; present for a multi-master table
 */
public record FeedToken(
    int tableId,
    int scope,
    HlcTimestamp since,
    HlcTimestamp lastChange,
    int homeVersion,
    SortedMap<Origin, FeedPosition> positions,
    Optional<ReplacedRow> replaced,
    Set<Origin> safeOrigins,
    Optional<FollowedCopy> copy) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("token of a feed", 1);
  private static final int POSITION_BYTES = 16;

  /**
   * Marks a safe origin in the encoding: its position is stored a second time, under its number
   * plus this. Clients and nodes of 0.3.0 take that for another origin, and pass it on. The mark
   * counts only while both positions are equal.
   */
  private static final int SAFE = 1 << 30;

  /**
   * Stands in the place of the home version to say that a {@link FollowedCopy} comes next. The real
   * home version follows it.
   */
  private static final int OF_COPY = -1;

  public FeedToken {
    positions = Collections.unmodifiableSortedMap(new TreeMap<>(positions));
    safeOrigins = Set.copyOf(safeOrigins);
  }

  /** A token outside a replacement. */
  public FeedToken(
      int tableId,
      int scope,
      HlcTimestamp since,
      HlcTimestamp lastChange,
      int homeVersion,
      SortedMap<Origin, FeedPosition> positions) {
    this(
        tableId,
        scope,
        since,
        lastChange,
        homeVersion,
        positions,
        Optional.empty(),
        Set.of(),
        Optional.empty());
  }

  /** The same token at another row of its replacement, or after all of them. */
  public FeedToken atRow(Optional<ReplacedRow> row) {
    return new FeedToken(
        tableId, scope, since, lastChange, homeVersion, positions, row, safeOrigins, copy);
  }

  /** The same token, at other positions. */
  public FeedToken at(SortedMap<Origin, FeedPosition> others) {
    return new FeedToken(
        tableId, scope, since, lastChange, homeVersion, others, replaced, safeOrigins, copy);
  }

  /** The same token for a scope with this fingerprint. */
  public FeedToken inScope(int other) {
    return new FeedToken(
        tableId, other, since, lastChange, homeVersion, positions, replaced, safeOrigins, copy);
  }

  /** The token of the feed's start, as of this token's home version. */
  public FeedToken rewound() {
    SortedMap<Origin, FeedPosition> first = new TreeMap<>(positions);
    first.replaceAll((origin, position) -> FeedPosition.endOf(since));
    return new FeedToken(
        tableId,
        scope,
        since,
        since,
        homeVersion,
        first,
        Optional.empty(),
        safeOrigins,
        copy.map(it -> it.rewoundTo(since)));
  }

  /** The same token, after a page that was read at this home version. */
  public FeedToken after(int version, HlcTimestamp change) {
    return new FeedToken(
        tableId,
        scope,
        since,
        lastChange.max(change),
        version,
        positions,
        replaced,
        safeOrigins,
        copy);
  }

  public FeedToken withSafeOrigins(Set<Origin> safe) {
    return new FeedToken(
        tableId, scope, since, lastChange, homeVersion, positions, replaced, safe, copy);
  }

  public FeedToken following(FollowedCopy other) {
    return new FeedToken(
        tableId,
        scope,
        since,
        lastChange,
        homeVersion,
        positions,
        replaced,
        Set.of(),
        Optional.of(other));
  }

  public Bytes encode() {
    SortedMap<Origin, FeedPosition> stored = new TreeMap<>(positions);
    positions.forEach((origin, position) -> {
      if (safeOrigins.contains(origin)) {
        stored.put(new Origin(origin.number() + SAFE), position);
      }
    });
    return FORMAT.encode(out -> {
      out.u32(tableId).u32(scope).hlc(since).hlc(lastChange);
      copy.ifPresent(it ->
          out.u32(OF_COPY).origin(it.origin()).hlc(it.complete()).hlc(it.next()).hlc(it.nextAt()));
      out.u32(homeVersion).varint(stored.size());
      stored.forEach((origin, position) -> position.encode(out.origin(origin)));
      replaced.ifPresent(row -> row.encode(out));
    });
  }

  public static FeedToken decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    int tableId = in.nonNegativeInt("table id");
    int scope = in.u32();
    HlcTimestamp since = in.hlc();
    HlcTimestamp lastChange = in.hlc();
    int homeVersion = in.u32();
    Optional<FollowedCopy> copy = Optional.empty();
    if (homeVersion == OF_COPY) {
      copy = Optional.of(new FollowedCopy(in.origin(), in.hlc(), in.hlc(), in.hlc()));
      homeVersion = in.u32();
    }
    if (homeVersion < 0) {
      throw FormatException.malformed("the home version is negative");
    }
    Set<Origin> safe = new HashSet<>();
    SortedMap<Origin, FeedPosition> positions = new TreeMap<>();
    for (int left = in.count(POSITION_BYTES); left > 0; left--) {
      Origin origin = in.origin();
      FeedPosition position = FeedPosition.decode(in);
      if (origin.number() < SAFE) {
        positions.put(origin, position);
      } else if (origin.number() > SAFE
          && position.equals(positions.get(new Origin(origin.number() - SAFE)))) {
        safe.add(new Origin(origin.number() - SAFE));
      }
    }
    Optional<ReplacedRow> replaced = ReplacedRow.decodeRest(in);
    in.checkEnd(FORMAT.name());
    return new FeedToken(
        tableId, scope, since, lastChange, homeVersion, positions, replaced, safe, copy);
  }
}

package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.zone.store.history.ChangeRun;
import java.util.Optional;

/**
 * Asks a replica for its part of a page.
 *
 * @param layoutVersion that of the asking node; a replica with another one refuses
 * @param homeVersion likewise
 * @param token has a position for each region
 * @param limit for each region
 * @param closeUpTo changes of other partitions wait until this one has closed that time
 */
public record PartQuery(
    int partition,
    long layoutVersion,
    int homeVersion,
    FeedScope scope,
    FeedToken token,
    ChangeRun.Limit limit,
    HlcTimestamp closeUpTo) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("query of a feed", 1);

  /** Encodes the query. The replica's region stands for the domain. */
  public Bytes encode() {
    return FORMAT.encode(
        out ->
            out.u32(partition)
                .u64(layoutVersion)
                .u32(homeVersion)
                .bytes(scope.prefix().map(KeyTuple::encode).orElse(Bytes.EMPTY))
                .u8(scope.shard().index())
                .u8(scope.shard().count())
                .u8(scope.order() == FeedOrder.TRANSACTION ? 1 : 0)
                .bytes(token.encode())
                .u32(limit.changesMax())
                .u32(limit.bytesMax())
                .hlc(closeUpTo));
  }

  public static PartQuery decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    PartQuery query =
        new PartQuery(
            in.nonNegativeInt("partition"),
            in.nonNegativeLong("layout version"),
            in.nonNegativeInt("home version"),
            decodeScope(in),
            FeedToken.decode(in.bytes()),
            new ChangeRun.Limit(in.nonNegativeInt("changes"), in.nonNegativeInt("bytes")),
            in.hlc());
    in.checkEnd(FORMAT.name());
    return query;
  }

  private static FeedScope decodeScope(ByteReader in) throws FormatException {
    Bytes tuple = in.bytes();
    Optional<Key> prefix = tuple.isEmpty() ? Optional.empty() : Optional.of(KeyTuple.decode(tuple));
    FeedScope.Shard shard = new FeedScope.Shard(in.u8(), in.u8());
    return new FeedScope(
        prefix, Optional.empty(), shard, in.u8() == 1 ? FeedOrder.TRANSACTION : FeedOrder.REGION);
  }
}

package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.zone.store.history.ChangePage;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks a replica for its part of a feed's page: the next changes of its partition. The asking node
 * combines the parts of all partitions into the page.
 *
 * @param layoutVersion the version of the region's layout at the asking node; a replica with
 *     another version refuses
 * @param homeVersion the home version at the asking node; a replica with another version refuses
 * @param scope which rows the feed has, and in which order
 * @param token how far the consumer has read the changes of each region
 * @param limit applies to each region's changes separately
 * @param closeUpTo asks the partition to advance its closed timestamp if that is before this time,
 *     because changes of other partitions wait for it
 */
public record PartQuery(
    int partition,
    long layoutVersion,
    int homeVersion,
    FeedScope scope,
    FeedToken token,
    ChangePage.Limit limit,
    HlcTimestamp closeUpTo) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("query of a feed", 1);

  /**
   * Encodes the query. The scope's residency domain is left out, because the replica's region
   * implies it.
   */
  public Bytes encode() {
    return FORMAT.encode(out -> {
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
          .hlc(closeUpTo);
      scope.withoutHomes().forEach(home -> out.string(home.name()));
    });
  }

  public static PartQuery decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    int partition = in.nonNegativeInt("partition");
    long layoutVersion = in.nonNegativeLong("layout version");
    int homeVersion = in.nonNegativeInt("home version");
    FeedScope scope = decodeScope(in);
    FeedToken token = FeedToken.decode(in.bytes());
    var limit = new ChangePage.Limit(in.nonNegativeInt("changes"), in.nonNegativeInt("bytes"));
    HlcTimestamp closeUpTo = in.hlc();
    Set<Region> withoutHomes = new TreeSet<>();
    while (in.remaining() > 0) { // A node of 0.4.0 refuses a query that has any.
      withoutHomes.add(new Region(in.string()));
    }
    return new PartQuery(
        partition,
        layoutVersion,
        homeVersion,
        scope.without(withoutHomes),
        token,
        limit,
        closeUpTo);
  }

  private static FeedScope decodeScope(ByteReader in) throws FormatException {
    Bytes tuple = in.bytes();
    Optional<Key> prefix = tuple.isEmpty() ? Optional.empty() : Optional.of(KeyTuple.decode(tuple));
    FeedScope.Shard shard = new FeedScope.Shard(in.u8(), in.u8());
    return new FeedScope(
        prefix, Optional.empty(), shard, in.u8() == 1 ? FeedOrder.TRANSACTION : FeedOrder.REGION);
  }
}

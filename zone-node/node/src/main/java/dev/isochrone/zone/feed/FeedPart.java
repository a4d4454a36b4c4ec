package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.ReplacedRow;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One partition's contribution to a page of a feed: its next changes, and how far it has searched
 * the changes of each region. {@link FeedMerge} joins the parts of all partitions. The page has a
 * <b>token</b>, with which the consumer continues. It has a position in the changes of each region.
 *
 * @param next the row at which a {@link Replacement} continues, which lists the differences between
 *     a truncated or rewritten table and its successor. Empty after its last row, and in an
 *     ordinary part
 */
public record FeedPart(
    List<StoredChange> changes, SortedMap<Origin, Reach> reaches, Optional<ReplacedRow> next) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("part of a feed", 1);

  FeedPart(List<StoredChange> changes, SortedMap<Origin, Reach> reaches) {
    this(changes, reaches, Optional.empty());
  }

  /**
   * How far one or more partitions have searched the changes of one region.
   *
   * <p>A region that is no home of the rows adds no changes, so its bound is {@code
   * FeedPosition.END}, and it holds no page back. But a failover can make it a home at any time,
   * and the token must not have passed its first changes then. So the token's position advances
   * only to that region's frontier, or to its last change.
   *
   * @param bound the parts have all changes of the region up to this position
   * @param frontier the region makes no further changes up to this time
   * @param seen the region's last change that a search has passed
   */
  public record Reach(FeedPosition bound, HlcTimestamp frontier, FeedPosition seen) {
    Reach join(Reach other) {
      return new Reach(bound.min(other.bound), frontier.min(other.frontier), seen.max(other.seen));
    }

    Reach upTo(FeedPosition limit) {
      return new Reach(bound.min(limit), frontier, seen);
    }

    /**
     * The position of a consumer that has all changes up to the bound. It is never beyond the later
     * of the frontier and the last change that was seen.
     */
    FeedPosition position() {
      return bound.min(FeedPosition.endOf(frontier).max(seen));
    }
  }

  /** Encodes the part for the node that has asked. */
  public Bytes encode() {
    return FORMAT.encode(out -> {
      out.varint(changes.size());
      for (StoredChange change : changes) {
        change.position().encode(out);
        out.bytes(change.key().bytes())
            .bytes(change.before().map(StoredRow::record).orElse(Bytes.EMPTY))
            .bytes(change.after().record());
      }
      out.varint(reaches.size());
      reaches.forEach((origin, reach) -> {
        reach.bound.encode(out.origin(origin));
        reach.seen.encode(out.hlc(reach.frontier));
      });
      next.ifPresent(row -> row.encode(out));
    });
  }

  public static FeedPart decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    List<StoredChange> changes = in.list(1, FeedPart::decodeChange);
    SortedMap<Origin, Reach> reaches = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      reaches.put(
          in.origin(), new Reach(FeedPosition.decode(in), in.hlc(), FeedPosition.decode(in)));
    }
    Optional<ReplacedRow> next = ReplacedRow.decodeRest(in);
    in.checkEnd(FORMAT.name());
    return new FeedPart(changes, reaches, next);
  }

  private static StoredChange decodeChange(ByteReader in) throws FormatException {
    FeedPosition position = FeedPosition.decode(in);
    StoredKey key = StoredKey.decode(in.bytes());
    Bytes before = in.bytes();
    return new StoredChange(
        position,
        key,
        before.isEmpty() ? Optional.empty() : Optional.of(row(before)),
        row(in.bytes()));
  }

  private static StoredRow row(Bytes record) throws FormatException {
    return new StoredRow(RecordCodec.version(record), record);
  }
}

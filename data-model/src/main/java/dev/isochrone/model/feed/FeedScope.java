package dev.isochrone.model.feed;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * Which changes of a table a feed has, and their order. Derive scopes from {@link #ALL}.
 *
 * @param prefix only rows whose key begins with these components
 * @param domain only rows of this domain. A table with residency by home needs it, unless the
 *     prefix has a whole partition key
 * @param withoutHomes the feed lacks the rows of these homes, and does not wait for them
 */
public record FeedScope(
    Optional<Key> prefix,
    Optional<DomainName> domain,
    Shard shard,
    FeedOrder order,
    Set<Region> withoutHomes) {
  /** All rows, by region. */
  public static final FeedScope ALL =
      new FeedScope(Optional.empty(), Optional.empty(), Shard.WHOLE, FeedOrder.REGION);

  /**
   * One of several equal parts of a table. Rows with the same partition key are in the same shard.
   *
   * @param index from 0
   */
  public record Shard(int index, int count) {
    public static final int COUNT_MAX = 64;
    public static final Shard WHOLE = new Shard(0, 1);

    public Shard {
      if (count < 1 || count > COUNT_MAX) {
        throw new IllegalArgumentException("a feed has 1 to " + COUNT_MAX + " shards");
      } else if (index < 0 || index >= count) {
        throw new IllegalArgumentException("there is no shard " + index + " among " + count);
      }
    }

    public Slot first() {
      return new Slot(Slot.COUNT * index / count);
    }

    public Slot last() {
      return new Slot(Slot.COUNT * (index + 1) / count - 1);
    }
  }

  public FeedScope {
    withoutHomes = Collections.unmodifiableSortedSet(new TreeSet<>(withoutHomes));
  }

  /** A scope with the rows of all homes. */
  public FeedScope(
      Optional<Key> prefix, Optional<DomainName> domain, Shard shard, FeedOrder order) {
    this(prefix, domain, shard, order, Set.of());
  }

  public FeedScope without(Set<Region> homes) {
    return new FeedScope(prefix, domain, shard, order, homes);
  }

  public FeedScope withPrefix(Key first) {
    return new FeedScope(Optional.of(first), domain, shard, order, withoutHomes);
  }

  public FeedScope inDomain(DomainName name) {
    return new FeedScope(prefix, Optional.of(name), shard, order, withoutHomes);
  }

  public FeedScope with(Shard part) {
    return new FeedScope(prefix, domain, part, order, withoutHomes);
  }

  public FeedScope with(FeedOrder other) {
    return new FeedScope(prefix, domain, shard, other, withoutHomes);
  }

  /** The rows of all shards and domains. */
  public ScanRange range() {
    return prefix.map(ScanRange::of).orElse(ScanRange.ALL);
  }

  /**
   * A checksum that the feed's tokens carry. A token is a consumer's position, and is valid only
   * for one scope and cluster, so this tells it from the tokens of others.
   */
  public int fingerprint(ClusterId cluster) {
    CRC32C sum = new CRC32C();
    sum.update(
        new ByteWriter()
            .string(cluster.hex())
            .bytes(prefix.map(KeyTuple::encode).orElse(Bytes.EMPTY))
            .string(domain.map(DomainName::name).orElse(""))
            .u8(shard.index)
            .u8(shard.count)
            .string(order.name())
            .toArray());
    withoutHomes.forEach(home -> sum.update(new ByteWriter().string(home.name()).toArray()));
    return (int) sum.getValue();
  }
}

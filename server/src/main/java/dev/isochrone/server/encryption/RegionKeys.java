package dev.isochrone.server.encryption;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * The keys that encrypt the disks of a region, as its directory stores them: <b>wrapped</b>, that
 * is, encrypted with a key that is kept outside the cluster. A key is first added, later activated
 * as the <b>primary</b> one, and finally retired when no disk needs it. "Primary key" here has
 * nothing to do with tables.
 *
 * @param version counts their changes from 1
 * @param wrappingKey names the key that wraps them
 * @param wrapped by number; the numbers have no gaps, and are never reused
 * @param primary the key that encrypts new bytes; {@link Keyring#PLAIN} before the first one does
 */
public record RegionKeys(
    long version, WrappingKeyUri wrappingKey, SortedMap<Integer, Bytes> wrapped, int primary) {

  /** Limited, because a node that starts unwraps each key with a call of its own. */
  public static final int KEYS_MAX = 100;

  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("keys of a region", 1);

  public RegionKeys {
    wrapped = Collections.unmodifiableSortedMap(new TreeMap<>(wrapped));
    if (version < 1
        || wrapped.isEmpty()
        || wrapped.size() > KEYS_MAX
        || wrapped.firstKey() < 1
        || wrapped.lastKey() - wrapped.firstKey() != wrapped.size() - 1
        || (primary != Keyring.PLAIN && !wrapped.containsKey(primary))) {
      throw new IllegalArgumentException(
          "invalid keys %s with primary %s in version %s"
              .formatted(wrapped.keySet(), primary, version));
    }
  }

  /** Returns the first version: key 1, which is not primary yet. */
  public static RegionKeys first(WrappingKeyUri wrappingKey, Bytes key) {
    return new RegionKeys(1, wrappingKey, new TreeMap<>(Map.of(1, key)), Keyring.PLAIN);
  }

  /** Returns the number of the newest key. */
  public int last() {
    return wrapped.lastKey();
  }

  /** Returns the next version, with one more key. */
  public RegionKeys adding(Bytes key) {
    SortedMap<Integer, Bytes> more = new TreeMap<>(wrapped);
    more.put(last() + 1, key);
    return new RegionKeys(version + 1, wrappingKey, more, primary);
  }

  /** Returns the next version, with another primary key. */
  public RegionKeys activating(int key) {
    return new RegionKeys(version + 1, wrappingKey, wrapped, key);
  }

  /** Returns the next version, without the keys before this one. */
  public RegionKeys retiringBefore(int key) {
    return new RegionKeys(version + 1, wrappingKey, wrapped.tailMap(key), primary);
  }

  /**
   * Whether these keys are a valid next version of the former ones. The version must rise by one,
   * and neither the primary key nor the newest key may go back. They must also keep every key with
   * which nodes may be writing: the former primary key and all later ones. If there was no primary
   * key yet ({@code PLAIN}, which is 0), they must keep all keys from 1 on. Without former keys,
   * they must be version 1.
   */
  public boolean follows(Optional<RegionKeys> former) {
    return former
        .map(keys ->
            version == keys.version + 1
                && primary >= keys.primary
                && last() >= keys.last()
                && wrapped.firstKey() <= Math.max(1, keys.primary))
        .orElse(version == 1);
  }

  /**
   * Whether a node may replace the former keys by these. They must be the same, or a later version
   * that has not gone back in any respect, has retired no key that the disk may need, and has the
   * same secret under each number that both have.
   *
   * @param oldestNeeded the oldest key that the disk may need; only asked if keys were retired
   */
  public boolean canReplace(RegionKeys former, IntSupplier oldestNeeded) {
    int first = wrapped.firstKey();
    return equals(former)
        || (version > former.version
            && primary >= former.primary
            && last() >= former.last()
            && (first <= former.wrapped.firstKey() || first <= oldestNeeded.getAsInt())
            && wrapped.keySet().stream()
                .filter(key -> key <= former.last() && key >= former.wrapped.firstKey())
                .allMatch(key -> fingerprint(key).equals(former.fingerprint(key))));
  }

  /** Tells a key from others with its number, without unwrapping it. */
  public String fingerprint(int key) {
    Bytes bytes = DataKey.fingerprintOf(Objects.requireNonNull(wrapped.get(key)));
    return HexFormat.of().formatHex(bytes.shared());
  }

  public Bytes encode() {
    return FORMAT.encode(out -> {
      out.u64(version).string(wrappingKey.toString()).u32(primary);
      out.u32(wrapped.firstKey()).varint(wrapped.size());
      wrapped.values().forEach(out::bytes);
    });
  }

  public static RegionKeys decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    long version = in.nonNegativeLong("version");
    String wrappingKey = in.string();
    int primary = in.nonNegativeInt("primary key");
    int first = in.nonNegativeInt("first key");
    SortedMap<Integer, Bytes> wrapped = new TreeMap<>();
    int count = in.count(1);
    for (int i = 0; i < count; i++) {
      wrapped.put(first + i, in.bytes());
    }
    in.checkEnd(FORMAT.name());
    try {
      RegionKeys keys =
          new RegionKeys(version, WrappingKeyUri.parse(wrappingKey), wrapped, primary);
      if (keys.wrappingKey.toString().equals(wrappingKey)) {
        return keys;
      }
      throw FormatException.malformed("the wrapping key's URI is not in its normal form");
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed(String.valueOf(e.getMessage()));
    }
  }
}

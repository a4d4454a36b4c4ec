package dev.isochrone.wire.comparison;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import dev.isochrone.model.key.StoredKey;

/**
 * A row whose copy in another region differs from the row in its home, although no change that is
 * still on its way explains that.
 */
public record RowDifference(StoredKey key, Kind kind) {
  /** What is wrong with the copy. */
  public enum Kind {
    /** The copy lacks the row. */
    MISSING(1),
    /** The copy has an older version, or lacks a sibling. */
    OLDER(2),
    /** The copy has the same version with other content. */
    ALTERED(3),
    /** The copy has a row that the home region lacks. */
    EXTRA(4),
    /** The copy has a newer version than the home region. */
    NEWER(5);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /** The number in {@code isochrone.v1.RowDifference.Kind}. */
    public int number() {
      return number;
    }
  }

  /** 16 hex digits that identify the row in logs, which must not contain keys. */
  public String keyHash() {
    byte[] hash = Hashing.murmur3_128().hashBytes(key.bytes().shared()).asBytes();
    return BaseEncoding.base16().lowerCase().encode(hash, 0, Long.BYTES);
  }

  /** Returns no key, because this text may reach a log. */
  @Override
  public String toString() {
    return "row " + keyHash() + " " + kind;
  }
}

package dev.isochrone.model.key;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;

/**
 * A hash slot. Each partition key hashes to one slot, and slots are the unit in which
 * hash-partitioned data is placed and moved.
 *
 * @param number 0 to 16,383
 */
public record Slot(int number) implements Comparable<Slot> {
  public static final int COUNT = 16_384;

  public static final Slot FIRST = new Slot(0);
  public static final Slot LAST = new Slot(COUNT - 1);

  public Slot {
    if (number < 0 || number >= COUNT) {
      throw new IllegalArgumentException("slot " + number + " is not 0 to " + (COUNT - 1));
    }
  }

  /** The slot of an encoded partition key: the first 14 bits of its murmur3_128 hash. */
  public static Slot of(Bytes partitionKey) {
    return new Slot((int) (Murmur3.of(partitionKey).high() >>> (Long.SIZE - 14)));
  }

  @Override
  public int compareTo(Slot slot) {
    return Integer.compare(number, slot.number);
  }
}

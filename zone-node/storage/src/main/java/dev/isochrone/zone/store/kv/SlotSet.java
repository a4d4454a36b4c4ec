package dev.isochrone.zone.store.kv;

import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.SlotRange;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of slots, for testing stored keys. Rows without a slot count as one more slot,
 * which is the last one in the order of keys, too.
 *
 * <p>A stored key has the table's id, one byte for its <b>kind</b>, and then the slot if the kind
 * says so. The methods take a key as bytes, and {@code kindAt} is the offset of the kind in them: 4
 * in a plain stored key.
 */
public final class SlotSet {
  public static final SlotSet EMPTY = new SlotSet(new BitSet());

  private static final int KIND_WITH_SLOT = 1;
  private static final int NO_SLOT = Slot.COUNT;

  private final BitSet slots;

  private SlotSet(BitSet slots) {
    this.slots = slots;
  }

  public static SlotSet of(List<SlotRange> ranges) {
    BitSet slots = new BitSet();
    ranges.forEach(range -> slots.set(range.first(), range.last() + 1));
    return new SlotSet(slots);
  }

  public SlotSet complement() {
    BitSet others = (BitSet) slots.clone();
    others.flip(0, NO_SLOT + 1);
    return new SlotSet(others);
  }

  public SlotSet union(SlotSet other) {
    BitSet both = (BitSet) slots.clone();
    both.or(other.slots);
    return new SlotSet(both);
  }

  public boolean isEmpty() {
    return slots.isEmpty();
  }

  public boolean contains(Bytes key, int kindAt) {
    return slots.get(slotOf(key, kindAt));
  }

  /**
   * The first key after this one at which {@link #contains} may change. That is the start of the
   * next slot whose membership differs. If the table has no such slot, it is a bound above all keys
   * of the table: its id, followed by 0xff in place of a kind.
   */
  public Bytes nextEdge(Bytes key, int kindAt) {
    int slot = slotOf(key, kindAt);
    int next = slots.get(slot) ? slots.nextClearBit(slot) : slots.nextSetBit(slot);
    return (next < 0 || next > NO_SLOT)
        ? new ByteWriter().raw(key.slice(0, kindAt)).u8(0xff).toBytes()
        : startOf(next, key, kindAt);
  }

  /** The lowest key of the table from which the set contains all keys up to this one. */
  public Bytes previousEdge(Bytes key, int kindAt) {
    return startOf(slots.previousClearBit(slotOf(key, kindAt)) + 1, key, kindAt);
  }

  /**
   * The lower bound of a slot's keys in the table of {@code key}. For {@code NO_SLOT}, the bound
   * lies after all keys with a slot, and so before the rows without one.
   */
  private static Bytes startOf(int slot, Bytes key, int kindAt) {
    return new ByteWriter().raw(key.slice(0, kindAt)).u8(KIND_WITH_SLOT).u16(slot).toBytes();
  }

  private static int slotOf(Bytes key, int kindAt) {
    return key.at(kindAt) == KIND_WITH_SLOT
        ? (key.at(kindAt + 1) << 8 | key.at(kindAt + 2))
        : NO_SLOT;
  }

  /** All rows and conflict records of these slots, for a store that is small enough. */
  List<KvChange.Put> entriesIn(KvSnapshot store) {
    return ColumnFamily.BY_TABLE.stream()
        .flatMap(family ->
            Streams.stream(store.from(family, Bytes.EMPTY))
                .filter(entry -> contains(entry.key(), Integer.BYTES))
                .map(entry -> new KvChange.Put(family, entry.key(), entry.value())))
        .toList();
  }

  public void write(ByteWriter out) {
    int[] firsts = slots.stream().filter(slot -> slot == 0 || !slots.get(slot - 1)).toArray();
    out.varint(firsts.length);
    for (int first : firsts) {
      out.u16(first).u16(slots.nextClearBit(first) - first);
    }
  }

  public static SlotSet read(ByteReader in) throws FormatException {
    BitSet slots = new BitSet();
    for (int left = in.count(2 * Short.BYTES); left > 0; left--) {
      int first = in.u16();
      slots.set(first, first + in.u16());
    }
    return new SlotSet(slots);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SlotSet set && slots.equals(set.slots);
  }

  @Override
  public int hashCode() {
    return slots.hashCode();
  }
}

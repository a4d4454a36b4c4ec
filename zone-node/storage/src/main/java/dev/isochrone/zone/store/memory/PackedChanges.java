package dev.isochrone.zone.store.memory;

import static com.google.common.base.Preconditions.checkArgument;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.zone.store.record.OutboxRecord;
import java.util.AbstractList;
import java.util.BitSet;
import java.util.List;

/**
 * The outbox records of a large log entry in one array, so that the garbage collector copies one
 * object instead of many. Each read decodes its record. Immutable.
 */
final class PackedChanges extends AbstractList<OutboxRecord> {
  /** The last record. The others have its times, and the sequences before its own. */
  private final OutboxRecord last;

  private final byte[] content;

  /** Where each change begins, and where the last one ends. */
  private final int[] bounds;

  /** The records that are no new writes, but repeat a row for peers that get a copy of all rows. */
  private final BitSet copies = new BitSet();

  PackedChanges(List<OutboxRecord> ofEntry) {
    last = ofEntry.get(ofEntry.size() - 1);
    bounds = new int[ofEntry.size() + 1];
    ByteWriter out =
        new ByteWriter(ofEntry.stream().mapToInt(record -> record.change().bytesMax()).sum());
    for (int i = 0; i < ofEntry.size(); i++) {
      checkArgument(ofEntry.get(i).closed().equals(last.closed()), "an entry closes one time");
      ChangeBatchCodec.change(out, ofEntry.get(i).change());
      bounds[i + 1] = out.size();
      copies.set(i, ofEntry.get(i).isCopy());
    }
    content = out.toArray();
  }

  @Override
  public OutboxRecord get(int index) {
    int later = size() - 1 - index;
    try {
      Change change =
          ChangeBatchCodec.change(
              last.change().sequence() - later,
              new ByteReader(content, bounds[index], bounds[index + 1] - bounds[index]));
      return new OutboxRecord(
          change,
          last.closed(),
          last.resolved(),
          later == 0 && last.lastOfEntry(),
          copies.get(index));
    } catch (FormatException e) {
      throw new IllegalStateException("this object has encoded the change itself", e);
    }
  }

  @Override
  public int size() {
    return bounds.length - 1;
  }

  int memoryBytes() {
    return content.length + Integer.BYTES * bounds.length + last.change().bytesMax();
  }
}

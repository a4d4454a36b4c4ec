package dev.isochrone.zone.partition.rows;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Comparators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.RowVersion;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Blind puts and deletions of rows that share their table and home, ascending by key. They stay
 * encoded until they are applied, so the collector has one array to copy while a block waits.
 */
public record RowBlock(Mutation.RoutedBy routedBy, RowVersion.WrittenBy writtenBy, Bytes rows)
    implements Iterable<Mutation> {

  /** A row with its encoded document, which is empty for a deletion. */
  public record Row(StoredKey key, Bytes payload) {

    /** Its size in a block. */
    public int bytes() {
      int keyBytes = key.bytes().length();
      return ByteWriter.varintBytes(keyBytes)
          + keyBytes
          + ByteWriter.varintBytes(payload.length())
          + payload.length();
    }
  }

  /** Encodes at least one row. The keys must ascend. */
  public static RowBlock of(
      Mutation.RoutedBy routedBy, RowVersion.WrittenBy writtenBy, List<Row> rows) {
    if (rows.isEmpty() || !Comparators.isInStrictOrder(rows, Comparator.comparing(Row::key))) {
      throw new IllegalArgumentException("a block needs rows whose keys ascend");
    }
    ByteWriter out = new ByteWriter(rows.stream().mapToInt(Row::bytes).sum());
    rows.forEach(row -> out.bytes(row.key().bytes()).bytes(row.payload()));
    return new RowBlock(routedBy, writtenBy, out.toBytes());
  }

  public StoredKey firstKey() {
    return iterator().next().key();
  }

  /** The smallest range with all its keys. */
  StoredKeyRange range() {
    try {
      Bytes last = Bytes.EMPTY;
      for (ByteReader in = new ByteReader(rows); in.remaining() > 0; in.skip(in.count(1))) {
        last = in.bytes();
      }
      return new StoredKeyRange(firstKey().bytes(), new ByteWriter().raw(last).u8(0).toBytes());
    } catch (FormatException e) {
      throw damaged(e);
    }
  }

  @Override
  public Iterator<Mutation> iterator() {
    ByteReader in = new ByteReader(rows);
    return new AbstractIterator<>() {
      @Override
      protected @Nullable Mutation computeNext() {
        return in.remaining() == 0 ? endOfData() : decode(in);
      }
    };
  }

  private Mutation decode(ByteReader in) {
    try {
      StoredKey key = new StoredKey(in.bytes());
      Bytes payload = in.bytes();
      return new Mutation(
          key,
          payload.isEmpty() ? Optional.empty() : Optional.of(payload),
          Condition.None.NONE,
          routedBy,
          writtenBy,
          Optional.empty());
    } catch (FormatException e) {
      throw damaged(e);
    }
  }

  private static IllegalStateException damaged(FormatException cause) {
    return new IllegalStateException("a block that was checked can't be decoded", cause);
  }

  public ByteWriter write(ByteWriter out) {
    out.u32(routedBy.ruleVersion()).u32(routedBy.homeEpoch()).u32(routedBy.homeVersion());
    return out.u32(writtenBy.schemaVersion()).u32(writtenBy.policyVersion()).raw(rows);
  }

  /** Reads and checks all remaining bytes. */
  public static RowBlock read(ByteReader in) throws FormatException {
    RowBlock block =
        new RowBlock(
            new Mutation.RoutedBy(
                in.nonNegativeInt("rule version"),
                in.nonNegativeInt("home epoch"),
                in.nonNegativeInt("home version")),
            new RowVersion.WrittenBy(
                in.nonNegativeInt("schema version"), in.nonNegativeInt("policy version")),
            in.rest());
    ByteReader check = new ByteReader(block.rows);
    do {
      StoredKey unused = StoredKey.decode(check.bytes());
      check.skip(check.count(1));
    } while (check.remaining() > 0);
    return block;
  }
}

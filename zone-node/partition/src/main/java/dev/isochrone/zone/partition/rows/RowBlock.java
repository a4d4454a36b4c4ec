package dev.isochrone.zone.partition.rows;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Comparators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.RowVersion;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a bulk write: puts and deletions without conditions, of rows that share their table
 * and home, ascending by key. They stay encoded until they are applied, so the garbage collector
 * has only one array to copy while a block waits.
 *
 * @param routedBy the versions of the directory by which the sender found the rows' home
 * @param rows for each row its key and then its document, each preceded by its length
 * @param deflated the same rows compressed, for calls and logs; empty if calls and logs get them
 *     plain. The JDK's compression needs no library that a replica could fail to load
 */
public record RowBlock(
    Mutation.RoutedBy routedBy, RowVersion.WrittenBy writtenBy, Bytes rows, Bytes deflated)
    implements Iterable<Mutation> {
  /**
   * The byte that precedes deflated rows. Plain rows begin with the length of a key, which is never
   * 0.
   */
  private static final int DEFLATED = 0;

  /**
   * The limit for inflating a block. It is above the largest possible block, which ends with a row
   * of the greatest size.
   */
  private static final int BYTES_MAX = 2 << 20;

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
    return new RowBlock(routedBy, writtenBy, out.toBytes(), Bytes.EMPTY);
  }

  /**
   * The same block, compressed if that saves half. Call it only if the cluster's format level has
   * the feature {@code COMPRESSED_BLOCKS}.
   */
  public RowBlock compressed() {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED, /* nowrap= */ true);
    try {
      deflater.setInput(rows.shared());
      deflater.finish();
      byte[] out = new byte[rows.length() / 2];
      int length = deflater.deflate(out);
      return deflater.finished()
          ? new RowBlock(routedBy, writtenBy, rows, Bytes.wrap(Arrays.copyOf(out, length)))
          : this;
    } finally {
      deflater.end();
    }
  }

  private static Bytes inflate(Bytes deflated, int length) throws FormatException {
    Inflater inflater = new Inflater(/* nowrap= */ true);
    try {
      inflater.setInput(deflated.shared());
      byte[] plain = new byte[Math.min(length, BYTES_MAX)];
      if (inflater.inflate(plain) != length) {
        throw FormatException.malformed("a compressed block lacks rows");
      }
      return Bytes.wrap(plain);
    } catch (DataFormatException e) {
      throw FormatException.malformed("a compressed block: " + e.getMessage());
    } finally {
      inflater.end();
    }
  }

  public StoredKey firstKey() {
    return iterator().next().key();
  }

  @Override
  public Iterator<Mutation> iterator() {
    return new Decoder();
  }

  private final class Decoder extends AbstractIterator<Mutation> {
    private final ByteReader in = new ByteReader(rows);

    /**
     * The previous row's document, which is reused if the next one is equal. The entries of most
     * indexes all have the same document.
     */
    private Optional<Bytes> document = Optional.empty();

    @Override
    protected @Nullable Mutation computeNext() {
      try {
        return in.remaining() == 0 ? endOfData() : decode();
      } catch (FormatException e) {
        throw new IllegalStateException("a block that was checked can't be decoded", e);
      }
    }

    private Mutation decode() throws FormatException {
      StoredKey key = new StoredKey(in.bytes());
      int length = in.count(1);
      // If the next bytes equal the previous document, keep that object. No document compares as
      // empty, so a deletion after a deletion stays one.
      if (in.compareNext(length, document.orElse(Bytes.EMPTY)) == 0) {
        in.skip(length);
      } else {
        document = length == 0 ? Optional.empty() : Optional.of(in.raw(length));
      }
      return new Mutation(
          key, document, Condition.None.NONE, routedBy, writtenBy, Optional.empty());
    }
  }

  public ByteWriter write(ByteWriter out) {
    out.u32(routedBy.ruleVersion()).u32(routedBy.homeEpoch()).u32(routedBy.homeVersion());
    out.u32(writtenBy.schemaVersion()).u32(writtenBy.policyVersion());
    return deflated.isEmpty() ? out.raw(rows) : out.u8(DEFLATED).u32(rows.length()).raw(deflated);
  }

  /** Reads and checks all remaining bytes. */
  public static RowBlock read(ByteReader in) throws FormatException {
    var routedBy =
        new Mutation.RoutedBy(
            in.nonNegativeInt("rule version"),
            in.nonNegativeInt("home epoch"),
            in.nonNegativeInt("home version"));
    var writtenBy =
        new RowVersion.WrittenBy(
            in.nonNegativeInt("schema version"), in.nonNegativeInt("policy version"));
    RowBlock block = new RowBlock(routedBy, writtenBy, in.rest(), Bytes.EMPTY);
    ByteReader form = new ByteReader(block.rows);
    if (form.u8() == DEFLATED) {
      int length = form.nonNegativeInt("length");
      Bytes deflated = form.rest();
      block = new RowBlock(routedBy, writtenBy, inflate(deflated, length), deflated);
    }
    // Walk over each key and document once, so that the iterator can rely on them. `count(1)` reads
    // a length, and fails if fewer bytes remain. A block without rows fails too.
    ByteReader check = new ByteReader(block.rows);
    do {
      StoredKey.skip(check, check.count(1));
      check.skip(check.count(1));
    } while (check.remaining() > 0);
    return block;
  }
}

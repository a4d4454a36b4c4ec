package dev.isochrone.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Comparators;
import com.google.common.collect.ComparisonChain;
import com.google.common.primitives.ImmutableIntArray;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

/**
 * The type {@code tsvector} of text search: a set of words (<b>lexemes</b>), each with its
 * <b>occurrences</b>. An occurrence is a position in the text, and a weight from 0 for D to 3 for
 * A. The text form is {@code 'cat':3A,7 'fat'}.
 */
final class TsVectorCodec implements Codec<TsVector> {
  /**
   * The binary form has 16 bits for an occurrence: the position in these low bits, and the weight
   * above.
   */
  private static final int POSITION_BITS = 14;

  /**
   * Orders lexemes as PostgreSQL does when it compares vectors: those with positions first, then by
   * their words, then more positions first, then by descending occurrences.
   */
  private static final Comparator<Map.Entry<String, ImmutableIntArray>> LEXEMES =
      Comparator.comparing((Map.Entry<String, ImmutableIntArray> each) -> each.getValue().isEmpty())
          .thenComparing(Map.Entry::getKey, TsVector.ORDER)
          .thenComparingInt(each -> -each.getValue().length())
          .thenComparing(
              each -> each.getValue().toArray(), (left, right) -> Arrays.compare(right, left));

  @Override
  public TsVector parse(String text, Environment environment) {
    return fromStoredText(text);
  }

  @Override
  public TsVector fromStoredText(String text) {
    TsVector.Builder vector = new TsVector.Builder(TsVector.OCCURRENCES_MAX);
    for (LexemeReader in = new LexemeReader("tsvector", text); in.hasMore(); ) {
      String word = in.lexeme(":");
      if (in.accept(':')) {
        do {
          int position = in.number();
          in.require(position > 0);
          // The index of the letter is the weight. No letter (-1) means D, and '*' (4) means A.
          vector.add(
              word,
              TsVector.occurrence(
                  position, Ints.constrainToRange(in.acceptAny(TsVector.WEIGHTS + "*"), 0, 3)));
        } while (in.accept(','));
        in.require(in.isAtBreak());
      } else {
        vector.add(word);
      }
    }
    return vector.build();
  }

  @Override
  public String format(TsVector value, Environment environment) {
    return value.text();
  }

  @Override
  public TsVector decode(ByteBuffer in, Environment environment) {
    TsVector.Builder vector = new TsVector.Builder(TsVector.OCCURRENCES_MAX);
    for (long words = Integer.toUnsignedLong(in.getInt()); words > 0; words--) {
      String word = LexemeReader.decode(in);
      vector.add(word);
      for (int count = in.getChar(); count > 0; count--) {
        int bits = in.getChar();
        if ((bits & TsVector.POSITION_MAX) == 0) {
          throw SqlState.INVALID_BINARY_REPRESENTATION.error(
              "the positions of a tsvector begin at 1");
        }
        vector.add(word, TsVector.occurrence(bits & TsVector.POSITION_MAX, bits >> POSITION_BITS));
      }
    }
    return vector.build();
  }

  @Override
  public void encode(TsVector value, ByteWriter out, Environment environment) {
    out.u32(value.lexemes().size());
    value
        .lexemes()
        .forEach((word, all) -> {
          TextCodec.PLAIN.encode(word, out, environment);
          out.u8(0).u16(all.length());
          all.forEach(
              each -> out.u16((TsVector.weight(each) << POSITION_BITS) | TsVector.position(each)));
        });
  }

  @Override
  public int compare(TsVector left, TsVector right) {
    return ComparisonChain.start()
        .compare(sizeInPostgres(left), sizeInPostgres(right))
        .compare(left.lexemes().size(), right.lexemes().size())
        .compare(
            left.lexemes().entrySet(),
            right.lexemes().entrySet(),
            Comparators.lexicographical(LEXEMES))
        .result();
  }

  /** The bytes that PostgreSQL needs to store a vector, by which it orders vectors first. */
  private static int sizeInPostgres(TsVector vector) {
    int bytes = 0;
    for (var each : vector.lexemes().entrySet()) {
      bytes += 4 + each.getKey().getBytes(UTF_8).length;
      bytes += each.getValue().isEmpty() ? 0 : bytes % 2 + 2 + 2 * each.getValue().length();
    }
    return bytes;
  }
}

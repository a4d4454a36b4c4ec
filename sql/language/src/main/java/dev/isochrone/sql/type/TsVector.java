package dev.isochrone.sql.type;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.ImmutableIntArray;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A {@code tsvector}: lexemes, each with its ascending <b>occurrences</b>. An occurrence is four
 * times a position, plus a weight from 0 for D to 3 for A.
 */
public record TsVector(ImmutableSortedMap<String, ImmutableIntArray> lexemes) implements TextValue {
  public static final Comparator<String> ORDER = TextCodec.PLAIN::compare;
  public static final String WEIGHTS = "DCBA";
  public static final int POSITION_MAX = 16_383;
  public static final int OCCURRENCES_MAX = 256;
  public static final int LEXEME_BYTES_MAX = 2_046;
  private static final int BYTES_MAX = (1 << 20) - 1;

  public static int occurrence(int position, int weight) {
    return Math.min(position, POSITION_MAX) * 4 + weight;
  }

  public static int position(int occurrence) {
    return occurrence / 4;
  }

  public static int weight(int occurrence) {
    return occurrence % 4;
  }

  /** The occurrences of each lexeme that an operand of a query names, whatever their weights. */
  public List<ImmutableIntArray> find(TsQuery.Lexeme wanted) {
    return lexemes.tailMap(wanted.word()).entrySet().stream()
        .takeWhile(each -> wanted.names(each.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  public TsVector withOccurrences(UnaryOperator<IntStream> change) {
    return new TsVector(
        ImmutableSortedMap.copyOfSorted(
            Maps.transformValues(
                lexemes, old -> ImmutableIntArray.copyOf(change.apply(old.stream())))));
  }

  /** Joins two vectors. The positions of the other vector are shifted behind this one's last. */
  public TsVector concat(TsVector other) {
    int last =
        position(lexemes.values().stream().flatMapToInt(ImmutableIntArray::stream).max().orElse(0));
    Builder both = new Builder(OCCURRENCES_MAX);
    lexemes.forEach((word, all) -> both.add(word, all.toArray()));
    other.lexemes.forEach((word, all) ->
        both.add(
            word,
            all.stream().map(each -> occurrence(last + position(each), weight(each))).toArray()));
    return both.build();
  }

  @Override
  public Type type() {
    return Types.TSVECTOR;
  }

  @Override
  public String text() {
    StringBuilder out = new StringBuilder();
    lexemes.forEach((word, all) -> {
      out.append(out.isEmpty() ? "" : " ").append(LexemeReader.quote(word));
      for (int i = 0; i < all.length(); i++) {
        out.append(i == 0 ? ':' : ',').append(position(all.get(i)));
        if (weight(all.get(i)) > 0) {
          out.append(WEIGHTS.charAt(weight(all.get(i))));
        }
      }
    });
    return out.toString();
  }

  /** Collects occurrences in any order. Each position of a lexeme keeps its highest weight. */
  public static final class Builder {
    private final Map<String, List<Integer>> lexemes = new LinkedHashMap<>();
    private final int occurrencesMax;
    private int bytes;

    /** Keeps so many of the first occurrences of each lexeme. */
    public Builder(int occurrencesMax) {
      this.occurrencesMax = occurrencesMax;
    }

    public void add(String word, int... occurrences) {
      if (!lexemes.containsKey(word)) {
        bytes += LexemeReader.checkLength(word) + 2;
      }
      List<Integer> all = lexemes.computeIfAbsent(word, any -> new ArrayList<>(1));
      for (int each : occurrences) {
        int at = Collections.binarySearch(all, each, Comparator.comparingInt(TsVector::position));
        if (at >= 0) {
          all.set(at, Math.max(each, all.get(at)));
          continue;
        }
        all.add(-at - 1, each);
        if (all.size() > occurrencesMax) {
          all.removeLast();
        } else {
          bytes += 2;
        }
      }
      if (bytes > BYTES_MAX) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "string is too long for tsvector (max %s bytes)", BYTES_MAX);
      }
    }

    public TsVector build() {
      return new TsVector(
          ImmutableSortedMap.copyOf(
              Maps.transformValues(lexemes, all -> ImmutableIntArray.copyOf(all)), ORDER));
    }
  }
}

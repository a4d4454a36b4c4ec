package dev.isochrone.sql.function;

import dev.isochrone.sql.type.SqlArray;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The functions of the extension pg_trgm, which compare texts by their {@link Trigrams}. The binder
 * rewrites the extension's operators into calls of these functions.
 */
public final class TrigramFunctions {
  /**
   * The name of an internal function by which an index finds similar texts. It takes a text and a
   * threshold, and returns some of the text's trigrams. Every text whose similarity reaches the
   * threshold has at least one of them. The result is empty if the threshold is too low to promise
   * a common trigram.
   */
  public static final String NEEDED = "isochrone_needed_trigrams";

  private TrigramFunctions() {}

  static void define(Overloads o) {
    o.add("pg_trgm.show_trgm(text) text[]", (String text) -> toArray(LongStream.of(setOf(text))));
    o.add("pg_trgm.similarity(text, text) float4", TrigramFunctions::similarity);
    o.scalar(
        "pg_trgm.word_similarity(text, text) float4",
        call -> bestExtent(call, /* isStrict= */ false));
    o.scalar(
        "pg_trgm.strict_word_similarity(text, text) float4",
        call -> bestExtent(call, /* isStrict= */ true));
    o.lacking("pg_trgm.set_limit(float4)");
    o.lacking("pg_trgm.show_limit()");
    o.add(NEEDED + "(text, float8) text[]", TrigramFunctions::needed);
  }

  private static long[] listOf(String text) {
    Texts.checkCount(text.length());
    LongStream.Builder all = LongStream.builder();
    Trigrams.ofText(text, all);
    return all.build().toArray();
  }

  /** Returns the distinct trigrams of a text, sorted. */
  private static long[] setOf(String text) {
    return LongStream.of(listOf(text)).sorted().distinct().toArray();
  }

  private static SqlArray toArray(LongStream trigrams) {
    return SqlArray.of(trigrams.mapToObj(Trigrams::toText).toList());
  }

  private static float similarity(String one, String other) {
    long[] left = setOf(one);
    long[] right = setOf(other);
    return share(LongStream.of(left).filter(isIn(right)).count(), left.length, right.length);
  }

  private static LongPredicate isIn(long[] set) {
    return trigram -> Arrays.binarySearch(set, trigram) >= 0;
  }

  /** The similarity of two sets of these sizes: their common members, divided by all members. */
  private static float share(long common, int left, int right) {
    return common == 0 ? 0 : (float) common / (float) (left + right - common);
  }

  /**
   * Computes {@code NEEDED}. A similar text shares at least {@code commonMin} of this text's
   * trigrams. So if any {@code commonMin - 1} trigrams are left out, it still has one of the rest.
   * The method leaves out those that sort first, because they begin words, and are the most
   * frequent.
   */
  private static SqlArray needed(String text, Double threshold) {
    long[] all = setOf(text);
    long commonMin =
        (long)
            Math.ceil(
                Math.min(threshold, 1) * all.length - 0.1); // Allows for the rounding of a float.
    return toArray(commonMin < 1 ? LongStream.empty() : LongStream.of(all).skip(commonMin - 1));
  }

  /**
   * Computes {@code word_similarity}: the similarity of the first argument to the best <b>run</b>
   * of consecutive trigrams in the second. As in PostgreSQL, the search is greedy. The run grows at
   * its end. For each end, the beginning moves forward to where the similarity is highest, and
   * never moves back.
   *
   * @param isStrict whether a run has only whole words
   */
  private static float bestExtent(FunctionCall call, boolean isStrict) {
    long[] wanted = setOf(call.text(0));
    LongPredicate isWanted = isIn(wanted);
    long[] text = listOf(call.text(1));
    // The distinct trigrams of the run, each with its last position.
    Map<Long, Integer> lastInRun = new HashMap<>();
    int begin = 0;
    float best = 0;
    for (int end = 0; end < text.length; end++) {
      lastInRun.put(text[end], end);
      if (isStrict ? !Trigrams.endsWord(text[end]) : !isWanted.test(text[end])) {
        continue;
      }
      call.environment().checkCancelled();
      long common = lastInRun.keySet().stream().filter(isWanted::test).count();
      int distinct = lastInRun.size();
      float bestHere = -1;
      for (int at = begin; at <= end; at++) {
        float here = share(common, wanted.length, distinct);
        if (here > bestHere && (!isStrict || Trigrams.beginsWord(text[at]))) {
          bestHere = here;
          begin = at;
        }
        // Drop this trigram from the run. The counts change only if it does not occur again.
        if (lastInRun.getOrDefault(text[at], -1) == at) {
          distinct--;
          common -= isWanted.test(text[at]) ? 1 : 0;
        }
      }
      int kept = begin;
      lastInRun.values().removeIf(at -> at < kept);
      best = Math.max(best, bestHere);
    }
    return best;
  }
}

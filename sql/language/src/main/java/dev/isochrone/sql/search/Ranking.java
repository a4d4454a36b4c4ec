package dev.isochrone.sql.search;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.primitives.ImmutableIntArray;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import dev.isochrone.sql.type.TsVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rates how well a vector fits a query, for {@code ts_rank} and {@code ts_rank_cd}. The formulas
 * and their rounding give PostgreSQL's numbers, so the casts to {@code float} matter.
 *
 * @param weights what an occurrence with the weight D, C, B and A counts
 * @param normalization bits that choose what divides the rank; see the {@code BY_} constants
 */
public record Ranking(
    List<Float> weights,
    TsVector vector,
    TsQuery query,
    long normalization,
    Environment environment) {
  public static final List<Float> DEFAULT_WEIGHTS = List.of(0.1f, 0.2f, 0.4f, 1f);

  private static final int BY_LOG_LENGTH = 1;
  private static final int BY_LENGTH = 2;
  private static final int BY_COVER_DISTANCE = 4;
  private static final int BY_LEXEMES = 8;
  private static final int BY_LOG_LEXEMES = 16;
  private static final int BY_ITSELF = 32;
  private static final double SUM_OF_INVERSE_SQUARES = 1.64493406685;
  private static final int NEAR_DISTANCE_MAX = 100;

  /** Stands in for the occurrences of a lexeme that has no positions. */
  private static final ImmutableIntArray UNKNOWN =
      ImmutableIntArray.of(TsVector.occurrence(TsVector.POSITION_MAX, 0));

  /**
   * Computes {@code ts_rank}. If the query's top operator needs several words, the rank is their
   * proximity. Otherwise it is their frequency.
   */
  public float byFrequency() {
    if (vector.lexemes().isEmpty() || query.isEmpty()) {
      return 0;
    }
    Map<String, List<ImmutableIntArray>> found = new TreeMap<>(TsVector.ORDER);
    query.lexemes().forEach(operand -> found.putIfAbsent(operand.word(), vector.find(operand)));
    boolean needsAll =
        found.size() > 1 && query instanceof TsQuery.Pair pair && pair.operator() != Operator.OR;
    float rank = needsAll ? proximity(found.values()) : frequency(found.values());
    for (double divisor : divisors(Math.log(2))) {
      rank = (float) (rank / divisor);
    }
    return has(BY_ITSELF) ? rank / (rank + 1) : rank;
  }

  /**
   * Averages the operands' scores. The nth occurrence of a lexeme counts its weight divided by n²,
   * except that the heaviest occurrence counts fully.
   *
   * @param operands for each operand, the occurrences of each lexeme that it names
   */
  private float frequency(Collection<List<ImmutableIntArray>> operands) {
    float rank = 0;
    for (ImmutableIntArray occurrences : Iterables.concat(operands)) {
      float sum = 0;
      float heaviest = -1;
      float itsShare = 0;
      for (int n = 1; n <= orUnknown(occurrences).length(); n++) {
        float weight = weight(orUnknown(occurrences).get(n - 1));
        float share = weight / (float) (n * n);
        sum += share;
        if (weight > heaviest) {
          heaviest = weight;
          itsShare = share;
        }
      }
      rank = (float) (rank + (heaviest + sum - itsShare) / SUM_OF_INVERSE_SQUARES);
    }
    return rank / operands.size();
  }

  /**
   * Rates how near the occurrences of different operands are to each other. It combines the
   * closeness of all pairs like independent probabilities. A rank of -1 means no pair so far.
   */
  private float proximity(Collection<List<ImmutableIntArray>> operands) {
    float rank = -1;
    List<ImmutableIntArray> earlier = new ArrayList<>();
    for (List<ImmutableIntArray> lexemes : operands) {
      for (ImmutableIntArray own : lexemes) {
        for (ImmutableIntArray other : earlier) {
          rank = addPairs(rank, own, other);
        }
      }
      // If a prefix names several lexemes, later operands are paired only with the last of them.
      Streams.findLast(lexemes.stream()).ifPresent(earlier::add);
    }
    return rank < 0 ? 1e-20f : rank;
  }

  private float addPairs(float before, ImmutableIntArray own, ImmutableIntArray other) {
    environment.checkCancelled();
    float rank = before;
    for (int a : orUnknown(own).asList()) {
      for (int b : orUnknown(other).asList()) {
        int distance = Math.abs(TsVector.position(a) - TsVector.position(b));
        if (distance > 0 || own.isEmpty() || other.isEmpty()) {
          float closeness =
              (distance == 0 || distance > NEAR_DISTANCE_MAX)
                  ? 1e-30f
                  : (float) (1 / (1.005 + 0.05 * StrictMath.exp(distance / 1.5 - 2)));
          float share = (float) Math.sqrt(weight(a) * weight(b) * closeness);
          rank = rank < 0 ? share : (float) (1 - (1.0 - rank) * (1.0 - share));
        }
      }
    }
    return rank;
  }

  /**
   * Computes {@code ts_rank_cd}. A cover is a shortest run of hits that matches the query (Clarke,
   * Cormack and Tudhope, 2000). Each cover adds the harmonic mean of its hits' weights, divided by
   * one plus the number of other words in it.
   */
  public float byCoverDensity() {
    double rank = 0;
    double closeness = 0;
    double lastCenter = Double.MAX_VALUE;
    int covers = 0;
    List<Hit> rest = hits();
    for (int end; (end = Hit.countUntilMatch(rest, query, environment)) > 0; covers++) {
      // The forward search has found the cover's end. Search backward from there for its beginning.
      int size = Hit.countUntilMatch(Lists.reverse(rest.subList(0, end)), query, environment);
      int first = rest.get(end - size).position();
      int last = rest.get(end - 1).position();
      int others = last - first - (size - 1);
      double inverses =
          rest.subList(end - size, end).stream()
              .mapToDouble(hit -> 1.0 / weights.get(hit.weight()))
              .sum();
      int noise = others < 0 ? (size - 1) / 2 : others;
      rank += size / inverses / (1 + noise);
      double center = (first + last) / 2.0;
      closeness += center > lastCenter ? 1 / (center - lastCenter) : 0;
      lastCenter = center;
      rest = rest.subList(end - size + 1, rest.size());
    }
    rank /= (has(BY_COVER_DISTANCE) && closeness > 0) ? covers / closeness : 1;
    for (double divisor : divisors(1)) {
      rank /= divisor;
    }
    return covers == 0 ? 0 : (float) (has(BY_ITSELF) ? rank / (rank + 1) : rank);
  }

  private List<Hit> hits() {
    List<Lexeme> operands = query.lexemes();
    List<Hit> hits = new ArrayList<>();
    Interner<List<Lexeme>> shared = Interners.newStrongInterner();
    vector
        .lexemes()
        .forEach((word, occurrences) ->
            occurrences.forEach(each -> {
              environment.checkCancelled();
              List<Lexeme> met =
                  operands.stream()
                      .filter(operand -> operand.names(word) && operand.accepts(each))
                      .toList();
              if (!met.isEmpty()) {
                hits.add(
                    new Hit(TsVector.position(each), TsVector.weight(each), shared.intern(met)));
              }
            }));
    hits.sort(Comparator.comparingInt(Hit::position).thenComparingInt(Hit::weight));
    return hits;
  }

  /**
   * The divisors that {@code normalization} asks for, with 1 for each of the others.
   *
   * @param logOfBase the natural logarithm of the base for {@code BY_LOG_LENGTH}, in which the two
   *     ranks differ
   */
  private double[] divisors(double logOfBase) {
    int lexemes = vector.lexemes().size();
    int length = vector.lexemes().values().stream().mapToInt(all -> orUnknown(all).length()).sum();
    return new double[] {
      has(BY_LOG_LENGTH) ? Math.log1p(length) / logOfBase : 1, has(BY_LENGTH) ? length : 1,
      has(BY_LEXEMES) ? lexemes : 1, has(BY_LOG_LEXEMES) ? Math.log1p(lexemes) / Math.log(2) : 1
    };
  }

  private boolean has(int bit) {
    return (normalization & bit) != 0;
  }

  private float weight(int occurrence) {
    return weights.get(TsVector.weight(occurrence));
  }

  private static ImmutableIntArray orUnknown(ImmutableIntArray occurrences) {
    return occurrences.isEmpty() ? UNKNOWN : occurrences;
  }
}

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
 * Rates how well a vector fits a query. The formulas and their rounding give PostgreSQL's numbers.
 *
 * @param weights for D, C, B and A
 * @param normalization bits that choose what divides the rank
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
  private static final ImmutableIntArray UNKNOWN =
      ImmutableIntArray.of(TsVector.occurrence(TsVector.POSITION_MAX, 0));

  /** {@code ts_rank}. */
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

  /** The nth occurrence of a lexeme counts 1/n², but its heaviest one counts fully. */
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

  /** Combines the closeness of all pairs of occurrences like independent probabilities. */
  private float proximity(Collection<List<ImmutableIntArray>> operands) {
    float rank = -1;
    List<ImmutableIntArray> earlier = new ArrayList<>();
    for (List<ImmutableIntArray> lexemes : operands) {
      for (ImmutableIntArray own : lexemes) {
        for (ImmutableIntArray other : earlier) {
          rank = addPairs(rank, own, other);
        }
      }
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
   * {@code ts_rank_cd}. A cover is a shortest run of hits that matches (Clarke, Cormack and
   * Tudhope, 2000).
   */
  public float byCoverDensity() {
    double rank = 0;
    double closeness = 0;
    double lastCenter = Double.MAX_VALUE;
    int covers = 0;
    List<Hit> rest = hits();
    for (int end; (end = Hit.countUntilMatch(rest, query, environment)) > 0; covers++) {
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

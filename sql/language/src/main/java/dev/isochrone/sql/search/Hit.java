package dev.isochrone.sql.search;

import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A word of a document in a full-text search. Ranking and headlines use hits to find the passages
 * that match a query.
 *
 * @param position the word's position in the document
 * @param weight the word's weight in its {@code tsvector}; 0 for a headline
 * @param operands the words of the query that this word satisfies
 */
record Hit(int position, int weight, List<Lexeme> operands) {
  /**
   * Returns the length of the shortest prefix of the hits that matches the query, or 0 if none
   * does. The hits may be in ascending or descending order.
   */
  static int countUntilMatch(List<Hit> hits, TsQuery query, Environment environment) {
    if (hits.isEmpty()) {
      return 0;
    }
    // Count positions from the lowest hit, which gets bit 1. Bit 0 would mean an unknown position.
    int origin = Math.min(hits.get(0).position, hits.get(hits.size() - 1).position) - 1;
    Map<Lexeme, BigInteger> seen = new HashMap<>();
    QueryMatch match =
        new QueryMatch(operand -> seen.getOrDefault(operand, BigInteger.ZERO), environment);
    for (int i = 0; i < hits.size(); i++) {
      Hit hit = hits.get(i);
      for (Lexeme operand : hit.operands) {
        seen.put(operand, match.positions().apply(operand).setBit(hit.position - origin));
      }
      if (!hit.operands.isEmpty() && match.test(query)) {
        return i + 1;
      }
    }
    return 0;
  }
}

package dev.isochrone.sql.search;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import java.util.List;

/** An occurrence in a document, with the operands of a query that it satisfies. */
record Hit(int position, int weight, List<Lexeme> operands) {
  /** How many of the first hits a query needs to match; 0 if it never does. */
  static int countUntilMatch(List<Hit> hits, TsQuery query, Environment environment) {
    SetMultimap<Lexeme, Integer> seen = HashMultimap.create();
    QueryMatch match = new QueryMatch(seen::get, environment);
    for (int i = 0; i < hits.size(); i++) {
      Hit hit = hits.get(i);
      hit.operands.forEach(operand -> seen.put(operand, hit.position));
      if (!hit.operands.isEmpty() && match.test(query)) {
        return i + 1;
      }
    }
    return 0;
  }
}

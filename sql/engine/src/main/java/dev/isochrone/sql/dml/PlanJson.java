package dev.isochrone.sql.dml;

import com.google.common.collect.ImmutableMap;
import dev.isochrone.sql.type.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The lines of {@code EXPLAIN} in the outline of PostgreSQL's JSON. Pure. */
final class PlanJson {
  private PlanJson() {}

  /** The first line and those below it are the plan. The others follow as text. */
  static String of(List<String> lines) {
    Deque<String> rest = new ArrayDeque<>(lines);
    Json plan = node(rest);
    Json notes = new Json.Array(rest.stream().<Json>map(Json.Text::new).toList());
    return new Json.Array(List.of(new Json.Struct(ImmutableMap.of("Plan", plan, "Notes", notes))))
        .format();
  }

  private static Json node(Deque<String> rest) {
    String line = rest.remove();
    List<Json> inputs = new ArrayList<>();
    while (!rest.isEmpty() && indentOf(rest.element()) > indentOf(line)) {
      inputs.add(node(rest));
    }
    return new Json.Struct(
        ImmutableMap.of("Node Type", new Json.Text(line.strip()), "Plans", new Json.Array(inputs)));
  }

  private static int indentOf(String line) {
    return line.length() - line.stripLeading().length();
  }
}

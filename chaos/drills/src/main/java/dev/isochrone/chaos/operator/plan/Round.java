package dev.isochrone.chaos.operator.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One round of the drill in which a random operator works on a cluster. A <b>story</b> is a
 * sequence of commands and faults. A round has one main story, and side stories that run at the
 * same time.
 *
 * @param stories the steps of each; the main story comes first
 */
public record Round(long seed, Map<Story, List<Step>> stories) {
  public Round {
    stories = Collections.unmodifiableMap(new EnumMap<>(stories));
  }

  /**
   * Returns the story around which the others were chosen. It is the first key, because the enum
   * lists the side stories last.
   */
  public Story main() {
    return stories.keySet().iterator().next();
  }

  /** Returns one line for each story. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    stories.forEach((story, steps) ->
        lines.add(
            story + ": " + steps.stream().map(Step::toString).collect(Collectors.joining("; "))));
    return lines;
  }
}

package dev.isochrone.cli.debug;

import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.state.PartitionState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The printed names of log commands, in lower case. */
final class CommandNames {

  private CommandNames() {}

  /** Counts commands by name. */
  static SortedMap<String, Integer> count(List<Command> commands) {
    SortedMap<String, Integer> counts = new TreeMap<>();
    commands.forEach(
        command -> counts.merge(PartitionState.COMMANDS.nameOf(command), 1, Integer::sum));
    return counts;
  }

  /**
   * Formats the counts, such as {@code remote, write 12}. An entry without commands only advances
   * the closed timestamp and is printed as {@code close}.
   */
  static String format(SortedMap<String, Integer> counts) {
    return counts.isEmpty()
        ? "close"
        : counts.entrySet().stream()
            .map(kind -> kind.getKey() + (kind.getValue() == 1 ? "" : " " + kind.getValue()))
            .collect(Collectors.joining(", "));
  }
}

package dev.isochrone.chaos.operator.plan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code isochrone status} tells an operator to do about a problem, parsed from the text that
 * it prints for people.
 *
 * @param startsServers whether the servers that are down shall start
 * @param commands the command lines to run, without the word {@code isochrone}
 */
public record Advice(boolean startsServers, List<String> commands) {
  /**
   * Matches the commands that repair something. Other commands in the advice only show something,
   * or give up data.
   */
  private static final Pattern REPAIR =
      Pattern.compile(
          "isochrone ((?:node (?:replace|remove)|region (?:failback|forget|failover(?= \\S+, then:))"
              + "|replication (?:resume|accept-loss))(?: [a-z0-9-]+)+)");

  private static final Pattern START = Pattern.compile("isochrone local up|^bring |^start ");

  private static final Pattern GIVE_UP =
      Pattern.compile("stop the region, and run 'isochrone region forget ([a-z0-9-]+) --lost");

  public Advice {
    commands = List.copyOf(commands);
  }

  /**
   * Parses the next step that {@code status} names for a problem. Commands in its first sentence
   * always apply. A command in a later sentence applies only if it names a node or region that is
   * lost for good.
   *
   * @param where the problem's location, such as {@code eu-west/0}
   * @param lost the nodes and regions that can't come back
   */
  public static Advice of(String where, String next, Set<String> lost, boolean isUpgradeFinal) {
    String[] sentences = next.split("\\. ", -1);
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < sentences.length; i++) {
      for (Matcher found = REPAIR.matcher(sentences[i]); found.find(); ) {
        String command = found.group(1);
        if (i == 0 || Arrays.stream(command.split(" ", -1)).anyMatch(lost::contains)) {
          commands.add(command.startsWith("region forget") ? command + " --yes" : command);
        }
      }
    }
    if (next.contains("lost-changes.md") && !isUpgradeFinal) {
      // The advice points to the manual's page about a region that has lost changes. Once the
      // upgrade is final, such a region takes its rows back by itself; before, the operator must
      // accept the loss. The page also says to copy the rows back, which is left out, because an
      // heir has them.
      commands.add("replication accept-loss --from " + where.split("/", -1)[0]);
    }
    return new Advice(START.matcher(sentences[0]).find(), commands);
  }

  /** Returns the region that must be stopped and forgotten, because all its disks are too old. */
  public static Optional<String> regionToGiveUp(String problem) {
    return GIVE_UP.matcher(problem).results().map(found -> found.group(1)).findFirst();
  }
}

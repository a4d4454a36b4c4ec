package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.SetMultimap;
import dev.isochrone.chaos.application.Schedule.Line;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionTimeoutException;

/** What PostgreSQL did with a schedule, and a node must do too. */
record Transcript(Schedule schedule, List<Entry> entries, String finalRows) {
  /**
   * The effects of one line.
   *
   * @param answers to this line, and to the lines that it has woken
   * @param waits for whom each connection waits afterwards, also through others
   */
  record Entry(Line line, Map<Character, String> answers, SetMultimap<Character, Character> waits) {
    @Override
    public String toString() {
      return line + "   -- " + answers + (waits.isEmpty() ? "" : ", waits " + waits);
    }
  }

  /** Fails at the first difference, with the lines up to it. */
  void replayOn(ScheduleServer node) throws Exception {
    node.begin(schedule.connections());
    int sent = 0;
    try {
      for (Entry entry : entries) {
        sent++;
        node.send(entry.line());
        compare(entry, node);
      }
      assertThat(node.end()).as("the final rows").isEqualTo(finalRows);
    } catch (AssertionError | ConditionTimeoutException e) {
      String lines = Joiner.on('\n').join(entries.subList(0, sent));
      throw new AssertionError("%s\n%s\n%s".formatted(schedule, lines, e.getMessage()), e);
    }
  }

  /** A line that waits only on the node never gets its answer, because no further line is sent. */
  private static void compare(Entry entry, ScheduleServer node) {
    entry
        .answers()
        .forEach((name, answer) ->
            assertThat(node.takeAnswer(name)).as("the answer to %s", name).isEqualTo(answer));
    for (char name : entry.waits().keySet()) {
      Cluster.eagerly()
          .alias("the wait of " + name)
          .until(() ->
              node.hasAnswer(name)
                  || !Collections.disjoint(node.blockers(name), entry.waits().get(name)));
      assertThat(node.hasAnswer(name))
          .withFailMessage(() -> name + " does not wait, and gets " + node.takeAnswer(name))
          .isFalse();
    }
  }
}

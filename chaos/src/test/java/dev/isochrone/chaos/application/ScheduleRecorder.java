package dev.isochrone.chaos.application;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import com.google.common.graph.Traverser;
import dev.isochrone.chaos.application.Schedule.Line;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Plays one schedule on PostgreSQL. A timer would choose its victim of a deadlock. So the server
 * must have a long {@code deadlock_timeout}, and this class cancels the youngest of a cycle.
 */
final class ScheduleRecorder {
  private final ScheduleServer postgres;
  private final List<Transcript.Entry> entries = new ArrayList<>();
  private final Map<Character, Line> lastLines = new HashMap<>();

  /** The position of the first line of each connection's transaction. */
  private final Map<Character, Integer> begins = new HashMap<>();

  private ScheduleRecorder(ScheduleServer postgres) {
    this.postgres = postgres;
  }

  static Transcript record(Schedule schedule, ScheduleServer postgres) throws Exception {
    ScheduleRecorder recorder = new ScheduleRecorder(postgres);
    List<Line> left = new ArrayList<>(schedule.lines());
    schedule.connections().forEach(name -> left.add(new Line(name, "COMMIT")));
    postgres.begin(schedule.connections());
    while (!left.isEmpty()) {
      Line next =
          left.stream()
              .filter(line -> line.isCancel() || !postgres.running().contains(line.connection()))
              .findFirst()
              .orElseThrow(() -> new AssertionError("waits for good: " + recorder.entries));
      left.remove(next);
      recorder.play(next);
    }
    return new Transcript(schedule, recorder.entries, postgres.end());
  }

  private void play(Line line) throws SQLException {
    char name = line.connection();
    if (!begins.containsKey(name) || postgres.isIdle(name)) {
      begins.put(name, entries.size());
    }
    lastLines.put(name, line);
    postgres.send(line);
    Map<Character, String> answers = new TreeMap<>();
    if (line.endsItsWait()) {
      answers.put(name, takeAnswer(name));
    }
    Cluster.eagerly().until(() -> isSettled(answers));
    entries.add(new Transcript.Entry(line, answers, waits()));
  }

  /** Collects answers. Returns whether all other connections wait for a further line. */
  private boolean isSettled(Map<Character, String> answers) throws SQLException {
    for (char name : postgres.running()) {
      if (postgres.hasAnswer(name)) {
        answers.put(name, takeAnswer(name));
      }
    }
    SetMultimap<Character, Character> waits = waits();
    if (!waits.keySet().equals(postgres.running()) || !waits.equals(waits())) {
      return false;
    }
    Optional<Character> victim =
        waits.keySet().stream()
            .filter(name -> waits.containsEntry(name, name))
            .max(Comparator.comparing(name -> requireNonNull(begins.get(name))));
    if (victim.isPresent()) {
      postgres.cancel(victim.get());
      answers.put(victim.get(), takeAnswer(victim.get()).replace("57014", "40P01"));
    }
    return victim.isEmpty();
  }

  private String takeAnswer(char name) {
    Line line = requireNonNull(lastLines.get(name));
    String answer = postgres.takeAnswer(name);
    assertThat(answer).as("a mistake in %s", line).doesNotContain("ERROR 42", "ERROR 0A");
    assertThat(line.ours()).as("the difference of %s", line).isNotEqualTo(Optional.of(answer));
    return line.ours().orElse(answer);
  }

  private SetMultimap<Character, Character> waits() throws SQLException {
    SetMultimap<Character, Character> direct = TreeMultimap.create();
    for (char name : postgres.running()) {
      direct.putAll(name, postgres.blockers(name));
    }
    SetMultimap<Character, Character> all = TreeMultimap.create();
    Traverser<Character> blockers = Traverser.forGraph(direct::get);
    direct.asMap().forEach((name, first) -> all.putAll(name, blockers.breadthFirst(first)));
    return all;
  }
}

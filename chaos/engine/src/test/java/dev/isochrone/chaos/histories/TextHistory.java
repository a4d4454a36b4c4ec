package dev.isochrone.chaos.histories;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Parses a history from text, one line for each operation:
 *
 * <pre>
 * 0..10   p1    put x=a v1            20..30  p1    put x=b saw v1,v2 v3
 * 0..10   p1    del x v4              20..?   p1    put x=c              unknown from 20 on
 * 0..10   p1    cas x=b if v1 v2      20..!30 p1    put x=c              refused
 * 0..10   p1    cas x=b if absent     20..30  p1    cas x=b if v1 miss v3
 * 0..10   p1/s  get x=a v1            20..30  p1/s  get:eventual x none
 * 0..10   p1    get x=a,b v1,v2       20..30  p1    get x deleted v4
 * 0..10   p1    get:bounded(50) x=a   20..30  p1    get:eventual x=a v1 stale 7
 * 0..10   p1    add s=a               20..30  p1    see s=a,b
 * </pre>
 *
 * {@code v7@2} is a version of origin 2; without it, of origin 1. {@code v7@2#3} has home epoch 3.
 * {@code p1/s} is process 1 in session {@code s}.
 */
public final class TextHistory {
  private TextHistory() {}

  /** Parses a history; empty lines are ignored. */
  public static History history(String lines) {
    List<Operation> operations = new ArrayList<>();
    for (String line : lines.lines().filter(text -> !text.isBlank()).toList()) {
      operations.add(operation(operations.size(), line));
    }
    return new History(new Provenance("text", 0, ""), operations, List.of());
  }

  /** Parses a version such as {@code v7@2}. */
  public static ObservedVersion version(String text) {
    String[] parts = text.substring(1).split("[@#]", -1);
    int origin = parts.length < 2 ? 1 : Integer.parseInt(parts[1]);
    int epoch = parts.length < 3 ? 1 : Integer.parseInt(parts[2]);
    return new ObservedVersion(epoch, new HybridTime(Long.parseLong(parts[0]), 0), origin);
  }

  /** Parses versions such as {@code v7,v8@2}. */
  public static SortedSet<ObservedVersion> versions(String text) {
    return new TreeSet<>(Arrays.stream(text.split(",")).map(TextHistory::version).toList());
  }

  private static Operation operation(int id, String line) {
    Deque<String> words = new ArrayDeque<>(Arrays.asList(line.trim().split("\\s+")));
    String[] interval = words.remove().split("\\.\\.", -1);
    String[] client = words.remove().substring(1).split("/", -1);
    String verb = words.remove();
    String[] target = words.remove().split("=", -1);
    Optional<String> value = target.length > 1 ? Optional.of(target[1]) : Optional.empty();
    Action action = action(verb, value.orElse(""), words);
    Answer answer = answer(action, value, words);
    if (!words.isEmpty()) {
      throw new IllegalArgumentException(line + ": unexpected " + words);
    }
    return new Operation(
        id,
        new Client(Integer.parseInt(client[0]), client.length > 1 ? client[1] : "", ""),
        target[0],
        action,
        Long.parseLong(interval[0]),
        ending(interval[1], Long.parseLong(interval[0]), answer));
  }

  private static OperationOutcome ending(String end, long invoked, Answer answer) {
    if (end.equals("?")) {
      return new OperationOutcome.Unknown(invoked, "TIMEOUT");
    }
    return end.startsWith("!")
        ? new OperationOutcome.Failed(Long.parseLong(end.substring(1)), "NOT_LEADER")
        : new OperationOutcome.Ok(Long.parseLong(end), answer);
  }

  private static Action action(String verb, String value, Deque<String> words) {
    String[] parts = verb.split("[:()]", 0);
    return switch (parts[0]) {
      case "put" -> new Action.Write(value, replacedVersions(words));
      case "del" -> new Action.Delete(replacedVersions(words));
      case "cas" -> new Action.WriteIf(condition(words), value);
      case "add" -> new Action.Add(value);
      case "see" -> new Action.Members();
      case "get" ->
          new Action.Read(
              parts.length < 2 ? Level.STRONG : Level.valueOf(parts[1].toUpperCase(Locale.ROOT)),
              parts.length < 3 ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(parts[2])));
      default -> throw new IllegalArgumentException(verb);
    };
  }

  private static SortedSet<ObservedVersion> replacedVersions(Deque<String> words) {
    return skip("saw", words) ? versions(words.remove()) : new TreeSet<>();
  }

  private static Optional<ObservedVersion> condition(Deque<String> words) {
    if (!skip("if", words)) {
      throw new IllegalArgumentException("cas requires 'if': " + words);
    }
    return skip("absent", words) ? Optional.empty() : Optional.of(version(words.remove()));
  }

  private static boolean skip(String word, Deque<String> words) {
    boolean isNext = word.equals(words.peek());
    if (isNext) {
      words.remove();
    }
    return isNext;
  }

  private static Answer answer(Action action, Optional<String> value, Deque<String> words) {
    if (action instanceof Action.Members) {
      return new Answer.Contents(
          value
              .filter(text -> !text.isEmpty())
              .map(text -> List.of(text.split(",")))
              .orElse(List.of()));
    }
    if (action instanceof Action.Read) {
      List<VersionedValue> values = values(value, words);
      boolean isStale = skip("stale", words);
      return new Answer.ReadResult(
          values, isStale ? OptionalLong.of(Long.parseLong(words.remove())) : OptionalLong.empty());
    }
    return skip("miss", words)
        ? new Answer.ConditionFailed(optionalVersion(words))
        : new Answer.Written(optionalVersion(words));
  }

  private static Optional<ObservedVersion> optionalVersion(Deque<String> words) {
    String next = words.peek();
    return next != null && next.matches("v\\d.*")
        ? Optional.of(version(words.remove()))
        : Optional.empty();
  }

  private static List<VersionedValue> values(Optional<String> value, Deque<String> words) {
    if (skip("none", words)) {
      return List.of();
    }
    if (skip("deleted", words)) {
      return List.of(new VersionedValue(optionalVersion(words), Optional.empty()));
    }
    String next = words.peek();
    List<ObservedVersion> versions =
        next != null && next.matches("v\\d.*")
            ? Arrays.stream(words.remove().split(",")).map(TextHistory::version).toList()
            : List.of();
    List<VersionedValue> values = new ArrayList<>();
    for (String text : value.orElseThrow().split(",", -1)) {
      Optional<ObservedVersion> version =
          versions.isEmpty() ? Optional.empty() : Optional.of(versions.get(values.size()));
      values.add(new VersionedValue(version, Optional.of(text)));
    }
    return values;
  }
}

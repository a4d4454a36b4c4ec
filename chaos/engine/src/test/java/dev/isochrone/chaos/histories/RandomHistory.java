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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Generates valid random histories of registers. Each process runs one operation at a time, and
 * each operation takes effect at an instant between its invocation and its answer; these instants
 * define the order. Some answers are lost, and some operations with lost answers have no effect.
 */
public final class RandomHistory {
  /**
   * Size and kind of a history.
   *
   * @param unknownPercent percentage of operations whose answers are lost
   * @param refusedPercent percentage of operations that are refused
   * @param versioned whether answers contain versions
   */
  public record Shape(
      int processes,
      int operations,
      int keys,
      int unknownPercent,
      int refusedPercent,
      boolean versioned) {
    /** Small enough to try all orders. */
    public static final Shape SMALL = new Shape(3, 6, 1, 20, 5, /* versioned= */ true);
  }

  private static final class Row {
    Optional<VersionedValue> current = Optional.empty();

    /** The last version that a client learned; conditions are built from it. */
    Optional<ObservedVersion> lastKnown = Optional.empty();
  }

  private record Plan(
      Client client, String key, Kind kind, Fate fate, long from, long effect, long to) {}

  private enum Fate {
    ANSWERED,
    REFUSED,
    OPERATION_LOST,
    ANSWER_LOST;

    boolean takesEffect() {
      return this == ANSWERED || this == ANSWER_LOST;
    }
  }

  private enum Kind {
    READ,
    WRITE,
    WRITE_IF,
    DELETE
  }

  private final RandomGenerator random;
  private final Shape shape;
  private final Map<String, Row> rows = new LinkedHashMap<>();
  private final List<Operation> operations = new ArrayList<>();
  private int changes;

  private RandomHistory(long seed, Shape shape) {
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    this.shape = shape;
  }

  /** Generates a history that every checker of homed rows must accept. */
  public static History registers(long seed, Shape shape) {
    RandomHistory generator = new RandomHistory(seed, shape);
    List<Plan> plans = generator.plans();
    plans.sort(Comparator.comparingLong(Plan::effect));
    plans.forEach(generator::perform);
    return new History(new Provenance("drawn", seed, ""), generator.operations, List.of());
  }

  private List<Plan> plans() {
    List<Plan> plans = new ArrayList<>();
    long[] freeAt = new long[shape.processes];
    for (int i = 0; i < shape.operations; i++) {
      int process = i % shape.processes;
      long from = freeAt[process] + random.nextInt(20);
      long to = from + 1 + random.nextInt(40);
      freeAt[process] = to + 1;
      String key = "k" + random.nextInt(shape.keys);
      Kind kind = Kind.values()[random.nextInt(10) == 0 ? 3 : random.nextInt(3)];
      Fate fate = fate(kind);
      long latest = fate == Fate.ANSWER_LOST ? to + random.nextInt(100) : to;
      long effect = random.nextLong(from, latest + 1);
      Client client = new Client(process, "s" + process, "");
      plans.add(new Plan(client, key, kind, fate, from, effect, to));
    }
    return plans;
  }

  /**
   * The answer to a deletion is never lost, because versions can't tell which of several deletions
   * took effect.
   */
  private Fate fate(Kind kind) {
    if (random.nextInt(100) < shape.refusedPercent) {
      return Fate.REFUSED;
    }
    if (kind != Kind.DELETE && random.nextInt(100) < shape.unknownPercent) {
      return random.nextBoolean() ? Fate.ANSWER_LOST : Fate.OPERATION_LOST;
    }
    return Fate.ANSWERED;
  }

  private void perform(Plan plan) {
    Row row = rows.computeIfAbsent(plan.key, _ -> new Row());
    Action action = action(plan.kind, row);
    boolean isAnswered = plan.fate == Fate.ANSWERED;
    OperationOutcome outcome = new OperationOutcome.Unknown(plan.to, "TIMEOUT");
    if (plan.fate.takesEffect()) {
      Answer answer = perform(action, row, isAnswered);
      outcome = isAnswered ? new OperationOutcome.Ok(plan.to, answer) : outcome;
    }
    if (plan.fate == Fate.REFUSED) {
      outcome = new OperationOutcome.Failed(plan.to, "NOT_LEADER");
    }
    operations.add(
        new Operation(operations.size(), plan.client, plan.key, action, plan.from, outcome));
  }

  private Action action(Kind kind, Row row) {
    String value = "value" + operations.size();
    return switch (kind) {
      case READ -> new Action.Read(Level.STRONG);
      case WRITE -> new Action.Write(value);
      case DELETE -> new Action.Delete();
      case WRITE_IF -> new Action.WriteIf(expectedVersion(row), value);
    };
  }

  /**
   * Returns the last known version, which is often the current one; sometimes expects an absent
   * key.
   */
  private Optional<ObservedVersion> expectedVersion(Row row) {
    return random.nextInt(4) == 0 ? Optional.empty() : row.lastKnown;
  }

  private Answer perform(Action action, Row row, boolean isAnswered) {
    if (action instanceof Action.Read) {
      row.current
          .flatMap(VersionedValue::version)
          .ifPresent(version -> setLastKnown(row, version, isAnswered));
      return new Answer.ReadResult(row.current.stream().toList(), OptionalLong.empty());
    }
    if (action instanceof Action.WriteIf write) {
      boolean absent = row.current.flatMap(VersionedValue::value).isEmpty();
      boolean holds =
          write.expected().isEmpty()
              ? absent
              : write.expected().equals(row.current.flatMap(VersionedValue::version));
      if (!holds) {
        return new Answer.ConditionFailed(row.current.flatMap(VersionedValue::version));
      }
    }
    ObservedVersion version = new ObservedVersion(1, new HybridTime(++changes, 0), 1);
    Optional<ObservedVersion> answeredVersion =
        shape.versioned ? Optional.of(version) : Optional.empty();
    Optional<String> value =
        action instanceof Action.Write write
            ? Optional.of(write.value())
            : action instanceof Action.WriteIf write
                ? Optional.of(write.value())
                : Optional.empty();
    row.current = Optional.of(new VersionedValue(answeredVersion, value));
    answeredVersion.ifPresent(answered -> setLastKnown(row, answered, isAnswered));
    return new Answer.Written(answeredVersion);
  }

  private static void setLastKnown(Row row, ObservedVersion version, boolean isAnswered) {
    if (isAnswered) {
      row.lastKnown = Optional.of(version);
    }
  }
}

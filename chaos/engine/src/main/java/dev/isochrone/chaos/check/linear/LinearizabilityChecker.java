package dev.isochrone.chaos.check.linear;

import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Checks that each key behaves as if its operations ran one at a time, each at some instant between
 * invocation and answer. A history is linearizable if each of its keys is (M. Herlihy and J. Wing,
 * <i>Linearizability: a correctness condition for concurrent objects</i>, 1990), so each key is
 * checked separately.
 *
 * <p>An operation with unknown outcome may take effect at any time after its invocation, or never.
 * A refused operation must not take effect.
 *
 * <p>The check searches for such an order. A <b>configuration</b> is a state of that search: the
 * operations that are in order so far, and the value that they lead to. A key that needs too many
 * stays undecided. If no order exists, the key's operations are shrunk to a few that show the
 * contradiction.
 *
 * <p>The verdict reports these figures: {@code keys}, {@code operations}, {@code unknown}
 * (operations with unknown outcome), {@code configurations} (of the most expensive key), {@code
 * undecided_keys}.
 */
public final class LinearizabilityChecker {
  private final SearchLimits limits;
  private final Findings findings = new Findings();
  private final List<String> undecided = new ArrayList<>();
  private long operations;
  private long unknown;
  private long configurations;

  LinearizabilityChecker(SearchLimits limits) {
    this.limits = limits;
  }

  /**
   * Checks keys that hold one value. If answers contain versions, conditions are compared with
   * them. This is lenient if two writes of the same value have no answer.
   */
  public static Verdict ofRegisters(History history, SearchLimits limits) {
    return new LinearizabilityChecker(limits)
        .check(
            history, new Register(), operations -> RegisterCalls.of(operations, limits.levels()));
  }

  <S, C> Verdict check(
      History history, Model<S, C> model, Function<List<Operation>, List<Call<C>>> callsOf) {
    Map<String, List<Operation>> byKey = history.byKey();
    byKey.forEach((key, all) -> check(key, model, callsOf.apply(all)));
    findings.setFigure("keys", byKey.size());
    findings.setFigure("operations", operations);
    findings.setFigure("unknown", unknown);
    findings.setFigure("configurations", configurations);
    findings.setFigure("undecided_keys", undecided.size());
    return undecided.isEmpty()
        ? findings.verdict(operations, "operations to check")
        : findings.failedOrInconclusive(
            "the search gave up after "
                + limits.configurationsMax()
                + " configurations of keys "
                + undecided);
  }

  private <S, C> void check(String key, Model<S, C> model, List<Call<C>> all) {
    operations += all.size();
    unknown += all.stream().filter(Call::isUnknown).count();
    List<Call<C>> calls = numbered(withoutIrrelevantCalls(model, all));
    ForcedCalls<S> forcedCalls = ForcedCalls.of(model, calls);
    Search<S, C> search = new Search<>(model, calls, forcedCalls, limits.configurationsMax());
    Search.End end = search.run();
    configurations = Math.max(configurations, search.configurations());
    if (end == Search.End.TOO_MANY) {
      undecided.add(key);
    } else if (end == Search.End.NONE) {
      Shrinker<S, C> shrinker =
          new Shrinker<>(model, forcedCalls, limits.shrinkConfigurationsMax());
      findings.add(finding(key, shrinker.shrink(calls)));
    }
  }

  /**
   * Removes changes with unknown outcome that explain no other call, because they may as well not
   * have happened.
   */
  private static <S, C> List<Call<C>> withoutIrrelevantCalls(
      Model<S, C> model, List<Call<C>> calls) {
    return calls.stream()
        .filter(call ->
            !call.isUnknown()
                || calls.stream().anyMatch(other -> model.canExplain(call.step(), other.step())))
        .toList();
  }

  private static <C> List<Call<C>> numbered(List<Call<C>> calls) {
    return IntStream.range(0, calls.size()).mapToObj(i -> calls.get(i).withNumber(i)).toList();
  }

  private static <C> Finding finding(String key, List<Call<C>> calls) {
    Call<C> last =
        calls.stream()
            .filter(call -> !call.isUnknown())
            .max(Comparator.comparingLong(Call::toNanos))
            .orElseThrow();

    return new Finding(
        Violation.NOT_LINEARIZABLE,
        key,
        "no sequential order explains these "
            + calls.size()
            + " operations; the contradiction appears when operation "
            + last.operation().id()
            + " ends",
        calls.stream().map(Call::operation).toList());
  }
}

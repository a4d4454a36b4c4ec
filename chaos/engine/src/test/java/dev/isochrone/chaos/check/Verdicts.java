package dev.isochrone.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.history.Operation;
import java.util.Arrays;
import java.util.List;

/** Helpers for assertions on verdicts. */
public final class Verdicts {
  private Verdicts() {}

  /** Returns the kinds of violations found, each once, in the order of their declaration. */
  public static List<Violation> violations(Verdict verdict) {
    return verdict instanceof Verdict.Failed failed
        ? failed.findings().stream().map(Finding::violation).distinct().sorted().toList()
        : List.of();
  }

  /** Returns the ids of the operations of the first finding. */
  static List<Long> shownOperations(Verdict verdict) {
    assertThat(verdict).isInstanceOf(Verdict.Failed.class);
    return ((Verdict.Failed) verdict)
        .findings().get(0).operations().stream().map(Operation::id).toList();
  }

  /** Parses a list such as {@code STALE_READ, WRITE_TWICE}. */
  public static List<Violation> violations(String names) {
    return Arrays.stream(names.split(", ")).map(Violation::valueOf).sorted().toList();
  }

  public static void assertPassed(Verdict verdict) {
    assertThat(verdict).isInstanceOf(Verdict.Passed.class);
  }
}

package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Counts how our answers compare with PostgreSQL's, and keeps the shortest examples. */
final class Tally {
  private static final int EXAMPLES_MAX = 10;

  private final List<String> refusals = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();
  private final Set<String> reasons = new TreeSet<>();
  private int same;
  private int sameErrors;

  void add(String sql, Answer postgres, Answer ours) {
    if (ours.lines().equals(postgres.lines())) {
      same++;
      sameErrors += ours.isError() ? 1 : 0;
    } else if (ours.isRefusal()) {
      refusals.add(sql + "\n  " + ours);
      reasons.add(ours.message().lines().findFirst().orElseThrow());
    } else {
      differences.add("%s\n  postgres: %s\n  ours:     %s".formatted(sql, postgres, ours));
    }
  }

  private int total() {
    return same + refusals.size() + differences.size();
  }

  /**
   * Prints the counts and the reasons of refusals. Fails on any difference, and if more than the
   * given share was refused.
   */
  void check(double refusedShareMax) {
    System.out.println(this);
    reasons.forEach(System.out::println);
    assertThat(same).isPositive();
    assertThat(differences).withFailMessage(() -> this + shortest(differences)).isEmpty();
    assertThat(refusals)
        .withFailMessage(() -> this + shortest(refusals))
        .hasSizeLessThanOrEqualTo((int) (refusedShareMax * total()));
  }

  @Override
  public String toString() {
    return "%s statements: %s alike (%s of them errors), %s refused, %s different"
        .formatted(total(), same, sameErrors, refusals.size(), differences.size());
  }

  private static String shortest(List<String> examples) {
    return examples.stream()
        .sorted(Comparator.comparingInt(String::length))
        .limit(EXAMPLES_MAX)
        .collect(Collectors.joining("\n", "\n", ""));
  }
}

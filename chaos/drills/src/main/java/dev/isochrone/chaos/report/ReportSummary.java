package dev.isochrone.chaos.report;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.FaultSpan;
import dev.isochrone.chaos.result.RunRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The summary at the top of a report. */
final class ReportSummary {
  /** The violations that mean that an acknowledged write was lost. */
  private static final Set<Violation> LOSSES =
      EnumSet.of(Violation.ELEMENT_LOST, Violation.WRITE_UNACCOUNTED);

  private static final int NAMED_MAX = 3;

  /**
   * One line of the summary.
   *
   * @param value the value, in a few words
   * @param details the context that explains the value
   */
  record Fact(String label, String value, String details) {}

  private final ReportModel model;

  private ReportSummary(ReportModel model) {
    this.model = model;
  }

  /** Returns a headline such as {@code Failed: 2 of 7 checks}. */
  static String verdict(RunRecord run) {
    int all = run.checkResults().size();
    long failed = count(run, Verdict.Failed.class);
    return switch (run.result()) {
      case PASSED -> "Passed: " + (all == 1 ? "the only check" : "all " + all + " checks");
      case FAILED -> "Failed: " + failed + " of " + all + (all == 1 ? " check" : " checks");
      case INCONCLUSIVE ->
          all == 0
              ? "Inconclusive: nothing was checked"
              : "Inconclusive: "
                  + count(run, Verdict.Inconclusive.class)
                  + " of "
                  + all
                  + " checks could not be completed";
    };
  }

  static List<Fact> facts(ReportModel model) {
    ReportSummary summary = new ReportSummary(model);
    List<Fact> facts = new ArrayList<>();
    facts.add(summary.faults());
    facts.add(summary.losses());
    facts.add(summary.longestWait());
    facts.add(summary.operations());
    Long converged = model.run().figures().values().get("converge_ms");
    if (converged != null) {
      facts.add(
          new Fact(
              "Regions caught up",
              "in " + FigureFormat.duration(converged * 1_000_000),
              "after the last fault ended"));
    }
    return facts;
  }

  private static long count(RunRecord run, Class<? extends Verdict> kind) {
    return run.checkResults().stream().map(CheckResult::verdict).filter(kind::isInstance).count();
  }

  private Fact faults() {
    List<FaultSpan> faultSpans = model.faults();
    String label = "Faults injected";
    if (faultSpans.isEmpty()) {
      return new Fact(label, "none", "the history contains no faults");
    }
    if (faultSpans.size() == 1) {
      FaultSpan only = faultSpans.get(0);
      return new Fact(label, only.name(), "for " + FigureFormat.duration(only.nanos()));
    }
    return new Fact(
        label,
        faultSpans.size() + " faults",
        faultSpans.size() <= NAMED_MAX
            ? faultSpans.stream().map(FaultSpan::name).collect(Collectors.joining(", "))
            : kinds(faultSpans));
  }

  /** Returns a text such as {@code cut 2 ×, kill 12 ×}. */
  private static String kinds(List<FaultSpan> faultSpans) {
    return faultSpans.stream()
        .collect(
            Collectors.groupingBy(
                fault -> fault.name().split(" ", 2)[0], TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .map(kind -> kind.getKey() + " " + kind.getValue() + " ×")
        .collect(Collectors.joining(", "));
  }

  private Fact losses() {
    long lost =
        model.run().checkResults().stream()
            .map(CheckResult::verdict)
            .filter(Verdict.Failed.class::isInstance)
            .map(Verdict.Failed.class::cast)
            .flatMap(failed -> failed.findings().stream())
            .filter(finding -> LOSSES.contains(finding.violation()))
            .count();
    String of = "of " + FigureFormat.count(model.acknowledgedWrites()) + " acknowledged";
    String caveat =
        switch (model.run().result()) {
          case PASSED -> "";
          case FAILED -> "; but see the findings";
          case INCONCLUSIVE -> "; but not everything could be checked";
        };
    return lost == 0
        ? new Fact("Writes lost", "none found", of + caveat)
        : new Fact("Writes lost", "at least " + FigureFormat.count(lost), of);
  }

  private Fact longestWait() {
    return model.availabilities().stream()
        .max(Comparator.comparingLong(ClientAvailability::longestWaitNanos))
        .map(availability ->
            new Fact(
                "Longest wait",
                FigureFormat.duration(availability.longestWaitNanos()),
                availability.workload()
                    + ", clients in "
                    + FigureFormat.region(availability.region())))
        .orElse(new Fact("Longest wait", "–", "there were no requests"));
  }

  private Fact operations() {
    long answered = model.availabilities().stream().mapToLong(ClientAvailability::answered).sum();
    long all = model.availabilities().stream().mapToLong(ClientAvailability::operations).sum();
    return new Fact(
        "Operations answered",
        FigureFormat.percent(answered, all),
        "of " + FigureFormat.count(all));
  }
}

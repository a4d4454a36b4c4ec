package dev.isochrone.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.RunRecord;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReportSummaryTest {
  private static final Provenance PROVENANCE = new Provenance("kill", 7, "abc");
  private static final Verdict PASSED = new Verdict.Passed(Figures.NONE);
  private static final Verdict INCONCLUSIVE = new Verdict.Inconclusive("too long", Figures.NONE);

  @Test
  void verdict_countsRelevantChecks() {
    assertThat(ReportSummary.verdict(run(PASSED, PASSED))).isEqualTo("Passed: all 2 checks");
    assertThat(ReportSummary.verdict(run(PASSED, INCONCLUSIVE, failed(Violation.STALE_READ))))
        .isEqualTo("Failed: 1 of 3 checks");
    assertThat(ReportSummary.verdict(run(PASSED, INCONCLUSIVE)))
        .isEqualTo("Inconclusive: 1 of 2 checks could not be completed");
    assertThat(ReportSummary.verdict(run())).isEqualTo("Inconclusive: nothing was checked");
  }

  @Test
  void facts_losses_mentionUncertainty() {
    assertThat(losses(run(PASSED)))
        .isEqualTo(new ReportSummary.Fact("Writes lost", "none found", "of 0 acknowledged"));
    assertThat(losses(run(INCONCLUSIVE)).details()).endsWith("but not everything could be checked");
    assertThat(losses(run(failed(Violation.STALE_READ))).details())
        .endsWith("but see the findings");
    assertThat(
            losses(run(failed(Violation.ELEMENT_LOST), failed(Violation.WRITE_UNACCOUNTED)))
                .value())
        .isEqualTo("at least 2");
  }

  @Test
  void facts_faults_areNamedIfFewOtherwiseCounted() {
    assertThat(faults().value()).isEqualTo("none");
    assertThat(faults("a"))
        .isEqualTo(new ReportSummary.Fact("Faults injected", "kill a", "for 1 s"));
    assertThat(faults("a", "b").details()).isEqualTo("kill a, kill b");
    assertThat(faults("a", "b", "c", "d").details()).isEqualTo("kill 4 ×");
  }

  private static ReportSummary.Fact losses(RunRecord run) {
    return ReportSummary.facts(ReportModel.of(run, history(List.of()))).get(1);
  }

  private static ReportSummary.Fact faults(String... nodes) {
    List<FaultEvent> events =
        Stream.of(nodes)
            .flatMap(node ->
                Stream.of(
                    new FaultEvent(0, "kill", node, true),
                    new FaultEvent(1_000_000_000, "kill", node, false)))
            .toList();
    return ReportSummary.facts(ReportModel.of(run(), history(events))).get(0);
  }

  private static History history(List<FaultEvent> faultEvents) {
    return new History(PROVENANCE, List.of(), faultEvents);
  }

  private static Verdict failed(Violation violation) {
    return new Verdict.Failed(List.of(new Finding(violation, "", "", List.of())), Figures.NONE);
  }

  private static RunRecord run(Verdict... verdicts) {
    List<CheckResult> judgements =
        Stream.of(verdicts).map(verdict -> new CheckResult("sets", "whole", verdict)).toList();
    return new RunRecord(PROVENANCE, "", List.of(), List.of(), judgements, Figures.NONE);
  }
}

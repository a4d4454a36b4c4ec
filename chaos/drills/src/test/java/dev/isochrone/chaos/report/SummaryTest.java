package dev.isochrone.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.LagSample;
import dev.isochrone.chaos.result.RunRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Fixes the names and the order of the members, because scripts rely on them. */
class SummaryTest {
  private static final Provenance PROVENANCE = new Provenance("kill", 7, "abc");

  @Test
  void line_hasAllMembersInOrder() {
    Finding finding = new Finding(Violation.ELEMENT_LOST, "sets/a", "e1 is gone", List.of());
    RunRecord run =
        run(
            List.of(new LagSample(0, "a", "b", 30, 1), new LagSample(9, "a", "b", 20, 1)),
            List.of(
                new CheckResult(
                    "sets",
                    "nothing lost",
                    new Verdict.Failed(List.of(finding), Figures.NONE.with("findings", 3))),
                new CheckResult("cluster", "alike", new Verdict.Inconclusive("", Figures.NONE))),
            Figures.NONE.with("converge_ms", 40).with("kills", 2));

    assertThat(Summary.line(run, history()))
        .isEqualTo(
            """
            {"drill":"kill","seed":7,"build":"abc","result":"failed","ok":false,"inconclusive":1,\
            "acked":1,"unknown":1,"failed":1,"unavail_ms":50,"pmax_ms":20,"converge_ms":40,\
            "lag_max_ms":30,"kills":2,"questions":[\
            {"load":"sets","question":"nothing lost","result":"failed","findings":3},\
            {"load":"cluster","question":"alike","result":"inconclusive","findings":0}]}\
            """);
  }

  @Test
  void line_withoutMeasurements_hasNull() {
    assertThat(Summary.line(run(List.of(), List.of(), Figures.NONE), history()))
        .contains("\"converge_ms\":null,\"lag_max_ms\":null");
  }

  private static RunRecord run(
      List<LagSample> lags, List<CheckResult> judgements, Figures figures) {
    return new RunRecord(PROVENANCE, "", List.of(), lags, judgements, figures);
  }

  /**
   * One operation is refused at 10 ms, one has an unknown outcome, and one is answered at 60 ms.
   */
  private static History history() {
    long milli = 1_000_000;
    return new History(
        PROVENANCE,
        List.of(
            operation(0, 10 * milli, new OperationOutcome.Failed(20 * milli, "LATER")),
            operation(1, 20 * milli, new OperationOutcome.Unknown(40 * milli, "DEADLINE")),
            operation(
                2,
                50 * milli,
                new OperationOutcome.Ok(60 * milli, new Answer.Written(Optional.empty())))),
        List.of());
  }

  private static Operation operation(long id, long at, OperationOutcome outcome) {
    return new Operation(id, new Client(0, "", "a"), "sets/a", new Action.Add("e"), at, outcome);
  }
}

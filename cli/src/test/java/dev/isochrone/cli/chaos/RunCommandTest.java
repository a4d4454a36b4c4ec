package dev.isochrone.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.report.ResultFile;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.cli.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class RunCommandTest {
  @Test
  void resume_drillHasPassed_printsItsLineAndStartsNoServer(@TempDir Path out) throws Exception {
    Provenance run = new Provenance("bank", 1, "1.0");
    CheckResult check = new CheckResult("bank", "total", new Verdict.Passed(Figures.NONE));
    ResultFile file = new ResultFile(Files.createDirectory(out.resolve("bank-1")));
    file.write(
        DrillLoader.find("bank"),
        DrillSetup.ofThisProcess(),
        new RunRecord(run, "", List.of(), List.of(), List.of(check), Figures.NONE),
        new History(run, List.of(), List.of()));
    file.addDisks(RunRecord.Result.PASSED);

    Command resumed = Command.run("chaos", "run", "bank", "--resume", "--out", out.toString());

    assertThat(resumed.code()).as(resumed.err()).isZero();
    assertThat(resumed.out()).hasLineCount(1).contains("\"drill\":\"bank\"", "\"earlier\":true");
    assertThat(resumed.err()).containsPattern("passed earlier.*: bank").doesNotContain("starting");
  }
}

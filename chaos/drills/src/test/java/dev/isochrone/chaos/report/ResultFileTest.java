package dev.isochrone.chaos.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.result.RunRecord.Result;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultFileTest {
  private static final Drill BANK = DrillCatalogue.find("bank").orElseThrow();
  private static final Drill SQL = DrillCatalogue.find("sql").orElseThrow();
  private static final ResultFile.Setup SETUP = new ResultFile.Setup("abc", "2 cores");
  private static final ResultFile.Setup OTHER = new ResultFile.Setup("def", "2 cores");
  private static final Verdict PASSED = new Verdict.Passed(Figures.NONE);

  @TempDir private Path out;

  @Test
  void findPass_drillPassed_needsItsDisksSetupAndDefinition() throws IOException {
    ResultFile file = write(BANK, SETUP, PASSED);
    assertThat(file.findPass(BANK, SETUP)).isEmpty();
    file.addDisks(Result.FAILED);
    assertThat(file.findPass(BANK, SETUP)).isEmpty();

    file.addDisks(Result.PASSED);

    assertThat(file.findPass(BANK, SETUP).orElseThrow())
        .contains("\"ok\":true", "\"earlier\":true");
    assertThat(file.findPass(BANK, OTHER)).isEmpty();
    assertThat(file.findPass(SQL, SETUP)).isEmpty();
  }

  @Test
  void findPass_inconclusiveOrDamaged_isEmpty() throws IOException {
    ResultFile file = write(BANK, SETUP, new Verdict.Inconclusive("too few", Figures.NONE));
    file.addDisks(Result.PASSED);
    assertThat(file.findPass(BANK, SETUP)).isEmpty();

    Files.writeString(file.dir().resolve("result.json"), "{\"summary\":");
    assertThat(file.findPass(BANK, SETUP)).isEmpty();
  }

  @Test
  void table_runsOfTwoBuilds_keepsThemApartAndNamesTheMissing() throws IOException {
    assertThat(ResultTable.of(out)).isEmpty();
    write(BANK, SETUP, PASSED).addDisks(Result.PASSED);
    write(SQL, OTHER, PASSED).addDisks(Result.FAILED);

    assertThat(String.join("\n", ResultTable.of(out)))
        .containsSubsequence(
            "`abc`",
            "| `bank` | 7 | passed | 1 | 0 | 1,234 |",
            "`def`",
            "| `sql` | 7 | **disks failed** |",
            "Without a recorded run: `leader-kill`")
        .containsOnlyOnce("`bank`");
  }

  private ResultFile write(Drill drill, ResultFile.Setup setup, Verdict verdict)
      throws IOException {
    Provenance run = new Provenance(drill.name(), 7, "1.0");
    List<CheckResult> checks = List.of(new CheckResult("bank", "total", verdict));
    ResultFile file = new ResultFile(Files.createDirectory(out.resolve(drill.name())));
    file.write(
        drill,
        setup,
        new RunRecord(run, "", List.of(), List.of(), checks, Figures.NONE.with("commits", 1_234)),
        new History(run, List.of(), List.of()));
    return file;
  }
}

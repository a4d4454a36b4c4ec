package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.chaos.scenario.TimedFault;
import dev.isochrone.local.NodeCommandLine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a drill detects each planted bug. {@code -Dmutants=.*}{@code /READS_UNCONFIRMED}
 * selects combinations of drill and bug with a regular expression.
 */
@Tag("mutants")
@Tag("processes")
class MutatedClassDrillsTest {
  @ParameterizedTest
  @CsvSource({
    "stale-leader, READS_UNCONFIRMED, registers: strong reads are fresh",
    "zone-split, CHANGES_SWALLOWED, inserts: regions are identical",
    "leader-kill, SESSIONS_FORGOTTEN, registers: strong reads are fresh",
    "leader-kill, WRITES_SWALLOWED, inserts: no insert is lost in eu-west",
    "leader-kill, FLUSHED_IN_PARTS, inserts: regions are identical",
    "replace-node, MOVES_NEVER_END, cluster: adapted",
    "add-zone, LOGS_STAY_WHOLE, cluster: adapted",
    "replace-controller, COPIES_IGNORED, cluster: adapted",
    "region-add, ROWS_NOT_COPIED, cluster: has all rows",
    "region-lost, NOTHING_RELAYED, inserts: regions are identical",
    "region-remove, INHERITANCE_REFUSED, inserts: rows have one new home",
    "rehome, FREEZES_NOT_AWAITED, registers: linearizable",
    "ping-pong, OLD_FREEZES_SUFFICE, registers: linearizable",
    "failover, LATE_WRITES_UNRECORDED, inserts: no insert is lost in eu-west",
    "failback, HEIR_FORGOTTEN, registers: linearizable",
    "failover-leases, LEASES_NEVER_END, registers: one home at a time",
    "split, ROWS_NOT_ADOPTED, inserts: regions are identical",
    "merge, ROWS_NOT_TAKEN_BACK, inserts: regions are identical",
    "sql, SQL_NOT_SERIALIZABLE, sql-lists: transactions are serializable",
    "sql, LOCKED_ROWS_STALE, sql-bank: receipts explain the balances",
    "sql, OLD_ROWS_OVERWRITTEN, sql-bank: the view equals its query",
    "sql, COMMITS_SWALLOWED, sql-items: no insert is lost in eu-west",
    "sql, ENTRIES_SKIPPED, sql-items: indexes equal their tables in eu-west",
    "sql, PARENTS_UNCHECKED, sql-items: constraints hold in eu-west",
    "sql, BLOCKS_FORGOTTEN, sql-items: no serial is repeated",
    "region-isolation, FIRST_ONE_WINS, documents: regions are identical",
    "region-isolation, LOSSES_UNRECORDED, documents: no write is lost silently",
    "bad-wan, STALENESS_DENIED, registers: reads are as fresh as reported"
  })
  @Timeout(900)
  void drill_withMutatedClass_fails(
      String drill, MutatedClass mutant, String checkName, @TempDir Path dir) throws Exception {
    String combination = drill + "/" + mutant;
    assumeTrue(
        combination.matches(System.getProperty("mutants", ".*")), "not selected by -Dmutants");
    NodeCommandLine original = InstalledServers.program();
    NodeCommandLine mutated =
        new NodeCommandLine(
            original.mainClass(),
            mutant.classPath(dir),
            Optional.empty(),
            original.jvmOptions(),
            original.engine());
    Drill chosen = shorten(DrillCatalogue.find(drill).orElseThrow());
    String[] regions =
        Stream.of("eu-west", "us-east", "ap-south")
            .limit(Math.max(2, chosen.requiredRegions()))
            .toArray(String[]::new);
    try (DrillTestCluster cluster =
        DrillTestCluster.start(dir.resolve("world"), mutated, chosen, regions)) {
      DrillRun.DrillResult result = cluster.run(chosen, drill + "-" + mutant);

      List<CheckResult> checks = result.record().checkResults();
      assertThat(DrillTestCluster.failed(checks))
          .as("the failures among %s", checks)
          .contains(checkName);
    }
  }

  /**
   * Splits and merges with a restart at every step take a quarter of an hour, and no mutant needs
   * the restarts. Nor does one need a minimum of commits.
   */
  private static Drill shorten(Drill drill) {
    boolean isLong = List.of("split", "merge").contains(drill.name());
    List<TimedFault> faults =
        drill.faults().stream()
            .filter(timed -> !(isLong && timed.fault() instanceof Fault.KillAtSteps))
            .toList();
    return new Drill(
        drill.name(),
        drill.about(),
        drill.workloads(),
        drill.calibration(),
        drill.rounds(),
        faults,
        drill.limits());
  }
}

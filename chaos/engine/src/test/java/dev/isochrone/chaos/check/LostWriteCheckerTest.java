package dev.isochrone.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.histories.TextHistory;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every acknowledged write must be visible, overwritten by a writer that had read it, or
 * recorded as lost.
 */
class LostWriteCheckerTest {
  /**
   * Two regions write x without seeing each other's writes. One of them writes twice and overwrites
   * its own write.
   */
  private static final String HISTORY =
      """
      0..10  p1 put x=a v1
      20..30 p1 put x=b v2
      20..30 p2 put x=c v3@2
      """;

  private static final String B_REPLACED_A = "x v2 saw v1";
  private static final String B_LOST = "x v2<v3@2";

  @Test
  void check_allWritesAccountedFor_passesWithFigures() {
    Verdict verdict = check(HISTORY, "x=v3@2:c", B_REPLACED_A, B_LOST);

    Verdicts.assertPassed(verdict);
    assertThat(verdict.figures().values())
        .containsEntry("acknowledged", 3L)
        .containsEntry("visible", 1L)
        .containsEntry("overwritten", 1L)
        .containsEntry("recorded", 1L)
        .containsEntry("withdrawn", 0L);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("wrong")
  void check_unexplainedDifference_fails(
      String name, String expected, String visible, String writtenVersions, String records) {
    assertThat(Verdicts.violations(check(HISTORY, visible, writtenVersions, records)))
        .isEqualTo(Verdicts.violations(expected));
  }

  static Stream<Arguments> wrong() {
    String row = "x=v3@2:c";
    return Stream.of(
        wrong("a loser without a record", "WRITE_UNACCOUNTED", row, B_REPLACED_A, ""),
        wrong(
            "an overwritten version that the writer had not read",
            "WRITE_UNACCOUNTED",
            row,
            "",
            B_LOST),
        wrong("a row is missing", "WRITE_UNACCOUNTED", "", B_REPLACED_A, B_LOST),
        wrong(
            "a visible version is recorded",
            "RECORDED_THOUGH_VISIBLE",
            row,
            B_REPLACED_A,
            B_LOST + ";x v3@2<v4"),
        wrong(
            "a knowingly overwritten version is recorded",
            "RECORDED_THOUGH_SEEN",
            row,
            B_REPLACED_A,
            B_LOST + ";x v1<v3@2"),
        wrong(
            "a loser is recorded that no client wrote",
            "RECORDED_OF_NOBODY",
            row,
            B_REPLACED_A,
            B_LOST + ";x v0<v3@2"),
        wrong(
            "a loser is recorded twice", "RECORDED_TWICE", row, B_REPLACED_A, B_LOST + ";x v2<v9"),
        wrong(
            "winner and loser are swapped in a record",
            "RECORD_UPSIDE_DOWN",
            row,
            B_REPLACED_A,
            "x v2<v1"),
        wrong(
            "the record of a lost version was withdrawn",
            "WITHDRAWN_THOUGH_LOST",
            row,
            B_REPLACED_A,
            B_LOST + " withdrawn"),
        wrong(
            "the smaller version is visible",
            "LESSER_VISIBLE, WRITE_UNACCOUNTED",
            "x=v2:b",
            B_REPLACED_A,
            ""),
        wrong(
            "a value is visible that no client wrote",
            "VISIBLE_OF_NOBODY, WRITE_UNACCOUNTED",
            "x=v9:z",
            B_REPLACED_A,
            B_LOST),
        wrong(
            "a value is visible with the version of another",
            "VISIBLE_OF_NOBODY",
            "x=v3@2:b",
            B_REPLACED_A,
            B_LOST),
        wrong(
            "a deletion is visible that no client requested",
            "VISIBLE_OF_NOBODY, WRITE_UNACCOUNTED",
            "x=v9:",
            B_REPLACED_A,
            B_LOST));
  }

  private static Arguments wrong(
      String name, String expected, String visible, String writtenVersions, String records) {
    return Arguments.of(name, expected, visible, writtenVersions, records);
  }

  @Test
  void check_regionsWithDifferentRecords_fails() {
    TreeMap<String, List<ConflictState.LossRecord>> logs = new TreeMap<>();
    logs.put("eu-west", records(B_LOST));
    logs.put("us-east", records(""));

    Verdict verdict =
        LostWriteChecker.check(
            TextHistory.history(HISTORY),
            new ConflictState(rows("x=v3@2:c"), writtenVersions(B_REPLACED_A), logs));

    assertThat(Verdicts.violations(verdict)).containsExactly(Violation.RECORDS_DIFFER);
  }

  @Test
  void check_lostWrite_isShownInFinding() {
    assertThat(Verdicts.shownOperations(check(HISTORY, "x=v3@2:c", B_REPLACED_A, "")))
        .containsExactly(1L);
  }

  @Test
  void check_clientsReportReplacedVersions_needsNoServerReports() {
    Verdicts.assertPassed(
        check(
            """
            0..10   p1 put x=a v1
            20..30  p2 put x=b saw v1 v2@2
            40..50  p1 cas x=c if v2@2 v3
            60..70  p2 del x saw v3 v4@2
            """,
            "x=v4@2:",
            "",
            ""));
  }

  @Test
  void check_siblings_remainVisibleUntilReplaced() {
    String lines =
        """
        0..10  p1 put x=a v1
        0..10  p2 put x=b v2@2
        """;

    Verdicts.assertPassed(check(lines, "x=v1:a+v2@2:b", "", ""));
    Verdicts.assertPassed(check(lines + "20..30 p1 put x=c saw v1,v2@2 v3\n", "x=v3:c", "", ""));
    assertThat(
            Verdicts.violations(check(lines + "20..30 p1 put x=c saw v1 v3\n", "x=v3:c", "", "")))
        .containsExactly(Violation.WRITE_UNACCOUNTED);
  }

  /**
   * If the unknown write took effect, it overwrote the loser; otherwise there must be a record.
   * Both must be accepted.
   */
  @Test
  void check_unknownWriteReplacedLoser_acceptsBothOutcomes() {
    String lines =
        """
        0..10  p1 put x=a v1
        20..?  p2 put x=b saw v1
        40..50 p2 put x=c v3@2
        """;

    Verdicts.assertPassed(check(lines, "x=v3@2:c", "", ""));
    Verdicts.assertPassed(check(lines, "x=v3@2:c", "", "x v1<v3@2"));
    Verdicts.assertPassed(check(lines, "x=v3@2:c", "x v3@2 saw v2", "x v1<v3@2 withdrawn"));
  }

  @Test
  void check_answersWithoutVersions_isInconclusive() {
    assertThat(check("0..10 p1 put x=a", "x=v1:a", "", ""))
        .isInstanceOf(Verdict.Inconclusive.class);
    assertThat(check("", "x=v1:a", "", "")).isInstanceOf(Verdict.Inconclusive.class);
  }

  /**
   * Two regions write one key independently and exchange their versions now and then. The greater
   * version wins, and the other one is lost unless the winner's writer had read it.
   */
  @ForSeeds(300)
  void check_randomRegionsWithMissingRecord_fails(long seed) {
    Regions regions = new Regions(seed);
    Verdicts.assertPassed(
        LostWriteChecker.check(regions.history(), regions.conflictState(regions.records)));

    if (!regions.records.isEmpty()) {
      List<ConflictState.LossRecord> fewer = new ArrayList<>(regions.records);
      fewer.remove((int) Math.floorMod(seed, (long) fewer.size()));
      assertThat(
              Verdicts.violations(
                  LostWriteChecker.check(regions.history(), regions.conflictState(fewer))))
          .containsExactly(Violation.WRITE_UNACCOUNTED);
    }
  }

  /** The current version of one key in two regions, and which versions each write replaced. */
  private static final class Regions {
    final List<Operation> operations = new ArrayList<>();
    final List<ConflictState.WrittenVersion> writtenVersions = new ArrayList<>();
    final List<ConflictState.LossRecord> records = new ArrayList<>();
    private final List<Optional<ObservedVersion>> currentVersions =
        new ArrayList<>(List.of(Optional.empty(), Optional.empty()));
    private final List<String> values = new ArrayList<>(List.of("", ""));

    Regions(long seed) {
      RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      for (int i = 0; i < 30; i++) {
        if (random.nextInt(4) == 0) {
          exchangeVersions();
        } else {
          write(i, random.nextInt(2));
        }
      }
      exchangeVersions();
    }

    private void write(int number, int region) {
      ObservedVersion version = new ObservedVersion(0, new HybridTime(number, 0), region + 1);
      operations.add(
          new Operation(
              number,
              new Client(region, "", ""),
              "x",
              new Action.Write("value" + number),
              10L * number,
              new OperationOutcome.Ok(10L * number + 5, new Answer.Written(Optional.of(version)))));
      TreeSet<ObservedVersion> replacedVersions =
          new TreeSet<>(currentVersions.get(region).stream().toList());
      writtenVersions.add(new ConflictState.WrittenVersion("x", version, replacedVersions));
      currentVersions.set(region, Optional.of(version));
      values.set(region, "value" + number);
    }

    private void exchangeVersions() {
      Optional<ObservedVersion> firstVersion = currentVersions.get(0);
      Optional<ObservedVersion> secondVersion = currentVersions.get(1);
      if (firstVersion.isEmpty() && secondVersion.isEmpty()) {
        return;
      }
      boolean firstWins =
          secondVersion.isEmpty()
              || (firstVersion.isPresent()
                  && firstVersion.get().compareTo(secondVersion.get()) > 0);
      int winner = firstWins ? 0 : 1;
      Optional<ObservedVersion> loserVersion = currentVersions.get(1 - winner);
      ObservedVersion winnerVersion = currentVersions.get(winner).orElseThrow();
      boolean wasReplaced =
          loserVersion.isEmpty()
              || loserVersion.get().equals(winnerVersion)
              || writtenVersions.stream()
                  .anyMatch(written -> written.replacedVersions().contains(loserVersion.get()));
      if (!wasReplaced) {
        records.add(
            new ConflictState.LossRecord(
                "x", loserVersion.get(), winnerVersion, /* withdrawn= */ false));
      }
      currentVersions.set(1 - winner, currentVersions.get(winner));
      values.set(1 - winner, values.get(winner));
    }

    History history() {
      return new History(new Provenance("regions", 0, ""), operations, List.of());
    }

    ConflictState conflictState(List<ConflictState.LossRecord> lossRecords) {
      TreeMap<String, List<ConflictState.LossRecord>> logs = new TreeMap<>();
      logs.put("one", lossRecords);
      logs.put("two", lossRecords);
      return new ConflictState(
          List.of(
              new ReplicaDump.Row(
                  "x",
                  new ReplicaDump.StoredVersion(
                      currentVersions.get(0).orElseThrow(), Optional.of(values.get(0))))),
          writtenVersions,
          logs);
    }
  }

  private static Verdict check(
      String lines, String visible, String writtenVersions, String records) {
    SortedMap<String, List<ConflictState.LossRecord>> logs = new TreeMap<>();
    logs.put("eu-west", records(records));
    return LostWriteChecker.check(
        TextHistory.history(lines),
        new ConflictState(rows(visible), writtenVersions(writtenVersions), logs));
  }

  /**
   * Parses rows such as {@code x=v1:a+v2:b}; without a value after the colon, the version is a
   * deletion.
   */
  private static List<ReplicaDump.Row> rows(String text) {
    return parts(text, " ")
        .map(row -> {
          String[] pair = row.split("=", 2);
          return new ReplicaDump.Row(
              pair[0], parts(pair[1], "\\+").map(LostWriteCheckerTest::member).toList());
        })
        .toList();
  }

  private static ReplicaDump.StoredVersion member(String text) {
    String[] pair = text.split(":", 2);
    return new ReplicaDump.StoredVersion(
        TextHistory.version(pair[0]), pair[1].isEmpty() ? Optional.empty() : Optional.of(pair[1]));
  }

  /** Parses versions such as {@code x v2 saw v1}. */
  private static List<ConflictState.WrittenVersion> writtenVersions(String text) {
    return parts(text, ";")
        .map(written -> written.split(" "))
        .map(fields ->
            new ConflictState.WrittenVersion(
                fields[0], TextHistory.version(fields[1]), TextHistory.versions(fields[3])))
        .toList();
  }

  /** Parses records such as {@code x v1<v2 withdrawn}. */
  private static List<ConflictState.LossRecord> records(String text) {
    return parts(text, ";").map(LostWriteCheckerTest::record).toList();
  }

  private static ConflictState.LossRecord record(String text) {
    String[] fields = text.split(" ", -1);
    String[] versions = fields[1].split("<", -1);
    return new ConflictState.LossRecord(
        fields[0],
        TextHistory.version(versions[0]),
        TextHistory.version(versions[1]),
        fields.length > 2);
  }

  private static Stream<String> parts(String text, String separator) {
    return Arrays.stream(text.split(separator)).filter(part -> !part.isEmpty());
  }
}

package dev.isochrone.chaos.check;

import static dev.isochrone.chaos.check.Verdicts.assertPassed;
import static dev.isochrone.chaos.check.Verdicts.violations;
import static dev.isochrone.chaos.histories.TextHistory.history;
import static dev.isochrone.chaos.histories.TextHistory.version;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.FailoverChecker.LateWrite;
import dev.isochrone.chaos.history.HybridTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Region 1 is taken over at time 100; the preview names its writes after version 5. */
class TakeoverCheckerTest {
  private static final Takeover UNFENCED = takeover(1, /* isFenced= */ false);
  private static final Takeover FENCED = takeover(1, /* isFenced= */ true);
  private static final String EARLY = "0..10 p1 put x=a v5";
  private static final String LATE = "0..10 p1 put x=a v6";

  /** The heir has written the row; the old home has a late write. */
  private static final String FORKED =
      """
      0..10    p1 put x=a v5
      20..30   p1 put x=b v6
      110..120 p2 put x=c v7@2#2
      """;

  @Test
  void checkWrites_everyFate_passesAndCounts() {
    String history =
        """
        0..10  p1 put w=a v1
        20..30 p1 put w=b v2
        0..10  p2 put x=c v6
        0..10  p3 put y=d v7
        0..10  p4 put z=e v3
        20..30 p4 del z v4
        """;

    Verdict verdict =
        new TakeoverChecker(history(history), List.of(UNFENCED.gone()), List.of(record("x", "v6")))
            .checkWrites(rows("w=b"));

    assertPassed(verdict);
    assertThat(verdict.figures().values())
        .isEqualTo(Map.of("rows", 2L, "superseded", 2L, "recorded", 1L, "named", 1L));
  }

  @Test
  void checkWrites_missingWriteThatTheHeirHad_fails() {
    assertThat(violations(writes(EARLY, List.of(UNFENCED.gone()), List.of())))
        .containsExactly(Violation.WRITE_UNACCOUNTED);
  }

  @Test
  void checkWrites_namedWriteOfARegionThatIsBack_needsARecord() {
    assertThat(violations(writes(LATE, List.of(UNFENCED), List.of())))
        .containsExactly(Violation.WRITE_UNACCOUNTED);
    assertPassed(writes(LATE, List.of(UNFENCED), List.of(record("x", "v6"))));
  }

  @Test
  void checkWrites_writeAfterTheFailback_isNotNamed() {
    assertThat(
            violations(
                writes(
                    "210..220 p1 put x=a v9#3", List.of(FENCED.gone().returnedAt(200)), List.of())))
        .containsExactly(Violation.WRITE_UNACCOUNTED);
  }

  @Test
  void checkWrites_recordThatNoPreviewNamed_failsUnlessTheHeirWasLostToo() {
    List<LateWrite> records = List.of(record("x", "v5"));

    assertThat(violations(writes(EARLY, List.of(UNFENCED), records)))
        .containsExactly(Violation.LOSS_UNANNOUNCED);
    assertPassed(writes(EARLY, List.of(UNFENCED, takeover(2, /* isFenced= */ false)), records));
  }

  @Test
  void checkWrites_deletedRowIsBack_fails() {
    assertThat(violations(writes("0..10 p1 put x=a v1\n20..30 p1 del x v2", "x=a")))
        .containsExactly(Violation.WRITE_UNACCOUNTED);
  }

  @Test
  void checkWrites_rowOfAnUnknownWrite_supersedes() {
    assertPassed(writes(EARLY + "\n20..? p1 put x=b", "x=b"));
  }

  @Test
  void checkWrites_rowOfARefusedWriteOrOfNone_fails() {
    assertThat(violations(writes(EARLY + "\n20..!30 p1 put y=b", "x=a", "y=b")))
        .containsExactly(Violation.VISIBLE_OF_NOBODY);
    assertThat(violations(writes(EARLY, "x=a", "y=b")))
        .containsExactly(Violation.VISIBLE_OF_NOBODY);
  }

  @Test
  void checkReads_heirLacksANamedWriteAndRewritesTheRow_passes() {
    String history =
        """
        0..10    p1 put x=a v5
        20..30   p1 put x=b v6
        40..50   p1 get x=b v6
        110..120 p1 get x=a v5
        130..140 p1 get x=a v8@2#2
        """;

    assertPassed(reads(history, FENCED));
  }

  @Test
  void checkReads_oldHomeServesOtherClients_failsOnlyWithLeases() {
    String history = FORKED + "130..140 p1 get x=b v6\n150..160 p1 put x=d v8";

    assertPassed(reads(history, UNFENCED));
    assertThat(violations(reads(history, FENCED)))
        .containsExactly(Violation.TWO_HOMES, Violation.STALE_READ);
  }

  @Test
  void checkReads_oldHomeWritesAfterItShowedTheHeirsVersion_fails() {
    String history = FORKED + "130..140 p1 get x=c v7@2#2\n150..160 p1 put x=d v8";

    assertThat(violations(reads(history, UNFENCED))).containsExactly(Violation.TWO_HOMES);
  }

  @Test
  void checkReads_staleReadAtTheHeir_failsAlsoWithoutLeases() {
    String history = FORKED + "130..140 p2 put x=d v8@2#2\n150..160 p3 get x=c v7@2#2";

    assertThat(violations(reads(history, UNFENCED))).containsExactly(Violation.STALE_READ);
  }

  @Test
  void checkReads_oldVersionAfterTheFailback_fails() {
    assertThat(violations(reads(FORKED + "210..220 p3 get x=a v5", UNFENCED.returnedAt(200))))
        .containsExactly(Violation.STALE_READ);
  }

  @Test
  void checkReads_valueOfNoClient_fails() {
    assertThat(violations(reads(FORKED + "130..140 p2 get x=e v9@2#2", UNFENCED)))
        .containsExactly(Violation.READ_OF_NOBODY);
  }

  private static Takeover takeover(int origin, boolean isFenced) {
    return new Takeover(
        origin,
        Optional.of(new HybridTime(5, 0)),
        isFenced,
        /* isGone= */ false,
        /* orderedNanos= */ 100,
        Long.MAX_VALUE);
  }

  private static Verdict reads(String history, Takeover takeover) {
    return new TakeoverChecker(history(history), List.of(takeover), List.of()).checkReads();
  }

  private static Verdict writes(String history, String... rows) {
    return new TakeoverChecker(history(history), List.of(), List.of()).checkWrites(rows(rows));
  }

  private static Verdict writes(String history, List<Takeover> takeovers, List<LateWrite> records) {
    return new TakeoverChecker(history(history), takeovers, records).checkWrites(rows());
  }

  private static LateWrite record(String key, String version) {
    return new LateWrite(key, version(version), Optional.empty());
  }

  private static ReplicaDump rows(String... rows) {
    return new ReplicaDump(
        "end",
        Arrays.stream(rows)
            .map(row -> row.split("=", 2))
            .map(row ->
                new ReplicaDump.Row(
                    row[0], new ReplicaDump.StoredVersion(version("v1"), Optional.of(row[1]))))
            .toList());
  }
}

package dev.isochrone.zone.partition.dedup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.zone.store.session.CachedResult;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.session.SessionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionTableTest {
  private static final long IDLE = 1_000;
  private static final SessionTable.Bounds BOUNDS =
      new SessionTable.Bounds(3, 4, 8, Duration.ofMillis(IDLE), 2);
  private static final long FINGERPRINT = 77;

  private SessionTable sessions = new SessionTable(BOUNDS, List.of());

  @Test
  void check_repeatedWrite_returnsCachedResult() {
    SessionSequence write = sequence(1, 5, 1);
    assertThat(sessions.check(write, FINGERPRINT, at(10)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
    sessions.recordResult(write, written(10));
    sessions.endEntry(at(10));

    assertThat(sessions.check(write, FINGERPRINT, at(20)))
        .isEqualTo(new DedupResult.Duplicate(written(10)));
    assertThat(code(sessions.check(write, FINGERPRINT + 1, at(20))))
        .contains(RefusalCode.SEQUENCE_REUSED);
  }

  @Test
  void check_noResultRecorded_isFirstAttemptAgain() {
    assertThat(sessions.check(sequence(1, 5, 1), FINGERPRINT, at(10)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
    assertThat(sessions.check(sequence(1, 5, 1), FINGERPRINT + 1, at(11)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
  }

  @Test
  void check_sequenceBelowLowestUnanswered_isRefused() {
    applyWrite(1, 1, 10);
    applyWrite(1, 2, 11);

    assertThat(sessions.check(sequence(1, 3, 2), FINGERPRINT, at(12)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);

    assertThat(code(sessions.check(sequence(1, 1, 1), FINGERPRINT, at(13))))
        .contains(RefusalCode.ANSWER_FORGOTTEN);
    assertThat(sessions.check(sequence(1, 2, 1), FINGERPRINT, at(14)))
        .isEqualTo(new DedupResult.Duplicate(written(11)));
  }

  @Test
  void recordResult_sessionLimitReached_dropsLowestSequence() {
    for (int sequence = 2; sequence <= 6; sequence++) {
      applyWrite(1, sequence, sequence);
    }

    assertThat(code(sessions.check(sequence(1, 2, 1), FINGERPRINT, at(10))))
        .contains(RefusalCode.ANSWER_FORGOTTEN);
    assertThat(code(sessions.check(sequence(1, 1, 1), FINGERPRINT, at(10))))
        .contains(RefusalCode.ANSWER_FORGOTTEN);
    assertThat(sessions.check(sequence(1, 3, 1), FINGERPRINT, at(10)))
        .isEqualTo(new DedupResult.Duplicate(written(3)));
  }

  @Test
  void check_newSession_isRefusedAfterIdleTime() {
    assertThat(sessions.check(opened(1, 100), FINGERPRINT, at(100 + IDLE)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
    assertThat(code(sessions.check(opened(2, 100), FINGERPRINT, at(101 + IDLE))))
        .contains(RefusalCode.SESSION_EXPIRED);
  }

  @Test
  void endEntry_endsIdleSessionsOnly() {
    applyWrite(1, 1, 10);
    applyWrite(2, 1, 10);
    applyWrite(1, 2, 900);
    applyWrite(1, 3, 1_800);

    assertThat(sessions.size()).isEqualTo(1);
    assertThat(sessions.check(sequence(1, 2, 1), FINGERPRINT, at(1_900)))
        .isEqualTo(new DedupResult.Duplicate(written(900)));
    assertThat(code(sessions.check(sequence(2, 1, 1), FINGERPRINT, at(1_900))))
        .contains(RefusalCode.SESSION_EXPIRED);
  }

  @Test
  void check_idleSession_isExpiredWithoutEndEntry() {
    applyWrite(1, 1, 10);

    assertThat(code(sessions.check(sequence(1, 1, 1), FINGERPRINT, at(11 + IDLE))))
        .contains(RefusalCode.SESSION_EXPIRED);
    assertThat(sessions.takeChanges().ended()).containsExactly(1L);
  }

  /**
   * Otherwise the session could end and be created again, and its results would be lost in between.
   */
  @Test
  void endEntry_sessionOpenedAheadOfLog_livesUntilItCantBeCreatedAgain() {
    SessionSequence write = opened(1, 500);
    sessions.check(write, FINGERPRINT, at(10));
    sessions.recordResult(write, written(10));
    sessions.endEntry(at(10));
    sessions.endEntry(at(500 + IDLE));

    assertThat(sessions.check(write, FINGERPRINT, at(500 + IDLE)))
        .isEqualTo(new DedupResult.Duplicate(written(10)));
    sessions = new SessionTable(BOUNDS, List.of());
    assertThat(code(sessions.check(opened(1, 10 + IDLE + 1), FINGERPRINT, at(10))))
        .contains(RefusalCode.CLOCK_BEHIND);
  }

  @Test
  void check_differentOpeningTime_isRefused() {
    applyWrite(1, 1, 10);

    assertThat(code(sessions.check(opened(1, 7), FINGERPRINT, at(11))))
        .contains(RefusalCode.INVALID_REQUEST);
  }

  @Test
  void endEntry_endsLimitedNumberOfSessions_longestIdleFirst() {
    applyWrite(1, 1, 10);
    applyWrite(3, 1, 20);
    applyWrite(2, 1, 30);

    sessions.endEntry(at(31 + IDLE));
    assertThat(sessions.size()).isEqualTo(1);
    assertThat(sessions.takeChanges().changed()).extracting(SessionRecord::id).containsExactly(2L);
    sessions.endEntry(at(31 + IDLE));
    assertThat(sessions.size()).isZero();
  }

  /**
   * Otherwise replicas would diverge, because a restarted one knows only the order of the stored
   * records.
   */
  @Test
  void endEntry_sameLastUse_endsInOrderOfIds() {
    SessionTable.Bounds bounds = new SessionTable.Bounds(3, 4, 8, Duration.ofMillis(IDLE), 1);
    sessions = new SessionTable(bounds, List.of());
    for (long id : new long[] {2, 3, 1}) {
      assertThat(sessions.check(sequence(id, 1, 1), FINGERPRINT, at(10)))
          .isEqualTo(DedupResult.FirstAttempt.FRESH);
    }
    sessions.endEntry(at(10));
    SessionTable restarted = new SessionTable(bounds, sessions.takeChanges().changed());

    for (long id = 1; id <= 3; id++) {
      sessions.endEntry(at(11 + IDLE));
      restarted.endEntry(at(11 + IDLE));
      assertThat(sessions.takeChanges().ended()).containsExactly(id);
      assertThat(restarted.takeChanges().ended()).containsExactly(id);
    }
  }

  @Test
  void check_sessionLimitReached_refusesNewSessionsOnly() {
    applyWrite(1, 1, 10);
    applyWrite(2, 1, 10);
    applyWrite(3, 1, 10);

    assertThat(code(sessions.check(sequence(4, 1, 1), FINGERPRINT, at(11))))
        .contains(RefusalCode.OVERLOADED);
    assertThat(sessions.check(sequence(3, 2, 1), FINGERPRINT, at(11)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
  }

  @Test
  void check_resultLimitReached_refusesNewWrites() {
    for (int sequence = 1; sequence <= 4; sequence++) {
      applyWrite(1, sequence, sequence);
      applyWrite(2, sequence, sequence);
    }

    assertThat(code(sessions.check(sequence(3, 1, 1), FINGERPRINT, at(10))))
        .contains(RefusalCode.OVERLOADED);
    assertThat(sessions.check(sequence(2, 4, 1), FINGERPRINT, at(10)))
        .isEqualTo(new DedupResult.Duplicate(written(4)));
    assertThat(sessions.check(sequence(1, 5, 5), FINGERPRINT, at(10)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
    assertThat(sessions.check(sequence(3, 1, 1), FINGERPRINT, at(10)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
  }

  @Test
  void takeChanges_returnsEachChangeOnce() {
    applyWrite(1, 1, 10);
    applyWrite(2, 1, 10);
    SessionChanges first = sessions.takeChanges();
    applyWrite(2, 2, 20);

    assertThat(first.changed()).extracting(SessionRecord::id).containsExactlyInAnyOrder(1L, 2L);
    assertThat(sessions.takeChanges().changed())
        .singleElement()
        .satisfies(session -> {
          assertThat(session.id()).isEqualTo(2);
          assertThat(session.lastUse()).isEqualTo(at(20));
          assertThat(session.results()).containsOnlyKeys(1L, 2L);
        });
    assertThat(sessions.takeChanges()).isEqualTo(SessionChanges.NONE);
  }

  @Test
  void constructor_restoresSessions() {
    applyWrite(2, 1, 10);
    applyWrite(1, 1, 10);
    applyWrite(3, 1, 5 + IDLE);
    sessions = new SessionTable(BOUNDS, sessions.takeChanges().changed());

    assertThat(sessions.check(sequence(2, 1, 1), FINGERPRINT, at(10 + IDLE)))
        .isEqualTo(new DedupResult.Duplicate(written(10)));
    sessions.endEntry(at(11 + IDLE));
    assertThat(sessions.takeChanges().ended()).containsExactly(1L);
  }

  @Test
  void recordResult_withoutFirstAttempt_throws() {
    applyWrite(1, 1, 10);

    assertThatThrownBy(() -> sessions.recordResult(sequence(1, 1, 1), written(11)))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> sessions.recordResult(sequence(9, 1, 1), written(11)))
        .isInstanceOf(IllegalStateException.class);
  }

  /** Applies a log entry with one write. */
  private void applyWrite(long session, long sequence, long millis) {
    SessionSequence write = sequence(session, sequence, 1);
    assertThat(sessions.check(write, FINGERPRINT, at(millis)))
        .isEqualTo(DedupResult.FirstAttempt.FRESH);
    sessions.recordResult(write, written(millis));
    sessions.endEntry(at(millis));
  }

  private static SessionSequence sequence(long session, long sequence, long lowest) {
    return new SessionSequence(session, at(session == 3 ? 5 : 0), sequence, lowest);
  }

  private static SessionSequence opened(long session, long millis) {
    return new SessionSequence(session, at(millis), 1, 1);
  }

  private static CachedResult written(long millis) {
    return new CachedResult.Written(
        FINGERPRINT, new Version(1, new Stamp(at(millis), new Origin(1))));
  }

  private static Optional<RefusalCode> code(DedupResult result) {
    return result instanceof DedupResult.Refused refused
        ? Optional.of(refused.refusal().code())
        : Optional.empty();
  }

  private static HlcTimestamp at(long millis) {
    return HlcTimestamp.of(millis, 0);
  }
}

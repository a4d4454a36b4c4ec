package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.CutNote.Cause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CutNoteTest {
  private static final MemberId B = new MemberId("b");
  private static final MemberId C = new MemberId("c");
  private static final List<MemberId> OTHERS = List.of(B, C);
  private static final LogPosition BEST = new LogPosition(5, 10);
  private static final LogPosition LONGER_BUT_OLDER = new LogPosition(4, 20);
  private static final Map<MemberId, LogPosition> ALL = Map.of(B, BEST, C, LONGER_BUT_OLDER);

  @Test
  void admits_damaged_onlyLogOfLaterTerm() {
    CutNote note = new CutNote(5, Cause.DAMAGED, Set.of());

    assertThat(note.admits(BEST, OTHERS, ALL)).isFalse();
    assertThat(note.admits(new LogPosition(6, 1), OTHERS, Map.of())).isTrue();
  }

  @Test
  void admits_torn_bestLogOnceAllHaveAnswered() {
    CutNote note = new CutNote(5, Cause.TORN, Set.of());

    assertThat(note.admits(BEST, OTHERS, ALL)).isTrue();
    assertThat(note.admits(LONGER_BUT_OLDER, OTHERS, ALL)).isFalse();
    assertThat(note.admits(BEST, OTHERS, Map.of(B, BEST))).isFalse();
    assertThat(note.admits(BEST, /* others= */ List.of(), Map.of())).isFalse();
  }

  @Test
  void admits_acceptedWithoutMember_ignoresItsLog(@TempDir Path log) throws IOException {
    new CutNote(5, Cause.ACCEPTED, Set.of(C)).write(log);
    CutNote note = CutNote.read(log).orElseThrow();

    assertThat(note.admits(BEST, OTHERS, Map.of(B, BEST))).isTrue();
    assertThat(note.admits(BEST, OTHERS, Map.of(C, BEST))).isFalse();
  }
}

package dev.isochrone.consensus.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedStateTest {
  private final List<Integer> discarded = new ArrayList<>();
  private IOException failure = new FileSystemException("disk full");

  /** On a disk that is almost full, they would fill it, and the next start would install them. */
  @Test
  void of_diskTakesNoMore_discardsTheOthers() {
    assertThatThrownBy(
            () -> SharedState.of(List.of(member(0), member(1), member(2)), this::stateOfFirstTwo))
        .hasMessage("disk full");

    assertThat(discarded).containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void of_connectionBreaks_keepsTheOthers() {
    failure = new IOException("reset");

    assertThatThrownBy(
            () -> SharedState.of(List.of(member(0), member(1), member(2)), this::stateOfFirstTwo))
        .hasMessage("reset");

    assertThat(discarded).isEmpty();
  }

  private StateSource stateOfFirstTwo(SharedMember<?> member) throws IOException {
    if (member.number() == 2) {
      throw failure;
    }
    return new StateSource() {
      @Override
      public LogPosition position() {
        return LogPosition.START;
      }

      @Override
      public InputStream open() {
        return InputStream.nullInputStream();
      }

      @Override
      public void discard() {
        discarded.add(member.number());
      }

      @Override
      public void close() {}
    };
  }

  @SuppressWarnings("NullAway") // The state is fetched without the log.
  private static SharedMember<?> member(int number) {
    return new SharedMember<>(null, number, new RecordingStateMachine(), null, /* isFork= */ false);
  }
}

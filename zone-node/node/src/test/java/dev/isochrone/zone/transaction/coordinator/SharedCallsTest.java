package dev.isochrone.zone.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedCallsTest {
  private final List<CompletableFuture<Integer>> sent = new ArrayList<>();
  private final SharedCalls<String, Integer> calls =
      new SharedCalls<>(question -> {
        sent.add(new CompletableFuture<>());
        return sent.get(sent.size() - 1);
      });

  @Test
  void ask_duringACall_sharesTheNextOne() {
    var first = calls.ask("a");
    var later = List.of(calls.ask("a"), calls.ask("a"));

    sent.get(0).complete(1);
    assertThat(first).isCompletedWithValue(1);
    assertThat(later).noneMatch(CompletableFuture::isDone);
    sent.get(1).complete(2);

    assertThat(later).allMatch(answer -> answer.join() == 2);
    assertThat(sent).hasSize(2);
  }

  @Test
  void ask_anotherQuestion_doesNotWait() {
    var _ = calls.ask("a");
    var other = calls.ask("b");

    sent.get(1).complete(2);

    assertThat(other).isCompletedWithValue(2);
  }

  @Test
  void ask_duringACallThatFails_getsItsOwnAnswer() {
    var first = calls.ask("a");
    var second = calls.ask("a");

    sent.get(0).completeExceptionally(new IllegalStateException());
    sent.get(1).complete(2);

    assertThat(first).isCompletedExceptionally();
    assertThat(second).isCompletedWithValue(2);
  }
}

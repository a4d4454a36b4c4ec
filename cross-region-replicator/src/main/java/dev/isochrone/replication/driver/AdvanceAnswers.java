package dev.isochrone.replication.driver;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.replication.Inbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Joins the answers of many partitions to a list of advances, into one answer for each advance. An
 * <b>advance</b> tells the partitions that have no rows in a batch from another region to move
 * their cursors past that batch. Each answers how far it has applied the sender's changes, and the
 * joined answer says how far they all have. One thread names the expected answers; any thread may
 * deliver them.
 */
public final class AdvanceAnswers {
  private final List<Outcome<Inbox.Applied>> joined;
  private final List<CompletableFuture<?>> expected = new ArrayList<>();

  public AdvanceAnswers(int advances) {
    joined = new ArrayList<>(Collections.nCopies(advances, Outcome.done(Inbox.Applied.NEUTRAL)));
  }

  /** Expects an answer to the advance with this index. */
  void expect(int index, CompletableFuture<Outcome<Inbox.Applied>> answer) {
    expected.add(answer.thenAccept(outcome -> add(index, outcome)));
  }

  /** Expects an answer to each advance. */
  public void expect(CompletableFuture<List<Outcome<Inbox.Applied>>> answers) {
    expected.add(
        answers.thenAccept(
            all -> IntStream.range(0, joined.size()).forEach(i -> add(i, all.get(i)))));
  }

  /** Adds an answer to the advance with this index. The first refusal counts. */
  public synchronized void add(int index, Outcome<Inbox.Applied> answer) {
    joined.set(index, joined.get(index).flatMap(earlier -> answer.map(earlier::and)));
  }

  /** Completes when all expected answers have arrived. Call it after the last {@code expect}. */
  public CompletableFuture<List<Outcome<Inbox.Applied>>> whenComplete() {
    return CompletableFuture.allOf(expected.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> joined);
  }
}

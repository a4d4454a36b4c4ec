package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.server.WaitingThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * Lets callers with equal questions share one call, such as a request for a leader's time. Each
 * caller gets the answer of a call that began after it asked, so the answer is never outdated.
 * Callers that arrive during a call therefore wait for it to end, and then share the next call.
 * Thread-safe; never blocks.
 */
final class SharedCalls<Q, A> {
  private final Function<Q, CompletableFuture<A>> call;

  /** For each question that is under way, the callers that wait for the next call. */
  private final ConcurrentMap<Q, List<CompletableFuture<A>>> waiting = new ConcurrentHashMap<>();

  /** The function must not throw, and each of its calls must end. */
  SharedCalls(Function<Q, CompletableFuture<A>> call) {
    this.call = call;
  }

  CompletableFuture<A> ask(Q question) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    if (waiting.computeIfPresent(question, (any, others) -> with(others, answer)) == null) {
      send(question, List.of(answer));
    }
    return answer;
  }

  private static <T> List<T> with(List<T> list, T element) {
    list.add(element);
    return list;
  }

  private void send(Q question, List<CompletableFuture<A>> callers) {
    // The call serves other callers too. So it must not use this thread for its blocking steps,
    // even if the thread is lent to its own caller's request.
    WaitingThread.withhold(() -> await(question, call.apply(question), callers));
  }

  /**
   * Answers the callers when their call ends, and sends the next call for those who have queued
   * meanwhile. A call that has already ended gets no queue, or this thread could send calls for
   * others forever.
   */
  private void await(Q question, CompletableFuture<A> sent, List<CompletableFuture<A>> callers) {
    boolean hasQueue = !sent.isDone() && waiting.putIfAbsent(question, new ArrayList<>()) == null;
    var _ =
        sent.whenComplete((answer, failure) -> {
          List<CompletableFuture<A>> next = hasQueue ? waiting.remove(question) : null;
          if (next != null && !next.isEmpty()) {
            send(question, next);
          }
          for (CompletableFuture<A> caller : callers) {
            boolean unusedIsFirst =
                failure == null ? caller.complete(answer) : caller.completeExceptionally(failure);
          }
        });
  }
}

package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.kv.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous work that ends with a value or a refusal: a future of an {@code Outcome}, with
 * methods to chain further work. A refusal skips the steps that follow, as an exception would,
 * until {@code orElse} or {@code handle} takes it. A step is already running when the caller gets
 * it; a {@code Start} is work that has yet to begin.
 */
public record Step<T>(CompletableFuture<Outcome<T>> future) {
  /** The value of a step that has none. */
  public enum Ok {
    OK
  }

  public static final Step<Ok> OK = done(Ok.OK);

  @FunctionalInterface
  public interface Start<T> {
    Step<T> run() throws RefusedException;
  }

  @FunctionalInterface
  public interface Next<T, U> {
    Step<U> run(T value) throws RefusedException;
  }

  public static <T> Step<T> done(T value) {
    return of(Outcome.done(value));
  }

  public static <T> Step<T> refused(Refusal refusal) {
    return of(Outcome.refused(refusal));
  }

  public static <T> Step<T> of(Outcome<T> outcome) {
    return new Step<>(CompletableFuture.completedFuture(outcome));
  }

  /** A step that passes unless the check ends with a refusal. */
  public static Step<Ok> unless(CompletableFuture<Optional<Refusal>> check) {
    return new Step<>(
        check.thenApply(
            refusal -> refusal.isPresent() ? Outcome.refused(refusal.get()) : Outcome.done(Ok.OK)));
  }

  /** Starts a step. A refusal that it throws, or a store that can't be read, ends it. */
  public static <T> Step<T> run(Start<T> start) {
    try {
      return start.run();
    } catch (RefusedException e) {
      return refused(e.refusal());
    } catch (StoreException e) {
      return refused(Scan.refusal(e));
    }
  }

  /** Starts a step on a thread that may block on the disk. */
  public static <T> Step<T> on(Executor disk, Start<T> start) {
    try {
      return new Step<>(
          CompletableFuture.supplyAsync(() -> run(start), disk).thenCompose(Step::future));
    } catch (RejectedExecutionException e) {
      return refused(
          Refusal.later(
              RefusalCode.OVERLOADED,
              "too many reads of transactions wait for the disk",
              Duration.ofMillis(50)));
    }
  }

  /** Waits for all steps, and ends with their values or with the first refusal in their order. */
  public static <T> Step<List<T>> all(Stream<Step<T>> started) {
    List<Step<T>> steps = started.toList();
    return new Step<>(
        CompletableFuture.allOf(
                steps.stream().map(Step::future).toArray(CompletableFuture<?>[]::new))
            .thenApply(any -> values(steps)));
  }

  /** Ends with the first value of any step, or with a refusal once all are refused. */
  public static <T> Step<T> any(Stream<Step<T>> started) {
    CompletableFuture<Outcome<T>> first = new CompletableFuture<>();
    Step<T> last =
        all(started.map(step ->
            step.map(value -> {
              first.complete(Outcome.done(value));
              return value;
            })))
            .map(values -> values.get(0));
    return new Step<>(first.applyToEither(last.future, outcome -> outcome));
  }

  private static <T> Outcome<List<T>> values(List<Step<T>> ended) {
    List<T> values = new ArrayList<>(ended.size());
    for (Step<T> step : ended) {
      Outcome<T> outcome = step.future.join();
      if (outcome instanceof Outcome.Refused<T> refused) {
        return refused.as();
      }
      values.add(((Outcome.Done<T>) outcome).value());
    }
    return Outcome.done(values);
  }

  public <U> Step<U> then(Next<T, U> next) {
    return handle(next, Step::refused);
  }

  public <U> Step<U> map(Function<T, U> change) {
    return new Step<>(future.thenApply(outcome -> outcome.map(change)));
  }

  public Step<T> mapRefusal(UnaryOperator<Refusal> change) {
    return orElse(refusal -> refused(change.apply(refusal)));
  }

  public Step<T> always(Runnable action) {
    return new Step<>(future.whenComplete((outcome, failure) -> action.run()));
  }

  public Step<T> orElse(Next<Refusal, T> onRefusal) {
    return outcome() instanceof Outcome.Done ? this : handle(Step::done, onRefusal);
  }

  public <U> Step<U> handle(Next<T, U> onValue, Next<Refusal, U> onRefusal) {
    if (outcome() instanceof Outcome.Done<T> done) {
      return continueNow(onValue, done.value());
    }
    return new Step<>(
        future.thenCompose(outcome ->
            outcome.<Step<U>>fold(
                    value -> run(() -> onValue.run(value)),
                    refusal -> run(() -> onRefusal.run(refusal)))
                .future));
  }

  /** Null unless the step has ended, which most steps at a local leader do at once. */
  private @Nullable Outcome<T> outcome() {
    return future.isDone() && !future.isCompletedExceptionally() ? future.join() : null;
  }

  private static <T, U> Step<U> continueNow(Next<T, U> next, T value) {
    try {
      return run(() -> next.run(value));
    } catch (RuntimeException | Error e) {
      return new Step<>(CompletableFuture.failedFuture(e));
    }
  }
}

package dev.isochrone.chaos.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Executes requests and records their outcomes in the history. Thread-safe. */
final class RecordingExecutor {
  private final Recorder recorder;
  private final UnaryOperator<String> historyKey;

  @GuardedBy("this") private final Findings findings = new Findings();

  @GuardedBy("this") private long operations;

  /** A blocking request. */
  interface Request<T> {
    T send() throws RefusedException;
  }

  /** A transaction from its first statement to its commit. */
  interface Commit {
    void send() throws RefusedException;
  }

  /**
   * @param historyKey converts a key of the table to the key used in the history
   */
  RecordingExecutor(Recorder recorder, UnaryOperator<String> historyKey) {
    this.recorder = recorder;
    this.historyKey = historyKey;
  }

  /** Executes a read. Returns its answer, or empty if it was refused or its outcome is unknown. */
  Optional<ReadAnswer> read(
      Client client, String key, Action.Read action, Request<ReadAnswer> request) {
    return execute(client, key, action, request, AnswerConverter::readResult);
  }

  /** Executes a write. Returns its answer, or empty if it was refused or its outcome is unknown. */
  Optional<WriteAnswer> write(
      Client client, String key, Action action, Request<WriteAnswer> request) {
    return execute(client, key, action, request, AnswerConverter::written);
  }

  /** Executes a transaction, and records it in the history as a single write. */
  void commit(Client client, String key, Action action, Commit commit) {
    Request<Answer> request =
        () -> {
          commit.send();
          return new Answer.Written(Optional.empty());
        };
    var _ = execute(client, key, action, request, answer -> answer);
  }

  /**
   * Checks that every operation had an outcome the client defines: answered, refused or unknown.
   */
  synchronized Verdict verdict() {
    findings.setFigure("operations", operations);
    return findings.verdict(operations, "operations");
  }

  private <T> Optional<T> execute(
      Client client, String key, Action action, Request<T> request, Function<T, Answer> converter) {
    Optional<Recorder.PendingOperation> pendingOperation =
        recorder.invoke(client, historyKey.apply(key), action);
    if (pendingOperation.isEmpty()) {
      // The history is full, and operations that it does not contain must not be sent.
      return Optional.empty();
    }
    count();
    T answer;
    try {
      answer = request.send();
    } catch (RefusedException e) {
      AnswerConverter.recordRefusal(pendingOperation.get(), action, e.refusal());
      return Optional.empty();
    } catch (RuntimeException | AssertionError unexpected) {
      addFinding(
          historyKey.apply(key), action + " failed with an unexpected exception: " + unexpected);
      return Optional.empty();
    }
    pendingOperation.get().ok(converter.apply(answer));
    return Optional.of(answer);
  }

  private synchronized void count() {
    operations++;
  }

  /** Notes an outcome that no fault explains. */
  synchronized void addFinding(String key, String description) {
    findings.add(Violation.NO_ENDING, key, description);
  }
}

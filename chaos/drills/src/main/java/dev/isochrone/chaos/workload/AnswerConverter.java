package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.VersionedValue;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Converts the product's answers to those of recorded histories. */
final class AnswerConverter {
  private static final String FIELD = "value";

  private AnswerConverter() {}

  /** Converts the version by its text, so that the checkers use their own order. */
  static ObservedVersion version(Version version) {
    return ObservedVersion.parse(version.toString());
  }

  static Document document(String value) {
    return Document.of(Map.of(FIELD, new Value.Text(value)));
  }

  /** Returns the value from which {@link #document} created the document, or the columns of SQL. */
  static String value(Document document) {
    return document.fields().values().stream()
        .map(value ->
            value instanceof Value.Text text
                ? text.value()
                : value instanceof Value.Int64 number
                    ? Long.toString(number.value())
                    : "unexpected value")
        .collect(Collectors.joining(" "));
  }

  static Answer written(WriteAnswer answer) {
    return new Answer.Written(answer.header().version().map(AnswerConverter::version));
  }

  static Answer readResult(ReadAnswer answer) {
    Optional<Duration> staleness = answer.header().staleness();
    return new Answer.ReadResult(
        values(answer),
        staleness.isPresent() ? OptionalLong.of(staleness.get().toNanos()) : OptionalLong.empty());
  }

  /** Returns the row's versions in ascending order; none if the row was never written. */
  static List<VersionedValue> values(ReadAnswer answer) {
    if (answer.siblings().isEmpty()) {
      AnswerHeader header = answer.header();
      return header.version().stream()
          .map(version -> versionedValue(version, answer.document()))
          .toList();
    }
    return answer.siblings().stream()
        .map(sibling -> versionedValue(sibling.version(), sibling.document()))
        .toList();
  }

  private static VersionedValue versionedValue(Version version, Optional<Document> document) {
    return new VersionedValue(Optional.of(version(version)), document.map(AnswerConverter::value));
  }

  /**
   * Records the outcome of a refused operation. The client guarantees that a refusal of any kind
   * except {@code UNKNOWN} covers all attempts, so the operation had no effect. Relying on this
   * guarantee reveals where it is broken.
   */
  static void recordRefusal(
      Recorder.PendingOperation pendingOperation, Action action, Refusal refusal) {
    if (refusal.kind() == RefusalKind.UNKNOWN) {
      pendingOperation.unknown(refusal.code().name());
    } else if (refusal.code() == RefusalCode.CONDITION_FAILED
        && action instanceof Action.WriteIf write) {
      pendingOperation.ok(conditionFailed(write, refusal));
    } else {
      pendingOperation.failed(refusal.code().name());
    }
  }

  /**
   * Converts the refusal of a conditional write, with the version that made the condition fail.
   *
   * <p>If the first answer was lost, the repeated refusal contains the current row, not the one
   * that caused the refusal. If the condition was that the row does not exist, the current row may
   * be deleted again. Such a row does not explain the refusal, so its version is omitted.
   */
  private static Answer conditionFailed(Action.WriteIf write, Refusal refusal) {
    return new Answer.ConditionFailed(
        refusal
            .current()
            .filter(row -> write.expected().isPresent() || row.document().isPresent())
            .flatMap(Refusal.CurrentRow::version)
            .map(AnswerConverter::version));
  }
}

package dev.isochrone.zone.write;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.read.RowReads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Changes some fields of a row and keeps the others, which the API calls a <b>merge</b>. It reads
 * the row and writes it if it has not changed meanwhile, until that succeeds or the deadline
 * passes. Each failure means that another write succeeded. A multi-master table with the conflict
 * policy {@code merge} needs no read: it takes the fields directly, as a patch. Thread-safe; never
 * blocks.
 */
public record FieldUpdater(Supplier<Directory> directory, RowReads reads, RowWrites writes) {
  public static final Refusal HAS_SIBLINGS =
      Refusal.of(
          RefusalCode.UNREAD, "the row has siblings; read them and put the row that replaces them");

  /** Refuses a request that can't be a merge. */
  public static Optional<Refusal> check(WriteRequest request) {
    RowWrite row = request.rows().get(0);
    return (row.condition() != Condition.None.NONE
            || row.context().isPresent()
            || request.header().session().isPresent())
        ? Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "a merge takes no condition, causal context or session; read the row and put it instead"))
        : Optional.empty();
  }

  /**
   * Merges the fields of the request's document into the row, which is created if it does not
   * exist.
   *
   * @param request one row without condition, context and session; refused otherwise
   */
  public CompletableFuture<Outcome<WriteAnswer>> merge(WriteRequest request, TimeLimit deadline) {
    RowWrite row = request.rows().get(0);
    Optional<Refusal> invalid = check(request);
    if (invalid.isPresent()) {
      return refused(invalid.get());
    }
    Document fields = row.document().orElseThrow();
    return directory
            .get()
            .table(request.table())
            .filter(table -> table.placement().isMerging())
            .isPresent()
        ? writes.write(
            request.withRows(List.of(RowWrite.patch(row.key(), Patch.assigning(fields)))), deadline)
        : read(request, fields, deadline);
  }

  private CompletableFuture<Outcome<WriteAnswer>> read(
      WriteRequest request, Document fields, TimeLimit deadline) {
    ReadRequest read =
        new ReadRequest(
            request.header(), request.table(), request.rows().get(0).key(), Optional.empty());
    return reads
        .read(read, deadline)
        .thenCompose(outcome ->
            outcome.fold(
                row -> write(request, fields, row, deadline),
                refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal))));
  }

  private CompletableFuture<Outcome<WriteAnswer>> write(
      WriteRequest request, Document fields, ReadAnswer row, TimeLimit deadline) {
    return row.siblings().isEmpty()
        ? write(
            request,
            fields,
            new Refusal.CurrentRow(row.header().version(), row.document()),
            deadline)
        : refused(HAS_SIBLINGS);
  }

  private CompletableFuture<Outcome<WriteAnswer>> write(
      WriteRequest request, Document fields, Refusal.CurrentRow row, TimeLimit deadline) {
    RowWrite merged =
        new RowWrite(
            request.rows().get(0).key(),
            Optional.of(row.document().map(document -> document.with(fields)).orElse(fields)),
            Condition.on(row.version()));
    return writes
        .write(request.withRows(List.of(merged)), deadline)
        .thenCompose(outcome -> retryIfChanged(outcome, request, fields, deadline));
  }

  private CompletableFuture<Outcome<WriteAnswer>> retryIfChanged(
      Outcome<WriteAnswer> outcome, WriteRequest request, Document fields, TimeLimit deadline) {
    if (outcome instanceof Outcome.Refused<WriteAnswer> refused
        && refused.refusal().code() == RefusalCode.CONDITION_FAILED
        && !deadline.isExpired()) {
      Optional<Refusal.CurrentRow> current = refused.refusal().current();
      return current.isPresent()
          ? write(request, fields, current.get(), deadline)
          : read(request, fields, deadline);
    }
    return CompletableFuture.completedFuture(outcome);
  }
}

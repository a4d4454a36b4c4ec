package dev.isochrone.zone.sql;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.MultiMasterStore.Batch;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Writes the multi-master rows of one commit. Such rows have no locks and no two-phase commit, so
 * each <b>batch</b>, the rows of one partition key, is a plain write. Several are under way at
 * once. Not thread-safe.
 *
 * <p>Each batch has a write session, a numbered identity by which its partition recognizes a
 * repeated write. So the batch can be repeated after an election, and still adds to its counter
 * columns only once. If a batch fails after anything may have been written, the error says that the
 * commit may be partial.
 */
final class BatchSender {
  private static final int UNANSWERED_MAX = 128;
  private static final int UNANSWERED_BYTES_MAX = 4 << 20;

  private final StoreContext context;
  private final Waiter waiter;

  /** The SQL session's token, which each answered write advances. */
  private final AtomicReference<SessionToken> seen;

  /** After a failed condition, returns those rows of the batch that are worth another write. */
  private final UnaryOperator<Batch> reduce;

  private final Queue<Sent> unanswered = new ArrayDeque<>();
  private long unansweredBytes;

  /** The write concern of the next batches. It falls to {@code HOME} once a batch has missed it. */
  private WriteConcern concern;

  /**
   * Whether any part of the commit may have taken effect, including its changes of other tables.
   */
  private boolean mayHaveWritten;

  /**
   * The first refusal that has failed a batch for good. No further batch of the commit is begun.
   */
  private Optional<Refusal> failure = Optional.empty();

  /**
   * Present if a batch was written, but in too few regions. The other batches are still written,
   * and {@code send} throws this at its end.
   */
  private Optional<Refusal> unmetConcern = Optional.empty();

  private record Sent(
      Batch batch, SessionSequence session, CompletableFuture<Outcome<WriteAnswer>> answer) {}

  BatchSender(
      StoreContext context,
      Waiter waiter,
      WriteConcern concern,
      AtomicReference<SessionToken> seen,
      boolean hasCommitted,
      UnaryOperator<Batch> reduce) {
    this.reduce = reduce;
    this.context = context;
    this.waiter = waiter;
    this.concern = concern;
    this.seen = seen;
    this.mayHaveWritten = hasCommitted;
  }

  /**
   * Writes each batch at most once, and blocks until all are answered.
   *
   * @param phases groups of batches, each of which begins when the one before it is written
   */
  void send(List<Iterator<Batch>> phases) {
    try {
      phases.forEach(this::sendPhase);
    } catch (SqlException e) {
      throw (mayHaveWritten || !unanswered.isEmpty())
          ? SqlState.STATEMENT_COMPLETION_UNKNOWN
              .error(
                  "the commit may have written only some of its multi-master rows: %s",
                  e.getMessage())
              .withHint("Read the rows before you repeat it, or counters may count twice.")
          : e;
    }
    SqlErrors.throwIfRefused(unmetConcern);
  }

  private void sendPhase(Iterator<Batch> batches) {
    while (failure.isEmpty() && batches.hasNext()) {
      start(batches.next());
      while (unanswered.size() >= UNANSWERED_MAX || unansweredBytes > UNANSWERED_BYTES_MAX) {
        awaitOldest();
      }
    }
    while (!unanswered.isEmpty()) {
      awaitOldest();
    }
    SqlErrors.throwIfRefused(failure);
  }

  private void start(Batch batch) {
    SessionSequence session = context.coordinator().sessions().take();
    unanswered.add(new Sent(batch, session, attempt(batch, session, waiter.deadline())));
    unansweredBytes += batch.bytes();
  }

  private CompletableFuture<Outcome<WriteAnswer>> attempt(
      Batch batch, SessionSequence session, TimeLimit deadline) {
    TableSpec table = context.current(batch.table());
    RequestHeader header = context.newHeader().expecting(table).withSession(session);
    return context
        .gateway()
        .write(new WriteRequest(header, table.name(), batch.rows(), concern), deadline);
  }

  private void awaitOldest() {
    Sent sent = unanswered.element();
    Outcome<WriteAnswer> outcome = waiter.await(sent.answer());
    if (outcome instanceof Outcome.Refused<WriteAnswer> first && onRefused(first.refusal())) {
      outcome =
          waiter.repeat(
              waiter.deadline(),
              this::onRefused,
              deadline -> attempt(sent.batch(), sent.session(), deadline));
    }
    unansweredBytes -= unanswered.remove().batch().bytes();
    // The session is free for another batch, even if an attempt of this one is still on its way:
    // the session's next write makes its partition refuse such a late attempt.
    context.coordinator().sessions().giveBack(sent.session());
    if (outcome instanceof Outcome.Refused<WriteAnswer> refused) {
      onFailed(sent.batch(), refused.refusal());
    } else {
      WriteAnswer answer = SqlErrors.valueOf(outcome);
      mayHaveWritten = true;
      seen.updateAndGet(token -> token.after(answer));
    }
  }

  /**
   * Handles a batch's final refusal. With {@code TOO_FEW_REGIONS}, the batch is written, and the
   * commit goes on. After a failed condition, it sends the rows that {@code reduce} has left, if it
   * has removed some and left any. If it has removed none, or after any other refusal, the commit
   * fails.
   */
  private void onFailed(Batch batch, Refusal refusal) {
    Batch rest = refusal.code() == RefusalCode.CONDITION_FAILED ? reduce.apply(batch) : batch;
    if (refusal.code() == RefusalCode.TOO_FEW_REGIONS) {
      // The batch is written. The others follow it without waiting in vain.
      unmetConcern = Optional.of(refusal);
      concern = WriteConcern.HOME;
    } else if (rest.rows().size() == batch.rows().size()) {
      failure = failure.or(() -> Optional.of(refusal));
    } else if (!rest.rows().isEmpty()) {
      start(rest);
    }
  }

  /**
   * Notes whether the refused attempt may have written, and returns whether to try again. That is
   * worthwhile after an unknown outcome or a transient refusal, unless another batch has already
   * failed the commit. {@code TOO_FEW_REGIONS} is never repeated, because the batch is written.
   */
  private boolean onRefused(Refusal refusal) {
    boolean isUnknown = refusal.kind() == RefusalKind.UNKNOWN;
    mayHaveWritten |= isUnknown;
    return failure.isEmpty()
        && refusal.code() != RefusalCode.TOO_FEW_REGIONS
        && (isUnknown || Waiter.isTransient(refusal));
  }
}

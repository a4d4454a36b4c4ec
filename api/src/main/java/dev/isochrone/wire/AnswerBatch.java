package dev.isochrone.wire;

import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects answers of one stream into one message. The answers share the message's header, which is
 * taken from the first successful answer and has the latest clock reading of all. Each answer has
 * only its own part of a header, such as its version. Not thread-safe.
 */
public final class AnswerBatch {
  /**
   * The bytes of rows at which a message is full. With one more row, the message is still below
   * gRPC's limit of 4 MiB.
   */
  private static final int ROWS_BYTES_MAX = 2 << 20;

  private final OperationAnswers.Builder message = OperationAnswers.newBuilder();
  private @Nullable AnswerHeader sharedHeader;
  private HlcTimestamp hlc = HlcTimestamp.MIN;
  private int rowsBytes;

  /**
   * Adds the result of a put, delete or write.
   *
   * @param id the request's id, for a refusal
   * @param seen what the caller's session has seen before; empty for an answer without a token
   */
  public void addWrite(
      Operation operation,
      Outcome<WriteAnswer> outcome,
      RequestId id,
      Optional<SessionToken> seen) {
    if (outcome instanceof Outcome.Done<WriteAnswer> done) {
      dev.isochrone.api.v1.AnswerHeader ownPart = ownPart(done.value().header());
      if (seen.isPresent()) {
        ownPart = AnswerHeaderWire.withSessionToken(ownPart, seen.get().after(done.value()));
      }
      OperationAnswer.Builder answer = OperationAnswer.newBuilder().setId(operation.getId());
      if (operation.hasPut() || operation.hasPatch()) {
        answer.setPut(AnswerWire.toPut(done.value(), ownPart));
      } else if (operation.hasDelete()) {
        answer.setDelete(AnswerWire.toDelete(done.value(), ownPart));
      } else {
        answer.setWrite(AnswerWire.toWrite(done.value(), ownPart));
      }
      message.addAnswer(answer);
    } else {
      addRefusal(operation, ((Outcome.Refused<WriteAnswer>) outcome).refusal(), id);
    }
  }

  /** Adds the result of a get, like {@link #addWrite}. */
  public void addRead(
      Operation operation, Outcome<ReadAnswer> outcome, RequestId id, Optional<SessionToken> seen) {
    if (outcome instanceof Outcome.Done<ReadAnswer> done) {
      dev.isochrone.api.v1.AnswerHeader ownPart = ownPart(done.value().header());
      if (seen.isPresent()) {
        ownPart = AnswerHeaderWire.withSessionToken(ownPart, seen.get().after(done.value()));
      }
      message.addAnswer(
          OperationAnswer.newBuilder()
              .setId(operation.getId())
              .setGet(AnswerWire.toGet(done.value(), operation.getGet().getPacked(), ownPart)));
      rowsBytes += message.getAnswer(size() - 1).getSerializedSize();
    } else {
      addRefusal(operation, ((Outcome.Refused<ReadAnswer>) outcome).refusal(), id);
    }
  }

  /** Adds a refusal. */
  public void addRefusal(Operation operation, Refusal refusal, RequestId id) {
    message.addAnswer(
        OperationAnswer.newBuilder()
            .setId(operation.getId())
            .setRefused(RefusalWire.toProto(refusal, id.text())));
  }

  /** Whether the answer to another get needs another message. */
  public boolean isFull() {
    return rowsBytes >= ROWS_BYTES_MAX;
  }

  public int size() {
    return message.getAnswerCount();
  }

  /** Builds the message. */
  public OperationAnswers build() {
    if (sharedHeader != null) {
      message.setHeader(AnswerHeaderWire.toSharedPart(sharedHeader, hlc));
    }
    return message.build();
  }

  /**
   * Returns what an answer must carry itself, beyond the shared header. The first call chooses that
   * shared header.
   */
  private dev.isochrone.api.v1.AnswerHeader ownPart(AnswerHeader header) {
    if (sharedHeader == null) {
      sharedHeader = header;
    }
    hlc = hlc.max(header.hlc());
    return AnswerHeaderWire.toOwnPart(header, sharedHeader);
  }
}

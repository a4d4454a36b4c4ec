package dev.isochrone.wire;

import dev.isochrone.api.v1.DeleteAnswer;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.PutAnswer;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;

/**
 * Converts the operations of a stream and their answers to and from protobuf. Their headers omit
 * the fields of the {@link StreamHeader}, and usually the request id: within a stream an operation
 * is identified by its number.
 */
public final class OperationWire {
  /**
   * Maximum size of a write in a stream. It is above the limit of every server, but small enough
   * that the message, which may already contain 1 MiB of other operations, stays below the servers'
   * message limit. A longer message would end the stream and all operations on it.
   */
  private static final int WRITE_BYTES_MAX = (3 << 20) - (64 << 10);

  private OperationWire() {}

  /**
   * Converts a read without a request id. The stream's header contains the caller's region and
   * whether servers may forward the request.
   */
  public static Operation.Builder toProto(ReadRequest request) {
    return Operation.newBuilder()
        .setGet(RequestWire.toGet(request, HeaderWire.toOperationHeader(request.header())));
  }

  /** Converts a read that is forwarded to another server and keeps its request id. */
  public static Operation.Builder toForwarded(ReadRequest request) {
    return Operation.newBuilder()
        .setGet(RequestWire.toGet(request, HeaderWire.toOperationHeaderWithId(request.header())));
  }

  /**
   * Converts a write that is forwarded to another server and keeps its request id. Its session
   * token stays here: only the answer to the client needs it, and earlier releases refuse it.
   */
  public static Outcome<Operation.Builder> toForwarded(WriteRequest request) {
    return toProto(
        request,
        HeaderWire.toOperationHeaderWithId(request.header()).toBuilder()
            .clearSessionToken()
            .build());
  }

  /**
   * Converts a write without a request id; a write of one row becomes a put, patch or delete.
   * Refuses with {@code TOO_LARGE} or {@code INVALID_DOCUMENT} if a document, or the write as a
   * whole, can't be sent.
   */
  public static Outcome<Operation.Builder> toProto(WriteRequest request) {
    return toProto(request, HeaderWire.toOperationHeader(request.header()));
  }

  private static Outcome<Operation.Builder> toProto(
      WriteRequest request, dev.isochrone.api.v1.RequestHeader header) {
    RowWrite first = request.rows().get(0);
    // A PatchRequest has no causal context, so a patch with one is sent as a general write.
    if (request.rows().size() > 1 || (first.patch().isPresent() && first.context().isPresent())) {
      return RequestWire.toWrite(request, header)
          .flatMap(write ->
              checkSize(write.getSerializedSize(), Operation.newBuilder().setWrite(write)));
    } else if (request.rows().get(0).patch().isPresent()) {
      return RequestWire.toPatch(request, header)
          .flatMap(patch ->
              checkSize(patch.getSerializedSize(), Operation.newBuilder().setPatch(patch)));
    } else if (request.rows().get(0).document().isPresent()) {
      return RequestWire.toPut(request, header).map(put -> Operation.newBuilder().setPut(put));
    }
    return Outcome.done(Operation.newBuilder().setDelete(RequestWire.toDelete(request, header)));
  }

  private static Outcome<Operation.Builder> checkSize(int bytes, Operation.Builder write) {
    return bytes <= WRITE_BYTES_MAX
        ? Outcome.done(write)
        : Outcome.refused(
            Refusal.of(
                RefusalCode.TOO_LARGE,
                "the write has " + bytes + " bytes; the maximum is 2 MiB; split it"));
  }

  /**
   * Reads the answer to a write: its value or the server's refusal. Refuses with {@code
   * INVALID_REQUEST} if the answer can't be decoded.
   */
  public static Outcome<WriteAnswer> writeAnswer(
      OperationAnswer answer, SharedHeader shared, RequestId requestId) {
    return switch (answer.getAnswerCase()) {
      case PUT -> {
        PutAnswer put = answer.getPut();
        yield readWriteAnswer(put.getHeader(), put.hasKey(), put.getKey(), shared, requestId);
      }
      case DELETE -> {
        DeleteAnswer delete = answer.getDelete();
        yield readWriteAnswer(
            delete.getHeader(), delete.hasKey(), delete.getKey(), shared, requestId);
      }
      case WRITE -> {
        dev.isochrone.api.v1.WriteAnswer write = answer.getWrite();
        yield readWriteAnswer(write.getHeader(), write.hasKey(), write.getKey(), shared, requestId);
      }
      case REFUSED -> Outcome.refused(RefusalWire.fromProto(answer.getRefused()));
      case GET, ANSWER_NOT_SET -> wrongKind();
    };
  }

  /**
   * Reads the answer to a read: its value or the server's refusal. Refuses with {@code
   * INVALID_REQUEST} if the answer can't be decoded.
   */
  public static Outcome<ReadAnswer> readAnswer(
      OperationAnswer answer, SharedHeader shared, RequestId requestId) {
    return switch (answer.getAnswerCase()) {
      case GET ->
          FieldPath.toOutcome(() ->
              AnswerWire.read(
                  answer.getGet(), header(answer.getGet().getHeader(), shared, requestId)));
      case REFUSED -> Outcome.refused(RefusalWire.fromProto(answer.getRefused()));
      case PUT, DELETE, WRITE, ANSWER_NOT_SET -> wrongKind();
    };
  }

  private static Outcome<WriteAnswer> readWriteAnswer(
      dev.isochrone.api.v1.AnswerHeader header,
      boolean hasKey,
      Key key,
      SharedHeader shared,
      RequestId requestId) {
    return FieldPath.toOutcome(
        () -> AnswerWire.readWriteAnswer(header(header, shared, requestId), hasKey, key));
  }

  private static AnswerHeader header(
      dev.isochrone.api.v1.AnswerHeader header, SharedHeader shared, RequestId requestId)
      throws RefusedException {
    return AnswerHeaderWire.read(header, shared.header().orThrow(), requestId);
  }

  private static <T> Outcome<T> wrongKind() {
    return Outcome.refused(
        FieldPath.of("answer").invalid("does not match the kind of the operation").refusal());
  }

  /**
   * Returns the operation's own request id; empty if the stream's client name and the operation's
   * number form it.
   */
  public static String requestId(Operation operation) {
    return header(operation).getRequestId();
  }

  /** The operation's own header. */
  public static dev.isochrone.api.v1.RequestHeader header(Operation operation) {
    return switch (operation.getOperationCase()) {
      case PUT -> operation.getPut().getHeader();
      case PATCH -> operation.getPatch().getHeader();
      case DELETE -> operation.getDelete().getHeader();
      case GET -> operation.getGet().getHeader();
      case WRITE -> operation.getWrite().getHeader();
      case OPERATION_NOT_SET -> dev.isochrone.api.v1.RequestHeader.getDefaultInstance();
    };
  }

  /**
   * Whether the operation neither has nor asks for a document with typed fields. A document travels
   * either <b>packed</b>, as encoded bytes, or as protobuf messages with a typed value for each
   * field.
   */
  public static boolean isPacked(Operation operation) {
    return switch (operation.getOperationCase()) {
      case GET -> operation.getGet().getPacked();
      case PUT -> operation.getPut().getDocument().hasPacked();
      case WRITE ->
          operation.getWrite().getRowList().stream()
              .noneMatch(row -> row.getDocument().hasFields());
      case PATCH -> operation.getPatch().getSet().hasPacked();
      case DELETE, OPERATION_NOT_SET -> true;
    };
  }

  /**
   * Completes the header of an operation with the fields of the stream's header.
   *
   * @param id the request's id
   */
  public static RequestHeader withStreamHeader(
      StreamHeader streamHeader, RequestHeader requestHeader, RequestId id) {
    return new RequestHeader(
        id,
        requestHeader.callerRegion().isPresent()
            ? requestHeader.callerRegion()
            : streamHeader.callerRegion(),
        requestHeader.noForward() || streamHeader.noForward(),
        requestHeader.routedBy(),
        requestHeader.session(),
        requestHeader.sessionToken());
  }
}

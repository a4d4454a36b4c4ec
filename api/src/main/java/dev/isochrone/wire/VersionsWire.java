package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.ListVersionsAnswer;
import dev.isochrone.api.v1.ListVersionsRequest;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import java.util.Optional;
import java.util.function.Supplier;

/** Converts requests for the versions of a row, and their answers, to and from protobuf. */
public final class VersionsWire {
  private VersionsWire() {}

  /** Converts a request for packed documents. */
  public static ListVersionsRequest toProto(VersionsRequest request) {
    return ListVersionsRequest.newBuilder()
        .setHeader(HeaderWire.toProto(request.header()))
        .setTable(request.table().toString())
        .setKey(KeyWire.toProto(request.key()))
        .setBefore(toProto(request.before()))
        .setLimit(request.limit())
        .setPacked(true)
        .build();
  }

  /**
   * Reads a request.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<VersionsRequest> fromProto(
      ListVersionsRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new VersionsRequest(
            HeaderWire.read(request.getHeader(), FieldPath.of("header"), requestIds),
            RequestWire.table(request.getTable()),
            KeyWire.read(request.getKey(), FieldPath.of("key")),
            version(request.getBefore(), FieldPath.of("before")),
            FieldPath.of("limit").nonNegative(request.getLimit())));
  }

  public static ListVersionsAnswer toProto(VersionPage page, boolean packed) {
    ListVersionsAnswer.Builder answer =
        ListVersionsAnswer.newBuilder()
            .setHeader(AnswerHeaderWire.toProto(page.header()))
            .setNext(toProto(page.next()))
            .setCompleteFromHlc(page.completeFrom().packed());
    for (VersionPage.Entry entry : page.versions()) {
      ListVersionsAnswer.Entry.Builder proto =
          answer
              .addEntryBuilder()
              .setVersion(VersionWire.toProto(entry.version()))
              .setHlc(entry.time().packed());
      entry.document().ifPresent(row -> proto.setDocument(AnswerWire.toDocument(row, packed)));
    }
    return answer.build();
  }

  public static Outcome<VersionPage> fromProto(ListVersionsAnswer answer) {
    return FieldPath.toOutcome(() ->
        new VersionPage(
            AnswerHeaderWire.read(answer.getHeader()),
            FieldPath.of("entry").list(answer.getEntryList(), VersionsWire::entry),
            version(answer.getNext(), FieldPath.of("next")),
            FieldPath.of("complete_from_hlc").hlc(answer.getCompleteFromHlc())));
  }

  private static VersionPage.Entry entry(ListVersionsAnswer.Entry entry, FieldPath path)
      throws RefusedException {
    return new VersionPage.Entry(
        VersionWire.read(entry.getVersion(), path.field("version")),
        path.field("hlc").hlc(entry.getHlc()),
        entry.hasDocument()
            ? Optional.of(DocumentWire.readShown(entry.getDocument(), path.field("document")))
            : Optional.empty());
  }

  private static ByteString toProto(Optional<Version> version) {
    return version.map(VersionWire::toProto).orElse(ByteString.EMPTY);
  }

  private static Optional<Version> version(ByteString bytes, FieldPath path)
      throws RefusedException {
    return bytes.isEmpty() ? Optional.empty() : Optional.of(VersionWire.read(bytes, path));
  }
}

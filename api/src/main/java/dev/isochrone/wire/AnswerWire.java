package dev.isochrone.wire;

import dev.isochrone.api.v1.DeleteAnswer;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.OpenSessionAnswer;
import dev.isochrone.api.v1.PutAnswer;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.request.WriteAnswer;
import java.util.List;
import java.util.Optional;

/**
 * Converts answers to reads, writes and session requests to and from protobuf.
 *
 * <p>An answer carries a <b>session token</b>, which sums up the versions that the caller has
 * written and read, so that its later reads can be at least as new. The parameter {@code seen} is
 * the session's token before this answer; the answer's token covers both.
 */
public final class AnswerWire {
  private static final FieldPath SIBLING = FieldPath.of("sibling");

  private AnswerWire() {}

  public static PutAnswer toPut(WriteAnswer answer, SessionToken seen) {
    return toPut(answer, header(answer.header(), seen.after(answer)));
  }

  public static DeleteAnswer toDelete(WriteAnswer answer, SessionToken seen) {
    return toDelete(answer, header(answer.header(), seen.after(answer)));
  }

  public static dev.isochrone.api.v1.WriteAnswer toWrite(WriteAnswer answer, SessionToken seen) {
    return toWrite(answer, header(answer.header(), seen.after(answer)));
  }

  private static dev.isochrone.api.v1.AnswerHeader header(AnswerHeader header, SessionToken token) {
    return AnswerHeaderWire.withSessionToken(AnswerHeaderWire.toProto(header), token);
  }

  static PutAnswer toPut(WriteAnswer answer, dev.isochrone.api.v1.AnswerHeader header) {
    PutAnswer.Builder proto = PutAnswer.newBuilder().setHeader(header);
    answer.key().map(KeyWire::toComponents).ifPresent(proto::setKey);
    return proto.build();
  }

  static DeleteAnswer toDelete(WriteAnswer answer, dev.isochrone.api.v1.AnswerHeader header) {
    DeleteAnswer.Builder proto = DeleteAnswer.newBuilder().setHeader(header);
    answer.key().map(KeyWire::toComponents).ifPresent(proto::setKey);
    return proto.build();
  }

  static dev.isochrone.api.v1.WriteAnswer toWrite(
      WriteAnswer answer, dev.isochrone.api.v1.AnswerHeader header) {
    dev.isochrone.api.v1.WriteAnswer.Builder proto =
        dev.isochrone.api.v1.WriteAnswer.newBuilder().setHeader(header);
    answer.key().map(KeyWire::toComponents).ifPresent(proto::setKey);
    return proto.build();
  }

  /**
   * Converts the result of a read.
   *
   * @param packed whether the caller requested each document as encoded bytes, and not as typed
   *     fields of protobuf
   * @throws IllegalStateException a stored document can't be encoded; writes are validated, so this
   *     is an error of the server
   */
  public static GetAnswer toGet(ReadAnswer answer, boolean packed, SessionToken seen) {
    return toGet(answer, packed, header(answer.header(), seen.after(answer)));
  }

  static GetAnswer toGet(
      ReadAnswer answer, boolean packed, dev.isochrone.api.v1.AnswerHeader header) {
    GetAnswer.Builder proto = GetAnswer.newBuilder().setHeader(header).setFound(answer.isFound());
    answer.document().map(document -> toDocument(document, packed)).ifPresent(proto::setDocument);
    answer.context().ifPresent(token -> proto.setCausalContext(ProtoBytes.toProto(token.bytes())));
    answer.moment().ifPresent(moment -> proto.setAsOfHlc(moment.packed()));
    if (!answer.siblings().isEmpty()) {
      answer.siblings().forEach(sibling -> proto.addSibling(toProto(sibling, packed)));
      proto.getHeaderBuilder().setSiblings(true);
    }
    return proto.build();
  }

  static dev.isochrone.api.v1.Sibling toProto(Sibling sibling, boolean packed) {
    dev.isochrone.api.v1.Sibling.Builder proto =
        dev.isochrone.api.v1.Sibling.newBuilder()
            .setVersion(VersionWire.toProto(sibling.version()))
            .setDeleted(sibling.document().isEmpty());
    sibling.document().map(document -> toDocument(document, packed)).ifPresent(proto::setDocument);
    return proto.build();
  }

  static dev.isochrone.api.v1.Document toDocument(Document document, boolean packed) {
    return packed ? DocumentWire.packStored(document) : DocumentWire.toFields(document);
  }

  public static OpenSessionAnswer toOpenSession(OpenedSession session) {
    return OpenSessionAnswer.newBuilder()
        .setHeader(AnswerHeaderWire.toProto(session.header()))
        .setSession(session.session())
        .setSessionTime(session.opened().packed())
        .build();
  }

  public static Outcome<OpenedSession> fromProto(OpenSessionAnswer answer) {
    return FieldPath.toOutcome(() -> {
      FieldPath session = FieldPath.of("session");
      session.require(answer.getSession() != 0, "missing");
      HlcTimestamp opened =
          FieldPath.of("session_time").construct(() -> new HlcTimestamp(answer.getSessionTime()));
      return new OpenedSession(
          AnswerHeaderWire.read(answer.getHeader()), answer.getSession(), opened);
    });
  }

  public static Outcome<WriteAnswer> fromProto(PutAnswer answer) {
    return FieldPath.toOutcome(() ->
        readWriteAnswer(
            AnswerHeaderWire.read(answer.getHeader()), answer.hasKey(), answer.getKey()));
  }

  /** Reads the answer to a write. It contains a key only if the request's key was incomplete. */
  static WriteAnswer readWriteAnswer(AnswerHeader header, boolean hasKey, Key key)
      throws RefusedException {
    return hasKey && KeyWire.read(key, FieldPath.of("key")) instanceof KeyForm.Typed typed
        ? new WriteAnswer(header).withKey(typed.key())
        : new WriteAnswer(header);
  }

  public static Outcome<ReadAnswer> fromProto(GetAnswer answer) {
    return FieldPath.toOutcome(() -> read(answer, AnswerHeaderWire.read(answer.getHeader())));
  }

  static ReadAnswer read(GetAnswer answer, AnswerHeader header) throws RefusedException {
    Optional<ContextToken> context =
        RequestWire.context(answer.getCausalContext(), FieldPath.of("causal_context"));
    Optional<HlcTimestamp> moment =
        answer.getAsOfHlc() == 0
            ? Optional.empty()
            : Optional.of(FieldPath.of("as_of_hlc").hlc(answer.getAsOfHlc()));
    if (answer.getSiblingCount() > 0) {
      List<Sibling> siblings = SIBLING.list(answer.getSiblingList(), AnswerWire::sibling);
      return SIBLING.construct(
          () -> new ReadAnswer(header, Optional.empty(), siblings, context, moment));
    }
    return new ReadAnswer(
        header,
        answer.getFound()
            ? Optional.of(DocumentWire.readShown(answer.getDocument(), FieldPath.of("document")))
            : Optional.empty(),
        List.of(),
        context,
        moment);
  }

  static Sibling sibling(dev.isochrone.api.v1.Sibling sibling, FieldPath path)
      throws RefusedException {
    return new Sibling(
        VersionWire.read(sibling.getVersion(), path.field("version")),
        sibling.getDeleted()
            ? Optional.empty()
            : Optional.of(DocumentWire.readShown(sibling.getDocument(), path.field("document"))));
  }
}

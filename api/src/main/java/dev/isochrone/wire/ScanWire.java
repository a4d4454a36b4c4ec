package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.Document;
import dev.isochrone.api.v1.KeyComponents;
import dev.isochrone.api.v1.Sibling;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.EncodedRow.EncodedSibling;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Converts scan requests and pages to and from protobuf. A key or document travels either
 * <b>packed</b>, as its encoded bytes, or spelled out in protobuf messages, as the request's field
 * {@code packed} says.
 */
public final class ScanWire {
  private static final FieldPath HEADER = FieldPath.of("header");
  private static final FieldPath ROW = FieldPath.of("row");

  private ScanWire() {}

  /** Converts a scan that requests packed rows. Its order is not a part of this message. */
  public static dev.isochrone.api.v1.ScanRequest toProto(ScanRequest request) {
    dev.isochrone.api.v1.ScanRequest.Builder scan =
        dev.isochrone.api.v1.ScanRequest.newBuilder()
            .setHeader(HeaderWire.toProto(request.header()))
            .setTable(request.table().toString())
            .setLimit(request.limits().rows())
            .setPageRows(request.limits().pageRows())
            .setPacked(true);
    scan.getHeaderBuilder().setSqlColumns(!request.hasChunks());
    request.range().prefix().map(ScanWire::components).ifPresent(scan::setPrefix);
    request.range().from().map(ScanWire::components).ifPresent(scan::setFrom);
    request.range().to().map(ScanWire::components).ifPresent(scan::setTo);
    request.level().map(ReadLevelWire::toProto).ifPresent(scan::setConsistency);
    request.resume().ifPresent(token -> scan.setResumeToken(ProtoBytes.toProto(token.encode())));
    request.domain().ifPresent(domain -> scan.setDomain(domain.name()));
    return scan.build();
  }

  /**
   * Reads a scan. Its field {@code packed} decides the form of keys and documents in the pages.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<ScanRequest> fromProto(
      dev.isochrone.api.v1.ScanRequest scan, Supplier<String> requestIds) {
    // A caller that asks for packed rows without the columns of SQL, such as a backup, gets rows as
    // they are stored, including the chunks of large values.
    return FieldPath.toOutcome(() ->
        new ScanRequest(
            HeaderWire.readWithSessionToken(scan.getHeader(), HEADER, requestIds),
            RequestWire.table(scan.getTable()),
            new ScanRange(
                bound(scan.getPrefix(), FieldPath.of("prefix")),
                bound(scan.getFrom(), FieldPath.of("from")),
                bound(scan.getTo(), FieldPath.of("to"))),
            ReadLevelWire.read(scan.getConsistency(), FieldPath.of("consistency")),
            new ScanRequest.Limits(
                FieldPath.of("limit").nonNegative(scan.getLimit()),
                FieldPath.of("page_rows").nonNegative(scan.getPageRows())),
            resume(scan.getResumeToken()),
            FieldPath.of("domain").optional(scan.getDomain(), DomainName::new),
            Optional.empty(),
            scan.getPacked() && !scan.getHeader().getSqlColumns(),
            /* filter= */ Bytes.EMPTY));
  }

  /** Converts a bound. */
  public static KeyComponents components(Key bound) {
    return KeyWire.toComponents(bound).getComponents();
  }

  /** Reads a bound; no components mean no bound. */
  public static Optional<Key> bound(KeyComponents components, FieldPath path)
      throws RefusedException {
    return components.getComponentCount() == 0
        ? Optional.empty()
        : Optional.of(KeyWire.components(components, path));
  }

  private static Optional<ResumeToken> resume(ByteString token) throws RefusedException {
    return token.isEmpty()
        ? Optional.empty()
        : Optional.of(FieldPath.of("resume_token").decode(token, ResumeToken::decode));
  }

  /**
   * Converts a page.
   *
   * @param packed whether the caller requested packed keys and documents
   * @throws FormatException a stored key or document can't be decoded; only if not packed
   */
  public static dev.isochrone.api.v1.ScanPage toProto(ScanPage<EncodedRow> page, boolean packed)
      throws FormatException {
    dev.isochrone.api.v1.ScanPage.Builder proto =
        dev.isochrone.api.v1.ScanPage.newBuilder()
            .setHeader(header(page.header()))
            .setResumeToken(ProtoBytes.toProto(page.resume()));
    for (EncodedRow row : page.rows()) {
      dev.isochrone.api.v1.ScanPage.Row.Builder rowBuilder =
          proto.addRowBuilder().setVersion(VersionWire.toProto(row.version()));
      if (packed) {
        rowBuilder.getKeyBuilder().setPacked(ProtoBytes.toProto(row.key()));
      } else {
        rowBuilder.setKey(KeyWire.toComponents(KeyTuple.decode(row.key())));
      }
      if (row.siblings().isEmpty()) {
        rowBuilder.setDocument(document(row.document(), packed));
      }
      for (EncodedSibling sibling : row.siblings()) {
        rowBuilder.addSibling(sibling(sibling, packed));
      }
      row.context().map(RequestWire::context).ifPresent(rowBuilder::setCausalContext);
    }
    return proto.build();
  }

  /**
   * Replaces each stored document in a page that a node has made by the row as SQL shows it. The
   * two differ because SQL renames, drops and adds columns without rewriting rows.
   */
  public static dev.isochrone.api.v1.ScanPage show(
      dev.isochrone.api.v1.ScanPage page, ColumnView view) {
    var shown = page.toBuilder();
    for (var row : shown.getRowBuilderList()) {
      try {
        var document = view.show(DocumentWire.read(row.getDocument(), FieldPath.of("document")));
        row.setDocument(
            row.getDocument().hasPacked()
                ? DocumentWire.packStored(document)
                : DocumentWire.toFields(document));
      } catch (RefusedException e) {
        throw new IllegalStateException("can't decode a stored document", e);
      }
    }
    return shown.build();
  }

  private static Sibling sibling(EncodedSibling sibling, boolean packed) throws FormatException {
    Sibling.Builder proto =
        Sibling.newBuilder()
            .setVersion(VersionWire.toProto(sibling.version()))
            .setDeleted(sibling.document().isEmpty());
    if (sibling.document().isPresent()) {
      proto.setDocument(document(sibling.document().get(), packed));
    }
    return proto.build();
  }

  private static Document document(Bytes encoded, boolean packed) throws FormatException {
    return packed
        ? Document.newBuilder().setPacked(ProtoBytes.toProto(encoded)).build()
        : DocumentWire.toFields(DocumentCodec.decode(encoded));
  }

  /**
   * Returns the page with a session token that also covers an earlier page of its scan.
   *
   * @throws FormatException one of the tokens is damaged
   */
  public static dev.isochrone.api.v1.ScanPage joinSessionToken(
      dev.isochrone.api.v1.ScanPage page, ByteString earlier) throws FormatException {
    ByteString own = page.getHeader().getSessionToken();
    if (earlier.isEmpty() || earlier.equals(own)) {
      return page;
    }
    SessionToken joined =
        SessionToken.read(ProtoBytes.fromProto(own))
            .join(SessionToken.read(ProtoBytes.fromProto(earlier)));
    return page.toBuilder()
        .setHeader(AnswerHeaderWire.withSessionToken(page.getHeader(), joined))
        .build();
  }

  /** Reads a page. */
  public static Outcome<ScanPage<ScannedRow>> fromProto(dev.isochrone.api.v1.ScanPage page) {
    return FieldPath.toOutcome(() -> {
      List<ScannedRow> rows = ROW.list(page.getRowList(), ScanWire::row);
      return new ScanPage<>(
          header(page.getHeader()), rows, ProtoBytes.fromProto(page.getResumeToken()));
    });
  }

  private static ScannedRow row(dev.isochrone.api.v1.ScanPage.Row row, FieldPath path)
      throws RefusedException {
    KeyForm key = KeyWire.read(row.getKey(), path.field("key"));
    if (!(key instanceof KeyForm.Typed typed)) {
      throw path.field("key").invalid("text");
    }
    Version version = VersionWire.read(row.getVersion(), path.field("version"));
    var context = RequestWire.context(row.getCausalContext(), path.field("causal_context"));
    if (row.getSiblingCount() == 0) {
      var document = DocumentWire.readShown(row.getDocument(), path.field("document"));
      return new ScannedRow(typed.key(), Optional.of(document), version, List.of(), context);
    }
    FieldPath sibling = path.field("sibling");
    var siblings = sibling.list(row.getSiblingList(), AnswerWire::sibling);
    return sibling.construct(
        () -> new ScannedRow(typed.key(), Optional.empty(), version, siblings, context));
  }

  private static dev.isochrone.api.v1.AnswerHeader header(ScanHeader header) {
    dev.isochrone.api.v1.AnswerHeader.Builder proto =
        dev.isochrone.api.v1.AnswerHeader.newBuilder()
            .setHlc(header.at().packed())
            .setRegion(header.served().region().name())
            .setNode(header.served().node().name())
            .setStalenessKnown(header.staleness().isPresent())
            .setStalenessMillis(header.staleness().orElse(Duration.ZERO).toMillis())
            .setRequestId(header.requestId());
    header
        .home()
        .ifPresent(home -> proto.setHomeRegion(home.region().name()).setHomeEpoch(home.epoch()));
    header.leader().ifPresent(leader -> proto.setLeader(EndpointWire.toProto(leader)));
    header
        .seen()
        .ifPresent(sessionToken -> proto.setSessionToken(ProtoBytes.toProto(sessionToken.bytes())));
    return proto.build();
  }

  private static ScanHeader header(dev.isochrone.api.v1.AnswerHeader header)
      throws RefusedException {
    HlcTimestamp at = HEADER.field("hlc").construct(() -> new HlcTimestamp(header.getHlc()));
    return new ScanHeader(
        at,
        AnswerHeaderWire.served(header),
        header.getHomeRegion().isEmpty()
            ? Optional.empty()
            : Optional.of(AnswerHeaderWire.home(header)),
        AnswerHeaderWire.staleness(header),
        AnswerHeaderWire.leader(header),
        header.getRequestId(),
        seen(header));
  }

  private static Optional<SessionToken> seen(dev.isochrone.api.v1.AnswerHeader header)
      throws RefusedException {
    return header.getSessionToken().isEmpty()
        ? Optional.empty()
        : Optional.of(HeaderWire.sessionToken(header.getSessionToken(), HEADER));
  }
}

package dev.isochrone.wire.conflict;

import dev.isochrone.api.v1.ConflictsHeader;
import dev.isochrone.api.v1.ListConflictsAnswer;
import dev.isochrone.api.v1.ListConflictsRequest;
import dev.isochrone.api.v1.SettleConflictRequest;
import dev.isochrone.api.v1.ShowConflictAnswer;
import dev.isochrone.api.v1.ShowConflictRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.wire.DocumentWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.HeaderWire;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.VersionWire;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Converts conflict records and their queries to and from protobuf. */
public final class ConflictsWire {
  private static final FieldPath HEADER = FieldPath.of("header");
  private static final FieldPath CONFLICT = FieldPath.of("conflict");

  private ConflictsWire() {}

  public static ListConflictsRequest toProto(ConflictListQuery query) {
    return ListConflictsRequest.newBuilder()
        .setHeader(HeaderWire.toProto(query.header()))
        .setTable(query.table().toString())
        .setPageToken(ProtoBytes.toProto(query.from()))
        .setMax(query.max())
        .setDomain(query.domain().map(DomainName::name).orElse(""))
        .build();
  }

  /**
   * Reads a query for a page.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<ConflictListQuery> fromProto(
      ListConflictsRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new ConflictListQuery(
            HeaderWire.read(request.getHeader(), HEADER, requestIds),
            RequestWire.table(request.getTable()),
            ProtoBytes.fromProto(request.getPageToken()),
            FieldPath.of("max").nonNegative(request.getMax()),
            FieldPath.of("domain").optional(request.getDomain(), DomainName::new)));
  }

  public static ShowConflictRequest toProto(ConflictQuery query) {
    return ShowConflictRequest.newBuilder()
        .setHeader(HeaderWire.toProto(query.header()))
        .setTable(query.table().toString())
        .setId(ProtoBytes.toProto(query.id()))
        .build();
  }

  /**
   * Reads a query for one record.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<ConflictQuery> fromProto(
      ShowConflictRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new ConflictQuery(
            HeaderWire.read(request.getHeader(), HEADER, requestIds),
            RequestWire.table(request.getTable()),
            ProtoBytes.fromProto(request.getId())));
  }

  public static SettleConflictRequest toProto(SettleOrder order) {
    return SettleConflictRequest.newBuilder()
        .setHeader(HeaderWire.toProto(order.conflict().header()))
        .setTable(order.conflict().table().toString())
        .setId(ProtoBytes.toProto(order.conflict().id()))
        .setSettlementValue(order.settlement().number())
        .build();
  }

  /**
   * Reads an order to settle a conflict.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<SettleOrder> fromProto(
      SettleConflictRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new SettleOrder(
            new ConflictQuery(
                HeaderWire.read(request.getHeader(), HEADER, requestIds),
                RequestWire.table(request.getTable()),
                ProtoBytes.fromProto(request.getId())),
            settlement(request.getSettlementValue(), FieldPath.of("settlement"))));
  }

  public static Settlement settlement(int number, FieldPath path) throws RefusedException {
    return path.enumConstant(Settlement.values(), Settlement::number, number);
  }

  /**
   * Converts a page.
   *
   * @throws IllegalStateException a stored document can't be encoded; writes are validated, so this
   *     is an error of the server
   */
  public static ListConflictsAnswer toProto(ConflictPage page) {
    ListConflictsAnswer.Builder proto =
        ListConflictsAnswer.newBuilder()
            .setHeader(header(page.header()))
            .setPageToken(ProtoBytes.toProto(page.next()));
    page.conflicts().forEach(conflict -> proto.addConflict(conflict(conflict)));
    return proto.build();
  }

  public static Outcome<ConflictPage> fromProto(ListConflictsAnswer answer) {
    return FieldPath.toOutcome(() -> {
      List<Conflict> conflicts = CONFLICT.list(answer.getConflictList(), ConflictsWire::conflict);
      return new ConflictPage(
          header(answer.getHeader()), conflicts, ProtoBytes.fromProto(answer.getPageToken()));
    });
  }

  /**
   * Converts one record.
   *
   * @throws IllegalStateException the stored document can't be encoded; writes are validated, so
   *     this is an error of the server
   */
  public static ShowConflictAnswer toProto(ConflictResult result) {
    ShowConflictAnswer.Builder proto =
        ShowConflictAnswer.newBuilder().setHeader(header(result.header()));
    result.conflict().map(ConflictsWire::conflict).ifPresent(proto::setConflict);
    return proto.build();
  }

  public static Outcome<ConflictResult> fromProto(ShowConflictAnswer answer) {
    return FieldPath.toOutcome(() ->
        new ConflictResult(
            header(answer.getHeader()),
            answer.hasConflict()
                ? Optional.of(conflict(answer.getConflict(), CONFLICT))
                : Optional.empty()));
  }

  private static ConflictsHeader header(Answered header) {
    return ConflictsHeader.newBuilder()
        .setHlc(header.hlc().packed())
        .setRegion(header.by().region().name())
        .setNode(header.by().node().name())
        .setRequestId(header.requestId())
        .build();
  }

  private static Answered header(ConflictsHeader header) throws RefusedException {
    return new Answered(
        HEADER.field("hlc").construct(() -> new HlcTimestamp(header.getHlc())),
        new AnswerHeader.Served(
            HEADER.field("region").region(header.getRegion()),
            HEADER.field("node").node(header.getNode())),
        header.getRequestId());
  }

  private static dev.isochrone.api.v1.Conflict conflict(Conflict conflict) {
    dev.isochrone.api.v1.Conflict.Builder proto =
        dev.isochrone.api.v1.Conflict.newBuilder()
            .setId(ProtoBytes.toProto(conflict.id()))
            .setLoser(writing(conflict.loser()))
            .setWinner(writing(conflict.winner()))
            .setPolicyValue(conflict.policy().policy().number())
            .setPolicyVersion(conflict.policy().version())
            .setWithdrawn(conflict.withdrawn())
            .setLate(conflict.late())
            .setSettledValue(conflict.settled().map(Settlement::number).orElse(0));
    proto.getKeyBuilder().setPacked(ProtoBytes.toProto(KeyTuple.encode(conflict.key())));
    conflict.document().map(DocumentWire::packStored).ifPresent(proto::setDocument);
    conflict.committedAt().map(HlcTimestamp::packed).ifPresent(proto::setCommittedAt);
    return proto.build();
  }

  private static Conflict conflict(dev.isochrone.api.v1.Conflict conflict, FieldPath path)
      throws RefusedException {
    KeyForm key = KeyWire.read(conflict.getKey(), path.field("key"));
    path.field("key").require(key instanceof KeyForm.Typed, "text");
    int policyVersion = path.field("policy_version").nonNegative(conflict.getPolicyVersion());
    return new Conflict(
        ProtoBytes.fromProto(conflict.getId()),
        ((KeyForm.Typed) key).key(),
        writing(conflict.getLoser(), path.field("loser")),
        conflict.hasDocument()
            ? Optional.of(DocumentWire.readShown(conflict.getDocument(), path.field("document")))
            : Optional.empty(),
        writing(conflict.getWinner(), path.field("winner")),
        new Conflict.Policy(
            path.field("policy")
                .enumConstant(
                    ConflictPolicy.values(), ConflictPolicy::number, conflict.getPolicyValue()),
            policyVersion),
        conflict.getWithdrawn(),
        conflict.getLate(),
        conflict.getSettledValue() == 0
            ? Optional.empty()
            : Optional.of(settlement(conflict.getSettledValue(), path.field("settled"))),
        conflict.hasCommittedAt()
            ? Optional.of(
                path.field("committed_at")
                    .construct(() -> new HlcTimestamp(conflict.getCommittedAt())))
            : Optional.empty());
  }

  private static dev.isochrone.api.v1.Conflict.Writing writing(Conflict.Writing writing) {
    dev.isochrone.api.v1.Conflict.Writing.Builder proto =
        dev.isochrone.api.v1.Conflict.Writing.newBuilder()
            .setVersion(VersionWire.toProto(writing.version()))
            .setHlc(writing.version().stamp().at().packed());
    writing.region().ifPresent(region -> proto.setRegion(region.name()));
    return proto.build();
  }

  private static Conflict.Writing writing(
      dev.isochrone.api.v1.Conflict.Writing writing, FieldPath path) throws RefusedException {
    return new Conflict.Writing(
        VersionWire.read(writing.getVersion(), path.field("version")),
        path.field("region").optional(writing.getRegion(), Region::new));
  }
}

package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.DeleteRequest;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.PatchRequest;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Converts reads and writes to and from protobuf. Fields that this release does not support are
 * refused with {@code NOT_SUPPORTED}, never ignored.
 *
 * <p>Each {@code fromProto} takes a generator of ids for requests without one; see {@link
 * RequestHeader} for their form.
 */
public final class RequestWire {
  private static final FieldPath HEADER = FieldPath.of("header");
  private static final FieldPath KEY = FieldPath.of("key");
  private static final FieldPath CONDITION = FieldPath.of("condition");
  private static final FieldPath CONTEXT = FieldPath.of("causal_context");
  private static final FieldPath CONSISTENCY = FieldPath.of("consistency");
  private static final FieldPath ROW = FieldPath.of("row");

  private RequestWire() {}

  /**
   * Converts a put. Refuses with {@code TOO_LARGE} or {@code INVALID_DOCUMENT} if the document
   * can't be encoded.
   *
   * @throws IllegalArgumentException the request is not a put of one row
   */
  public static Outcome<PutRequest> toPut(WriteRequest request) {
    return toPut(request, HeaderWire.toProto(request.header()));
  }

  static Outcome<PutRequest> toPut(
      WriteRequest request, dev.isochrone.api.v1.RequestHeader header) {
    RowWrite row = singleRow(request);
    Document document =
        row.document()
            .orElseThrow(() -> new IllegalArgumentException("the write is a delete, not a put"));
    return DocumentWire.toPacked(document)
        .map(packed -> {
          PutRequest.Builder put =
              PutRequest.newBuilder()
                  .setHeader(header)
                  .setTable(request.table().toString())
                  .setKey(KeyWire.toProto(row.key()))
                  .setDocument(packed);
          condition(row.condition()).ifPresent(put::setCondition);
          row.context().map(RequestWire::context).ifPresent(put::setCausalContext);
          WriteConcernWire.toProto(request.concern()).ifPresent(put::setConcern);
          return put.build();
        });
  }

  /**
   * Converts a delete.
   *
   * @throws IllegalArgumentException the request is not a delete of one row
   */
  static DeleteRequest toDelete(WriteRequest request, dev.isochrone.api.v1.RequestHeader header) {
    RowWrite row = singleRow(request);
    if (row.document().isPresent()) {
      throw new IllegalArgumentException("the write is a put, not a delete");
    }
    DeleteRequest.Builder delete =
        DeleteRequest.newBuilder()
            .setHeader(header)
            .setTable(request.table().toString())
            .setKey(KeyWire.toProto(row.key()));
    condition(row.condition()).ifPresent(delete::setCondition);
    row.context().map(RequestWire::context).ifPresent(delete::setCausalContext);
    WriteConcernWire.toProto(request.concern()).ifPresent(delete::setConcern);
    return delete.build();
  }

  /** Converts a write whose only row is a patch. Refuses like {@link #toPut}. */
  static Outcome<PatchRequest> toPatch(
      WriteRequest request, dev.isochrone.api.v1.RequestHeader header) {
    RowWrite row = singleRow(request);
    Patch patch = row.patch().orElseThrow();
    return FieldPath.toOutcome(() -> {
      PatchRequest.Builder proto =
          PatchRequest.newBuilder()
              .setHeader(header)
              .setTable(request.table().toString())
              .setKey(KeyWire.toProto(row.key()))
              .setSet(DocumentWire.toPacked(patch.assigned()).orThrow())
              .setRemove(DocumentWire.toPacked(patch.removed()).orThrow())
              .setAdd(DocumentWire.toPacked(patch.added()).orThrow());
      condition(row.condition()).ifPresent(proto::setCondition);
      WriteConcernWire.toProto(request.concern()).ifPresent(proto::setConcern);
      return proto.build();
    });
  }

  /**
   * Converts a write of any number of rows. Refuses with {@code TOO_LARGE} or {@code
   * INVALID_DOCUMENT} if a document can't be encoded.
   */
  public static Outcome<dev.isochrone.api.v1.WriteRequest> toWrite(WriteRequest request) {
    return toWrite(request, HeaderWire.toProto(request.header()));
  }

  static Outcome<dev.isochrone.api.v1.WriteRequest> toWrite(
      WriteRequest request, dev.isochrone.api.v1.RequestHeader header) {
    return FieldPath.toOutcome(() -> {
      dev.isochrone.api.v1.WriteRequest.Builder write =
          dev.isochrone.api.v1.WriteRequest.newBuilder()
              .setHeader(header)
              .setBlock(request.isBlock())
              .setTable(request.table().toString());
      WriteConcernWire.toProto(request.concern()).ifPresent(write::setConcern);
      for (RowWrite row : request.rows()) {

        dev.isochrone.api.v1.RowWrite.Builder proto =
            write.addRowBuilder().setKey(KeyWire.toProto(row.key()));
        condition(row.condition()).ifPresent(proto::setCondition);
        row.context().map(RequestWire::context).ifPresent(proto::setCausalContext);
        if (row.document().isPresent()) {
          proto.setDocument(DocumentWire.toPacked(row.document().get()).orThrow());
        } else if (row.patch().isPresent()) {
          Patch patch = row.patch().get();
          proto
              .setDocument(DocumentWire.toPacked(patch.assigned()).orThrow())
              .setRemove(DocumentWire.toPacked(patch.removed()).orThrow())
              .setAdd(DocumentWire.toPacked(patch.added()).orThrow());
        }
      }
      return write.build();
    });
  }

  private static RowWrite singleRow(WriteRequest request) {
    if (request.rows().size() != 1) {
      throw new IllegalArgumentException(
          "the write has " + request.rows().size() + " rows, not one");
    }
    return request.rows().get(0);
  }

  /** Converts a read that requests a packed document. */
  public static GetRequest toGet(ReadRequest request) {
    return toGet(request, HeaderWire.toProto(request.header()));
  }

  static GetRequest toGet(ReadRequest request, dev.isochrone.api.v1.RequestHeader header) {
    GetRequest.Builder get =
        GetRequest.newBuilder()
            .setHeader(header)
            .setTable(request.table().toString())
            .setKey(KeyWire.toProto(request.key()))
            .setPacked(true);
    request.level().map(ReadLevelWire::toProto).ifPresent(get::setConsistency);
    return get.build();
  }

  public static OpenSessionRequest toOpenSession(RequestHeader header) {
    return OpenSessionRequest.newBuilder().setHeader(HeaderWire.toProto(header)).build();
  }

  /** Reads a request for a session, which consists of its header. */
  public static Outcome<RequestHeader> fromProto(
      OpenSessionRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> HeaderWire.read(request.getHeader(), HEADER, requestIds));
  }

  public static Outcome<WriteRequest> fromProto(PutRequest put, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> {
      RowWrite row =
          new RowWrite(
              KeyWire.read(put.getKey(), KEY),
              Optional.of(DocumentWire.read(put.getDocument(), FieldPath.of("document"))),
              condition(put.getCondition(), CONDITION),
              context(put.getCausalContext(), CONTEXT));
      return new WriteRequest(
          HeaderWire.readWithSessionToken(put.getHeader(), HEADER, requestIds),
          table(put.getTable()),
          List.of(row),
          WriteConcernWire.read(put.getConcern()));
    });
  }

  public static Outcome<WriteRequest> fromProto(PatchRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> {
      Patch patch =
          new Patch(
              fields(request.getSet(), "set"),
              fields(request.getRemove(), "remove"),
              fields(request.getAdd(), "add"));
      RowWrite row =
          RowWrite.patch(KeyWire.read(request.getKey(), KEY), patch)
              .onlyIf(condition(request.getCondition(), CONDITION));
      return new WriteRequest(
          HeaderWire.readWithSessionToken(request.getHeader(), HEADER, requestIds),
          table(request.getTable()),
          List.of(row),
          WriteConcernWire.read(request.getConcern()));
    });
  }

  private static Document fields(dev.isochrone.api.v1.Document part, String name)
      throws RefusedException {
    return part.getSerializedSize() == 0
        ? Document.EMPTY
        : DocumentWire.read(part, FieldPath.of(name));
  }

  public static Outcome<WriteRequest> fromProto(DeleteRequest delete, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> {
      RowWrite row =
          new RowWrite(
              KeyWire.read(delete.getKey(), KEY),
              Optional.empty(),
              condition(delete.getCondition(), CONDITION),
              context(delete.getCausalContext(), CONTEXT));
      return new WriteRequest(
          HeaderWire.readWithSessionToken(delete.getHeader(), HEADER, requestIds),
          table(delete.getTable()),
          List.of(row),
          WriteConcernWire.read(delete.getConcern()));
    });
  }

  public static Outcome<WriteRequest> fromProto(
      dev.isochrone.api.v1.WriteRequest write, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> {
      int n = write.getRowCount();
      ROW.require(
          n >= 1 && n <= WriteRequest.ROWS_MAX, "a write must have 1 to 4,096 rows, not " + n);
      List<RowWrite> rows = ROW.list(write.getRowList(), RequestWire::row);
      return new WriteRequest(
          HeaderWire.readWithSessionToken(write.getHeader(), HEADER, requestIds),
          table(write.getTable()),
          rows,
          WriteConcernWire.read(write.getConcern()),
          write.getBlock());
    });
  }

  private static RowWrite row(dev.isochrone.api.v1.RowWrite row, FieldPath path)
      throws RefusedException {
    // The field `add` marks a row as a patch. Its `document` then has the assigned fields.
    path.require(
        row.hasAdd() ? row.hasDocument() : !row.hasRemove(), "a patch needs document and add");
    return new RowWrite(
        KeyWire.read(row.getKey(), path.field("key")),
        row.hasDocument() && !row.hasAdd()
            ? Optional.of(DocumentWire.read(row.getDocument(), path.field("document")))
            : Optional.empty(),
        condition(row.getCondition(), path.field("condition")),
        context(row.getCausalContext(), path.field("causal_context")),
        row.hasAdd()
            ? Optional.of(
                new Patch(
                    fields(row.getDocument(), "document"),
                    fields(row.getRemove(), "remove"),
                    fields(row.getAdd(), "add")))
            : Optional.empty());
  }

  /** Reads a get. {@link GetRequest#getPacked} decides the form of the document in the answer. */
  public static Outcome<ReadRequest> fromProto(GetRequest get, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() -> {
      RequestHeader header = HeaderWire.readWithSessionToken(get.getHeader(), HEADER, requestIds);
      TableName table = table(get.getTable());
      KeyForm key = KeyWire.read(get.getKey(), KEY);
      Optional<ReadLevel> level = ReadLevelWire.read(get.getConsistency(), CONSISTENCY);
      return new ReadRequest(header, table, key, level);
    });
  }

  /** Reads the field {@code table} of a request. */
  public static TableName table(String name) throws RefusedException {
    FieldPath path = FieldPath.of("table");
    path.require(!name.isEmpty(), "missing");
    return path.construct(() -> TableName.parse(name));
  }

  private static Condition condition(dev.isochrone.api.v1.Condition condition, FieldPath path)
      throws RefusedException {
    return switch (condition.getIsCase()) {
      case ABSENT -> flag(condition.getAbsent(), path.field("absent"), Condition.Absent.ABSENT);
      case PRESENT ->
          flag(condition.getPresent(), path.field("present"), Condition.Present.PRESENT);
      case VERSION ->
          new Condition.IsVersion(VersionWire.read(condition.getVersion(), path.field("version")));
      case IS_NOT_SET -> Condition.None.NONE;
    };
  }

  private static Condition flag(boolean isSet, FieldPath path, Condition meaning)
      throws RefusedException {
    path.require(isSet, "must be true if it is set");
    return meaning;
  }

  private static Optional<dev.isochrone.api.v1.Condition> condition(Condition condition) {
    dev.isochrone.api.v1.Condition.Builder proto = dev.isochrone.api.v1.Condition.newBuilder();
    if (condition == Condition.None.NONE) {
      return Optional.empty();
    } else if (condition == Condition.Absent.ABSENT) {
      return Optional.of(proto.setAbsent(true).build());
    } else if (condition == Condition.Present.PRESENT) {
      return Optional.of(proto.setPresent(true).build());
    } else if (condition instanceof Condition.IsVersion versionCondition) {
      return Optional.of(proto.setVersion(VersionWire.toProto(versionCondition.version())).build());
    }
    throw new AssertionError(condition);
  }

  static ByteString context(ContextToken token) {
    return ProtoBytes.toProto(token.bytes());
  }

  /** Reads a causal context without decoding it. The node that proposes the write does that. */
  static Optional<ContextToken> context(ByteString token, FieldPath path) throws RefusedException {
    return token.isEmpty()
        ? Optional.empty()
        : Optional.of(path.construct(() -> new ContextToken(ProtoBytes.fromProto(token))));
  }
}

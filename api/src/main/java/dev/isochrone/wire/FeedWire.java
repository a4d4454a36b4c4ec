package dev.isochrone.wire;

import dev.isochrone.api.v1.ReadFeedAnswer;
import dev.isochrone.api.v1.ReadFeedRequest;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Converts the requests and pages of feeds to and from protobuf. */
public final class FeedWire {
  private FeedWire() {}

  /**
   * Converts a request. It asks for <b>packed</b> rows: keys and documents in Isochrone's own
   * binary encoding, instead of protobuf's fields.
   */
  public static ReadFeedRequest toProto(FeedRequest request) {
    FeedScope scope = request.scope();
    ReadFeedRequest.Builder proto =
        ReadFeedRequest.newBuilder()
            .setHeader(HeaderWire.toProto(request.header()))
            .setTable(request.table().toString())
            .setDomain(scope.domain().map(DomainName::name).orElse(""))
            .setShard(scope.shard().index())
            .setShards(scope.shard().count())
            .setOrder(
                scope.order() == FeedOrder.REGION
                    ? ReadFeedRequest.Order.REGION
                    : ReadFeedRequest.Order.TRANSACTION)
            .setLimit(request.changesMax())
            .setWaitMillis((int) request.waitMax().toMillis())
            .setPacked(true);
    scope.prefix().map(ScanWire::components).ifPresent(proto::setPrefix);
    scope.withoutHomes().forEach(home -> proto.addWithoutHome(home.name()));
    if (request.start() instanceof FeedStart.Token start) {
      proto.setToken(ProtoBytes.toProto(start.token()));
    } else if (request.start() instanceof FeedStart.Moment start) {
      proto.setAfterHlc(start.moment().packed());
    }
    return proto.build();
  }

  /**
   * Reads a request.
   *
   * @param requestIds generates an id for a request without one
   */
  public static Outcome<FeedRequest> fromProto(
      ReadFeedRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new FeedRequest(
            HeaderWire.read(request.getHeader(), FieldPath.of("header"), requestIds),
            RequestWire.table(request.getTable()),
            scope(request),
            start(request),
            FieldPath.of("limit").nonNegative(request.getLimit()),
            Duration.ofMillis(Integer.toUnsignedLong(request.getWaitMillis()))));
  }

  private static FeedScope scope(ReadFeedRequest request) throws RefusedException {
    FieldPath.of("order")
        .require(request.getOrder() != ReadFeedRequest.Order.UNRECOGNIZED, "unknown");
    int shards = request.getShards() == 0 ? 1 : request.getShards();
    return new FeedScope(
        ScanWire.bound(request.getPrefix(), FieldPath.of("prefix")),
        FieldPath.of("domain").optional(request.getDomain(), DomainName::new),
        FieldPath.of("shard").construct(() -> new FeedScope.Shard(request.getShard(), shards)),
        request.getOrder() == ReadFeedRequest.Order.TRANSACTION
            ? FeedOrder.TRANSACTION
            : FeedOrder.REGION,
        Set.copyOf(
            FieldPath.of("without_home")
                .list(request.getWithoutHomeList(), (name, path) -> path.region(name))));
  }

  private static FeedStart start(ReadFeedRequest request) throws RefusedException {
    return switch (request.getStartCase()) {
      case TOKEN -> FeedStart.after(ProtoBytes.fromProto(request.getToken()));
      case AFTER_HLC -> FeedStart.after(FieldPath.of("after_hlc").hlc(request.getAfterHlc()));
      case START_NOT_SET -> FeedStart.NOW;
    };
  }

  public static ReadFeedAnswer toProto(FeedPage page, boolean packed) {
    ReadFeedAnswer.Builder answer =
        ReadFeedAnswer.newBuilder()
            .setToken(ProtoBytes.toProto(page.token()))
            .setUpToHlc(page.upTo().packed())
            .setResolved(page.isResolved())
            .setRegion(page.served().region().name())
            .setNode(page.served().node().name());
    for (RowChange change : page.changes()) {
      ReadFeedAnswer.Change.Builder proto =
          answer
              .addChangeBuilder()
              .setKey(
                  packed
                      ? KeyWire.toProto(new KeyForm.Typed(change.key()))
                      : KeyWire.toComponents(change.key()))
              .setVersion(VersionWire.toProto(change.version()))
              .setHlc(change.time().packed())
              .setRegion(change.region().name());
      change.before().ifPresent(row -> proto.setBefore(AnswerWire.toDocument(row, packed)));
      change.after().ifPresent(row -> proto.setAfter(AnswerWire.toDocument(row, packed)));
      change.siblings().forEach(sibling -> proto.addSibling(AnswerWire.toProto(sibling, packed)));
    }
    return answer.build();
  }

  public static Outcome<FeedPage> fromProto(ReadFeedAnswer answer) {
    return FieldPath.toOutcome(() ->
        new FeedPage(
            FieldPath.of("change").list(answer.getChangeList(), FeedWire::change),
            ProtoBytes.fromProto(answer.getToken()),
            FieldPath.of("up_to_hlc").hlc(answer.getUpToHlc()),
            answer.getResolved(),
            new AnswerHeader.Served(
                FieldPath.of("region").region(answer.getRegion()),
                FieldPath.of("node").node(answer.getNode()))));
  }

  private static RowChange change(ReadFeedAnswer.Change change, FieldPath path)
      throws RefusedException {
    if (!(KeyWire.read(change.getKey(), path.field("key")) instanceof KeyForm.Typed typed)) {
      throw path.field("key").invalid("text");
    }
    Optional<Document> none = Optional.empty();
    return new RowChange(
        typed.key(),
        change.hasBefore()
            ? Optional.of(DocumentWire.readShown(change.getBefore(), path.field("before")))
            : none,
        change.hasAfter()
            ? Optional.of(DocumentWire.readShown(change.getAfter(), path.field("after")))
            : none,
        VersionWire.read(change.getVersion(), path.field("version")),
        path.field("hlc").hlc(change.getHlc()),
        path.field("region").region(change.getRegion()),
        path.field("sibling").list(change.getSiblingList(), AnswerWire::sibling));
  }
}

package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestHeader.RoutedBy;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.SessionToken;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Converts request headers to and from protobuf. A stream that carries many operations sends the
 * fields that they share once, in its own header, so each operation's header omits these.
 */
public final class HeaderWire {
  private HeaderWire() {}

  public static dev.isochrone.api.v1.RequestHeader toProto(RequestHeader header) {
    dev.isochrone.api.v1.RequestHeader.Builder proto =
        operationHeader(header)
            .setRequestId(header.requestId())
            .setNoForward(header.noForward())
            .setSqlColumns(true);
    header.callerRegion().ifPresent(region -> proto.setCallerRegion(region.name()));
    return proto.build();
  }

  /** Omits the fields that the stream's header contains, and the request id. */
  static dev.isochrone.api.v1.RequestHeader toOperationHeader(RequestHeader header) {
    return operationHeader(header).build();
  }

  /** Omits the fields that the stream's header contains. */
  static dev.isochrone.api.v1.RequestHeader toOperationHeaderWithId(RequestHeader header) {
    return operationHeader(header).setRequestId(header.requestId()).build();
  }

  private static dev.isochrone.api.v1.RequestHeader.Builder operationHeader(RequestHeader header) {
    dev.isochrone.api.v1.RequestHeader.Builder proto =
        dev.isochrone.api.v1.RequestHeader.newBuilder();
    if (header.routedBy().isPresent()) {
      RoutedBy routedBy = header.routedBy().get();
      proto
          .setExpectedTableId(routedBy.tableId())
          .setExpectedSchemaVersion(routedBy.schemaVersion())
          .setRuleVersion(routedBy.ruleVersion())
          .setHomeEpoch(routedBy.homeEpoch())
          .setRepeatsUnknown(routedBy.repeatsUnknown())
          .setFollowsMoves(routedBy.followsMoves());
    }
    if (header.session().isPresent()) {
      SessionSequence sequence = header.session().get();
      proto
          .setSession(sequence.session())
          .setSessionTime(sequence.opened().packed())
          .setSequence(sequence.sequence())
          .setLowestUnanswered(sequence.lowestUnanswered());
    }
    if (header.sessionToken().isPresent()) {
      proto.setSessionToken(ProtoBytes.toProto(header.sessionToken().get().bytes()));
    }
    return proto;
  }

  /**
   * Reads the header of a request.
   *
   * @param requestIds generates an id for a request without one
   */
  public static RequestHeader read(
      dev.isochrone.api.v1.RequestHeader header, FieldPath path, Supplier<String> requestIds)
      throws RefusedException {
    requireSupported(header, path);
    Optional<Region> callerRegion =
        header.getCallerRegion().isEmpty()
            ? Optional.empty()
            : Optional.of(path.field("caller_region").region(header.getCallerRegion()));
    Optional<RoutedBy> routedBy = routedBy(header, path);
    Optional<SessionSequence> session = session(header, path);
    String id = header.getRequestId().isEmpty() ? requestIds.get() : header.getRequestId();
    return path.field("request_id")
        .construct(() ->
            new RequestHeader(
                RequestId.of(id),
                callerRegion,
                header.getNoForward(),
                routedBy,
                session,
                Optional.empty()));
  }

  /** Reads the header of a read or write, which may contain a session token. */
  static RequestHeader readWithSessionToken(
      dev.isochrone.api.v1.RequestHeader header, FieldPath path, Supplier<String> requestIds)
      throws RefusedException {
    if (header.getSessionToken().isEmpty()) {
      return read(header, path, requestIds);
    }
    SessionToken sessionToken = sessionToken(header.getSessionToken(), path);
    return read(header.toBuilder().clearSessionToken().build(), path, requestIds)
        .withSessionToken(sessionToken);
  }

  /** Reads a session token. */
  static SessionToken sessionToken(ByteString token, FieldPath path) throws RefusedException {
    try {
      return SessionToken.read(ProtoBytes.fromProto(token));
    } catch (FormatException e) {
      throw path.field("session_token")
          .invalid("not a complete session token; pass the whole token or start a new session");
    }
  }

  private static Optional<RoutedBy> routedBy(
      dev.isochrone.api.v1.RequestHeader header, FieldPath path) throws RefusedException {
    int rule = path.field("rule_version").nonNegative(header.getRuleVersion());
    int epoch = path.field("home_epoch").nonNegative(header.getHomeEpoch());
    int table = path.field("expected_table_id").nonNegative(header.getExpectedTableId());
    int schema =
        path.field("expected_schema_version").nonNegative(header.getExpectedSchemaVersion());
    path.field("rule_version")
        .require(
            rule > 0 || (epoch == 0 && table == 0),
            "required if home_epoch or expected_table_id is set");
    return rule == 0
        ? Optional.empty()
        : Optional.of(
            new RoutedBy(
                table, rule, epoch, header.getRepeatsUnknown(), header.getFollowsMoves(), schema));
  }

  private static Optional<SessionSequence> session(
      dev.isochrone.api.v1.RequestHeader header, FieldPath path) throws RefusedException {
    if (header.getSession() == 0) {
      path.field("sequence").require(header.getSequence() == 0, "requires a session");
      return Optional.empty();
    }
    return Optional.of(
        path.field("session")
            .construct(() ->
                new SessionSequence(
                    header.getSession(),
                    new HlcTimestamp(header.getSessionTime()),
                    header.getSequence(),
                    header.getLowestUnanswered())));
  }

  /**
   * Refuses fields that only later releases support. Ignoring them would break a promise that the
   * caller relies on.
   */
  private static void requireSupported(dev.isochrone.api.v1.RequestHeader header, FieldPath path)
      throws RefusedException {
    path.field("session_token")
        .requireUnset(
            header.getSessionToken().isEmpty(),
            "session tokens in requests other than reads and writes");
    path.field("principal").requireUnset(header.getPrincipal().isEmpty(), "principals");
    path.field("table_id").requireUnset(header.getTableId() == 0, "table id checks");
  }
}

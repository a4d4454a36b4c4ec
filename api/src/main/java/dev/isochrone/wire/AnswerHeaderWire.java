package dev.isochrone.wire;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.AnswerHeader.HomeOf;
import dev.isochrone.model.request.AnswerHeader.Served;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.SessionToken;
import java.time.Duration;
import java.util.Optional;

/**
 * Converts answer headers to and from protobuf: complete, or split into the part that all answers
 * of a message share and the part of a single answer.
 */
final class AnswerHeaderWire {
  private static final FieldPath HEADER = FieldPath.of("header");

  private static final Optional<Duration> NO_STALENESS = Optional.of(Duration.ZERO);

  private AnswerHeaderWire() {}

  static dev.isochrone.api.v1.AnswerHeader toProto(AnswerHeader header) {
    dev.isochrone.api.v1.AnswerHeader.Builder proto =
        dev.isochrone.api.v1.AnswerHeader.newBuilder()
            .setHlc(header.hlc().packed())
            .setRegion(header.served().region().name())
            .setNode(header.served().node().name())
            .setHomeRegion(header.home().region().name())
            .setHomeEpoch(header.home().epoch())
            .setStalenessKnown(header.staleness().isPresent())
            .setStalenessMillis(header.staleness().orElse(Duration.ZERO).toMillis())
            .setRequestId(header.requestId());
    header
        .version()
        .ifPresent(version ->
            proto
                .setVersion(VersionWire.toProto(version))
                .setVersionHlc(version.stamp().at().packed()));
    header.leader().ifPresent(leader -> proto.setLeader(EndpointWire.toProto(leader)));
    return proto.build();
  }

  static dev.isochrone.api.v1.AnswerHeader withSessionToken(
      dev.isochrone.api.v1.AnswerHeader header, SessionToken token) {
    return header.toBuilder().setSessionToken(ProtoBytes.toProto(token.bytes())).build();
  }

  static AnswerHeader read(dev.isochrone.api.v1.AnswerHeader header) throws RefusedException {
    HlcTimestamp hlc = HEADER.field("hlc").construct(() -> new HlcTimestamp(header.getHlc()));
    return new AnswerHeader(
        hlc,
        served(header),
        home(header),
        version(header),
        staleness(header),
        leader(header),
        header.getRequestId());
  }

  /**
   * Returns the part of a single answer.
   *
   * @param shared the message's header; if this answer has another home or leader, its own part
   *     contains both
   */
  static dev.isochrone.api.v1.AnswerHeader toOwnPart(AnswerHeader header, AnswerHeader shared) {
    dev.isochrone.api.v1.AnswerHeader.Builder proto =
        dev.isochrone.api.v1.AnswerHeader.newBuilder();
    if (header.staleness().isPresent()) {
      proto.setStalenessKnown(true).setStalenessMillis(header.staleness().get().toMillis());
    }
    if (header.version().isPresent()) {
      Version version = header.version().get();
      proto.setVersion(VersionWire.toProto(version)).setVersionHlc(version.stamp().at().packed());
    }
    if (!header.home().equals(shared.home()) || !header.leader().equals(shared.leader())) {
      proto.setHomeRegion(header.home().region().name()).setHomeEpoch(header.home().epoch());
      header.leader().ifPresent(leader -> proto.setLeader(EndpointWire.toProto(leader)));
    }
    return proto.build();
  }

  /** Returns the part that all answers of a message share. */
  static dev.isochrone.api.v1.AnswerHeader toSharedPart(AnswerHeader header, HlcTimestamp hlc) {
    dev.isochrone.api.v1.AnswerHeader.Builder proto =
        dev.isochrone.api.v1.AnswerHeader.newBuilder()
            .setHlc(hlc.packed())
            .setRegion(header.served().region().name())
            .setNode(header.served().node().name())
            .setHomeRegion(header.home().region().name())
            .setHomeEpoch(header.home().epoch());
    header.leader().ifPresent(leader -> proto.setLeader(EndpointWire.toProto(leader)));
    return proto.build();
  }

  /** Combines the part of a single answer with the part that its message shares. */
  static AnswerHeader read(
      dev.isochrone.api.v1.AnswerHeader ownPart, AnswerHeader shared, RequestId id)
      throws RefusedException {
    boolean sharedHome = ownPart.getHomeRegion().isEmpty();
    return new AnswerHeader(
        shared.hlc(),
        shared.served(),
        sharedHome ? shared.home() : home(ownPart),
        version(ownPart),
        staleness(ownPart),
        sharedHome ? shared.leader() : leader(ownPart),
        id);
  }

  static Served served(dev.isochrone.api.v1.AnswerHeader header) throws RefusedException {
    return new Served(
        HEADER.field("region").region(header.getRegion()),
        HEADER.field("node").node(header.getNode()));
  }

  static HomeOf home(dev.isochrone.api.v1.AnswerHeader header) throws RefusedException {
    return new HomeOf(
        HEADER.field("home_region").region(header.getHomeRegion()),
        HEADER.field("home_epoch").nonNegative(header.getHomeEpoch()));
  }

  private static Optional<Version> version(dev.isochrone.api.v1.AnswerHeader header)
      throws RefusedException {
    return header.getVersion().isEmpty()
        ? Optional.empty()
        : Optional.of(VersionWire.read(header.getVersion(), HEADER.field("version")));
  }

  static Optional<Duration> staleness(dev.isochrone.api.v1.AnswerHeader header)
      throws RefusedException {
    if (header.getStalenessKnown() && header.getStalenessMillis() == 0) {
      return NO_STALENESS;
    }
    return header.getStalenessKnown()
        ? Optional.of(HEADER.field("staleness_millis").millis(header.getStalenessMillis()))
        : Optional.empty();
  }

  static Optional<Endpoint> leader(dev.isochrone.api.v1.AnswerHeader header)
      throws RefusedException {
    return header.hasLeader()
        ? Optional.of(EndpointWire.read(header.getLeader(), HEADER.field("leader")))
        : Optional.empty();
  }
}

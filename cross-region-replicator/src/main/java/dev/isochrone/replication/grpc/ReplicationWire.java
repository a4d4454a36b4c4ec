package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.Acked;
import dev.isochrone.api.internal.v1.Batch;
import dev.isochrone.api.internal.v1.FromReceiver;
import dev.isochrone.api.internal.v1.FromSender;
import dev.isochrone.api.internal.v1.Resume;
import dev.isochrone.api.internal.v1.Welcome;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.ReceiverAction;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.wire.RefusalWire;

/**
 * Converts the messages of a link to and from protobuf, and validates them. The sender opens a
 * stream with a <b>hello</b>, and then sends batches of changes. The receiver answers with a
 * <b>welcome</b>, which says how much it has applied, and then with acknowledgements, requests to
 * resume at a sequence, or a refusal. A <b>session</b> is the sender's number for one stream; every
 * answer but a refusal repeats it.
 */
final class ReplicationWire {
  private ReplicationWire() {}

  static FromSender toProto(Hello hello) {
    LinkSource from = hello.from();
    return FromSender.newBuilder()
        .setHello(
            dev.isochrone.api.internal.v1.Hello.newBuilder()
                .setClusterId(from.cluster().hex())
                .setOrigin(from.source().origin().origin().number())
                .setOriginRegion(from.region().name())
                .setOriginPartition(from.source().origin().partition())
                .setOriginPartitions(from.source().partitions())
                .setPeerRegion(hello.to().region().name())
                .setPeerOrigin(hello.to().origin().number())
                .setFeatureLevelMin(from.levels().min())
                .setFeatureLevelMax(from.levels().max())
                .setSession(hello.session())
                .setLayoutVersion(from.source().layoutVersion()))
        .build();
  }

  static Outcome<Hello> fromProto(dev.isochrone.api.internal.v1.Hello hello) {
    try {
      OriginPartition origin =
          new OriginPartition(new Origin(hello.getOrigin()), hello.getOriginPartition());
      LinkSource from =
          new LinkSource(
              new ClusterId(hello.getClusterId()),
              new Region(hello.getOriginRegion()),
              new ChangeBatch.Source(origin, hello.getLayoutVersion(), hello.getOriginPartitions()),
              new FeatureLevels(hello.getFeatureLevelMin(), hello.getFeatureLevelMax()));
      Peer to = new Peer(new Region(hello.getPeerRegion()), new Origin(hello.getPeerOrigin()));
      return Outcome.done(new Hello(from, to, hello.getSession()));
    } catch (IllegalArgumentException e) {
      return invalid("invalid hello: " + e.getMessage());
    }
  }

  /** Encodes a batch, without compression. */
  static Bytes encode(ChangeBatch batch) {
    Bytes bytes = ChangeBatchCodec.encode(batch);
    if (bytes.length() > LinkConfig.BATCH_BYTES_LIMIT) {
      throw new IllegalStateException(
          "the batch for "
              + batch.interval()
              + " has "
              + bytes.length()
              + " bytes, over the limit");
    }
    return bytes;
  }

  /**
   * Compresses the batch and wraps it into a message.
   *
   * @param sentAt the sender's clock; {@link HlcTimestamp#MIN} if the clock issues no timestamps
   *     now
   */
  static FromSender toProto(Bytes plain, HlcTimestamp sentAt) {
    return FromSender.newBuilder()
        .setBatch(BatchCompression.compress(plain).setSentHlc(sentAt.packed()))
        .build();
  }

  static Outcome<HlcTimestamp> sentAt(Batch batch) {
    return batch.getSentHlc() < 0
        ? invalid("batch.sent_hlc: must not be negative")
        : Outcome.done(new HlcTimestamp(batch.getSentHlc()));
  }

  /** Converts an action that sends a message; not {@code Propose} or {@code DropPending}. */
  static FromReceiver toProto(ReceiverAction answer) {
    FromReceiver.Builder message = FromReceiver.newBuilder();
    switch (answer) {
      case ReceiverAction.Welcome welcome ->
          message.setWelcome(
              Welcome.newBuilder()
                  .setSession(welcome.session())
                  .setAppliedSequence(welcome.applied().cursor())
                  .setFrontier(welcome.applied().frontier().packed())
                  .setGreatestSequence(welcome.applied().greatestCursor())
                  .setGreatestFrontier(welcome.applied().greatestFrontier().packed())
                  .setHasRestarted(welcome.applied().hasRestarted())
                  .setCredits(welcome.credits())
                  .setFeatureLevel(welcome.featureLevel()));
      case ReceiverAction.Ack ack ->
          message.setAcked(
              Acked.newBuilder()
                  .setSession(ack.session())
                  .setAppliedSequence(ack.sequence())
                  .setFrontier(ack.frontier().packed())
                  .setResolved(ack.resolved().packed()));
      case ReceiverAction.Resume resume ->
          message.setResume(
              Resume.newBuilder()
                  .setSession(resume.session())
                  .setAppliedSequence(resume.sequence()));
      case ReceiverAction.Refuse refuse ->
          message.setRefused(RefusalWire.toProto(refuse.refusal(), ""));
      default -> throw new AssertionError(answer);
    }
    return message.build();
  }

  /**
   * Converts an answer of the receiver.
   *
   * @param session the stream on which it arrived
   */
  static SenderEvent.OnStream fromProto(FromReceiver message, long session) {
    return switch (message.getMessageCase()) {
      case WELCOME -> welcomed(message.getWelcome(), session);
      case ACKED -> acked(message.getAcked(), session);
      case RESUME -> resumed(message.getResume(), session);
      case REFUSED -> new SenderEvent.Refused(session, RefusalWire.fromProto(message.getRefused()));
      case MESSAGE_NOT_SET ->
          new SenderEvent.Broken(session, "unknown message type, probably of a newer release");
    };
  }

  private static SenderEvent.OnStream welcomed(Welcome welcome, long session) {
    int level = welcome.getFeatureLevel();
    boolean isLevelSupported =
        level >= FeatureLevels.SUPPORTED.min() && level <= FeatureLevels.SUPPORTED.max();
    if (welcome.getAppliedSequence() < 0
        || welcome.getFrontier() < 0
        || welcome.getGreatestSequence() < 0
        || welcome.getGreatestFrontier() < 0
        || welcome.getCredits() < 1
        || !isLevelSupported) {
      return new SenderEvent.Broken(session, "the peer sent an invalid welcome");
    }
    return new SenderEvent.Welcomed(
        welcome.getSession(),
        applied(welcome).withRestart(welcome.getHasRestarted()),
        welcome.getCredits());
  }

  /**
   * What the peer has applied of the sender's outbox. The peer's partitions apply the changes
   * separately, so the welcome has two pairs of a cursor and a frontier: the pair that all
   * partitions have reached, and the greatest pair, of the partition that is furthest ahead. A
   * welcome whose greatest sequence is 0 gives only the first pair, which then stands for both.
   */
  private static Inbox.Applied applied(Welcome welcome) {
    long cursor = welcome.getAppliedSequence();
    HlcTimestamp frontier = new HlcTimestamp(welcome.getFrontier());
    return welcome.getGreatestSequence() == 0
        ? new Inbox.Applied(cursor, frontier)
        : new Inbox.Applied(
            cursor,
            frontier,
            welcome.getGreatestSequence(),
            new HlcTimestamp(welcome.getGreatestFrontier()),
            /* hasRestarted= */ false);
  }

  /**
   * Converts an acknowledgement. Its frontier is the time up to which the sender's changes have
   * arrived. Its resolved time is the time up to which all partitions of the peer have the versions
   * of the sender's whole region, and no failover will revert them. A negative number breaks the
   * stream.
   */
  private static SenderEvent.OnStream acked(Acked acked, long session) {
    return acked.getAppliedSequence() < 0 || acked.getFrontier() < 0 || acked.getResolved() < 0
        ? new SenderEvent.Broken(session, "the peer sent an invalid acknowledgement")
        : new SenderEvent.Acked(
            acked.getSession(),
            acked.getAppliedSequence(),
            new HlcTimestamp(acked.getFrontier()),
            new HlcTimestamp(acked.getResolved()));
  }

  private static SenderEvent.OnStream resumed(Resume resume, long session) {
    return resume.getAppliedSequence() < 0
        ? new SenderEvent.Broken(session, "the peer sent an invalid resume request")
        : new SenderEvent.Resumed(resume.getSession(), resume.getAppliedSequence());
  }

  private static <T> Outcome<T> invalid(String message) {
    return Outcome.refused(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }
}

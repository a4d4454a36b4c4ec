package dev.isochrone.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.internal.v1.Acked;
import dev.isochrone.api.internal.v1.FromReceiver;
import dev.isochrone.api.internal.v1.Welcome;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.ReceiverAction;
import dev.isochrone.replication.SenderEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationWireTest {
  private static final Hello HELLO =
      new Hello(
          new LinkSource(
              new ClusterId("0f".repeat(16)),
              new Region("eu-west"),
              new ChangeBatch.Source(new OriginPartition(new Origin(3), 2), 9, 4),
              new FeatureLevels(1, 2)),
          new Peer(new Region("us-east"), new Origin(5)),
          77);

  @Test
  void hello_roundTrip() {
    assertThat(ReplicationWire.fromProto(ReplicationWire.toProto(HELLO).getHello()))
        .isEqualTo(Outcome.done(HELLO));
  }

  @Test
  void hello_invalidField_isRefused() {
    var hello = ReplicationWire.toProto(HELLO).getHello();

    assertThat(
            List.of(
                hello.toBuilder().setClusterId("x").build(),
                hello.toBuilder().setOrigin(-1).build(),
                hello.toBuilder().setOriginRegion("").build(),
                hello.toBuilder().setOriginPartition(4).build(),
                hello.toBuilder().setPeerOrigin(0).build(),
                hello.toBuilder().setFeatureLevelMax(0).build(),
                hello.toBuilder().setLayoutVersion(-1).build()))
        .allSatisfy(unfit ->
            assertThat(code(ReplicationWire.fromProto(unfit)))
                .contains(RefusalCode.INVALID_REQUEST));
  }

  @Test
  void answers_roundTrip() {
    HlcTimestamp frontier = new HlcTimestamp(88);
    Refusal refusal =
        Refusal.notLeader(
            new Region("us-east"), Optional.of(new Endpoint(new NodeId("b"), "localhost", 7)));

    Inbox.Applied applied =
        new Inbox.Applied(5, frontier, 8, new HlcTimestamp(99), /* hasRestarted= */ false);

    assertThat(heard(new ReceiverAction.Welcome(77, applied, 4, 1)))
        .isEqualTo(new SenderEvent.Welcomed(77, applied, 4));
    assertThat(heard(new ReceiverAction.Ack(77, 6, frontier, new HlcTimestamp(3))))
        .isEqualTo(new SenderEvent.Acked(77, 6, frontier, new HlcTimestamp(3)));
    assertThat(heard(new ReceiverAction.Resume(77, 6))).isEqualTo(new SenderEvent.Resumed(77, 6));
    assertThat(heard(new ReceiverAction.Refuse(refusal)))
        .isEqualTo(new SenderEvent.Refused(77, refusal));
  }

  @Test
  void welcome_ofFirstRelease_namesOnlyTheCursor() {
    Welcome welcome =
        Welcome.newBuilder().setAppliedSequence(5).setCredits(4).setFeatureLevel(1).build();

    assertThat(ReplicationWire.fromProto(FromReceiver.newBuilder().setWelcome(welcome).build(), 77))
        .isEqualTo(new SenderEvent.Welcomed(0, new Inbox.Applied(5, HlcTimestamp.MIN), 4));
  }

  @Test
  void answers_invalid_breakStream() {
    assertThat(
            List.of(
                FromReceiver.getDefaultInstance(),
                FromReceiver.newBuilder().setAcked(Acked.newBuilder().setFrontier(-1)).build(),
                FromReceiver.newBuilder()
                    .setWelcome(Welcome.newBuilder().setCredits(1).setFeatureLevel(9))
                    .build()))
        .allSatisfy(message ->
            assertThat(ReplicationWire.fromProto(message, 77))
                .isInstanceOf(SenderEvent.Broken.class));
  }

  private static SenderEvent heard(ReceiverAction answer) {
    return ReplicationWire.fromProto(ReplicationWire.toProto(answer), 77);
  }

  private static Optional<RefusalCode> code(Outcome<?> outcome) {
    return outcome.fold(done -> Optional.empty(), refusal -> Optional.of(refusal.code()));
  }
}

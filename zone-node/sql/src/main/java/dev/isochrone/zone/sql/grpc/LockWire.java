package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.CollectedClaims;
import dev.isochrone.api.internal.v1.LockClaim;
import dev.isochrone.api.internal.v1.LockVote;
import dev.isochrone.api.internal.v1.PublishedClaims;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.sql.lock.Claim;
import dev.isochrone.zone.sql.lock.LockPeer;
import dev.isochrone.zone.sql.lock.Receipt;
import dev.isochrone.zone.sql.lock.Vote;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the messages of {@code isochrone.internal.v1.SqlLocks}, with which nodes agree on
 * table locks and advisory locks. A gateway sends claims to other nodes. These answer a request for
 * a lock with a {@code Vote}, and published claims with a {@code Receipt}. An invalid message
 * throws {@link IllegalArgumentException}.
 */
final class LockWire {
  private LockWire() {}

  static LockClaim toProto(Claim claim) {
    LockClaim.Builder proto =
        LockClaim.newBuilder()
            .setOwner(encode(claim.owner()))
            .setKind(claim.name().kind().name())
            .setKey(claim.name().key())
            .setDatabase(claim.name().database())
            .setVersionHlc(claim.version().packed());
    claim.held().forEach(mode -> proto.addHeld(mode.name()));
    claim.skipped().forEach(node -> proto.addSkipped(node.name()));
    claim
        .request()
        .ifPresent(request ->
            proto
                .setWanted(request.mode().name())
                .setSinceHlc(request.since().packed())
                .setBid(request.isBid()));
    return proto.build();
  }

  static LockVote toProto(Vote vote) {
    return LockVote.newBuilder()
        .addAllBlocker(Lists.transform(vote.blockers(), LockWire::encode))
        .setHolders(vote.areHolders())
        .setValid(vote.isValid())
        .addAllGuest(Iterables.transform(vote.guests(), NodeId::name))
        .build();
  }

  static CollectedClaims toProto(LockPeer.Collected collected) {
    return CollectedClaims.newBuilder()
        .addAllClaim(Lists.transform(collected.claims(), LockWire::toProto))
        .addAllVisitedTableId(Lists.transform(collected.visited(), LockName::key))
        .build();
  }

  static PublishedClaims toProto(Receipt receipt) {
    return PublishedClaims.newBuilder()
        .setHome(receipt.isHome())
        .addAllGuest(Iterables.transform(receipt.guests(), NodeId::name))
        .build();
  }

  static Receipt fromProto(PublishedClaims proto) {
    return new Receipt(
        proto.getHome(), Set.copyOf(Lists.transform(proto.getGuestList(), NodeId::new)));
  }

  static LockPeer.Collected fromProto(CollectedClaims proto) {
    return new LockPeer.Collected(
        fromProto(proto.getClaimList()),
        Lists.transform(
            proto.getVisitedTableIdList(), id -> new LockName(LockName.Kind.TABLE, id)));
  }

  static Claim fromProto(LockClaim proto) {
    return new Claim(
        decode(proto.getOwner()),
        new LockName(LockName.Kind.valueOf(proto.getKind()), proto.getKey(), proto.getDatabase()),
        new HlcTimestamp(proto.getVersionHlc()),
        Set.copyOf(Lists.transform(proto.getHeldList(), LockMode::valueOf)),
        proto.getWanted().isEmpty()
            ? Optional.empty()
            : Optional.of(
                new Claim.Request(
                    LockMode.valueOf(proto.getWanted()),
                    new HlcTimestamp(proto.getSinceHlc()),
                    proto.getBid())),
        Set.copyOf(Lists.transform(proto.getSkippedList(), NodeId::new)));
  }

  static List<Claim> fromProto(List<LockClaim> protos) {
    return protos.stream().map(LockWire::fromProto).toList();
  }

  static Vote fromProto(LockVote proto) {
    return new Vote(
        proto.getBlockerList().stream().map(LockWire::decode).toList(),
        proto.getHolders(),
        proto.getValid(),
        Set.copyOf(Lists.transform(proto.getGuestList(), NodeId::new)));
  }

  private static ByteString encode(TransactionId id) {
    return ProtoBytes.toProto(id.write(new ByteWriter()).toBytes());
  }

  private static TransactionId decode(ByteString id) {
    try {
      return TransactionId.read(new ByteReader(ProtoBytes.fromProto(id)));
    } catch (FormatException e) {
      throw new IllegalArgumentException("invalid owner of a lock", e);
    }
  }
}

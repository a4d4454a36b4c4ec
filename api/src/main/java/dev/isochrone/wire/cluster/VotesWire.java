package dev.isochrone.wire.cluster;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import java.util.List;
import java.util.Optional;

/** Translates {@link DirectoryVotes}. */
public final class VotesWire {
  private VotesWire() {}

  public static dev.isochrone.api.v1.DirectoryVotes toProto(DirectoryVotes votes) {
    var proto =
        dev.isochrone.api.v1.DirectoryVotes.newBuilder()
            .setRegion(votes.region().map(Region::name).orElse(""))
            .setMajorityLost(votes.isMajorityLost());
    for (DirectoryVotes.Voter voter : votes.voters()) {
      proto
          .addVoterBuilder()
          .setDisk(voter.disk().name())
          .setRegion(voter.region().name())
          .setAnswers(voter.answers());
    }
    return proto.build();
  }

  /** Reads the votes of several directories. */
  public static List<DirectoryVotes> read(
      List<dev.isochrone.api.v1.DirectoryVotes> all, FieldPath path) throws RefusedException {
    return path.construct(() -> all.stream().map(VotesWire::votes).toList());
  }

  private static DirectoryVotes votes(dev.isochrone.api.v1.DirectoryVotes proto) {
    return new DirectoryVotes(
        Optional.of(proto.getRegion()).filter(name -> !name.isEmpty()).map(Region::new),
        proto.getVoterList().stream()
            .map(voter ->
                new DirectoryVotes.Voter(
                    new NodeId(voter.getDisk()), new Region(voter.getRegion()), voter.getAnswers()))
            .toList(),
        proto.getMajorityLost());
  }
}

package dev.isochrone.wire.traffic;

import dev.isochrone.api.v1.FollowCandidate;
import dev.isochrone.api.v1.ListCandidatesAnswer;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.home.HomesWire;
import dev.isochrone.wire.traffic.Candidates.Candidate;
import dev.isochrone.wire.traffic.Candidates.Verdict;
import java.time.Duration;
import java.util.Optional;

/**
 * Converts {@link Candidates} to and from protobuf. A candidate is a set of rows that are mostly
 * written from another region than their home, in a table whose rows follow their users. Its
 * verdict says whether the controllers move the rows there.
 */
public final class CandidatesWire {
  private CandidatesWire() {}

  public static ListCandidatesAnswer toProto(Candidates candidates) {
    ListCandidatesAnswer.Builder answer =
        ListCandidatesAnswer.newBuilder().setPaused(candidates.paused().orElse(""));
    for (Candidate candidate : candidates.candidates()) {
      answer.addCandidate(
          FollowCandidate.newBuilder()
              .setTable(candidate.table().toString())
              .setScope(HomesWire.toProto(candidate.scope()))
              .setHome(candidate.home().name())
              .setTo(candidate.to().name())
              .setWrites(candidate.writes())
              .setPercent(candidate.percent())
              .setLastedMillis(candidate.lasted().toMillis())
              .setVerdictValue(candidate.verdict().number())
              .setReason(candidate.reason()));
    }
    return answer.build();
  }

  public static Outcome<Candidates> fromProto(ListCandidatesAnswer answer) {
    return FieldPath.toOutcome(() ->
        new Candidates(
            FieldPath.of("candidate").list(answer.getCandidateList(), CandidatesWire::read),
            Optional.of(answer.getPaused()).filter(why -> !why.isEmpty())));
  }

  private static Candidate read(FollowCandidate proto, FieldPath path) throws RefusedException {
    ScopeId scope = HomesWire.scope(proto.getScope());
    Verdict verdict =
        path.field("verdict")
            .enumConstant(Verdict.values(), Verdict::number, proto.getVerdictValue());
    return path.construct(() ->
        new Candidate(
            TableName.parse(proto.getTable()),
            scope,
            new Region(proto.getHome()),
            new Region(proto.getTo()),
            proto.getWrites(),
            proto.getPercent(),
            Duration.ofMillis(proto.getLastedMillis()),
            verdict,
            proto.getReason()));
  }
}

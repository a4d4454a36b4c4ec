package dev.isochrone.region.votes;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the controllers that vote in the global directory.
 *
 * <ul>
 *   <li>Each region has one vote. With fewer than three regions, further controllers vote until
 *       there are three.
 *   <li>A vote stays where it is, unless its controller is lost and another one can take it.
 *   <li>A single vote gets no second one without a third: of two, the loss of either stops all.
 * </ul>
 */
public final class VoterPlan {
  /** The fewest votes of which one may fail. */
  private static final int VOTES_MIN = 3;

  /** A controller's claim to a vote. Earlier constants are preferred. */
  public enum Claim {
    /** It has a vote, and is not lost. */
    VOTES,
    /** It has no vote, and answers. */
    IS_READY,
    /** It has a vote, but has been silent for long. */
    IS_LOST
  }

  /** A controller of a region that stays in the cluster. */
  public record Candidate(NodeId controller, Region region, Claim claim) {}

  private VoterPlan() {}

  /** The controllers that shall vote. */
  public static List<NodeId> choose(Collection<Candidate> candidates) {
    List<Candidate> ranked =
        candidates.stream()
            .sorted(Comparator.comparing(Candidate::claim).thenComparing(Candidate::controller))
            .toList();
    Set<Region> regions = new HashSet<>();
    Set<Candidate> chosen = new LinkedHashSet<>();
    for (Candidate candidate : ranked) {
      if (regions.add(candidate.region())) {
        chosen.add(candidate);
      }
    }
    for (Candidate candidate : ranked) {
      if (chosen.size() < VOTES_MIN) {
        chosen.add(candidate);
      }
    }
    boolean staysSingle =
        ranked.size() == 2
            && ranked.get(0).claim() == Claim.VOTES
            && ranked.get(1).claim() == Claim.IS_READY;
    return chosen.stream()
        .limit(staysSingle ? 1 : chosen.size())
        .map(Candidate::controller)
        .toList();
  }
}

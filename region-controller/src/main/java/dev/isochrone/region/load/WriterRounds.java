package dev.isochrone.region.load;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.load.FollowPolicy.Decision;
import dev.isochrone.region.load.FollowPolicy.Move;
import dev.isochrone.wire.traffic.NodeWriters;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Passes the nodes' reports of their writes on to the {@link FollowPolicy}, which counts them over
 * time to decide which rows move to the region that writes them. A <b>round</b> is one question to
 * all nodes. It counts only if every node has answered, and not long ago.
 *
 * <p>Each report continues where the node's last one ended. A round that fails is repeated from the
 * same point, so a lost answer leaves no gap. After a real gap, the policy begins to count again.
 * Nothing moves while a link lags, because the moved rows would wait for it. Not thread-safe.
 */
public final class WriterRounds {
  /** Older answers are dropped: the controller may have been paused. */
  static final Duration AGE_MAX = Duration.ofSeconds(5);

  private final FollowPolicy policy;
  private final Map<NodeId, Long> since = new HashMap<>();

  /**
   * The answers to one question.
   *
   * @param asked all nodes that take writes
   */
  public record Round(
      Collection<NodeId> asked, long askedNanos, Map<NodeId, NodeWriters> answers) {}

  public WriterRounds(FollowPolicy policy) {
    this.policy = policy;
  }

  /** By node, where its next report must begin, as a time of that node's monotonic clock. */
  public Map<NodeId, Long> since() {
    return Map.copyOf(since);
  }

  /** Forgets all reports. */
  public void restart() {
    since.clear();
    policy.restart();
  }

  /**
   * Gives the writes of a round to the policy, and returns its decision. The decision is a pause
   * instead if the round does not count, if there is a gap, or if a link lags.
   *
   * @param nanos the present, by the clock of the round's {@code askedNanos}
   * @param check tells why the directory would refuse a move; empty if it would not
   */
  public Decision decide(
      Directory directory, Round round, long nanos, Function<Move, Optional<Refusal>> check) {
    List<NodeId> silent =
        round.asked().stream().filter(node -> !round.answers().containsKey(node)).toList();
    if (!silent.isEmpty()) {
      return Decision.paused("the nodes " + silent + " don't report their writes");
    } else if (nanos - round.askedNanos() > AGE_MAX.toNanos()) {
      return Decision.paused("the reports of the nodes are too slow");
    }
    // There is a gap if these are not the nodes of the last round that counted, as in the first
    // round, or if a node's report does not cover all the time since its last one.
    boolean hasGap =
        !since.keySet().equals(round.answers().keySet())
            || !round.answers().values().stream().allMatch(NodeWriters::isComplete);
    since.clear();
    round.answers().forEach((node, answer) -> since.put(node, answer.until()));
    if (hasGap) {
      policy.restart();
      return Decision.paused(FollowPolicy.STARTING);
    }
    Decision decision =
        policy.decide(
            directory,
            round.answers().values().stream().flatMap(answer -> answer.writes().stream()).toList(),
            nanos,
            check);
    List<NodeId> lagging =
        round.answers().entrySet().stream()
            .filter(answer -> answer.getValue().isLagging())
            .map(Map.Entry::getKey)
            .toList();
    return lagging.isEmpty()
        ? decision
        : Decision.paused(
            "the nodes "
                + lagging
                + " get the changes of other regions late; see 'isochrone status'");
  }
}

package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.cluster.ReplicaMove;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How much data has arrived at a node that fetches partitions from their other replicas.
 *
 * @param expectedBytes approximate size of these partitions on the other replicas' disks
 * @param receiving how long the node has been receiving
 */
public record Arrival(long receivedBytes, long expectedBytes, Duration receiving) {
  /** Adds up what the replicas of the partitions say. */
  public static Arrival of(
      StatusResponses responses, Region region, NodeId node, Collection<Integer> partitions) {
    long received = 0;
    long expected = 0;
    Duration receiving = Duration.ZERO;
    for (int partition : partitions) {
      expected +=
          responses.replicas(region, partition).stream()
              .mapToLong(replica -> content(replica).storedBytes())
              .max()
              .orElse(0);
      for (ReplicaReport replica : responses.replicas(region, partition)) {
        if (replica.node().node().equals(node)) {
          received += content(replica).receivedBytes();
          receiving = receiving.plus(content(replica).receiving());
        }
      }
    }
    return new Arrival(received, Math.max(expected, received), receiving);
  }

  /**
   * Says why these moves can't go on: their partitions have no leader, and only a leader can move
   * its log. Empty if all have a leader, or if no node responded.
   */
  public static Optional<Refusal> checkLeaders(
      StatusResponses responses, Region region, List<ReplicaMove> moves) {
    List<Integer> leaderless =
        moves.stream()
            .map(ReplicaMove::partitions)
            .filter(log -> log.stream().allMatch(id -> responses.leader(region, id).isEmpty()))
            .flatMap(Collection::stream)
            .toList();
    return leaderless.isEmpty() || responses.responding().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NO_LEADER,
                "partitions %s of %s can't move, because they have no leader. 'isochrone status' names the next step; the move continues once they have one"
                    .formatted(leaderless, region)));
  }

  private static ReplicaStatus.Content content(ReplicaReport report) {
    return report.replica().storage().content();
  }

  /** The time until everything has arrived, if the rest takes as long for its size. */
  public Duration left() {
    return receivedBytes == 0
        ? Duration.ZERO
        : Duration.ofMillis(
            (long)
                ((double) receiving.toMillis() * (expectedBytes - receivedBytes) / receivedBytes));
  }

  /** For people: {@code 34.0 of about 120.0 MiB, 12 s left}. */
  public String text() {
    String bytes =
        String.format(
            Locale.ROOT,
            "%.1f of about %.1f MiB",
            receivedBytes / (double) (1 << 20),
            expectedBytes / (double) (1 << 20));
    return receivedBytes == 0 ? bytes : bytes + ", " + left().toSeconds() + " s left";
  }
}

package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Freeze;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Names the changes of a replicated batch that may be late writes: those that a failed region wrote
 * to rows which this region has inherited. Apply knows no homes, so the leader finds them in its
 * directory, and logs them with the batch. {@link LateRows} then handles them.
 *
 * @param homeVersion the home version of the leader's directory; 0 if the leader did not look
 * @param candidates ascending by sequence
 */
public record LateChanges(int homeVersion, List<Candidate> candidates) {
  /** For batches of a cluster without a failover. */
  public static final LateChanges NONE = new LateChanges(0, List.of());

  private static final Refusal OTHER_VERSION =
      Refusal.later(
          RefusalCode.NOT_READY,
          "a region was failed over, and the leader's directory and log don't agree on that yet",
          Duration.ofMillis(50));

  /**
   * A change that is late, unless the partition has received its version before.
   *
   * @param sequence the change's sequence in the batch
   * @param lostAt the home version at which the change's writer lost the row
   * @param epoch the row's home epoch if this region is its home; {@link #PASSED_ON} otherwise
   * @param awaited the row's other former homes, each with the home version whose freeze must have
   *     arrived before this region serves the row
   */
  public record Candidate(
      long sequence, int lostAt, int epoch, SortedMap<Origin, Integer> awaited) {
    /** This region has had the row after the writer, and has lost it in turn. */
    public static final int PASSED_ON = 0;

    public Candidate {
      awaited = Collections.unmodifiableSortedMap(new TreeMap<>(awaited));
    }
  }

  public LateChanges {
    candidates = List.copyOf(candidates);
  }

  /**
   * Refuses the batch if the leader's directory and the log's last freeze don't agree on a
   * failover.
   *
   * <p>A batch without candidates is refused only if the directory is older than the freeze, and
   * the freeze marks a region as failed over. That directory may not know of the failover, so the
   * leader can have missed late changes.
   *
   * <p>A batch with candidates needs a freeze of exactly its home version. If the freeze is newer,
   * the candidates come from an outdated directory. If it is older, the batch must wait for its
   * freeze. Until then the first rule does not stop another leader with an older directory, which
   * could apply later changes of the same rows as ordinary ones.
   */
  Optional<Refusal> check(Freeze frozen) {
    boolean isValid =
        candidates.isEmpty()
            ? homeVersion >= frozen.homeVersion() || !frozen.hasFailovers()
            : homeVersion == frozen.homeVersion();
    return isValid ? Optional.empty() : Optional.of(OTHER_VERSION);
  }

  ByteWriter write(ByteWriter out) {
    out.u32(homeVersion).varint(candidates.size());
    for (Candidate candidate : candidates) {
      out.u64(candidate.sequence()).u32(candidate.lostAt()).u32(candidate.epoch());
      out.varint(candidate.awaited().size());
      candidate.awaited().forEach((origin, version) -> out.origin(origin).u32(version));
    }
    return out;
  }

  static LateChanges read(ByteReader in) throws FormatException {
    int homeVersion = in.nonNegativeInt("home version");
    int count = in.count(17);
    List<Candidate> candidates = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long sequence = in.nonNegativeLong("sequence");
      int lostAt = in.nonNegativeInt("home version");
      int epoch = in.nonNegativeInt("home epoch");
      SortedMap<Origin, Integer> awaited = new TreeMap<>();
      for (int left = in.count(8); left > 0; left--) {
        awaited.put(in.origin(), in.nonNegativeInt("home version"));
      }
      candidates.add(new Candidate(sequence, lostAt, epoch, awaited));
    }
    return new LateChanges(homeVersion, candidates);
  }
}

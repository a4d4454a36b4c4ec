package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Optional;

/**
 * The outcome that the global directory gives a transaction in doubt. The first proposal for a
 * transaction becomes its ruling. The directory drops rulings later.
 *
 * @param time the commit time; MIN for an abort
 */
public record Ruling(HlcTimestamp time) {
  public static final Ruling ABORT = new Ruling(HlcTimestamp.MIN);

  public boolean isCommit() {
    return !equals(ABORT);
  }

  /**
   * Asks the directory to record a ruling, unless the transaction has one. The directory might have
   * had another ruling for the transaction, and have dropped it or lost it in a restore. The two
   * numbers keep it from deciding a second time then.
   *
   * @param drops the number of dropped rulings in an earlier answer. If a ruling was dropped since,
   *     nothing is recorded
   * @param homeVersion if the directory was restored since this version, nothing is recorded
   */
  public record Proposal(TransactionId id, Ruling ruling, long drops, int homeVersion) {}

  /**
   * What the directory knows of one transaction.
   *
   * @param drops the number of rulings that the directory has ever dropped
   */
  public record Answer(Optional<Ruling> ruling, long drops) {}
}

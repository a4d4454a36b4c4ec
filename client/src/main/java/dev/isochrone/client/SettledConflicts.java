package dev.isochrone.client;

import dev.isochrone.model.bytes.Bytes;
import java.util.List;

/**
 * The result of {@link Table#settleAll}. To <b>settle</b> a conflict record is to replay its lost
 * version, that is, to write it again, or to drop it.
 *
 * @param settled the number of versions that were replayed or dropped
 * @param skipped the ids of conflicts whose row has changed, or that were settled otherwise
 *     meanwhile
 * @param ofTransactions the number of records that were not replayed because their table is
 *     transactional, where single rows would tear transactions
 */
public record SettledConflicts(int settled, List<Bytes> skipped, int ofTransactions) {
  public SettledConflicts {
    skipped = List.copyOf(skipped);
  }

  /** The result for a table that is not transactional. */
  public SettledConflicts(int settled, List<Bytes> skipped) {
    this(settled, skipped, 0);
  }
}

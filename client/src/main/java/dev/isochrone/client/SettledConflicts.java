package dev.isochrone.client;

import dev.isochrone.model.bytes.Bytes;
import java.util.List;

/**
 * The result of {@link Table#settleAll}.
 *
 * @param settled the number of versions that were replayed or dropped
 * @param skipped the ids of conflicts whose row has changed, or that were settled otherwise
 *     meanwhile
 */
public record SettledConflicts(int settled, List<Bytes> skipped) {
  public SettledConflicts {
    skipped = List.copyOf(skipped);
  }
}

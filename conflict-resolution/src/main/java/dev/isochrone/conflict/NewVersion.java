package dev.isochrone.conflict;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import java.util.Optional;

/**
 * A version of a multi-master row that a local write is about to create. Its final causal context,
 * which names the versions that it replaces, is not decided yet.
 *
 * @param document the encoded document; empty if the write deletes the row
 * @param context the causal context that the writer sent, which covers the versions that it had
 *     read; empty for a blind write
 */
public record NewVersion(
    Stamp stamp,
    Optional<Bytes> document,
    RowVersion.WrittenBy writtenBy,
    Optional<CausalContext> context,
    RowVersion.CauseOf cause) {
  /** The same write with another document and context. */
  public NewVersion with(Optional<Bytes> other, CausalContext seen) {
    return new NewVersion(stamp, other, writtenBy, Optional.of(seen), cause);
  }

  /**
   * The row version with this causal context. Its home epoch is 0, as in all multi-master tables.
   */
  RowVersion toRowVersion(CausalContext context) {
    return new RowVersion(
        new Version(0, stamp),
        document.isEmpty(),
        writtenBy,
        cause,
        context,
        document.orElse(Bytes.EMPTY));
  }
}

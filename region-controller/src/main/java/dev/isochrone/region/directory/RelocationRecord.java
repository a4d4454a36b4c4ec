package dev.isochrone.region.directory;

import dev.isochrone.model.home.Relocation;
import dev.isochrone.wire.relocation.RelocationOrder;

/**
 * What the controllers keep about the relocation that is under way, or about the last one. A
 * relocation first copies the rows to their future holders, while the old placement stays in force.
 * It then <b>switches</b> to the new placement, and the former holders remove their rows.
 *
 * @param id the home version at which it began
 * @param order the change that was asked for
 * @param isGivenUp whether it will never switch to the new placement. The regions that were to
 *     become holders then remove the rows that they have got
 * @param shared the part that nodes get in their directory, with the present stage
 */
public record RelocationRecord(
    int id, RelocationOrder order, boolean isGivenUp, Relocation shared) {
  public boolean isOpen() {
    return shared.stage() != Relocation.Stage.ENDED;
  }

  /** Whether the old placement is in force, and the relocation may still switch. */
  public boolean isCopying() {
    return shared.stage() == Relocation.Stage.COPY && !isGivenUp;
  }

  /**
   * The record after a cancellation, a failover, or a region's departure from the cluster. Such an
   * event gives the relocation up if it still copies rows. After the switch there is no way back,
   * so the relocation goes on.
   */
  public RelocationRecord interrupted() {
    return new RelocationRecord(id, order, isGivenUp || isCopying(), shared);
  }
}

package dev.isochrone.region.directory;

import dev.isochrone.model.home.Relocation;
import dev.isochrone.wire.relocation.RelocationOrder;

/**
 * The relocation that is under way, or the last one.
 *
 * @param id the home version at which it began
 * @param isGivenUp whether it will never switch to the new placement. The regions that were to
 * become holders forget the rows that they have got
 * @param shared the part that nodes get in their directory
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
   * The record after a cancellation, failover or departure. That gives the relocation up if it
   * still copies rows. After the switch there is no way back, so it goes on.
   */
  public RelocationRecord interrupted() {
    return new RelocationRecord(id, order, isGivenUp || isCopying(), shared);
  }
}

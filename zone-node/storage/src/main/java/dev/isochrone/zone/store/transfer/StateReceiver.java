package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;

/** Takes a state piece by piece, as {@link StatePieces} cuts it. */
public interface StateReceiver {
  /** Called first. */
  void onBegin(LogPosition position) throws IOException;

  /**
   * Takes the next piece.
   *
   * @param id empty if the sender is of a release that gives none
   * @param content empty if the receiver has said that it holds this piece
   */
  void onPiece(Bytes id, Bytes content) throws IOException;
}

package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;

/**
 * Receives the state of a partition, that is, the whole content of its store at one log position,
 * from another replica. The state arrives in the pieces into which {@link StatePieces} cuts it.
 * Each piece has an id, by which the receiver can name the pieces that it still holds from an
 * interrupted fetch.
 */
public interface StateReceiver {
  /** Called before the first piece, with the log position of the state. */
  void onBegin(LogPosition position) throws IOException;

  /**
   * Takes the next piece.
   *
   * @param id empty if the sender is of a release that gives none
   * @param content empty if the receiver has said that it holds this piece
   */
  void onPiece(Bytes id, Bytes content) throws IOException;
}

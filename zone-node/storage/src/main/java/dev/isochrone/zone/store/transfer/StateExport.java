package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.SessionCodec;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The content of a partition's store at one log position, for another replica to install. Holds a
 * snapshot of the store's engine until it is closed.
 *
 * <p>The content is one stream of bytes, which is cut into <b>pieces</b>. A piece's id derives from
 * its content. So a receiver that still holds pieces from a failed attempt names their ids, and
 * gets those pieces without content.
 */
public final class StateExport implements StateSource {
  private final KvSnapshot snapshot;
  private final LogPosition position;
  private final StatePieces pieces;

  /** The pieces that {@link #send} has read so far. */
  private final List<Known> known = new ArrayList<>();

  private boolean opened;

  private record Known(Bytes id, StatePieces.Reader content) {}

  private StateExport(KvSnapshot snapshot, LogPosition position) {
    this.snapshot = snapshot;
    this.position = position;
    this.pieces = new StatePieces(snapshot);
  }

  /**
   * Exports the engine's current content.
   *
   * @throws dev.isochrone.zone.store.kv.StoreException one of the stored sessions, by which the
   *     partition recognizes repeated writes, is missing. The stream contains no digest by which
   *     its receiver could notice that
   */
  public static StateExport of(KvEngine engine) {
    KvSnapshot snapshot = engine.snapshot();
    try {
      LogPosition position = PartitionMetadataCodec.read(snapshot).applied();
      SessionCodec.verify(snapshot, position);
      return new StateExport(snapshot, position);
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  @Override
  public LogPosition position() {
    return position;
  }

  /** Opens the stream; allowed once. Reading damaged content throws an {@code IOException}. */
  @Override
  public InputStream open() {
    if (opened) {
      throw new IllegalStateException("the state was already opened");
    }
    opened = true;
    return new StateStream(pieces);
  }

  /**
   * Sends the state, instead of {@link #open}. A later call reads only the pieces that are not
   * held, so it continues where this one failed.
   *
   * @param held the pieces whose content the receiver does not need
   * @param onProgress called for each piece that is read for the first time
   */
  void send(Set<Bytes> held, StateReceiver receiver, Runnable onProgress) throws IOException {
    receiver.onBegin(position);
    for (Known piece : known) {
      receiver.onPiece(
          piece.id(), held.contains(piece.id()) ? Bytes.EMPTY : piece.content().read());
    }
    for (var piece = pieces.next(); piece.isPresent(); piece = pieces.next()) {
      Bytes id = StatePieces.idOf(piece.get().content());
      known.add(new Known(id, piece.get().again()));
      onProgress.run();
      receiver.onPiece(id, held.contains(id) ? Bytes.EMPTY : piece.get().content());
    }
  }

  @Override
  public void close() {
    snapshot.close();
  }
}

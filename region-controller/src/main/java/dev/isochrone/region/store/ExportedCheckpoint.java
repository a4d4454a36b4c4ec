package dev.isochrone.region.store;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.model.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/**
 * An encoded checkpoint, which has the whole state of a directory, on its way to another controller
 * of that directory's Raft group.
 *
 * @param position the log position of the checkpoint
 * @param members the members of its group, as the log stores them; may be empty
 */
public record ExportedCheckpoint(LogPosition position, Bytes content, Bytes members)
    implements StateSource {
  public ExportedCheckpoint withMembers(Bytes stored) {
    return new ExportedCheckpoint(position, content, stored);
  }

  @Override
  public InputStream open() {
    return new ByteArrayInputStream(content.toArray());
  }

  @Override
  public void close() {}
}

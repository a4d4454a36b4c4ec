package dev.isochrone.zone.disk;

import dev.isochrone.hlc.ClockBound;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores the bound of the node's clock in a file. The clock issues no reading above this time, so a
 * restarted node can continue from there. Not thread-safe.
 */
public final class ClockBoundFile implements ClockBound.Store {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("clock bound", 1);

  private static final String NAME = "bound";

  private final Path directory;

  /** Stores the file in this directory, which must exist. */
  public ClockBoundFile(Path directory) {
    this.directory = directory;
  }

  @Override
  public HlcTimestamp load() throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return HlcTimestamp.MIN;
    }
    try {
      ByteReader in = FORMAT.decode(Bytes.wrap(Files.readAllBytes(file)));
      HlcTimestamp bound = in.hlc();
      in.checkEnd(FORMAT.name());
      return bound;
    } catch (FormatException e) {
      throw new IOException(
          file
              + " is damaged ("
              + e.getMessage()
              + "); without it, this node could issue the same timestamp twice."
              + " Remove the file only after the node has been down for longer than its clock may have been ahead.",
          e);
    }
  }

  @Override
  public void save(HlcTimestamp bound) throws IOException {
    DurableFile.replace(directory.resolve(NAME), FORMAT.encode(out -> out.hlc(bound)).shared());
  }
}

package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The CHECKPOINT file of a checkpoint.
 *
 * @param position the checkpoint contains the effects of all entries up to this position and of
 *     none after it
 * @param files lengths in bytes of the engine's files, by name
 */
record CheckpointManifest(LogPosition position, SortedMap<String, Long> files) {
  static final String NAME = "CHECKPOINT";

  private static final ChecksummedFormat FORMAT = new ChecksummedFormat(NAME, 1);
  private static final int FILE_BYTES_MIN = 9;

  CheckpointManifest {
    if (files.isEmpty()) {
      throw new IllegalArgumentException("the checkpoint has no files");
    }
    files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
  }

  byte[] encode() {
    return FORMAT.encode(this::write).shared();
  }

  private void write(ByteWriter out) {
    out.u64(position.term()).u64(position.index()).varint(files.size());
    files.forEach((name, length) -> out.string(name).u64(length));
  }

  static CheckpointManifest decode(byte[] content) throws FormatException {
    ByteReader in = FORMAT.decode(Bytes.wrap(content));
    LogPosition position = new LogPosition(in.nonNegativeLong("term"), in.nonNegativeLong("index"));
    SortedMap<String, Long> files = new TreeMap<>();
    int n = in.count(FILE_BYTES_MIN);
    for (int i = 0; i < n; i++) {
      String name = in.string();
      if (name.isEmpty() || (!files.isEmpty() && files.lastKey().compareTo(name) >= 0)) {
        throw FormatException.malformed("files out of order");
      }
      files.put(name, in.nonNegativeLong("length"));
    }
    in.checkEnd(NAME);
    if (files.isEmpty()) {
      throw FormatException.malformed("the checkpoint has no files");
    }
    return new CheckpointManifest(position, files);
  }
}

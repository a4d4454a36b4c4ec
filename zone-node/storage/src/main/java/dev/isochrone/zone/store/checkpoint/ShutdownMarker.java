package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import java.util.Arrays;

/**
 * A file that tells the next start whether a store's files are complete. They are if the store was
 * closed cleanly. They also are after a crash of the process alone, because the running kernel
 * still has the writes that were not synced; an unchanged boot id shows that case. Without a valid
 * marker, the next start does not trust the engine's files.
 *
 * @param bootId identifies the run of the kernel under which the marker was written
 */
record ShutdownMarker(State state, String bootId) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("mark", 1);

  /** The state of the engine when the marker was written. */
  enum State {
    /** In use. The files are valid as long as the kernel runs. */
    OPEN(1),
    /** Closed, and all files were synced afterwards. */
    CLOSED(2);

    private final int number;

    State(int number) {
      this.number = number;
    }
  }

  ShutdownMarker {
    if (bootId.isEmpty()) {
      throw new IllegalArgumentException("the shutdown marker has no boot id");
    }
  }

  /** Whether the files contain everything that was written to them. */
  boolean canTrustFiles(String bootIdNow) {
    return state == State.CLOSED || (bootId.equals(bootIdNow) && !bootId.equals(BootId.UNKNOWN));
  }

  byte[] encode() {
    return FORMAT.encode(out -> out.u8(state.number).string(bootId)).shared();
  }

  static ShutdownMarker decode(byte[] content) throws FormatException {
    // Before the checksum, which a newer release may compute in another way.
    new ByteReader(Bytes.wrap(content)).checkFormat(FORMAT.number(), FORMAT.name());
    ByteReader in = FORMAT.decode(Bytes.wrap(content));
    int number = in.u8();
    String bootId = in.string();
    in.checkEnd("mark");
    State state =
        Arrays.stream(State.values())
            .filter(candidate -> candidate.number == number)
            .findAny()
            .orElseThrow(() -> new FormatException(Problem.NEWER_FORMAT, "mark state " + number));
    if (bootId.isEmpty()) {
      throw FormatException.malformed("the shutdown marker has no boot id");
    }
    return new ShutdownMarker(state, bootId);
  }
}

package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/**
 * Parses the bytes of a log segment into its <i>sound</i> entries, which are complete and have the
 * right checksum, and classifies what follows them. Pure.
 *
 * <p>After a header, Ratis writes each entry as length, message and CRC-32C into a file that it has
 * filled with zeros. So a sector that was never written is zeros, whereas damage can be anything.
 */
final class SegmentContent {
  /** A disk writes at least this much at once. */
  static final int SECTOR_BYTES = 512;

  private static final int HEADER_BYTES = SegmentedRaftLogFormat.getHeaderLength();
  private static final int SUM_BYTES = 4;

  /**
   * The longest head of an entry: its length, and its term, index and body length with their tags.
   */
  private static final int HEAD_BYTES_MAX = 33;

  /** What follows the sound entries. */
  enum Rest {
    /** Nothing but zeros. */
    NONE,
    /** The beginning of one entry: the process or the machine stopped during its write. */
    INCOMPLETE,
    /**
     * An entry that lacks a sector, and later bytes. A power loss during a sync leaves this, but so
     * does a disk that loses a sector of acknowledged entries.
     */
    TORN,
    /** Anything else. No interrupted write leaves it. */
    DAMAGED
  }

  /**
   * An entry as its first bytes describe it. Its message begins at the offset {@code begin}, and
   * ends at {@code sum}, where its checksum begins.
   */
  private record Frame(LogPosition position, int begin, long sum) {
    long end() {
      return sum + SUM_BYTES;
    }
  }

  private final byte[] bytes;
  private final long from;
  private final List<Frame> frames = new ArrayList<>();
  private final Rest rest;

  /**
   * Checks all entries.
   *
   * @param from the index of the first entry
   * @param to the index of the last one; empty if the segment was still open for writing
   */
  SegmentContent(byte[] bytes, long from, OptionalLong to) {
    this.bytes = bytes;
    this.from = from;
    int header = SegmentedRaftLogFormat.matchHeader(bytes, 0, Math.min(HEADER_BYTES, bytes.length));
    int at = header;
    while (header == HEADER_BYTES) {
      Optional<Frame> frame = frame(at, bytes.length).filter(this::isSound);
      if (frame.isEmpty()) {
        break;
      }
      frames.add(frame.get());
      at = (int) frame.get().end();
    }
    // If only zeros follow, a closed segment must have all entries that its file name promises.
    if (zerosBefore(bytes.length) <= at) {
      rest = to.isEmpty() || to.getAsLong() + 1 == next() ? Rest.NONE : Rest.DAMAGED;
    } else {
      // Only an open segment with a whole header can have an interrupted write, because Ratis syncs
      // the header before the first entry, and syncs a segment before it closes it.
      rest = header == HEADER_BYTES && to.isEmpty() ? classify(at) : Rest.DAMAGED;
    }
  }

  /**
   * Classifies the unsound entry that begins at this offset. It is incomplete if the file's last
   * bytes other than zero end inside it, so that at least its whole checksum is missing. Fewer
   * zeros at its end prove nothing, because a checksum can end with zeros. It is torn if a sector
   * of zeros begins inside it, or if the rest of its first sector is zeros.
   */
  private Rest classify(int start) {
    if (isInterrupted(start, zerosBefore(bytes.length), SUM_BYTES)) {
      return Rest.INCOMPLETE;
    }
    return isInterrupted(start, firstHole(start), 1) ? Rest.TORN : Rest.DAMAGED;
  }

  /**
   * Whether the entry at {@code start} looks like a write that stopped at {@code limit}. Either its
   * head is valid, and says that at least {@code missingBytes} of the entry lie beyond the limit.
   * Or so few bytes precede the limit that the head itself may be incomplete.
   */
  private boolean isInterrupted(int start, int limit, int missingBytes) {
    return frame(start, limit)
        .map(frame -> frame.end() - limit >= missingBytes)
        .orElse(limit - start < HEAD_BYTES_MAX);
  }

  /** The first place from which the rest of a sector is zeros; the end if there is none. */
  private int firstHole(int start) {
    int at = start;
    while (at < bytes.length) {
      int end = Math.min(bytes.length, (at / SECTOR_BYTES + 1) * SECTOR_BYTES);
      if (zerosBefore(end) <= at) {
        break;
      }
      at = end;
    }
    return at;
  }

  /** The offset at which the run of zeros begins that ends at this offset. */
  private int zerosBefore(int end) {
    int at = end;
    while (at > 0 && bytes[at - 1] == 0) {
      at--;
    }
    return at;
  }

  /**
   * Reads the head of the next entry. Its length must agree with its fields, because a damaged
   * length would make all later entries look like the rest of an incomplete one.
   *
   * <p>The message has the term and the index as varints, which protobuf leaves out if they are 0.
   * Then comes the body, with a length of its own, and the message must end where the body does.
   * The result is empty if that is not so, if the index is not the next one, or if the head does
   * not end before {@code limit}.
   */
  private Optional<Frame> frame(int start, int limit) {
    CodedInputStream in = CodedInputStream.newInstance(bytes, start, limit - start);
    try {
      int length = in.readRawVarint32();
      int begin = start + in.getTotalBytesRead();
      long term = 0;
      long index = 0;
      for (int tag = in.readTag();
          WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT;
          tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == LogEntryProto.TERM_FIELD_NUMBER) {
          term = in.readRawVarint64();
        } else {
          index = in.readRawVarint64();
        }
      }
      int body = in.readRawVarint32();
      long sum = (long) start + in.getTotalBytesRead() + body;
      return body >= 0 && sum == (long) begin + length && term >= 0 && index == next()
          ? Optional.of(new Frame(new LogPosition(term, index), begin, sum))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private boolean isSound(Frame frame) {
    if (frame.end() > bytes.length) {
      return false;
    }
    int start = bytesBefore(next());
    CRC32C crc = new CRC32C();
    crc.update(bytes, start, (int) frame.sum() - start);
    return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt((int) frame.sum());
  }

  Rest rest() {
    return rest;
  }

  /** The index after the last sound entry. */
  long next() {
    return from + frames.size();
  }

  /** The position of the last sound entry. */
  Optional<LogPosition> last() {
    return frames.isEmpty()
        ? Optional.empty()
        : Optional.of(frames.get(frames.size() - 1).position());
  }

  /** The sound entries. */
  List<LogEntryProto> entries() throws IOException {
    List<LogEntryProto> entries = new ArrayList<>();
    for (Frame frame : frames) {
      int length = (int) frame.sum() - frame.begin();
      entries.add(LogEntryProto.parseFrom(ByteBuffer.wrap(bytes, frame.begin(), length)));
    }
    return entries;
  }

  /** The length of a segment with the sound entries before this index. */
  int bytesBefore(long index) {
    int count = (int) (Math.min(index, next()) - from);
    return count <= 0 ? HEADER_BYTES : (int) frames.get(count - 1).end();
  }

  /** A segment with the sound entries before this index. */
  ByteBuffer before(long index) {
    return ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, bytesBefore(index)));
  }
}

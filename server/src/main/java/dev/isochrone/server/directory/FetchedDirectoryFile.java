package dev.isochrone.server.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores a fetched directory in a file, and appends its changes. Not thread-safe.
 *
 * <p>The file begins with a checksummed record that has a whole directory. Each change is another
 * such record, followed by its length. With that length, a reader can find the last change from the
 * end of the file, and so tell a torn end from damage: it refuses a file in which an intact change
 * follows a damaged one.
 *
 * <p>A change has the directory's small parts in full, and a delta of its tables. It has the
 * <b>annex</b> only if that has changed. The annex is the large part that seldom changes: moved
 * homes, the access policy and subjects.
 */
final class FetchedDirectoryFile {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("cluster directory", 1);

  // The file is written anew once the changes take this many times the size of the directory, and
  // at least this many bytes.
  private static final int GROWTH_MAX = 4;
  private static final long ROOM_BYTES_MIN = 1 << 20;

  private final Path file;

  /** What the file has. Empty after a start or a failure, when it may end in a torn change. */
  private Optional<FetchedDirectory> saved = Optional.empty();

  /** How many more bytes of changes may be appended before the file is written anew. */
  private long roomBytes;

  FetchedDirectoryFile(Path file) {
    this.file = file;
  }

  /**
   * Loads the last saved directory; empty if there is no file.
   *
   * @throws IOException if the file is damaged or can't be read
   */
  Optional<FetchedDirectory> load() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      FetchAnswer last = FetchAnswer.getDefaultInstance();
      FetchAnswer annex = last;
      TableSet tables = TableSet.NONE;
      for (Bytes message : split(Bytes.wrap(Files.readAllBytes(file)))) {
        last = FetchAnswer.parseFrom(message.shared());
        // Only a change has a delta of tables. The other branch reads a whole directory.
        if (last.hasTables()) {
          tables = TableSetWire.apply(tables, last.getTables());
          annex = last.hasAnnex() ? last.getAnnex() : annex;
        } else {
          tables = FetchedDirectoryWire.readTables(last);
          annex = last;
        }
      }
      return Optional.of(FetchedDirectoryWire.read(last, tables, DirectoryAnnex.read(annex)));
    } catch (FormatException | InvalidProtocolBufferException | RefusedException e) {
      throw new IOException(
          file
              + " is damaged ("
              + e.getMessage()
              + "); delete it and start the node while a controller is running, to fetch the"
              + " directory again",
          e);
    }
  }

  /**
   * The messages of the file. A crash can tear only the last change, which the node never used, so
   * an unreadable change is normally dropped, with all bytes after it.
   *
   * <p>But if the file ends with an intact change, the unreadable one lies before that change, and
   * is damaged rather than torn. This method then throws. It finds the last change by the length in
   * the file's last four bytes, which is arbitrary after a tear.
   */
  private static List<Bytes> split(Bytes content) throws FormatException {
    ByteReader in = new ByteReader(content);
    List<Bytes> messages = new ArrayList<>(List.of(readRecord(content, in)));
    try {
      while (in.remaining() > 0) {
        messages.add(readRecord(content, in));
        in.skip(Integer.BYTES);
      }
    } catch (FormatException e) {
      int end = content.length() - Integer.BYTES;
      int length = new ByteReader(content.slice(end, content.length())).u32();
      if (length > Integer.BYTES
          && length < end
          && ChecksummedFormat.isIntact(content.slice(end - length, end))) {
        throw e;
      }
    }
    return messages;
  }

  /** Reads the message of the next record: format byte, length, message, checksum. */
  private static Bytes readRecord(Bytes content, ByteReader in) throws FormatException {
    int from = content.length() - in.remaining();
    in.skip(1);
    in.skip(in.count(1) + Integer.BYTES);
    return FORMAT.decode(content.slice(from, content.length() - in.remaining())).bytes();
  }

  /** Replaces the file durably. */
  void save(FetchedDirectory directory) throws IOException {
    // `saved` stays empty if the write fails, so that the next append writes the whole file.
    saved = Optional.empty();
    Bytes whole = encode(FetchedDirectoryWire.toProto(directory));
    DurableFile.replace(file, whole.shared());
    roomBytes = Math.max(ROOM_BYTES_MIN, (long) GROWTH_MAX * whole.length());
    saved = Optional.of(directory);
  }

  /** Like {@link #save}, but usually omits the annex and the tables that have not changed. */
  void append(FetchedDirectory directory) throws IOException {
    if (saved.isEmpty() || roomBytes <= 0 || !hasSameSecrets(saved.get(), directory)) {
      save(directory);
      return;
    }
    TableSet earlier = saved.get().tableSet();
    FetchAnswer.Builder answer =
        FetchedDirectoryWire.coreToProto(directory).toBuilder()
            .setTables(
                TableSetWire.since(
                    earlier.version(), earlier.byName().values(), directory.tableSet()));
    if (!directory.annex().equals(saved.get().annex())) {
      answer.setAnnex(directory.annex().toProto());
    }
    saved = Optional.empty();
    Bytes change = encode(answer.build());
    DurableFile.append(file, new ByteWriter().raw(change).u32(change.length()).toArray());
    roomBytes -= change.length();
    saved = Optional.of(directory);
  }

  /**
   * Whether keys, subjects and the access policy are the same. If not, the file is written anew,
   * because a key that the directory has given up must leave the disk.
   */
  private static boolean hasSameSecrets(FetchedDirectory one, FetchedDirectory other) {
    return one.subjects().equals(other.subjects())
        && one.keys().equals(other.keys())
        && one.access().version() == other.access().version();
  }

  private static Bytes encode(FetchAnswer message) {
    return FORMAT.encode(out -> out.bytes(Bytes.wrap(message.toByteArray())));
  }
}

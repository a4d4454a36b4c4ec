package dev.isochrone.zone.offline;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.consensus.shared.SharedEntryCodec;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.store.record.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

/**
 * One partition's entry in a Raft log that is read offline, with its position. Several partitions
 * can share a log. A <b>shared</b> entry of that log then has a section for each partition that
 * takes part, and each section is one {@code LoggedEntry}. Any other entry of the log is a single
 * one.
 *
 * @param length the size of its encoded form, in plaintext
 * @param digest a hash of that form
 */
public record LoggedEntry(LogPosition position, LogEntry entry, int length, Digest digest) {
  /** The entries of all partitions in an entry of the log. */
  static Stream<LoggedEntry> all(OfflineLog.Entry logged, Keyring keys) {
    return SharedEntryCodec.isShared(logged.bytes())
        ? SharedEntryCodec.decode(logged.bytes()).stream()
            .filter(SharedEntryCodec.Section::isEntry)
            .map(section -> of(logged.position(), section.bytes(), keys))
        : Stream.of(of(logged.position(), logged.bytes(), keys));
  }

  /**
   * The entry of one partition, if an entry of the log has one. An entry that is not shared names
   * no partition, and is always returned.
   */
  static Stream<LoggedEntry> of(OfflineLog.Entry logged, int partition, Keyring keys) {
    return SharedEntryCodec.isShared(logged.bytes())
        ? SharedEntryCodec.decode(logged.bytes()).stream()
            .filter(section -> section.number() == partition)
            .map(section -> of(logged.position(), section.bytes(), keys))
        : all(logged, keys);
  }

  private static LoggedEntry of(LogPosition position, ByteBuffer encoded, Keyring keys) {
    try {
      byte[] bytes = LogEntryCodec.decrypt(encoded.duplicate(), keys);
      LogEntry entry = LogEntryCodec.decode(ByteBuffer.wrap(bytes));
      Digest digest = Digest.of(Bytes.EMPTY, Bytes.wrap(bytes));
      return new LoggedEntry(position, entry, bytes.length, digest);
    } catch (FormatException e) {
      throw new UncheckedIOException(
          new IOException(
              "entry " + position + " is not a valid partition log entry: " + e.getMessage(), e));
    }
  }

  public long term() {
    return position.term();
  }

  public long index() {
    return position.index();
  }
}

package dev.isochrone.consensus.ratis;

import static dev.isochrone.consensus.ratis.LogFiles.sync;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Re-encodes the entries in the logs of a stopped node, for example to encrypt them. The new bytes
 * must have the same meaning as the old ones. Terms and indexes stay, so other members notice
 * nothing. Each segment is replaced atomically.
 */
public final class LogRewrite {
  private static final int BUFFER_BYTES = 64 << 10;

  private LogRewrite() {}

  /**
   * Rewrites the logs of all groups. Fails if one of them is running.
   *
   * @param directory as in {@link RatisConfig}
   * @param entries returns the new bytes of a proposed entry
   */
  public static void run(Path directory, Function<ByteBuffer, byte[]> entries) throws IOException {
    for (Path group : list(RatisNode.groupsIn(directory))) {
      Path log = group.resolve("current");
      if (Files.isDirectory(log)) {
        try (FileChannel lock =
            FileChannel.open(
                group.resolve("in_use.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
          if (lock.tryLock() == null) {
            throw new IOException(group + " is locked: another server uses this log");
          }
          rewriteLog(log, entries);
        } catch (UncheckedIOException e) {
          throw e.getCause();
        }
      }
    }
  }

  /**
   * Rewrites the segments of one log, including the old ones that a prefix in their names hides
   * from Ratis. Damaged segments that a repair has set aside are deleted instead.
   */
  private static void rewriteLog(Path log, Function<ByteBuffer, byte[]> entries)
      throws IOException {
    Path temporary = log.resolve(LogFiles.TEMPORARY);
    for (Path file : list(log)) {
      Optional<LogSegmentReader> segment =
          LogSegmentReader.parse(file, "").or(() -> LogSegmentReader.parse(file, LogShelf.PREFIX));
      if (segment.isPresent()) {
        write(temporary, segment.get().soundEntries(), entries);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    new LogRepair(log).deleteAside(); // They have the former bytes.
    sync(log);
  }

  private static void write(
      Path file, List<LogEntryProto> former, Function<ByteBuffer, byte[]> entries)
      throws IOException {
    List<LogEntryProto> rewritten = former.stream().map(entry -> rewrite(entry, entries)).toList();
    int largest = rewritten.stream().mapToInt(LogEntryProto::getSerializedSize).max().orElse(0);
    Files.deleteIfExists(file);
    try (SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(
            file.toFile(),
            /* append= */ false,
            Long.MAX_VALUE,
            BUFFER_BYTES,
            ByteBuffer.allocate(largest + BUFFER_BYTES))) {
      for (LogEntryProto entry : rewritten) {
        out.write(entry);
      }
    }
    sync(file);
  }

  private static LogEntryProto rewrite(LogEntryProto entry, Function<ByteBuffer, byte[]> entries) {
    if (!entry.hasStateMachineLogEntry()) {
      return entry;
    }
    ByteBuffer former = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    return entry.toBuilder()
        .setStateMachineLogEntry(
            entry.getStateMachineLogEntry().toBuilder()
                .setLogData(ByteString.copyFrom(entries.apply(former))))
        .build();
  }

  private static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}

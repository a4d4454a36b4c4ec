package dev.isochrone.server.audit;

import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the files of a node's audit log. They hold one <b>chain</b>: numbered records, of which
 * each has the hash of the record before. Each file is named after the sequence number of its first
 * record. One thread writes; any thread may read {@link #end}.
 */
final class AuditFiles {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFiles.class);
  private static final Pattern NAME = Pattern.compile("([0-9]{18})\\.jsonl");

  /** The last record that is on the disk, its file, and the size of that file. */
  record End(ChainHead head, long file, long bytes) {}

  private final Path directory;
  private final AuditLog.Owner owner;
  private final AuditConfig config;
  private final List<String> repairs = new ArrayList<>();
  private final LongAdder appended = new LongAdder();
  private volatile End end;

  /** Whether a failed write may have left bytes behind the end. */
  private boolean mayHaveTornTail;

  /**
   * The first record that is kept according to the last {@code Log/Trim}, the audit record that
   * announces the removal of a file. So a deletion that fails is not announced again at each
   * attempt.
   */
  private long trimmedBefore;

  /** Touches no file. {@link #recover} must succeed before anything is written. */
  AuditFiles(Path directory, AuditLog.Owner owner, AuditConfig config, long newChainId) {
    this.directory = directory;
    this.owner = owner;
    this.config = config;
    this.end = new End(ChainHead.start(newChainId), 1, 0);
  }

  private static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectory(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
      DurableFile.sync(directory.toAbsolutePath().resolveSibling("."));
    }
  }

  /** Whether a node could have named this file. */
  static boolean isLogFile(Path file) {
    return NAME.matcher(String.valueOf(file.getFileName())).matches();
  }

  /** The files by the sequence number of their first record. */
  static NavigableMap<Long, Path> list(Path directory) throws IOException {
    NavigableMap<Long, Path> files = new TreeMap<>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> all = Files.list(directory)) {
        for (Path file : all.toList()) {
          Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
          if (name.matches()) {
            files.put(Long.parseLong(name.group(1)), file);
          }
        }
      }
    }
    return files;
  }

  /**
   * Finds the last intact record, if there are files. Damaged lines stay, and their sequence
   * numbers are not reused. It can be repeated after a failure.
   */
  synchronized void recover() throws IOException {
    NavigableMap<Long, Path> files = list(directory);
    if (files.isEmpty()) {
      return;
    }
    long newest = files.lastKey();
    long bytes = removeTornLine(path(newest));
    ChainHead last = end.head();
    long damaged = 0;
    search:
    for (Path file : files.descendingMap().values()) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      for (int to = text.lastIndexOf('\n'); to >= 0; ) {
        int before = text.lastIndexOf('\n', to - 1);
        String line = text.substring(before + 1, to).strip();
        Optional<AuditRecord> record = AuditRecord.parseIntact(line);
        if (record.isPresent()) {
          last = record.get().head();
          break search;
        }
        damaged += line.isEmpty() ? 0 : 1;
        to = before;
      }
    }
    // Each damaged line has used up a number, and the name of the newest file shows that the
    // numbers before it were used.
    long sequence = Math.max(last.sequence() + damaged, newest - 1);
    if (sequence > last.sequence()) {
      repairs.add(
          "records %s to %s are damaged or missing".formatted(last.sequence() + 1, sequence));
    }
    end = new End(new ChainHead(last.chain(), sequence, last.hash()), newest, bytes);
  }

  /**
   * Cuts off a last line that has no line feed, and returns the remaining size of the file. No
   * caller was told that such a line is on the disk.
   */
  private long removeTornLine(Path file) throws IOException {
    try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
      byte[] content = Files.readAllBytes(file);
      int size = content.length;
      while (size > 0 && content[size - 1] != '\n') {
        size--;
      }
      out.truncate(size);
      if (size < content.length) {
        repairs.add("removed an incomplete last line of %s bytes".formatted(content.length - size));
      }
      // Also lines that a killed process did not sync must be durable before they are exported.
      out.force(false);
      return size;
    }
  }

  /** What was wrong with the files when they were opened. */
  List<String> repairs() {
    return List.copyOf(repairs);
  }

  AuditLog.Owner owner() {
    return owner;
  }

  End end() {
    return end;
  }

  /** The number of records that this process has written. */
  long appended() {
    return appended.sum();
  }

  /**
   * The last record, with the end of the newest file. So a reader also gets the bytes and files
   * that another process has added. It returns this process's own end if the present file is not on
   * the disk, or may end with the bytes of a failed write, which are no records. Blocks during a
   * write.
   */
  synchronized End endOnDisk() throws IOException {
    Map.Entry<Long, Path> newest = list(directory).lastEntry();
    if (newest == null
        || newest.getKey() < end.file()
        || (newest.getKey() == end.file() && mayHaveTornTail)) {
      return end;
    }
    return new End(end.head(), newest.getKey(), Files.size(newest.getValue()));
  }

  /**
   * Writes and syncs entries, and removes them from the queue.
   *
   * @throws IOException the entries that are still in the queue were not written
   */
  synchronized void append(Deque<AuditEntry> entries) throws IOException {
    while (!entries.isEmpty()) {
      prepareFile();
      ChainHead head = end.head();
      StringBuilder lines = new StringBuilder();
      for (AuditEntry entry : entries) {
        AuditRecord record = AuditRecord.after(head, owner.node(), owner.region(), entry);
        lines.append(record.line()).append('\n');
        head = record.head();
        if (end.bytes() + lines.length() >= config.fileBytes()) {
          break;
        }
      }
      long written = head.sequence() - end.head().sequence();
      write(lines.toString().getBytes(StandardCharsets.US_ASCII));
      end = new End(head, end.file(), end.bytes() + lines.length());
      appended.add(written);
      for (long i = 0; i < written; i++) {
        entries.removeFirst();
      }
    }
  }

  /**
   * Removes the bytes of a failed write. Then it begins a new file if the current one is full, or
   * was changed by another process, which shows as a missing file or another size.
   */
  private void prepareFile() throws IOException {
    createDirectory(directory);
    Path file = path(end.file());
    if (mayHaveTornTail && Files.isRegularFile(file)) {
      try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
        out.truncate(end.bytes()).force(false);
      }
    }
    mayHaveTornTail = false;
    boolean isChanged = end.bytes() > 0 && (!Files.exists(file) || Files.size(file) != end.bytes());
    if (isChanged) {
      LOG.warn(
          "the audit file {} was changed by another process; run `isochrone audit verify`", file);
    }
    if (isChanged || end.bytes() >= config.fileBytes()) {
      end = new End(end.head(), end.head().sequence() + 1, 0);
    }
  }

  private void write(byte[] lines) throws IOException {
    mayHaveTornTail = true;
    try (FileChannel out =
        FileChannel.open(path(end.file()), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer buffer = ByteBuffer.wrap(lines);
      while (buffer.hasRemaining()) {
        out.write(buffer, end.bytes() + buffer.position());
      }
      out.force(false);
    }
    if (end.bytes() == 0) {
      DurableFile.sync(directory);
    }
    mayHaveTornTail = false;
  }

  /**
   * Removes the oldest files beyond the size limit, each after a record that says so. It stops at a
   * file that can't be deleted, because removing later ones would leave a gap.
   */
  void trim(Instant now) throws IOException {
    NavigableMap<Long, Path> files = list(directory);
    long bytes = 0;
    for (Path file : files.values()) {
      bytes += file.toFile().length();
    }
    while (files.size() > 1 && bytes > config.bytesMax()) {
      Path oldest = files.pollFirstEntry().getValue();
      if (trimmedBefore != files.firstKey()) {
        append(new ArrayDeque<>(List.of(AuditEntry.trim(now, files.firstKey()))));
        trimmedBefore = files.firstKey();
      }
      bytes -= oldest.toFile().length();
      try {
        Files.deleteIfExists(oldest);
      } catch (IOException e) {
        LOG.error(
            "the audit file {} can't be deleted, so the log exceeds its size limit", oldest, e);
        return;
      }
    }
  }

  private Path path(long first) {
    return directory.resolve(String.format(Locale.ROOT, "%018d.jsonl", first));
  }
}

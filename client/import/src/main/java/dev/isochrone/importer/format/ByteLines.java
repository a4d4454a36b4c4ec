package dev.isochrone.importer.format;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the lines of a stream, numbered from 1, and converts them to UTF-8. A line ends with a line
 * feed; a carriage return before it remains part of the line, unless {@link #detectLineEnd} finds
 * that it ends lines too. A line that is too long is truncated, and reading continues after it. A
 * line that can't be decoded keeps its bytes.
 *
 * <p>The encoding comes from the first bytes or from the caller. Otherwise the first line that is
 * not ASCII decides: the file is Windows-1252 if that line and all later ones look like it, and
 * else UTF-8.
 *
 * <p>Not thread-safe; callers must serialize access.
 */
public final class ByteLines {
  /**
   * Longer than any valid row, which is a document of 1 MiB with every character escaped as {@code
   * \\u0000}.
   */
  static final int LINE_BYTES_MAX = 8 << 20;

  private static final int BUFFER_BYTES = 1 << 16;
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

  /** A carriage return with text before and after it. */
  private static final Pattern INNER_RETURN = Pattern.compile("[^\r]\r++ *+[^\r]");

  private final ForkableInput in;
  private final Detections detections;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final Deque<RawLine> pushedBack = new ArrayDeque<>();

  /** The unread bytes of the buffer begin here, and end before {@code to}. */
  private int from;

  private int to;
  private long lineCount;

  /** While {@code skipTo} runs, the input seems to end before the line with this number. */
  private long endLine = Long.MAX_VALUE;

  private Optional<Charset> charset; // Empty while all lines were ASCII.

  /** The size of a code unit: 2 for UTF-16, otherwise 1. */
  private int unitBytes = 1;

  /** Whether a carriage return ends a line, too. */
  private boolean endsAtReturn;

  /**
   * Whether the last line ended at a carriage return. A line feed right after it is then skipped.
   */
  private boolean isAfterReturn;

  /** Reads lines in order to find something out about the file, such as the order in its dates. */
  interface Scan {
    void read(ByteLines lines) throws IOException;
  }

  /** Reads this input, which the caller closes. A byte order mark overrides the encoding. */
  public ByteLines(ForkableInput in, Optional<Charset> encoding) throws IOException {
    this.in = in;
    this.detections = new Detections();
    fill(Integer.BYTES);
    charset = Encodings.ofStart(buffer, to).or(() -> encoding);
    if (charset.isPresent() && charset.get().name().startsWith("UTF-16")) {
      unitBytes = 2;
      detections.add("encoding", charset.get().name());
    }
  }

  private ByteLines(ByteLines parent, ForkableInput rest) {
    in = rest;
    detections = parent.detections;
    to = parent.to - parent.from;
    System.arraycopy(parent.buffer, parent.from, buffer, 0, to);
    pushedBack.addAll(parent.pushedBack);
    lineCount = parent.lineCount;
    charset = parent.charset;
    unitBytes = parent.unitBytes;
    endsAtReturn = parent.endsAtReturn;
    isAfterReturn = parent.isAfterReturn;
  }

  public Detections detections() {
    return detections;
  }

  /** Before the first line is read: returns the text up to the first line feed, or 64 KiB of it. */
  String start() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int at = 0;
        at < BUFFER_BYTES && fill(at + unitBytes) && unit(at) != '\n';
        at += unitBytes) {
      text.append((char) unit(at));
    }
    return text.toString();
  }

  /** Whether a line feed and more text follow {@link #start}. */
  boolean hasSecondLine() throws IOException {
    int bytes = (start().length() + 2) * unitBytes;
    return bytes <= BUFFER_BYTES && fill(bytes);
  }

  /** Lets carriage returns end lines, too, if {@link #start} has one outside of quotes. */
  void detectLineEnd() throws IOException {
    endsAtReturn = INNER_RETURN.matcher(start().replaceAll("\"[^\"]*\"?", "_")).find();
    if (endsAtReturn) {
      detections.add("line_end", "CR");
    }
  }

  /** Returns the next line; empty at the end. Text after the last line feed is also a line. */
  Optional<RawLine> next() throws IOException {
    if (pushedBack.isEmpty()) {
      read().ifPresent(pushedBack::add);
    }
    boolean isAtEnd = pushedBack.isEmpty() || pushedBack.getFirst().number() >= endLine;
    return isAtEnd ? Optional.empty() : Optional.of(pushedBack.removeFirst());
  }

  /** Shows the remaining lines to the scan, without consuming them. */
  void lookAhead(Scan scan) throws IOException {
    try (ForkableInput rest = in.fork()) {
      scan.read(new ByteLines(this, rest));
    }
  }

  /** Returns lines to the front of the queue, so that {@link #next} returns them again. */
  void pushBack(List<RawLine> lines) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      pushedBack.addFirst(lines.get(i));
    }
  }

  /** Skips all lines before this number, and shows them to the scan. */
  void skipTo(long number, Scan scan) throws IOException {
    endLine = number;
    scan.read(this);
    while (next().isPresent()) {}
    endLine = Long.MAX_VALUE;
  }

  private Optional<RawLine> read() throws IOException {
    ByteWriter content = new ByteWriter();
    boolean whole = true;
    if (isAfterReturn && fill(unitBytes) && unit(from) == '\n') {
      from += unitBytes;
    }
    while (fill(unitBytes)) {
      int end = from;
      while (end + unitBytes <= to && unit(end) != '\n' && !(endsAtReturn && unit(end) == '\r')) {
        end += unitBytes;
      }
      int room = LINE_BYTES_MAX - content.size();
      whole &= end - from <= room;
      content.raw(buffer, from, Math.min(end - from, room));
      boolean ended = end + unitBytes <= to;
      from = ended ? end + unitBytes : end;
      if (ended) {
        isAfterReturn = unit(end) == '\r';
        return Optional.of(line(content.toBytes(), whole));
      }
    }
    content.raw(buffer, from, to - from); // Half a unit of a file that was cut off.
    from = to;
    return content.size() == 0 ? Optional.empty() : Optional.of(line(content.toBytes(), whole));
  }

  private int unit(int at) {
    if (unitBytes == 1) {
      return buffer[at] & 0xFF;
    }
    char unit = ByteBuffer.wrap(buffer).getChar(at);
    return charset.orElseThrow().equals(UTF_16LE) ? Character.reverseBytes(unit) : unit;
  }

  private RawLine line(Bytes raw, boolean whole) throws IOException {
    lineCount++;
    if (charset.isEmpty() && !Encodings.isAscii(raw)) {
      charset = Optional.of(UTF_8);
      if (Encodings.isWestern(raw)) {
        lookAhead(this::detectWestern);
      }
    }
    Charset encoding = charset.orElse(UTF_8);
    Bytes content = encoding.equals(UTF_8) ? raw : decode(raw, encoding);
    return new RawLine(lineCount, lineCount == 1 ? withoutMark(content) : content, whole);
  }

  /**
   * Converts a line to UTF-8. An invalid line keeps its bytes. In UTF-16 it also gets a byte order
   * mark, so that it can't pass for valid UTF-8.
   */
  private Bytes decode(Bytes raw, Charset encoding) {
    Bytes mark = unitBytes == 1 ? Bytes.EMPTY : Bytes.wrap("\uFEFF".getBytes(encoding));
    return Encodings.toUtf8(raw, encoding)
        .orElseGet(() -> new ByteWriter().raw(mark).raw(raw).toBytes());
  }

  private void detectWestern(ByteLines rest) throws IOException {
    for (Optional<RawLine> line = rest.next(); line.isPresent(); line = rest.next()) {
      if (!Encodings.isWestern(line.get().content())) {
        return;
      }
    }
    charset = Optional.of(Encodings.WESTERN);
    detections.add("encoding", Encodings.WESTERN.name());
  }

  /**
   * Removes the byte order mark that some editors write; it is not part of the first column's name.
   */
  private static Bytes withoutMark(Bytes content) {
    boolean marked = content.length() >= BYTE_ORDER_MARK.length;
    for (int i = 0; marked && i < BYTE_ORDER_MARK.length; i++) {
      marked = (byte) content.at(i) == BYTE_ORDER_MARK[i];
    }
    return marked ? content.slice(BYTE_ORDER_MARK.length, content.length()) : content;
  }

  /** Reads until the buffer has this many bytes; returns false if the input ends before. */
  private boolean fill(int bytes) throws IOException {
    while (to - from < bytes) {
      System.arraycopy(buffer, from, buffer, 0, to - from);
      to -= from;
      from = 0;
      int count = in.read(buffer, to);
      if (count == 0) {
        return false;
      }
      to += count;
    }
    return true;
  }
}

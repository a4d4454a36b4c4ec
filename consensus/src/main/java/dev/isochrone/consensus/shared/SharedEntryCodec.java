package dev.isochrone.consensus.shared;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Encodes the entries of a <b>shared log</b>: one Raft log for several state machines, such as the
 * partitions on the same nodes. Each state machine has a number. An entry is a format byte and a
 * sequence of sections, each with a number, a length and its content. It has one section for each
 * state machine that takes part in it. Or it has a single section with the numbers of the state
 * machines that leave the log.
 *
 * <p>An entry without the format byte is <i>plain</i>. It belongs to the log's first partition,
 * unless that partition began as the child of a split. State machines that leave continue in
 * another log, which begins after their last position, with a greater term.
 */
public final class SharedEntryCodec {
  /** No entry of a log with a single partition begins with this byte. */
  private static final byte FORMAT = 0x40;

  static final int HEADER_BYTES = 1;

  /** The number of the section that names the state machines that leave the log. */
  static final int LEAVING = 0xffff;

  /** A section's number and length. */
  static final int SECTION_HEADER_BYTES = 2 + 4;

  /** Stands in place of the length if a section has the same content as the section before it. */
  private static final int REPEAT = -1;

  /** How much larger an entry with a single section is than this section. */
  public static final int OVERHEAD_BYTES = HEADER_BYTES + SECTION_HEADER_BYTES;

  private SharedEntryCodec() {}

  /**
   * A part of an entry.
   *
   * @param number the state machine, or {@link #LEAVING}
   * @param bytes its entry; read-only if the shared entry is. Consecutive sections with the very
   *     same buffer are stored once
   */
  public record Section(int number, ByteBuffer bytes) {
    /** Whether this is the entry of a state machine. */
    public boolean isEntry() {
      return number != LEAVING;
    }

    /**
     * Whether a section has the very same buffer as the one before it, and so is stored as {@code
     * REPEAT}. Equal content is not enough. Release 0.3.0 can't read {@code REPEAT}, and must still
     * be able to read an entry whose sections merely happen to be equal. So a caller asks for the
     * short form by passing one buffer for several sections.
     */
    @SuppressWarnings("ReferenceEquality") // Equal content must stay readable for 0.3.0.
    private static boolean isRepeat(List<Section> sections, int index) {
      return index > 0 && sections.get(index).bytes == sections.get(index - 1).bytes;
    }
  }

  /** The size that a section with this content adds to an entry. */
  static int sizeOf(byte[] content) {
    return SECTION_HEADER_BYTES + content.length;
  }

  /** The size of an entry with these sections. */
  static int sizeOf(List<Section> sections) {
    int size = HEADER_BYTES + SECTION_HEADER_BYTES * sections.size();
    for (int i = 0; i < sections.size(); i++) {
      size += Section.isRepeat(sections, i) ? 0 : sections.get(i).bytes().remaining();
    }
    return size;
  }

  /** Writes the sections into an array of exactly their size and {@link #HEADER_BYTES}. */
  static void encode(List<Section> sections, byte[] entry) {
    ByteBuffer out = ByteBuffer.wrap(entry).put(FORMAT);
    for (int i = 0; i < sections.size(); i++) {
      Section section = sections.get(i);
      out.putShort((short) section.number());
      if (Section.isRepeat(sections, i)) {
        out.putInt(REPEAT);
      } else {
        out.putInt(section.bytes().remaining()).put(section.bytes().duplicate());
      }
    }
  }

  /**
   * The content of an entry after which state machines continue in another log.
   *
   * @param log the number of the log that they leave
   */
  record Leaving(int log, NavigableSet<Integer> numbers) {}

  static byte[] encodeLeaving(int log, Collection<Integer> numbers) {
    ByteBuffer content = ByteBuffer.allocate(2 + 2 * numbers.size()).putShort((short) log);
    numbers.forEach(number -> content.putShort(number.shortValue()));
    byte[] entry = new byte[OVERHEAD_BYTES + content.capacity()];
    encode(List.of(new Section(LEAVING, content.flip())), entry);
    return entry;
  }

  /** Empty if the section is for a state machine. */
  static Optional<Leaving> decodeLeaving(Section section) {
    if (section.isEntry()) {
      return Optional.empty();
    }
    ByteBuffer in = section.bytes().duplicate();
    int log = Short.toUnsignedInt(in.getShort());
    NavigableSet<Integer> numbers = new TreeSet<>();
    while (in.hasRemaining()) {
      numbers.add(Short.toUnsignedInt(in.getShort()));
    }
    return Optional.of(new Leaving(log, numbers));
  }

  /** Replaces the entry of each state machine in an entry of any log, shared or not. */
  public static byte[] map(ByteBuffer entry, Function<ByteBuffer, byte[]> replacement) {
    if (!isShared(entry)) {
      return replacement.apply(entry);
    }
    List<Section> sections = new ArrayList<>();
    // Each buffer is replaced only once, so sections that shared a buffer still share one, and are
    // stored as REPEAT again.
    IdentityHashMap<ByteBuffer, ByteBuffer> replaced = new IdentityHashMap<>();
    for (Section section : decode(entry)) {
      ByteBuffer bytes =
          section.isEntry()
              ? replaced.computeIfAbsent(section.bytes(), replacement.andThen(ByteBuffer::wrap))
              : section.bytes();
      sections.add(new Section(section.number(), bytes));
    }
    byte[] mapped = new byte[sizeOf(sections)];
    encode(sections, mapped);
    return mapped;
  }

  /** Whether the entry belongs to a shared log. */
  public static boolean isShared(ByteBuffer entry) {
    return entry.hasRemaining() && entry.get(entry.position()) == FORMAT;
  }

  /**
   * Splits an entry into its sections.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static List<Section> decode(ByteBuffer entry) {
    ByteBuffer in = entry.slice();
    if (!isShared(in)) {
      throw new IllegalArgumentException("not an entry of a shared log");
    }
    try {
      in.get();
      List<Section> sections = new ArrayList<>();
      while (in.hasRemaining()) {
        int number = Short.toUnsignedInt(in.getShort());
        int length = in.getInt();
        if (length == REPEAT) {
          sections.add(new Section(number, sections.get(sections.size() - 1).bytes()));
        } else {
          sections.add(new Section(number, in.slice(in.position(), length)));
          in.position(in.position() + length);
        }
      }
      return sections;
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("an entry of a shared log ends too early", e);
    }
  }
}

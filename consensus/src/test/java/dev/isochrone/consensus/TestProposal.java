package dev.isochrone.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/** A proposal for tests: an eight-byte stamp that the leader sets, followed by a text. */
public final class TestProposal implements Proposal {
  private final byte[] entry;
  private final LongPredicate validTerms;

  public TestProposal(String text) {
    this(text, term -> true);
  }

  public TestProposal(String text, LongPredicate validTerms) {
    this.validTerms = validTerms;
    byte[] bytes = text.getBytes(UTF_8);
    this.entry = ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(0).put(bytes).array();
  }

  @Override
  public byte[] entry() {
    return entry;
  }

  @Override
  public boolean isValidIn(long term) {
    return validTerms.test(term);
  }

  void stamp(long stamp) {
    ByteBuffer.wrap(entry).putLong(stamp);
  }

  public String text() {
    return text(ByteBuffer.wrap(entry));
  }

  public static long stamp(ByteBuffer entry) {
    return entry.getLong(entry.position());
  }

  public static String text(ByteBuffer entry) {
    byte[] bytes = new byte[entry.remaining() - Long.BYTES];
    entry.duplicate().position(entry.position() + Long.BYTES).get(bytes);
    return new String(bytes, UTF_8);
  }

  @Override
  public String toString() {
    return text();
  }
}

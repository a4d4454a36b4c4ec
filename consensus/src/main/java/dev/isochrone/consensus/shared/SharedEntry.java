package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The proposals of several state machines as one entry of the Raft log that they share. Each
 * proposal is a <b>part</b>, and gets its own <b>section</b> of the entry. A state machine has at
 * most one part in an entry. If consecutive parts have the very same proposal object, the entry has
 * its bytes only once.
 *
 * <p>The entry's length is fixed at once, but its bytes only in {@code onAppend}, because state
 * machines may change the content of their proposals until the log appends them.
 *
 * <p>An entry can instead say that some state machines leave the log. It then has no parts.
 */
public final class SharedEntry implements Proposal {
  private final List<Part<?>> parts;
  private final byte[] entry;
  private final boolean isPlain;

  /** The outcome of an entry without parts, after which state machines leave the log. */
  private final CompletableFuture<ProposeOutcome> left = new CompletableFuture<>();

  /** A proposal and the state machine that it belongs to. */
  record Part<P extends Proposal>(
      SharedMember<P> member, P proposal, CompletableFuture<ProposeOutcome> outcome) {
    private void onAppend() {
      member.state().onAppend(proposal);
    }

    /** Whether the last of these parts has the same proposal. */
    @SuppressWarnings("ReferenceEquality")
    boolean repeats(List<Part<?>> earlier) {
      return !earlier.isEmpty() && earlier.get(earlier.size() - 1).proposal() == proposal;
    }

    private void apply(LogPosition position, ByteBuffer bytes) {
      member.apply(position, bytes, proposal);
    }
  }

  /**
   * Creates an entry with proposals.
   *
   * @param isPlain whether the entry is just the bytes of its only part, without a section around
   *     them. That is for a log whose only state machine is the one that founded it
   */
  SharedEntry(List<Part<?>> parts, boolean isPlain) {
    this.isPlain = isPlain;
    this.parts = List.copyOf(parts);
    this.entry =
        new byte
            [isPlain
                ? parts.get(0).proposal().entry().length
                : SharedEntryCodec.sizeOf(sections())];
  }

  /** An entry after which these state machines continue in another log. */
  SharedEntry(int log, Set<Integer> leaving) {
    this.parts = List.of();
    this.isPlain = false;
    this.entry = SharedEntryCodec.encodeLeaving(log, leaving);
  }

  /** Completes with the outcome of an entry after which state machines leave. */
  CompletableFuture<ProposeOutcome> left() {
    return left;
  }

  /**
   * The encoded entry. With parts, it has only zeros until {@link #onAppend}, when the state
   * machines complete their proposals.
   */
  @Override
  public byte[] entry() {
    return entry;
  }

  @Override
  public boolean isValidIn(long term) {
    return parts.stream().allMatch(part -> part.proposal().isValidIn(term));
  }

  void onAppend() {
    parts.forEach(Part::onAppend);
    if (isPlain) {
      System.arraycopy(parts.get(0).proposal().entry(), 0, entry, 0, entry.length);
    } else if (!parts.isEmpty()) {
      SharedEntryCodec.encode(sections(), entry);
    }
  }

  private List<SharedEntryCodec.Section> sections() {
    List<SharedEntryCodec.Section> sections = new ArrayList<>(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      Part<?> part = parts.get(i);
      ByteBuffer bytes =
          part.repeats(parts.subList(0, i))
              ? sections.get(i - 1).bytes()
              : ByteBuffer.wrap(part.proposal().entry());
      sections.add(new SharedEntryCodec.Section(part.member().number(), bytes));
    }
    return sections;
  }

  /** Applies the section of the part with this index. */
  void apply(int index, LogPosition position, ByteBuffer bytes) {
    parts.get(index).apply(position, bytes);
  }

  void complete(ProposeOutcome outcome) {
    parts.forEach(part -> part.outcome().complete(outcome));
    left.complete(outcome);
  }
}

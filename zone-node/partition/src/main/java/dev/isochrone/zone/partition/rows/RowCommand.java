package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Commands that create versions of rows, or bring them from other regions. */
public sealed interface RowCommand extends Command
    permits RowCommand.Write,
        RowCommand.Bulk,
        RowCommand.Settle,
        RowCommand.Remote,
        JointWrite,
        AdvanceCursors {

  List<CommandKind> KINDS =
      List.of(
          Write.KIND,
          JointWrite.KIND,
          Bulk.KIND,
          Settle.KIND,
          Remote.KIND,
          Remote.CLASSIFIED_REMOTE,
          Remote.REMOTE_PART,
          AdvanceCursors.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(RowHandler handler);

  /**
   * Changes rows atomically, under one stamp.
   *
   * @param session the write's position in a session; a write that was applied before is not
   *     applied again
   * @param mutations 1 to 4,096, each for a different row
   */
  record Write(Optional<SessionSequence> session, List<Mutation> mutations) implements RowCommand {

    private static final CommandKind KIND = new CommandKind(1, "write", Write::read);

    public static final int MUTATIONS_MAX = 4_096;

    public Write {
      mutations = List.copyOf(mutations);
      if (mutations.isEmpty() || mutations.size() > MUTATIONS_MAX || hasDuplicateRows(mutations)) {
        throw new IllegalArgumentException(
            "a write has 1 to 4,096 mutations of different rows, not " + mutations.size());
      }
    }

    /**
     * The latest timestamp in the causal contexts of all mutations; {@link HlcTimestamp#MIN} if
     * none has a context.
     */
    public HlcTimestamp latestSeen() {
      HlcTimestamp latest = HlcTimestamp.MIN;
      for (Mutation mutation : mutations) {
        if (mutation.context().isPresent()) {
          latest = latest.max(mutation.context().get().latest());
        }
      }
      return latest;
    }

    public boolean hasOnlyDeletions() {
      for (Mutation mutation : mutations) {
        if (mutation.document().isPresent()) {
          return false;
        }
      }
      return true;
    }

    private static boolean hasDuplicateRows(List<Mutation> mutations) {
      if (mutations.size() == 1) {
        return false; // Most writes have one mutation and need no set.
      }
      Set<StoredKey> rows = new HashSet<>();
      for (Mutation mutation : mutations) {
        if (!rows.add(mutation.key())) {
          return true;
        }
      }
      return false;
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      return KIND.frame(MutationCodec.write(writeSession(new ByteWriter(256), session), mutations));
    }

    static ByteWriter writeSession(ByteWriter out, Optional<SessionSequence> session) {
      if (session.isEmpty()) {
        return out.u64(0).u64(0).u64(0).u64(0);
      }
      SessionSequence sequence = session.get();
      out.u64(sequence.session()).hlc(sequence.opened());
      return out.u64(sequence.sequence()).u64(sequence.lowestUnanswered());
    }

    private static Write read(ByteReader in) throws FormatException {
      return new Write(readSession(in), MutationCodec.read(in));
    }

    /** Four zeros mean that the write has no session. */
    static Optional<SessionSequence> readSession(ByteReader in) throws FormatException {
      long session = in.u64();
      HlcTimestamp opened = in.hlc();
      long sequence = in.nonNegativeLong("sequence");
      long lowestUnanswered = in.nonNegativeLong("lowest unanswered");
      if (session != 0) {
        return Optional.of(new SessionSequence(session, opened, sequence, lowestUnanswered));
      }
      if (opened.packed() != 0 || sequence != 0 || lowestUnanswered != 0) {
        throw FormatException.malformed("a sequence without a session");
      }
      return Optional.empty();
    }

    @Override
    public ApplyResult applyTo(RowHandler handler) {
      return handler.write(this);
    }
  }

  /**
   * Writes the rows of a block, a sorted part of what a staged commit uploads, under one stamp. It
   * stops at the first row that is refused. After a refusal, the sender repeats the whole block. It
   * needs the format feature {@code STAGED_COMMITS}.
   *
   * @param isHidden whether no reader can see the table yet
   * @param isPatch whether the versions name a patch as their cause; needs {@code EXACT_LOSSES}
   */
  record Bulk(boolean isHidden, boolean isPatch, RowBlock block) implements RowCommand {

    private static final CommandKind KIND = new CommandKind(41, "bulk", Bulk::read);
    private static final int HIDDEN = 1;
    private static final int PATCH = 2;

    RowVersion.CauseOf cause() {
      return isPatch ? RowVersion.CauseOf.PATCH : RowVersion.CauseOf.WRITE;
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      int flags = (isHidden ? HIDDEN : 0) | (isPatch ? PATCH : 0);
      return KIND.frame(block.write(new ByteWriter().u8(flags)));
    }

    private static Bulk read(ByteReader in) throws FormatException {
      int flags = in.u8();
      if ((flags & ~(HIDDEN | PATCH)) != 0) {
        throw new FormatException(Problem.NEWER_FORMAT, "block with the flags " + flags);
      }
      return new Bulk((flags & HIDDEN) != 0, (flags & PATCH) != 0, RowBlock.read(in));
    }

    @Override
    public ApplyResult applyTo(RowHandler handler) {
      return handler.bulk(this);
    }
  }

  /**
   * Settles a conflict record: replays or drops its lost version, once. It is routed like a write
   * of its row.
   *
   * @param isWritten whether a transaction has replayed the version, so that only the record
   *     changes
   */
  record Settle(ConflictId id, Settlement settlement, Mutation.RoutedBy routedBy, boolean isWritten)
      implements RowCommand {

    private static final CommandKind KIND = new CommandKind(34, "settle", Settle::read);

    /**
     * Stands in the place of the settlement's number, and means a replay with {@code isWritten}. So
     * no {@code Settlement} may have this number, and only a replay can have {@code isWritten}.
     */
    private static final int WRITTEN = 4;

    public Settle(ConflictId id, Settlement settlement, Mutation.RoutedBy routedBy) {
      this(id, settlement, routedBy, /* isWritten= */ false);
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      Mutation.RoutedBy by = routedBy;
      ByteWriter out = new ByteWriter().u8(isWritten ? WRITTEN : settlement.number());
      out.u32(by.ruleVersion()).u32(by.homeEpoch()).u32(by.homeVersion());
      return KIND.frame(out.bytes(id.encode()));
    }

    private static Settle read(ByteReader in) throws FormatException {
      int number = in.u8();
      Settlement settlement =
          Arrays.stream(Settlement.values())
              .filter(known ->
                  number == WRITTEN ? known == Settlement.REPLAY : known.number() == number)
              .findAny()
              .orElseThrow(() -> new FormatException(Problem.NEWER_FORMAT, "settlement " + number));
      Mutation.RoutedBy routedBy =
          new Mutation.RoutedBy(
              in.nonNegativeInt("rule version"),
              in.nonNegativeInt("home epoch"),
              in.nonNegativeInt("home version"));
      return new Settle(ConflictId.decode(in.bytes()), settlement, routedBy, number == WRITTEN);
    }

    @Override
    public ApplyResult applyTo(RowHandler handler) {
      return handler.settle(this);
    }
  }

  /**
   * Applies changes of a partition in another region. There are three encodings: the batch alone
   * ({@code KIND}), the batch with {@code late} ({@code CLASSIFIED_REMOTE}), and both with the
   * layout version ({@code REMOTE_PART}). {@code encode} takes the shortest that fits.
   *
   * @param late the changes that may be late writes of a failed region, as the leader has found
   *     them
   * @param layoutVersion the version of this region's layout by which the batch was split into
   *     parts, one for each partition. It may be 0 as long as no partition has merged
   */
  record Remote(ChangeBatch batch, LateChanges late, long layoutVersion) implements RowCommand {

    private static final CommandKind KIND =
        new CommandKind(
            2, "remote", in -> new Remote(ChangeBatchCodec.decode(in.rest()), LateChanges.NONE, 0));
    private static final CommandKind CLASSIFIED_REMOTE =
        new CommandKind(33, "remote", in -> read(in, 0));
    private static final CommandKind REMOTE_PART =
        new CommandKind(36, "remote", in -> read(in, in.nonNegativeLong("layout version")));

    @Override
    public boolean usesTimestamp() {
      return !late.candidates().isEmpty();
    }

    @Override
    public Bytes encode() {
      Bytes encoded = ChangeBatchCodec.encode(batch);
      if (layoutVersion > 0) {
        ByteWriter body = new ByteWriter().u64(layoutVersion);
        return REMOTE_PART.frame(late.write(body).raw(encoded));
      }
      return late.equals(LateChanges.NONE)
          ? KIND.frame(new ByteWriter().raw(encoded))
          : CLASSIFIED_REMOTE.frame(late.write(new ByteWriter()).raw(encoded));
    }

    private static Remote read(ByteReader in, long layoutVersion) throws FormatException {
      LateChanges late = LateChanges.read(in);
      return new Remote(ChangeBatchCodec.decode(in.rest()), late, layoutVersion);
    }

    @Override
    public ApplyResult applyTo(RowHandler handler) {
      return handler.remote(this);
    }
  }
}

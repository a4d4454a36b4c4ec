package dev.isochrone.zone.partition.transaction;

import static dev.isochrone.zone.store.record.LockKeyspace.FIRST_INTENT;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.MutationCodec;
import dev.isochrone.zone.partition.rows.Rewrite;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;

/**
 * The commands of two-phase commit. One participant is the <b>primary</b>. It prepares first, and
 * it commits first, which stores the <b>verdict</b>: the record that the transaction has committed.
 * So a transaction that its primary does not know has ended: it was aborted, or all participants
 * have its writes.
 *
 * <p>A commit over several regions must also survive a failover. A participant in another region,
 * the <b>deputy</b>, keeps a second verdict. And each region's standby gets a copy of that region's
 * writes, an <b>intent</b>, from which it can complete them as the heir. Commands name the primary
 * and the deputy in their {@code Deciders}.
 *
 * <pre>
 *   state      where            entered by  left by
 *   prepared   any participant  PREPARE     DECIDE; COMMIT, unless a deputy must commit first
 *   held       any partition    PREPARE     FREEZE HOMES; see {@link Prepare#hold}
 *   committed  primary, deputy  COMMIT      FORGET, once no participant or heir can need it
 *   intended   standby          INTENT      FORGET
 *   promised   primary, deputy  PROMISE     RELEASE, once the primary has ended the transaction
 * </pre>
 */
public sealed interface TransactionCommand extends Command {
  List<CommandKind> KINDS =
      List.of(
          Prepare.KIND,
          Decide.KIND,
          Mark.KIND,
          Commit.KIND,
          Forget.KIND,
          Intent.KIND,
          Revert.KIND,
          Promise.KIND,
          Release.KIND);

  /** Calls the method of the handler that applies this command. */
  ApplyResult applyTo(TransactionHandler handler);

  /** A part of a transaction that a partition keeps until the transaction is decided. */
  sealed interface Part extends TransactionCommand {
    /** The size of a part with several mutations or ranges. It is stored as one record. */
    int BYTES_MAX = 512 << 10;

    TransactionId id();

    /** Numbers a transaction's prepares in one partition, or all its intents, from 0. */
    int part();

    Deciders deciders();

    List<Mutation> mutations();

    @Override
    default boolean usesTimestamp() {
      return true;
    }
  }

  /**
   * Validates and locks rows and ranges, and keeps the writes until the transaction is decided. It
   * is never sent again after an unknown outcome.
   */
  record Prepare(
      TransactionId id,
      int part,
      Deciders deciders,
      List<Mutation> mutations,
      List<LockedRange> ranges)
      implements Part {
    private static final CommandKind KIND = new CommandKind(10, "prepare", Prepare::read);

    /**
     * The number of a part that marks a hold. The numbers from {@code FIRST_INTENT} on are used for
     * the records of intents, so this is the highest number of a prepare. No transaction has so
     * many parts.
     */
    private static final int HOLD = FIRST_INTENT - 1;

    public Prepare {
      mutations = List.copyOf(mutations);
      ranges = List.copyOf(ranges);
    }

    /**
     * Creates a <b>hold</b>: a prepare without writes that locks a whole table. It keeps all
     * writers from the table until the log freezes a later home version, and nothing else ends it.
     * It needs the format feature {@code HELD_TABLES}.
     */
    public static Prepare hold(TransactionId id, OriginPartition self, LockedRange table) {
      var alone = new Deciders(self, Optional.empty(), table.homeVersion(), /* canAppeal= */ false);
      return new Prepare(id, HOLD, alone, List.of(), List.of(table));
    }

    public boolean isHold() {
      return part == HOLD;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = deciders.write(id.write(new ByteWriter(256)).u16(part));
      MutationCodec.write(out, mutations).varint(ranges.size());
      ranges.forEach(range -> range.write(out));
      return KIND.frame(out);
    }

    private static Prepare read(ByteReader in) throws FormatException {
      return new Prepare(
          TransactionId.read(in),
          in.u16(),
          Deciders.read(in),
          MutationCodec.read(in),
          in.list(6, LockedRange::read));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.prepare(this);
    }
  }

  /**
   * Gives a standby a transaction's writes to rows of another region, for the case that it inherits
   * these rows. It locks nothing, and may be repeated.
   */
  record Intent(TransactionId id, int part, Deciders deciders, List<Mutation> mutations)
      implements Part {
    private static final CommandKind KIND =
        new CommandKind(
            39,
            "intent",
            in ->
                new Intent(
                    TransactionId.read(in), in.u16(), Deciders.read(in), MutationCodec.read(in)));

    public Intent {
      mutations = List.copyOf(mutations);
    }

    @Override
    public Bytes encode() {
      return KIND.frame(
          MutationCodec.write(deciders.write(id.write(new ByteWriter(256)).u16(part)), mutations));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.intend(this);
    }
  }

  /**
   * Commits a transaction, unless it was aborted in this partition. At the primary, the command's
   * timestamp is the <b>commit time</b>.
   *
   * @param parts the number of the primary's prepares
   * @param after the latest time of all prepares; at the deputy, the commit time
   * @param others the other participants, for which this one keeps the verdict. The primary's
   *     command lists the deputy among them, and the deputy's command lists the primary in its
   *     place
   * @param hasAllIntents whether heirs can complete all writes, so that the verdict need not wait
   *     for the return of a failed region
   */
  record Commit(
      TransactionId id,
      Deciders deciders,
      int parts,
      HlcTimestamp after,
      List<OriginPartition> others,
      boolean hasAllIntents)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(37, "commit", Commit::read);

    public Commit {
      others = List.copyOf(others);
    }

    /** Turns the primary's command into the one that the deputy gets next. */
    public Commit forDeputy(HlcTimestamp committedAt) {
      OriginPartition deputy = deciders.deputy().orElseThrow();
      List<OriginPartition> rest =
          others.stream().map(other -> other.equals(deputy) ? deciders.primary() : other).toList();
      return new Commit(id, deciders, parts, committedAt, rest, hasAllIntents);
    }

    /** Whether this is the deputy's command. Only there is the primary among the others. */
    public boolean isForDeputy() {
      return others.contains(deciders.primary());
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out =
          deciders.write(id.write(new ByteWriter())).u16(parts).hlc(after).varint(others.size());
      others.forEach(other -> other.write(out));
      return KIND.frame(out.u8(hasAllIntents ? 1 : 0));
    }

    private static Commit read(ByteReader in) throws FormatException {
      return new Commit(
          TransactionId.read(in),
          Deciders.read(in),
          in.u16(),
          in.hlc(),
          in.list(8, OriginPartition::read),
          in.u8() != 0);
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.commit(this);
    }
  }

  /**
   * Ends the prepares of a transaction, if there are any.
   *
   * @param committedAt the commit time; empty drops the writes, unless the partition has a verdict
   */
  record Decide(TransactionId id, Optional<HlcTimestamp> committedAt)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(11, "decide", Decide::read);

    public static Decide abort(TransactionId id) {
      return new Decide(id, Optional.empty());
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = id.write(new ByteWriter());
      committedAt.ifPresent(out::hlc);
      return KIND.frame(out);
    }

    private static Decide read(ByteReader in) throws FormatException {
      return new Decide(
          TransactionId.read(in), in.remaining() == 0 ? Optional.empty() : Optional.of(in.hlc()));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.decide(this);
    }
  }

  /**
   * Logged by the primary or the deputy before it <b>appeals</b>: it asks the global directory to
   * decide a transaction, because its partner is silent. A deputy with a promise ignores a later
   * COMMIT. The partition that has the promise later removes the directory's decision, the
   * <b>ruling</b>.
   *
   * <p>The command has no effect after the partition has written the transaction's rows. It needs
   * the format feature {@code RULINGS}.
   */
  record Promise(TransactionId id, Deciders deciders) implements TransactionCommand {
    private static final CommandKind KIND =
        new CommandKind(
            42, "promise", in -> new Promise(TransactionId.read(in), Deciders.read(in)));

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      return KIND.frame(deciders.write(id.write(new ByteWriter())));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.promise(this);
    }
  }

  /** Removes a promise. */
  record Release(TransactionId id) implements TransactionCommand {
    private static final CommandKind KIND =
        new CommandKind(43, "release promise", in -> new Release(TransactionId.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(id.write(new ByteWriter()));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.release(this);
    }
  }

  /** Removes the verdict and the intents of a transaction. */
  record Forget(TransactionId id) implements TransactionCommand {
    private static final CommandKind KIND =
        new CommandKind(38, "forget", in -> new Forget(TransactionId.read(in)));

    @Override
    public Bytes encode() {
      return KIND.frame(id.write(new ByteWriter()));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.forget(this);
    }
  }

  /**
   * Writes inherited rows for the cut of a failover, or to correct late writes that another region
   * has applied.
   *
   * @param lost versions that get conflict records. This command or an earlier one rewrites their
   *     rows
   * @param receipts name the failed region's writes that the heir has completed from intents, so
   *     that their late versions don't count as lost. They need format level 5
   */
  record Revert(List<Rewrite> rewrites, List<KeyedRow> lost, List<KeyedRow> receipts)
      implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(40, "revert", Revert::read);

    public Revert {
      rewrites = List.copyOf(rewrites);
      lost = List.copyOf(lost);
      receipts = List.copyOf(receipts);
    }

    public Revert(List<Rewrite> rewrites, List<KeyedRow> lost) {
      this(rewrites, lost, List.of());
    }

    @Override
    public boolean usesTimestamp() {
      return true;
    }

    @Override
    public Bytes encode() {
      ByteWriter out = new ByteWriter(256).varint(rewrites.size());
      rewrites.forEach(rewrite -> rewrite.write(out));
      writeRows(out, lost);
      if (!receipts.isEmpty()) {
        writeRows(out, receipts);
      }
      return KIND.frame(out);
    }

    private static void writeRows(ByteWriter out, List<KeyedRow> rows) {
      out.varint(rows.size());
      rows.forEach(each -> out.bytes(each.key().bytes()).bytes(each.row().record()));
    }

    private static Revert read(ByteReader in) throws FormatException {
      return new Revert(
          in.list(3, Rewrite::read),
          in.list(2, Revert::readRow),
          in.remaining() == 0 ? List.of() : in.list(2, Revert::readRow));
    }

    private static KeyedRow readRow(ByteReader in) throws FormatException {
      StoredKey key = StoredKey.decode(in.bytes());
      Bytes record = in.bytes();
      return new KeyedRow(key, new StoredRow(RecordCodec.decode(key, record).version(), record));
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return handler.revert(this);
    }
  }

  /**
   * Changes no rows. Like every log entry, its entry closes the leader's time. So no later leader
   * writes at a time before a snapshot that a transaction has read.
   */
  record Mark() implements TransactionCommand {
    private static final CommandKind KIND = new CommandKind(12, "mark", in -> new Mark());

    @Override
    public Bytes encode() {
      return KIND.frame(new ByteWriter());
    }

    @Override
    public ApplyResult applyTo(TransactionHandler handler) {
      return ApplyResult.Acknowledged.NOTED;
    }
  }
}

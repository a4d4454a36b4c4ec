package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import dev.isochrone.conflict.merge.Edit;
import dev.isochrone.conflict.merge.Edits;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.transaction.coordinator.RoutedRows.Routed;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes any number of rows into the hidden tables of a staged commit or load, or into the tables
 * that the commit patches. It collects rows into <b>chunks</b>, sorts each chunk into one
 * <b>block</b> for each partition, and sends the blocks without locks or validation. Each key may
 * be written only once. After a refusal, any of the rows may have been written. Not thread-safe;
 * blocks while too many rows are unanswered.
 *
 * <p>No other writer reaches these tables, so a block can be repeated without a session. A late
 * repetition can't arrive after the commit has moved on, either. Each attempt carries the home
 * version of a directory in which its table still takes this commit's rows. The step that ends this
 * state raises the home version, so its freeze refuses the attempt.
 */
public final class BulkWriter implements AutoCloseable {

  /**
   * The heap size of the rows that are sorted together as one chunk. Larger chunks would make the
   * garbage collector copy more.
   */
  private static final int CHUNK_BYTES = 384 << 10;

  private static final int ROW_HEAP_BYTES = 96;
  private static final int COMPRESSED_BYTES_MIN = 4 << 10;
  private static final int UNANSWERED_CHUNKS_MAX = 8;

  /** How long one call to a partition's leader may take. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);

  /** How long all attempts for the blocks of one chunk may take together. */
  private static final Duration ATTEMPTS_MAX = Duration.ofSeconds(30);

  private static final Refusal ENDED =
      Refusals.conflict("the commit has ended, and its tables take no more of its rows");

  /**
   * How the writer waits for a result. It blocks the caller's thread, and may throw to end the
   * wait.
   */
  public interface Patience {
    <T> Outcome<T> await(CompletableFuture<Outcome<T>> outcome);
  }

  private final Coordinator node;
  private final Calls calls;
  private final String commit;
  private final Patience patience;
  private final Queue<Step<Step.Ok>> unanswered = new ArrayDeque<>();

  /** For each home region, a version that is at least as new as all rows confirmed so far. */
  private final Map<Origin, Version> newest = new ConcurrentHashMap<>();

  private @Nullable RoutedRows chunk;
  private int chunkTableId;
  private int chunkBytes;
  private volatile boolean isClosed;

  BulkWriter(Coordinator node, String commit, Patience patience) {
    this.node = node;
    this.calls = node.calls();
    this.commit = commit;
    this.patience = patience;
  }

  /**
   * Puts a row, or deletes it if the document is empty. In a patch, a row of an erased subject is
   * skipped instead of refused, because the commit is already decided.
   *
   * @param table gives the id and the schema version. The document may have any columns
   * @param tuple a key of the table as a {@code KeyTuple}. A large value is stored in pieces, whose
   *     keys have a mark; the tuple lacks that mark
   * @param document encoded, and within the limit of documents
   */
  public void write(TableSpec table, Bytes tuple, Bytes document) throws RefusedException {
    RoutedRows rows = chunkFor(table);
    TableSpec stored = rows.table();
    RowPlace place = rows.place(tuple);
    Outcome<Bytes> encoded =
        document.isEmpty() ? Outcome.done(document) : payload(stored, place, document);
    if (encoded instanceof Outcome.Refused<?> refused
        && refused.refusal().code() == RefusalCode.SUBJECT_ERASED
        && !stored.isHidden()) {
      return;
    }
    Bytes payload = encoded.orThrow();
    rows.add(place, payload);
    chunkBytes += ROW_HEAP_BYTES + place.key().bytes().length() + payload.length();
  }

  /**
   * The home of a row whose document may be stored together with others. Empty if the table may
   * have subjects, because each document is then sealed (encrypted) under the key of its own row's
   * subject. That is so if a subject covers the table, or if this node's list of subjects does not
   * know the table. A table gets no subject while a commit writes it.
   */
  public Optional<Home> findSharedHome(TableSpec table, Bytes tuple) throws RefusedException {
    Home home = chunkFor(table).place(tuple).home();
    Subjects subjects = node.sealer().keys().subjects();
    return subjects.lacksTable(table.id()) || subjects.covers(table)
        ? Optional.empty()
        : Optional.of(home);
  }

  /**
   * Turns a document into what its row stores. If the table merges concurrent writes, that is the
   * edit which creates the row. Otherwise it is the document, encrypted if the row has a subject.
   */
  private Outcome<Bytes> payload(TableSpec table, RowPlace place, Bytes document) {
    if (!table.placement().isMerging()) {
      return node.sealer().seal(place.key(), document);
    }
    try {
      return new Edits(table)
          .ofNewRow(DocumentCodec.fromVerifiedRecord(document))
          .map(Edit::encode);
    } catch (FormatException e) {
      throw new IllegalArgumentException("the gateway has encoded this document itself", e);
    }
  }

  /** Waits until the leaders have applied all rows, and returns the last version of each home. */
  public List<Version> finish() throws RefusedException {
    flush(0);
    return List.copyOf(newest.values());
  }

  /** Stops the repetition of unanswered blocks. */
  @Override
  public void close() {
    isClosed = true;
  }

  private RoutedRows chunkFor(TableSpec table) throws RefusedException {
    if (chunk == null || chunkTableId != table.id() || chunkBytes >= CHUNK_BYTES) {
      flush(UNANSWERED_CHUNKS_MAX - 1);
      chunk =
          new RoutedRows(
              calls.routes(),
              table.id(),
              node.gateway().localRegion(),
              new RowVersion.WrittenBy(table.versions().schema(), table.versions().policy()));
      chunkTableId = table.id();
      chunkBytes = 0;
    }
    return chunk;
  }

  /**
   * Starts to send the present chunk, and then waits for the oldest chunks until at most this many
   * are unanswered.
   */
  private void flush(int unansweredMax) throws RefusedException {
    if (chunk != null) {
      unanswered.add(deliver(chunk));
      chunk = null;
    }
    while (unanswered.size() > unansweredMax) {
      var _ = patience.await(unanswered.element().future()).orThrow();
      unanswered.remove();
    }
  }

  /** Another thread sorts and compresses the chunk, while the caller fills the next one. */
  private Step<Step.Ok> deliver(RoutedRows rows) {
    TimeLimit deadline = calls.in(ATTEMPTS_MAX);
    return calls
        .repeat(
            Refusals::isTransient,
            deadline,
            () -> Step.on(node.spills(), () -> Step.done(rows.toBlocks())))
        .then(blocks -> all(blocks.stream().map(block -> deliver(block, deadline))));
  }

  /**
   * Sends a block until it is confirmed, the writer is closed, or the deadline passes. If the cause
   * of the last refusal might still have gone away, the caller gets the refusal as a conflict.
   */
  private Step<Step.Ok> deliver(Routed block, TimeLimit deadline) {
    return calls
        .repeat(refusal -> !isClosed && mayPass(refusal), deadline, () -> attempt(block))
        .mapRefusal(refusal ->
            mayPass(refusal)
                ? Refusals.conflict("a partition did not confirm its rows: " + refusal.message())
                : refusal);
  }

  /** Whether the cause of a refusal may go away, so that the block is worth sending again. */
  private static boolean mayPass(Refusal refusal) {
    return Refusals.isTransientOrUnknown(refusal) && refusal.code() != RefusalCode.DISK_FULL;
  }

  /**
   * Sends a block once. If the directory has changed since the block was made, its rows are routed
   * again, and may then go to several partitions.
   */
  private Step<Step.Ok> attempt(Routed first) throws RefusedException {
    Routes routes = calls.routes();
    TableSpec table = routes.table(first.block().firstKey().tableId());
    if (!table.takesBulkRows(commit)) {
      return Step.refused(ENDED);
    }
    List<Routed> parts =
        first.routes().isOf(routes.directory())
            ? List.of(first)
            : RoutedRows.again(routes, first.block(), first.home());
    return all(parts.stream().map(part -> Step.run(() -> send(table, part))));
  }

  private Step<Step.Ok> send(TableSpec table, Routed part) throws RefusedException {
    Checks.require(
        RowRouter.checkResidency(
            part.routes().directory(),
            table,
            Optional.of(part.home()),
            node.gateway().localRegion()));
    return calls
        .toLeader(part.partition(), toCall(part), calls.in(ATTEMPT_MAX))
        .map(reply -> {
          Stamp stamp = new Stamp(((Reply.Done) reply).at(), part.partition().origin());
          Version version = new Version(part.block().routedBy().homeEpoch(), stamp);
          newest.merge(stamp.origin(), version, BulkWriter::covering);
          return Step.Ok.OK;
        });
  }

  private Call toCall(Routed part) throws RefusedException {
    if (calls.isOn(FormatFeature.STAGED_COMMITS)) {
      boolean compresses =
          calls.isOn(FormatFeature.COMPRESSED_BLOCKS)
              && part.block().rows().length() >= COMPRESSED_BYTES_MIN;
      return new Call.Bulk(
          commit, part.routes().homes(), compresses ? part.block().compressed() : part.block());
    }
    // Before the format level has bulk calls, send an ordinary write. It is marked as repeated,
    // because a repeated write takes no locks.
    var write = new RowCommand.Write(Optional.empty(), ImmutableList.copyOf(part.block()));
    return new Call.Write(node.newId().orThrow(), write, /* isRepeated= */ true, HlcTimestamp.MIN);
  }

  /** A version that is at least as new as both, in its home epoch and in its stamp. */
  private static Version covering(Version one, Version other) {
    return new Version(
        Math.max(one.homeEpoch(), other.homeEpoch()), Comparators.max(one.stamp(), other.stamp()));
  }

  private static Step<Step.Ok> all(Stream<Step<Step.Ok>> steps) {
    return Step.all(steps).then(any -> Step.OK);
  }
}

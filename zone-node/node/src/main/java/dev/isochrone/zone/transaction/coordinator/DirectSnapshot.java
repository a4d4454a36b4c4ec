package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shortcut for the reads of one statement at READ COMMITTED: it reads this node's own replicas on
 * the caller's thread, and needs no transaction. The first read asks the partition's leader for a
 * time, and all reads show the rows as of that time. Not thread-safe; blocks.
 *
 * <p>A read returns an empty {@code Optional} if the shortcut can't serve it, for example because
 * the row's home is another region or the replica is behind. The statement then goes on with {@link
 * #view}, an ordinary snapshot of a transaction. That view takes over the time and the earlier
 * reads, as if it had made them. The statement must not have written the tables that it reads here.
 */
public final class DirectSnapshot {
  /** A larger get is faster on the threads of several partitions. */
  private static final int KEYS_PER_GET_MAX = 64;

  /** Once the reads that are kept for {@link #view} exceed this size, the shortcut ends. */
  private static final int BYTES_MAX = 256 << 10;

  /** Waits for a call of the snapshot. */
  @FunctionalInterface
  public interface Caller {
    Outcome<Reply> await(CompletableFuture<Outcome<Reply>> call);
  }

  /** The first rows of a range. */
  public record Page(List<Transaction.Row> rows, boolean isLast) {}

  private final Coordinator node;
  private final Caller caller;

  /**
   * Whether the leader may rely on its lease when it names the time, instead of confirming that it
   * still leads.
   */
  private final boolean trustsLeases;

  private final int homeVersion;

  /** One action for each read so far, which adds that read to the {@code Reads} of a view. */
  private final List<Consumer<Reads>> history = new ArrayList<>();

  /** The leader's answer to the request for a time; null until there is one. */
  private Reply.@Nullable Rows ofLeader;

  private Transaction.@Nullable View view;

  /** The time as of which all reads show the rows; MIN until the leader has answered. */
  private HlcTimestamp at = HlcTimestamp.MIN;

  /** All rows were as they were read from this time until {@link #at}. */
  private HlcTimestamp since = HlcTimestamp.MIN;

  private long bytes;

  public DirectSnapshot(Coordinator node, Caller caller, boolean trustsLeases) {
    this.node = node;
    this.caller = caller;
    this.trustsLeases = trustsLeases;
    this.homeVersion = node.calls().routes().homeVersion();
  }

  /** Reads rows of one table, and returns them in this order. Empty if a view must read them. */
  public Optional<List<Optional<Document>>> get(List<PlacedKey> keys) {
    if (keys.size() > KEYS_PER_GET_MAX) {
      return Optional.empty();
    }
    try {
      Routes routes = node.calls().routes();
      List<LocatedRow> all = new ArrayList<>(keys.size());
      for (PlacedKey key : keys) {
        all.add(routes.locate(key));
      }
      Map<StoredKey, StoredRow> found = new HashMap<>();
      while (!all.isEmpty()) {
        if (!getBesideFirst(all, found)) {
          return Optional.empty();
        }
      }
      List<Optional<Document>> documents = new ArrayList<>(keys.size());
      for (PlacedKey key : keys) {
        StoredRow row = found.get(key.stored());
        documents.add(row == null ? Optional.empty() : decode(key.stored(), row));
      }
      return Optional.of(documents);
    } catch (RefusedException | FormatException e) {
      return Optional.empty(); // The view meets the same, and reports it.
    }
  }

  /**
   * Reads the rows that share the home and the partition of the first row into {@code found}, and
   * removes them from {@code rows}. Returns false if this node's replica can't serve them.
   */
  private boolean getBesideFirst(List<LocatedRow> rows, Map<StoredKey, StoredRow> found) {
    LocatedRow first = rows.get(0);
    List<StoredKey> keys = new ArrayList<>();
    // Moves the matching rows to keys; keys.add always returns true.
    rows.removeIf(row ->
        row.partition().id() == first.partition().id()
            && row.home().equals(first.home())
            && keys.add(row.place().key()));
    Optional<Reply.Rows> reply =
        hasTime(first) ? node.ownReplicas().get(first, keys, at) : Optional.empty();
    reply.ifPresent(read -> {
      read.rows().forEach(row -> found.put(row.key(), row.row()));
      note(first, read, keys.size(), reads -> reads.addRows(keys, read));
    });
    return reply.isPresent();
  }

  /**
   * Reads the first rows of a range. Empty if a view must read them, which is always so for a range
   * that is not within one partition key.
   */
  public Optional<Page> scan(
      TableSpec known, ScanRange range, ScanDirection direction, int rowsMax) {
    try {
      Routes routes = node.calls().routes();
      RangeLocation location =
          RangePlacement.place(routes.directory(), routes.table(known.id()), range).orThrow();
      RangeLocation.PartitionKey within = location.partitionKey().orElse(null);
      if (within == null || location.keys().isEmpty()) {
        return Optional.empty();
      }
      LocatedRow any =
          routes.locate(
              new RowPlace(within.home(), within.slot(), new StoredKey(location.keys().from())));
      if (!hasTime(any)) {
        return Optional.empty();
      }
      var whole = new Call.Range(location.keys(), routes.homes());
      // PARTITION tells the replica that `at` is known to cover this partition's acknowledged
      // writes.
      var scan =
          new Call.Scan(
              whole,
              rowsMax,
              new Call.Moment(at, Call.Moment.Covers.PARTITION),
              direction,
              BYTES_MAX);
      Reply.Rows page = node.ownReplicas().scan(any, scan).orElse(null);
      if (page == null) {
        return Optional.empty();
      }
      note(
          any,
          page,
          1,
          reads ->
              reads.addPage(
                  node.calls().origin(),
                  within.slot(),
                  whole.withKeys(page.covered(whole.keys(), direction)),
                  page));
      return Optional.of(new Page(decode(page.rows()), page.cutAfter().isEmpty()));
    } catch (RefusedException | FormatException e) {
      return Optional.empty();
    }
  }

  private List<Transaction.Row> decode(List<KeyedRow> stored)
      throws RefusedException, FormatException {
    List<Transaction.Row> rows = new ArrayList<>(stored.size());
    for (KeyedRow each : stored) {
      rows.add(
          new Transaction.Row(
              Routes.keyOf(each.key()),
              decode(each.key(), each.row()),
              Optional.of(each.row().version()),
              /* isErased= */ false));
    }
    rows.removeIf(row -> row.document().isEmpty()); // Those of erased subjects.
    return rows;
  }

  private Optional<Document> decode(StoredKey key, StoredRow row)
      throws RefusedException, FormatException {
    return node.sealer().document(key, RecordCodec.decode(key, row.record()));
  }

  /**
   * Whether the shortcut may read this row as of {@link #at}. As long as the snapshot has no time,
   * this method asks the row's leader for one. All of this must hold:
   *
   * <ul>
   *   <li>The shortcut has not ended: there is no view yet, and the kept reads are within their
   *       limit.
   *   <li>The row is at home in this region, in a transactional table without an open load or
   *       staged commit.
   *   <li>The time covers the acknowledged writes of the row's partition. The leader's answer lists
   *       the partitions for which that is so. These can be several, because partitions can share a
   *       Raft log.
   *   <li>The time is not before the table's last load, so it shows the loaded rows.
   * </ul>
   */
  private boolean hasTime(LocatedRow row) {
    TableSpec table = row.table();
    int partition = row.partition().id();
    if (view != null
        || bytes > BYTES_MAX
        || table.load().open().isPresent()
        || !table.attributes().isTransactional()
        || !row.home().region().equals(node.gateway().localRegion())) {
      return false;
    } else if (ofLeader == null && node.ownReplicas().mayRead(partition)) {
      askLeader(partition);
    }
    return ofLeader != null
        && ofLeader.confirmed().partitions().contains(partition)
        && !table.load().loadedAt().isAfter(at);
  }

  /**
   * Asks the leader for a time that covers its acknowledged writes. {@code NOTHING} says that no
   * such time is known yet, so the leader must first confirm that it leads; with {@code
   * NOTHING_LEASED} its lease suffices. After a refusal, {@code ofLeader} stays null.
   */
  private void askLeader(int partition) {
    Call.Moment.Covers covers =
        trustsLeases ? Call.Moment.Covers.NOTHING_LEASED : Call.Moment.Covers.NOTHING;
    if (caller.await(node.timeOf(partition, covers)) instanceof Outcome.Done<Reply> done) {
      ofLeader = (Reply.Rows) done.value();
      at = node.ownReplicas().timeAfter(ofLeader);
    }
  }

  /**
   * Remembers a read, so that a later view can take it over, and counts its size.
   *
   * @param tell adds the read to the {@code Reads} of that view
   */
  private void note(LocatedRow row, Reply.Rows read, int keys, Consumer<Reads> tell) {
    history.add(tell);
    since = since.max(read.since()).max(row.table().load().loadedAt());
    // Keeps the node's latest seen time, and its clock, at or above the versions that were read.
    node.onSeen(since);
    bytes += (long) keys * Reads.ROW_BYTES;
    for (KeyedRow each : read.rows()) {
      bytes += Reads.ROW_BYTES + each.row().record().length();
    }
  }

  /** Lets the commit and the later snapshots of a transaction depend on the reads so far. */
  public void noteIn(Transaction transaction) {
    transaction.reads().sources().add(node.calls().origin(), since, homeVersion);
    transaction.reads().notBefore(since);
  }

  /** Whether the snapshot has got its time from a leader, or has been continued by a view. */
  public boolean hasBegun() {
    return ofLeader != null || view != null;
  }

  /** The view of a transaction that continues this snapshot. All later reads must use it. */
  public Transaction.View view(Transaction transaction) {
    if (view == null) {
      view = transaction.newView();
      if (ofLeader != null) {
        Reads reads = view.statements.reads();
        reads.continueAfter(node.calls().origin(), ofLeader, since);
        history.forEach(tell -> tell.accept(reads));
        history.clear();
      }
    }
    return view;
  }
}

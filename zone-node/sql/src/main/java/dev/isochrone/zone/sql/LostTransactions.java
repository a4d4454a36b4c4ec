package dev.isochrone.zone.sql;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord.State;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.sql.ddl.RowReplay;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.wire.conflict.LostTransaction.Content;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.sql.LostRecords.Entry;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, shows and settles the transactions that a failover has lost. An instance serves one
 * request. Calls block, and throw {@code SqlException}.
 *
 * <p>A failover leaves a conflict record for each lost version, also for those of index entries and
 * of chunks, the rows that store large values. This class groups the records by the transaction
 * that wrote them. To <b>settle</b> a group is to replay or drop it whole, because settling single
 * records would tear transactions, and bypass constraints. A replay writes the users' rows in a new
 * transaction, which derives the index entries anew, and then marks all records.
 *
 * <p>A record is <b>open</b> (state {@code RECORDED}) until it is settled. Its <b>base</b> is the
 * content that the lost version had replaced. A record comes without its id if residency forbids
 * the row's key in this region. A table's <b>successor</b> is the table that has its rows today,
 * for example after a rewrite.
 *
 * <p>A group has a <b>doubt</b> if its records may not be the whole transaction. It is then
 * replayed only with {@code isPartial}, the operator's consent to replay the rows that are known.
 */
public final class LostTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(LostTransactions.class);
  private static final int PAGE_MAX = 1_000;
  private static final int PAGE_BYTES_MAX = 1 << 20;

  /** After this time a request begins no further replay, so that its caller gets an answer. */
  private static final Duration SLICE = Duration.ofSeconds(2);

  private static final int ATTEMPTS_MAX = 5;
  private static final Duration PRESENT_WAIT_MAX = Duration.ofSeconds(3);

  private final NodeStores stores;
  private final StoreContext context;
  private final Engine engine;
  private final LostRecords records;
  private final Cursors cursors;
  private final TableGrants grants;

  /** Taken before the records are read, so they are complete if it shows an ended failover. */
  private final Directory directory;

  private final Schema schema;
  private final Map<Integer, Optional<Table>> successors = new HashMap<>();

  /** All records of a transaction, and those among them that users know as rows. */
  private record Group(String id, List<Entry> all, List<Entry> rows) {
    /** The commit time, with which the id begins. */
    HlcTimestamp time() {
      return new HlcTimestamp(HexFormat.fromHexDigitsToLong(id, 0, 2 * Long.BYTES));
    }
  }

  /** Where a request has stopped reading. */
  private record Position(String call, String after, long directoryVersion) {}

  /**
   * Keeps the unread records of recent requests, so that the request for the next page need not
   * search again, which reads all records. Thread-safe.
   */
  public static final class Cursors {
    private final Cache<Position, PeekingIterator<Entry>> unread =
        CacheBuilder.newBuilder().maximumSize(2).expireAfterWrite(Duration.ofSeconds(10)).build();
  }

  public LostTransactions(
      NodeStores stores, Engine engine, LostRecords records, Cursors cursors, Caller caller) {
    this.stores = stores;
    this.context = stores.context();
    this.engine = engine;
    this.records = records;
    this.cursors = cursors;
    this.grants = new TableGrants(context, caller, Optional.empty(), "replay");
    this.directory = context.directory();
    this.schema = engine.schemaOf(stores.tables());
    if (!stores.storeOf(grants).isOn(FormatFeature.REPLAYED_TRANSACTIONS)) {
      throw refused(
          RefusalCode.NOT_SUPPORTED,
          context.node().controllers().hasControllers()
              ? "servers of 0.3.0 know no lost transactions; run 'isochrone upgrade finalize'"
              : "a cluster without controllers has no failovers, and so no lost transactions");
      // The schema must have the same tables as `directory`. They were read one after the other,
      // and
      // DDL may have come between.
    } else if (!directory.sqlTables().inUseById().values().equals(schema.stored().all())) {
      throw SqlErrors.of(Refusals.OTHER_DIRECTORY);
    }
  }

  public LostTransaction.Page list(String after, boolean withSettled) {
    String call = withSettled ? "list all" : "list";
    PeekingIterator<Entry> entries = resume(call, after);
    List<LostTransaction> page =
        groups(entries)
            .filter(
                group -> withSettled ? !group.rows().isEmpty() : has(group.rows(), State.RECORDED))
            .limit(PAGE_MAX)
            .map(this::describe)
            .toList();
    if (!page.isEmpty()) {
      suspend(call, page.get(page.size() - 1).id(), entries);
    }
    return new LostTransaction.Page(page, List.of());
  }

  public LostTransaction.Page show(String id, long skip) {
    Group group = find(id).orElse(null);
    if (group == null) {
      return new LostTransaction.Page(List.of(), List.of());
    }
    admit("Show", group.rows(), AuditLevel.ALL, Action.READ);
    Comparator<Entry> order =
        Comparator.comparingInt((Entry row) -> row.table().id())
            .thenComparing(row -> row.key().tuple());
    List<Entry> next = group.rows().stream().sorted(order).skip(skip).limit(PAGE_MAX).toList();
    Map<Entry, RowReplay.Write> writes = records.read(next);
    Map<Entry, LostRecords.Past> pasts = recallChanged(writes);
    Map<Entry, Content> present = findPresent(next.stream().filter(writes::containsKey).toList());
    List<LostTransaction.Row> rows = new ArrayList<>();
    for (int bytes = 0; rows.size() < next.size() && bytes < PAGE_BYTES_MAX; ) {
      Entry entry = next.get(rows.size());
      ColumnView view = ColumnView.of(entry.table());
      Map<String, Value> key = new HashMap<>();
      List<KeyPart> parts = keyOf(entry).parts();
      view.table().key().forEach(column -> key.put(column.name(), parts.get(key.size()).toValue()));
      Optional<RowReplay.Write> write = Optional.ofNullable(writes.get(entry));
      var row =
          new LostTransaction.Row(
              nameOf(entry),
              Document.of(key),
              write.flatMap(RowReplay.Write::document).map(view::show),
              write
                  .flatMap(it -> baseOf(it, Optional.ofNullable(pasts.get(entry))))
                  .map(base -> new Content(base.document().map(view::show))),
              Optional.ofNullable(present.get(entry)));
      rows.add(row);
      bytes += entry.key().bytes().length() + sizeOf(row);
    }
    return new LostTransaction.Page(List.of(describe(group)), rows);
  }

  /**
   * Asks the history what the lost versions had replaced. Only the rows that have changed since
   * need that.
   */
  private Map<Entry, LostRecords.Past> recallChanged(Map<Entry, RowReplay.Write> writes) {
    return records.recall(
        writes.entrySet().stream()
            .filter(write -> isRow(write.getKey()) && write.getValue().isChanged())
            .map(Map.Entry::getKey)
            .toList());
  }

  /**
   * The content that a lost version had replaced. If the row has not changed since, the write has
   * that content. Otherwise only the history can tell, and the result is empty if it no longer can.
   */
  private static Optional<Content> baseOf(RowReplay.Write write, Optional<LostRecords.Past> past) {
    return write.isChanged()
        ? past.flatMap(LostRecords.Past::base)
        : Optional.of(new Content(write.base()));
  }

  /** Leaves out the rows of dropped tables, and those that can't be read in this region now. */
  private Map<Entry, Content> findPresent(List<Entry> rows) {
    Map<Entry, Content> present = new HashMap<>();
    for (List<Entry> ofTable :
        rows.stream().collect(Collectors.groupingBy(Entry::table)).values()) {
      successor(ofTable.get(0)).ifPresent(table -> addPresent(table.spec(), ofTable, present));
    }
    return present;
  }

  private void addPresent(TableSpec table, List<Entry> rows, Map<Entry, Content> present) {
    Transaction reader = SqlErrors.valueOf(DocumentStatement.begin(context, Optional.empty()));
    try {
      TimeLimit deadline = TimeLimit.in(PRESENT_WAIT_MAX, context.node().ticker());
      var statement =
          new DocumentStatement(engine, stores.storeOf(grants), table.name(), reader, deadline);
      List<Optional<Document>> found =
          new RowReplay(engine.library(), statement.session(), /* overwrites= */ false)
              .findPresent(rows.get(0).table(), Lists.transform(rows, LostTransactions::keyOf));
      ColumnView view = ColumnView.of(table);
      for (int i = 0; i < rows.size(); i++) {
        present.put(rows.get(i), new Content(found.get(i).map(view::show)));
      }
    } catch (SqlException e) {
      LOG.debug(
          "table {}: the present rows are unknown: {}",
          table.label(),
          SqlErrors.toRefusal(e).code());
    } finally {
      reader.rollBack();
    }
  }

  private static int sizeOf(LostTransaction.Row row) {
    return Stream.of(
            row.document(),
            row.base().flatMap(Content::document),
            row.present().flatMap(Content::document))
        .flatMap(Optional::stream)
        .mapToInt(LostTransactions::sizeOf)
        .sum();
  }

  private static int sizeOf(Document row) {
    try {
      return DocumentCodec.encode(row).length();
    } catch (FormatException e) {
      throw new IllegalStateException("a stored row can be encoded", e);
    }
  }

  public LostTransaction.Settled settle(String id, Settlement how, boolean isPartial) {
    Optional<Group> found = find(id);
    found.ifPresent(group -> checkNotSettled(group.rows(), how));
    found.ifPresent(group -> settle(group, how, isPartial));
    return new LostTransaction.Settled(found.isPresent() ? 1 : 0, new TreeMap<>(), "");
  }

  /**
   * Settles the open transactions after an id, for about two seconds. It skips and reports those
   * that can't be settled. Transactions without users' rows, such as a sequence's, are dropped. The
   * answer has the id after which the next request continues; empty if all are done.
   *
   * <p>A request handles at least one transaction. A refusal that no retry would change skips its
   * transaction. Any other refusal ends the request. That refusal is thrown if its outcome is
   * unknown, or if the request has made no progress, because the caller would otherwise repeat it
   * forever.
   */
  public LostTransaction.Settled settleAll(String after, Settlement how, boolean isPartial) {
    PeekingIterator<Entry> entries = resume("settle", after);
    Iterator<Group> open = groups(entries).filter(it -> has(it.all(), State.RECORDED)).iterator();
    TimeLimit slice = TimeLimit.in(SLICE, context.node().ticker());
    SortedMap<String, String> skipped = new TreeMap<>();
    int count = 0;
    String last = "";
    while (last.isEmpty() || (!slice.isExpired() && skipped.size() < PAGE_MAX)) {
      if (!open.hasNext()) {
        return new LostTransaction.Settled(count, skipped, "");
      }
      Group group = open.next();
      try {
        settle(group, how, isPartial);
        count += has(group.rows(), State.RECORDED) ? 1 : 0;
      } catch (SqlException e) {
        Refusal refusal = SqlErrors.toRefusal(e);
        if (refusal.kind() == RefusalKind.NEVER || refusal.code() == RefusalCode.CONDITION_FAILED) {
          skipped.put(group.id(), refusal.message());
        } else if (last.isEmpty() || refusal.kind() == RefusalKind.UNKNOWN) {
          throw e;
        } else {
          // The next request begins with this transaction, perhaps in another region.
          return new LostTransaction.Settled(count, skipped, last);
        }
      }
      last = group.id();
    }
    suspend("settle", last, entries);
    return new LostTransaction.Settled(count, skipped, last);
  }

  /**
   * Settles a whole group. If none of its users' rows is open, it only marks the remaining records:
   * as replayed if one of these rows was replayed, and otherwise as dropped.
   */
  private void settle(Group group, Settlement how, boolean isPartial) {
    if (has(group.rows(), State.RECORDED)) {
      Optional<String> doubt = findDoubt(group);
      if (how != Settlement.DROP && !isPartial && doubt.isPresent()) {
        throw refused(
            RefusalCode.CONDITION_FAILED,
            "the transaction may be incomplete, because "
                + doubt.get()
                + "; --partial replays the rows that are known");
      }
      settle(group, group.all(), how, isPartial);
    } else {
      checkRegion(group.all());
      records.mark(open(group.all()), settlementOf(group));
    }
  }

  /** Replays one row. With the last open row, it also settles the records of index entries. */
  public boolean replayRow(ConflictId id, HlcTimestamp committedAt, Settlement how) {
    for (Group group : withPrefix(HexFormat.of().toHexDigits(committedAt.packed())).toList()) {
      List<Entry> row = group.all().stream().filter(it -> it.id().equals(Optional.of(id))).toList();
      if (!row.isEmpty()) {
        if (!isRow(row.get(0))) {
          throw refused(
              RefusalCode.NOT_SUPPORTED,
              "the record is of no row that users write; use 'isochrone lost replay'");
        }
        checkNotSettled(row, how);
        // If this is the only open row, settle the whole group with it. That needs the ids of all
        // its records, which are missing where residency keeps a key from this region.
        boolean isLast =
            open(group.rows()).equals(row)
                && group.all().stream().allMatch(it -> it.id().isPresent());
        settle(group, isLast ? group.all() : row, how, /* isPartial= */ false);
        return true;
      }
    }
    return false;
  }

  /**
   * Replays the open rows among the chosen records, unless they are to be dropped, and then marks
   * those records.
   */
  private void settle(Group group, List<Entry> chosen, Settlement how, boolean isPartial) {
    List<Entry> rows = open(chosen).stream().filter(this::isRow).toList();
    checkRegion(chosen);
    admit("Settle", rows, AuditLevel.ADMIN, Action.READ, Action.WRITE, Action.DELETE);
    if (how != Settlement.DROP) {
      commit(read(group, rows, isPartial), how == Settlement.OVERWRITE);
    }
    try {
      records.mark(open(chosen), how);
    } catch (SqlException e) {
      throw how == Settlement.DROP
          ? e
          : refused(
              RefusalCode.OUTCOME_UNKNOWN,
              "the rows of %s are written, but not all its records are settled; repeat the command, which says how to finish. %s"
                  .formatted(group.id(), e.getMessage()));
    }
  }

  /**
   * Reads the lost versions to replay, by table: those of the rows, and the lost chunks of their
   * tables. The rows come first, so a chunk is added only if a row of its table is replayed, and is
   * otherwise ignored. A row can't be replayed if it has no version, because it was erased, or if
   * its table has no successor. That refuses the replay, unless {@code isPartial} leaves the row
   * out.
   */
  private Map<TableSpec, List<RowReplay.Write>> read(
      Group group, List<Entry> rows, boolean isPartial) {
    Stream<Entry> chunks = group.all().stream().filter(it -> it.isChunk() && it.id().isPresent());
    List<Entry> wanted = Stream.concat(rows.stream(), chunks).toList();
    Map<Entry, RowReplay.Write> found = records.read(wanted);
    checkNoneSurvived(found);
    Map<TableSpec, List<RowReplay.Write>> writes =
        new TreeMap<>(Comparator.comparingInt(TableSpec::id));
    for (Entry entry : wanted) {
      RowReplay.Write write = found.get(entry);
      if (write != null
          && (entry.isChunk() ? writes.containsKey(entry.table()) : successor(entry).isPresent())) {
        writes.computeIfAbsent(entry.table(), any -> new ArrayList<>()).add(write);
      } else if (!isPartial && !entry.isChunk()) {
        String problem =
            write == null
                ? "a row of %s was erased; if that erasure was lost, erase again"
                : "%s was dropped; undrop it";
        throw refused(
            RefusalCode.CONDITION_FAILED,
            problem.formatted(nameOf(entry))
                + ". 'isochrone lost replay --partial' leaves such rows out");
      }
    }
    return writes;
  }

  /**
   * Refuses to replay a transaction that the heir has completed. Below format level 5, an heir does
   * not note such writes, so its failover can leave false records.
   */
  private void checkNoneSurvived(Map<Entry, RowReplay.Write> writes) {
    if (recallChanged(writes).values().stream().anyMatch(LostRecords.Past::hasSurvived)) {
      throw refused(
          RefusalCode.CONDITION_FAILED,
          "the transaction was not lost, because the heir has completed it; drop it");
    }
  }

  /**
   * Writes the rows in one new transaction, which is repeated after a conflict or a deadlock. The
   * refusal {@code COMMITTED_NOT_APPLIED} counts as a success, because the transaction has
   * committed.
   */
  private void commit(Map<TableSpec, List<RowReplay.Write>> writes, boolean overwrites) {
    for (int attempt = 1; !writes.isEmpty(); attempt++) {
      TableName any = writes.keySet().iterator().next().undropped().name();
      long rows = writes.values().stream().mapToLong(List::size).sum();
      TimeLimit deadline = new Waiter(context.node().ticker(), () -> {}).deadline(10 * rows);
      Transaction transaction =
          SqlErrors.valueOf(DocumentStatement.begin(context, Optional.empty()));
      try {
        var statement =
            new DocumentStatement(engine, stores.storeOf(grants), any, transaction, deadline);
        new RowReplay(engine.library(), statement.session(), overwrites).run(writes);
        var _ = statement.commit(WriteConcern.HOME);
        return;
      } catch (SqlException e) {
        RefusalCode code = SqlErrors.toRefusal(e).code();
        if (code == RefusalCode.COMMITTED_NOT_APPLIED) {
          return;
        } else if (attempt == ATTEMPTS_MAX
            || (code != RefusalCode.TRANSACTION_CONFLICT && code != RefusalCode.DEADLOCK)) {
          throw e;
        }
      } finally {
        transaction.rollBack();
      }
    }
  }

  private Optional<Group> find(String id) {
    return withPrefix(id + "/").filter(group -> !group.rows().isEmpty()).findAny();
  }

  private Stream<Group> withPrefix(String prefix) {
    return groups(Iterators.peekingIterator(records.find(directory, "", prefix)));
  }

  private PeekingIterator<Entry> resume(String call, String after) {
    var unread = cursors.unread.asMap().remove(new Position(call, after, directory.version()));
    return unread != null ? unread : Iterators.peekingIterator(records.find(directory, after, ""));
  }

  private void suspend(String call, String last, PeekingIterator<Entry> unread) {
    cursors.unread.put(new Position(call, last, directory.version()), unread);
  }

  private Stream<Group> groups(PeekingIterator<Entry> entries) {
    return Stream.generate(() -> entries).takeWhile(Iterator::hasNext).map(this::takeGroup);
  }

  private Group takeGroup(PeekingIterator<Entry> entries) {
    String id = Objects.requireNonNull(entries.peek()).transaction();
    List<Entry> all = new ArrayList<>();
    while (entries.hasNext() && entries.peek().transaction().equals(id)) {
      all.add(entries.next());
    }
    return new Group(id, all, all.stream().filter(this::isRow).toList());
  }

  private LostTransaction describe(Group group) {
    SortedMap<String, Integer> rows = new TreeMap<>();
    group.rows().forEach(row -> rows.merge(nameOf(row), 1, Integer::sum));
    boolean isOpen = has(group.rows(), State.RECORDED);
    return new LostTransaction(
        group.id(),
        group.time(),
        rows,
        isOpen ? Optional.empty() : Optional.of(settlementOf(group)),
        isOpen ? findDoubt(group) : Optional.empty());
  }

  /**
   * Why the records may not be the whole transaction; empty if nothing suggests that. Further
   * records may still come while the writing region's failover is open. They will never come if
   * that region was lost, which is also assumed if the directory knows neither its origin nor a
   * departure. Records may be gone once the transaction is older than the retention of outboxes or
   * of conflict records, whichever is shorter.
   */
  private Optional<String> findDoubt(Group group) {
    Origin origin = group.all().get(0).origin();
    String region = directory.regionName(origin).map(Region::name).orElse("its region");
    var config = context.node().config();
    Duration kept =
        Comparators.min(
            config.disk().outbox().orElse(OutboxLimits.DEFAULT).ageMax(),
            config.retention().conflicts());
    if (new Routes(directory).isFailedOver(origin)) {
      return Optional.of(region + " has not sent its last writes yet");
    } else if (directory
        .departure(origin)
        .map(Departure::wasLost)
        .orElse(directory.origin(origin).isEmpty())) {
      return Optional.of(region + " was lost");
    } else if (isOlder(group.time(), kept)) {
      return Optional.of("it is so old that records may be gone");
    } else if (directory.overrides().versions().cuts().stream()
        .anyMatch(cut -> cut.region().name().equals(region) && keepsParts(cut, group.time()))) {
      return Optional.of(
          region + " had older disks, gave up an outbox, or was failed over with --keep-all");
    } else if (has(group.rows(), State.DROPPED)) {
      return Optional.of("some of its records were dropped");
    }
    return findPurge(group.time());
  }

  /**
   * A doubt if a table that the transaction may have written was purged, which removes its records.
   */
  private Optional<String> findPurge(HlcTimestamp time) {
    TableHistory history =
        context
            .node()
            .controllers()
            .newestCopy()
            .map(FetchedDirectory::history)
            .orElse(TableHistory.NONE);
    if (history.mayLackChangesSince(time, directory.sqlTables())) {
      return Optional.of("the directory has forgotten which tables existed then");
    }
    return history.changedSince(time).stream()
        .filter(table -> table.attributes().isTransactional())
        .filter(table -> !table.attributes().links().isInternal())
        .filter(table -> directory.table(table.id()).isEmpty())
        .findAny()
        .map(table -> "the records of " + table.label() + " may have gone with a purged table");
  }

  /**
   * Whether a cut that kept all writes, and so may have torn transactions, ended after this time or
   * is still open. Such a cut has the time {@code MAX}, which reverts nothing.
   */
  private static boolean keepsParts(Cut cut, HlcTimestamp time) {
    return cut.at().equals(Optional.of(HlcTimestamp.MAX))
        && cut.endedAt().orElse(HlcTimestamp.MAX).isAfter(time);
  }

  private boolean isOlder(HlcTimestamp time, Duration age) {
    return context.node().clock().now().millis() - time.millis() > age.toMillis();
  }

  private void admit(String call, List<Entry> rows, AuditLevel level, Action... actions) {
    checkRegion(rows);
    for (TableName table : new TreeSet<>(Lists.transform(rows, row -> row.table().name()))) {
      Demand demand =
          grants
              .demands()
              .allRows(table.toString(), level, actions)
              .withDetail(rows.get(0).transaction());
      SqlErrors.throwIfRefused(grants.caller().admit("LostTransactions/" + call, demand));
    }
  }

  /**
   * Refuses rows that must not enter this region, and names a region that may have them all. A
   * record without an id is such a row. The named region is not failed over, and residency lets it
   * store the rows of each record's table and home. The caller repeats its request there.
   */
  private void checkRegion(List<Entry> entries) {
    if (entries.stream().anyMatch(entry -> entry.id().isEmpty())) {
      for (Region other :
          Sets.difference(
              directory.regions().keySet(),
              directory.overrides().versions().failovers().keySet())) {
        if (entries.stream().allMatch(it -> directory.mayHold(it.table(), it.home(), other))) {
          throw SqlErrors.of(Refusal.notHome(other, 0));
        }
      }
      throw refused(
          RefusalCode.NOT_RESIDENT,
          "no region may have all rows of the transaction; settle them with 'isochrone conflicts'");
    }
  }

  private static void checkNotSettled(List<Entry> rows, Settlement how) {
    if (!has(rows, State.RECORDED) && !has(rows, how.state())) {
      throw refused(
          RefusalCode.CONDITION_FAILED,
          how == Settlement.DROP ? "it was replayed before" : "it was dropped before");
    }
  }

  /**
   * Whether a record is of a row that users write, and not of a chunk, a notification, an internal
   * table such as an index, or a materialized view.
   */
  private boolean isRow(Entry entry) {
    return !entry.isChunk()
        && !NotificationRows.isQueue(entry.table())
        && !entry.table().attributes().links().isInternal()
        && successor(entry).flatMap(Table::materialization).isEmpty();
  }

  private Optional<Table> successor(Entry entry) {
    return successors.computeIfAbsent(
        entry.table().id(), any -> RowReplay.successor(schema, entry.table()));
  }

  private String nameOf(Entry entry) {
    return successor(entry).map(Table::spec).orElseGet(entry.table()::undropped).label();
  }

  private static Key keyOf(Entry entry) {
    return SqlErrors.valueOf(FieldPath.toOutcome(() -> Routes.keyOf(entry.key())));
  }

  private static Settlement settlementOf(Group group) {
    return has(group.rows(), State.REPLAYED) ? Settlement.REPLAY : Settlement.DROP;
  }

  private static List<Entry> open(List<Entry> entries) {
    return entries.stream().filter(Entry::isOpen).toList();
  }

  private static boolean has(List<Entry> entries, State state) {
    return entries.stream().anyMatch(entry -> entry.state() == state);
  }

  private static SqlException refused(RefusalCode code, String message) {
    return SqlErrors.of(Refusal.of(code, message));
  }
}

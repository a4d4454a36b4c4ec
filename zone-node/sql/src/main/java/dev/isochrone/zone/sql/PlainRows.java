package dev.isochrone.zone.sql;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.IndexFilter;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.Traffic;
import dev.isochrone.zone.read.RowReads;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one transaction of SQL does with <b>plain requests</b>: the gets, scans and writes that
 * clients of gRPC send outside transactions. It uses them to read copies, for a single strong get,
 * and for tables that are not transactional. Not thread-safe.
 *
 * <p>Tables that are not transactional have no locks. So their rows are collected for a single
 * write at the commit, whose conditions are the versions that were read.
 */
final class PlainRows {
  /** The gets that are under way at once. */
  private static final int GETS_MAX = 256;

  /**
   * The refusals of a read that depends on the home. If that home is away, the error names it
   * instead.
   */
  private static final Set<RefusalCode> WAITS_FOR_HOME =
      Set.of(RefusalCode.STALE, RefusalCode.NOT_CAUGHT_UP, RefusalCode.HOME_UNREACHABLE);

  private final StoreContext context;
  private final Waiter waiter;
  private final AtomicReference<SessionToken> seen;
  private final Map<Key, Condition> conditions = new HashMap<>();
  private final Map<Key, RowWrite> writes = new LinkedHashMap<>();

  /** The only table that the transaction writes with plain requests; empty if there is none yet. */
  private Optional<TableSpec> written = Optional.empty();

  /** The moment of all reads of the past, once one has chosen it. */
  private Optional<HlcTimestamp> moment = Optional.empty();

  /** Collects the figures for {@code EXPLAIN ANALYZE}; empty if none are wanted. */
  private Optional<Traffic> traffic = Optional.empty();

  /** How often the transaction has waited for another region. A batch of gets counts once. */
  private int roundTrips;

  /** Gets the table id and the bytes of each page of a scan. */
  private ObjLongConsumer<Integer> pageCounter = (table, bytes) -> {};

  /** Reads of copies include the connection's writes, which {@code seen} collects. */
  PlainRows(StoreContext context, Waiter waiter, AtomicReference<SessionToken> seen) {
    this.context = context;
    this.waiter = waiter;
    this.seen = seen;
  }

  int roundTrips() {
    return roundTrips;
  }

  Optional<HlcTimestamp> moment() {
    return moment;
  }

  void measure(Optional<Traffic> figures) {
    traffic = figures;
  }

  void setMoment(Optional<HlcTimestamp> chosen) {
    moment = chosen;
  }

  /** The moment of a snapshot of a range, from whichever replica serves it. */
  HlcTimestamp safeTime(TableSpec table, ScanRange range) {
    return page(table, range, ReadLevel.SNAPSHOT, UnaryOperator.identity(), Bytes.EMPTY, 1)
        .header()
        .at();
  }

  /**
   * The first rows of the local copy, without those that have siblings. Rows are stored by slot, so
   * the slot at which the page ends tells which share of the table these rows are.
   */
  Store.FirstRows sample(TableSpec table, int rowsMax) {
    var request =
        new ScanRequest(
            context.newHeader(),
            table.name(),
            ScanRange.ALL,
            Optional.of(ReadLevel.EVENTUAL),
            new ScanRequest.Limits(rowsMax, 0),
            Optional.empty(),
            context.domainOf(table, ScanRange.ALL));
    ScanPage<ScannedRow> page = SqlErrors.valueOf(waiter.await(context.scans().apply(request)));
    return new Store.FirstRows(
        page.rows().stream()
            .filter(row -> row.document().isPresent())
            .map(row -> row(table, row))
            .toList(),
        token(page.resume())
            .flatMap(ResumeToken::slot)
            .map(slot -> (slot.number() + 0.5) / Slot.COUNT)
            .orElse(1.0));
  }

  boolean hasWrites() {
    return written.isPresent();
  }

  /** Reads rows. An empty level is the table's default. */
  List<Optional<Document>> get(TableSpec table, List<Key> keys, Optional<ReadLevel> level) {
    return read(table, keys, level).stream().map(answer -> document(table, answer)).toList();
  }

  /** Reads one row of a table with homes at its leader. */
  Optional<Document> getStrongly(TableSpec table, PlacedKey key, ReadLevel level) {
    long start = waiter.ticker().nanos();
    // If the directory has not changed since the key was placed, the read can use that place.
    // Otherwise the gateway must place the key again.
    ReadAnswer answer =
        repeat(
            table,
            deadline ->
                context.isCurrent(key)
                    ? attempt(key, level, deadline)
                    : attempt(table, key.key(), Optional.of(level), deadline));
    Region home = answer.header().served().region();
    roundTrips += home.equals(context.gateway().localRegion()) ? 0 : 1;
    if (traffic.isPresent()) {
      note(home, answer.document().stream(), start);
    }
    return answer.document();
  }

  /**
   * A row as a replica of this node has it. Empty also if there is no such replica, or it refuses.
   */
  Optional<Document> peek(PlacedKey key) {
    return key.directory()
        .region(context.gateway().localRegion())
        .flatMap(region ->
            context.replicas().findReadable(region.layout().owner(key.place().slot()).id()))
        .flatMap(
            any -> waiter.await(attempt(key, ReadLevel.EVENTUAL, waiter.deadline())).toOptional())
        .flatMap(ReadAnswer::document);
  }

  /**
   * Reads rows that the statement is about to write: their newest versions, or its own writes. The
   * versions become the conditions of the commit.
   */
  List<Optional<Document>> getForWrite(TableSpec table, List<Key> keys) {
    useForWrites(table);
    List<ReadAnswer> answers =
        read(table, keys, Optional.of(ReadLevel.strongestOf(table.placement().locality())));
    List<Optional<Document>> rows = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      RowWrite own = writes.get(keys.get(i));
      conditions.putIfAbsent(keys.get(i), Condition.on(answers.get(i).header().version()));
      rows.add(own == null ? document(table, answers.get(i)) : own.document());
    }
    return rows;
  }

  /**
   * Reads rows at a level, or at the table's default. If the level needs a moment and the
   * transaction has none yet, an extra snapshot read of the first key finds the copy's safe time.
   */
  List<ReadAnswer> read(TableSpec table, List<Key> keys, Optional<ReadLevel> wanted) {
    Optional<ReadLevel> level =
        wanted.map(asked ->
            atOneMoment(
                table,
                asked,
                () ->
                    readAll(table, keys.subList(0, 1), Optional.of(ReadLevel.SNAPSHOT))
                        .get(0)
                        .moment()
                        .orElseThrow()));
    List<ReadAnswer> answers = new ArrayList<>(keys.size());
    Lists.partition(keys, GETS_MAX).forEach(some -> answers.addAll(readAll(table, some, level)));
    return answers;
  }

  private List<ReadAnswer> readAll(TableSpec table, List<Key> keys, Optional<ReadLevel> level) {
    level.ifPresent(known -> requireLoaded(table, known));

    long start = waiter.ticker().nanos();
    List<ReadAnswer> answers =
        repeat(
            table,
            deadline ->
                all(keys.stream().map(key -> attempt(table, key, level, deadline)).toList()));
    count(answers.stream().map(answer -> answer.header().served()));
    noteLevel(level.orElse(table.placement().reads()));
    if (traffic.isPresent()) {
      answers.stream()
          .collect(Collectors.groupingBy(answer -> answer.header().served().region()))
          .forEach((region, some) ->
              note(region, some.stream().flatMap(answer -> answer.document().stream()), start));
    }
    return answers;
  }

  /**
   * Starts one get. The request names the table as this node knows it, so a leader that knows of a
   * later migration refuses, until this node has learned of it too.
   */
  private CompletableFuture<Outcome<ReadAnswer>> attempt(
      TableSpec table, Key key, Optional<ReadLevel> level, TimeLimit deadline) {
    RequestHeader header =
        header(level).expecting(context.directory().table(table.id()).orElse(table));
    context.requireCurrent(table);
    return context
        .gateway()
        .read(new ReadRequest(header, table.name(), new KeyForm.Typed(key), level), deadline);
  }

  private CompletableFuture<Outcome<ReadAnswer>> attempt(
      PlacedKey key, ReadLevel level, TimeLimit deadline) {
    var request =
        new ReadRequest(
            context.newHeader().expecting(key.table()),
            key.table().name(),
            new KeyForm.Typed(key.key()),
            Optional.of(level));
    return context
        .gateway()
        .reads()
        .read(key.directory(), key.place(), new RowReads.PendingRead(request, deadline));
  }

  private <T> T repeat(TableSpec table, Waiter.Attempt<T> attempt) {
    return SqlErrors.valueOf(AwayRefusals.naming(table, waiter.repeat(attempt)));
  }

  private static <T> CompletableFuture<Outcome<List<T>>> all(
      List<CompletableFuture<Outcome<T>>> started) {
    return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          List<T> values = new ArrayList<>(started.size());
          for (CompletableFuture<Outcome<T>> each : started) {
            Outcome<Boolean> added = each.join().map(values::add);
            if (added instanceof Outcome.Refused<Boolean> refused) {
              return refused.as();
            }
          }
          return Outcome.done(values);
        });
  }

  void countPagesBy(ObjLongConsumer<Integer> counter) {
    pageCounter = counter;
  }

  /** Scans a range. An empty level is the table's default, but with the connection's writes. */
  Iterator<Row> scan(TableSpec table, ScanRange range, Optional<ReadLevel> wanted) {
    return new PagedRows(pages(table, range, wanted, UnaryOperator.identity()));
  }

  /** Scans a whole table for the rows that pass a filter. It may also return other rows. */
  Iterator<Row> scan(TableSpec table, IndexFilter filter, Optional<ReadLevel> wanted) {
    Bytes encoded = filter.encode();
    return new PagedRows(
        pages(table, ScanRange.ALL, wanted, request -> request.withFilter(encoded)));
  }

  /** Scans disjoint ranges, and returns the rows in the order of their keys. */
  Iterator<Row> scanInOrder(
      TableSpec table, List<ScanRange> ranges, RowScan.Order order, Optional<ReadLevel> wanted) {
    int rowsExpected = Math.min(order.rowsExpected(), PagedRows.FIRST_PAGE_ROWS);
    // Each range has its own scan, and their first pages share the expected rows.
    return Iterators.mergeSorted(
        Lists.transform(
            ranges,
            range ->
                new PagedRows(
                    1 + rowsExpected / ranges.size(),
                    pages(table, range, wanted, request -> request.inOrder(order.direction())))),
        order.comparator());
  }

  /** All rows with their siblings and contexts. */
  Iterator<ScannedRow> scanVersions(TableSpec table, ReadLevel level) {
    Function<Bytes, ScanPage<ScannedRow>> from =
        resume -> page(table, ScanRange.ALL, level, same -> same, resume, 0);
    return Stream.iterate(
            from.apply(Bytes.EMPTY),
            Objects::nonNull,
            last -> last.resume().isEmpty() ? null : from.apply(last.resume()))
        .flatMap(page -> page.rows().stream())
        .iterator();
  }

  /**
   * Chooses the level of a scan, and returns the source of its pages.
   *
   * <p>The default is the table's level for reads. But if that level needs a single leader, a range
   * of several partition keys is read eventually instead. Multi-master tables that SQL defines are
   * exempt, and keep their level for any range. If the default level is eventual and the connection
   * has written, the scan reads at the level {@code SESSION}, which includes these writes.
   *
   * @param complete adds a filter or an order to each request
   */
  private PagedRows.Source pages(
      TableSpec table,
      ScanRange range,
      Optional<ReadLevel> wanted,
      UnaryOperator<ScanRequest> complete) {
    boolean isInPartitionKey =
        range.prefix().filter(key -> key.parts().size() >= table.partitionKeyColumns()).isPresent();
    ReadLevel byDefault =
        ReadLevel.ofScan(
            table,
            isInPartitionKey || (table.isMultiMaster() && table.attributes().hasDefinition()));
    boolean hasWritten = !Objects.requireNonNull(seen.get()).seen().equals(CausalContext.EMPTY);
    ReadLevel level =
        wanted
            .map(asked ->
                atOneMoment(
                    table, asked, () -> safeTime(table, isInPartitionKey ? range : ScanRange.ALL)))
            .orElse(
                byDefault.equals(ReadLevel.EVENTUAL) && hasWritten
                    ? ReadLevel.of(Consistency.SESSION)
                    : byDefault);
    return (resume, rowsMax) -> {
      ScanPage<ScannedRow> page = page(table, range, level, complete, resume, rowsMax);
      var rows =
          new PagedRows.Page(
              page.rows().stream().map(row -> row(table, row)).toList(), page.resume());
      pageCounter.accept(table.id(), rows.bytes());
      return rows;
    };
  }

  private ScanPage<ScannedRow> page(
      TableSpec table,
      ScanRange range,
      ReadLevel level,
      UnaryOperator<ScanRequest> complete,
      Bytes resume,
      int rowsMax) {
    context.requireCurrent(table);
    requireLoaded(table, level);
    ScanRequest request =
        complete.apply(
            new ScanRequest(
                header(Optional.of(level)),
                table.name(),
                range,
                Optional.of(level),
                new ScanRequest.Limits(rowsMax, 0),
                token(resume),
                context.domainOf(table, range)));
    long start = waiter.ticker().nanos();
    ScanPage<ScannedRow> page =
        SqlErrors.valueOf(
            AwayRefusals.naming(
                table,
                waiter.repeat(deadline ->
                    context
                        .scans()
                        .apply(request)
                        .thenApply(outcome -> blameAwayHome(table, range, outcome)))));
    count(Stream.of(page.header().served()));
    noteLevel(level);
    note(
        page.header().served().region(),
        page.rows().stream().flatMap(row -> row.document().stream()),
        start);
    return page;
  }

  /**
   * Names a home that is away as the cause of a refusal, because a copy can't catch up meanwhile.
   */
  private <T> Outcome<T> blameAwayHome(TableSpec table, ScanRange range, Outcome<T> outcome) {
    if (!(outcome instanceof Outcome.Refused<T> refused)
        || !WAITS_FOR_HOME.contains(refused.refusal().code())) {
      return outcome;
    }
    return context.homes(table, range).stream()
        .filter(context.node().clockProber().regions()::isAway)
        .findFirst()
        .map(away -> Outcome.<T>refused(AwayRefusals.of(away)))
        .orElse(outcome);
  }

  /**
   * Refuses a read as of a moment before the table was loaded. The rows of that moment are those of
   * the table that it has replaced, which may have other types.
   */
  private static void requireLoaded(TableSpec table, ReadLevel level) {
    if (level.moment().filter(table.load().loadedAt()::isAfter).isPresent()) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.HISTORY_GONE,
              table.label()
                  + " was created, truncated or rewritten after the moment of the read; read as of a later time"));
    }
  }

  private static Optional<ResumeToken> token(Bytes resume) {
    try {
      return resume.isEmpty() ? Optional.empty() : Optional.of(ResumeToken.decode(resume));
    } catch (FormatException e) {
      throw new IllegalStateException("a node of this cluster has made the token", e);
    }
  }

  /**
   * The level for a read, so that all reads of the transaction show one moment.
   *
   * <ul>
   *   <li>A snapshot read, or a read with bounded staleness, becomes a read as of that moment. The
   *       first one chooses the moment: the copy's safe time, or the present if that is staler than
   *       the level allows.
   *   <li>A read with bounded staleness keeps its level if {@code Moments.check} refuses the table,
   *       because the table has no past on which all regions agree.
   *   <li>An eventual read takes a moment only if {@link LocalCopies} has chosen one, so that rows
   *       and their index entries agree.
   *   <li>Any other level stays as it is.
   * </ul>
   *
   * @param snapshot finds the copy's safe time
   */
  private ReadLevel atOneMoment(TableSpec table, ReadLevel level, Supplier<HlcTimestamp> snapshot) {
    boolean isBounded = level.stalenessMax().isPresent() && Moments.check(table).isEmpty();
    if (level.equals(ReadLevel.EVENTUAL)) {
      return moment.map(ReadLevel::asOf).orElse(level);
    } else if (!isBounded && level.consistency() != Consistency.SNAPSHOT) {
      return level;
    } else if (moment.isEmpty()) {
      HlcTimestamp safe = snapshot.get();
      moment =
          Optional.of(
              level.allows(context.gateway().moments().age(safe))
                  ? safe
                  : context.node().clock().now());
    }
    return ReadLevel.asOf(moment.get());
  }

  private RequestHeader header(Optional<ReadLevel> level) {
    return level.isPresent() && level.get().consistency() == Consistency.SESSION
        ? context.newHeader().withSessionToken(Objects.requireNonNull(seen.get()))
        : context.newHeader();
  }

  /** Puts a row at the commit, or deletes it if there is no document. */
  void write(TableSpec table, Key key, Optional<Document> document) {
    useForWrites(table);
    Key first = writes.keySet().stream().findFirst().orElse(key);
    int columns = table.partitionKeyColumns();
    if (!first.prefix(columns).equals(key.prefix(columns))
        || writes.size() == WriteRequest.ROWS_MAX) {
      throw notTransactional(
          table, "writing several partition keys, or more than 4,096 rows, in one statement");
    }
    writes.put(
        key,
        new RowWrite(
            new KeyForm.Typed(key), document, conditions.getOrDefault(key, Condition.None.NONE)));
  }

  private void useForWrites(TableSpec table) {
    if (written.filter(other -> other.id() != table.id()).isPresent()) {
      throw notTransactional(table, "writing several tables in one statement");
    }
    written = Optional.of(table);
  }

  void commit(WriteConcern concern) {
    if (!writes.isEmpty()) {
      context.requireCurrent(written.orElseThrow());
      var request =
          new WriteRequest(
              context.newHeader(),
              written.orElseThrow().name(),
              List.copyOf(writes.values()),
              concern);
      WriteAnswer answer =
          SqlErrors.valueOf(
              AwayRefusals.naming(
                  written.orElseThrow(),
                  waiter
                      .uncancellable()
                      .repeat(deadline -> context.gateway().write(request, deadline))));
      seen.updateAndGet(token -> token.after(answer));
      count(Stream.of(answer.header().served()));
    }
  }

  private void count(Stream<AnswerHeader.Served> servers) {
    roundTrips +=
        servers.anyMatch(served -> !served.region().equals(context.gateway().localRegion()))
            ? 1
            : 0;
  }

  /** Notes for {@code EXPLAIN ANALYZE} that a copy was read, unless the level is strong. */
  private void noteLevel(ReadLevel level) {
    if (!StoreTransaction.isStrong(level)) {
      traffic.ifPresent(Traffic::onCopyRead);
    }
  }

  /** Measures an answer by its documents. */
  private void note(Region region, Stream<Document> documents, long startNanos) {
    traffic.ifPresent(figures -> {
      LongSummaryStatistics sizes = documents.mapToLong(PlainRows::sizeOf).summaryStatistics();
      figures.add(
          region,
          new Traffic.Usage(
              1,
              sizes.getCount(),
              sizes.getCount(),
              0,
              sizes.getSum(),
              Duration.ofNanos(waiter.ticker().nanos() - startNanos)));
    });
  }

  private static long sizeOf(Document document) {
    try {
      return DocumentCodec.encode(document).length();
    } catch (FormatException e) {
      throw new IllegalStateException("the document was stored", e);
    }
  }

  static SqlException notTransactional(TableSpec table, String what) {
    return SqlException.notSupported(what + ", because " + table.label() + " is not transactional")
        .withHint(
            table.placement().locality().isHomed()
                ? "Run 'isochrone table alter " + table.name() + " --transactional'."
                : "Use a table with homes.");
  }

  private static Optional<Document> document(TableSpec table, ReadAnswer answer) {
    return answer.siblings().isEmpty() ? answer.document() : newest(table, answer.documents());
  }

  private static Row row(TableSpec table, ScannedRow row) {
    return new Row(
        row.key(), row.document().or(() -> newest(table, row.documents())).orElseThrow());
  }

  /** A table that SQL defines shows the newest sibling, so that one conflict fails no query. */
  private static Optional<Document> newest(TableSpec table, List<Document> siblings) {
    if (!table.attributes().hasDefinition()) {
      throw SqlState.CARDINALITY_VIOLATION
          .error("a row has concurrent versions from several regions")
          .withHint("List them with isochrone_siblings(), or with 'isochrone get'.");
    }
    return Streams.findLast(siblings.stream());
  }
}

package dev.isochrone.client;

import dev.isochrone.client.ScanStream.Event;
import dev.isochrone.client.retry.RetryState;
import dev.isochrone.client.retry.RetryStep;
import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.client.routing.ScanRoute;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.GrpcRefusals;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a scan. The client fetches the next page while the caller uses the current one.
 *
 * <p>All rows that one server sends of a partition are read at the same log position. A scan of a
 * table reads the partitions of one region in the order of their slots, and switches to another
 * server for partitions that the current one does not hold. If a stream breaks, the scan continues
 * at another server after the last page received, so no row is returned twice. The rest of the
 * partition is then read at another log position; {@link #header} and {@link #resumeCount} show
 * that.
 *
 * <p>A scan {@linkplain ScanOptions#inOrder in order} of several partition keys reads each
 * partition at several log positions.
 *
 * <p>Not thread-safe; {@link #next} blocks. Close the scan, because the server keeps old versions
 * of the rows until then.
 */
public final class RowScan implements AutoCloseable {
  /**
   * The number of slots divided by the golden ratio. As a factor, it spreads consecutive numbers
   * evenly over the slots.
   */
  private static final int SLOT_STRIDE = 10_125;

  private final Dispatcher dispatcher;
  private final Scanned scanned;
  private final ScanOptions options;
  private final Duration timeout;
  private final Optional<Pages> source;
  private final String requestId;
  private final CountDownLatch sleeper = new CountDownLatch(1);

  /** Gives the routing table in which the table's servers are looked up; see {@code routeBy}. */
  private Supplier<Outcome<RoutingTable>> routes;

  private @Nullable ScanStream stream;

  /** The server of the latest stream. */
  private @Nullable Endpoint server;

  private @Nullable ScanRoute route;

  /** The version of the directory when the present retries began. */
  private long directoryVersion;

  /**
   * Chooses the servers and delays of the attempts for one page. Null when the next attempt begins
   * afresh: after a page has arrived, or the directory has changed.
   */
  private @Nullable RetryState retryState;

  private @Nullable ScanPage<ScannedRow> page;
  private int nextRow;

  /**
   * Continues after the last page whose rows were all returned. A new stream continues after {@code
   * page} instead, the last page received.
   */
  private Bytes token;

  private long receivedRows;
  private boolean isEnded;

  /** Whether the present stream has not delivered a page yet. */
  private boolean isNewStream = true;

  private int resumeCount;

  /**
   * The range to scan.
   *
   * @param session the session that reads, if any
   * @param isByColumn whether documents of SQL's tables have their columns; otherwise they are as
   *     stored, for backups
   */
  record Scanned(TableName table, ScanRange range, Optional<Session> session, boolean isByColumn) {
    Scanned(TableName table, ScanRange range, Optional<Session> session) {
      this(table, range, session, /* isByColumn= */ true);
    }
  }

  /**
   * A source of pages that replaces the scan's own streams and retries. It serves a scan in a
   * transaction, or one over several residency domains, and chooses its servers itself.
   */
  interface Pages {
    /** Reads the page after a token. The server may return fewer rows. */
    ScanPage<ScannedRow> fetch(Bytes resume, int rowsMax) throws RefusedException;

    /** Called when the scan needs no more pages, possibly several times. */
    void close();
  }

  /**
   * Creates a scan. It sends nothing before the first call of {@link #next}.
   *
   * @param timeout for each page
   */
  RowScan(
      Dispatcher dispatcher,
      Scanned scanned,
      ScanOptions options,
      Duration timeout,
      Optional<Pages> source) {
    this.dispatcher = dispatcher;
    this.scanned = scanned;
    this.options = options;
    this.timeout = timeout;
    this.source = source;
    this.requestId = dispatcher.requestIds().get();
    this.token = options.resume();
    this.routes = () -> Outcome.done(dispatcher.directories().routingTable());
  }

  /**
   * Makes the scan use another routing table than the client's. Servers check the id that the
   * scanned table has in it.
   */
  void routeBy(Supplier<Outcome<RoutingTable>> other) {
    routes = other;
  }

  /**
   * Returns the next row; empty after the last one, or when the limit is reached.
   *
   * @throws RefusedException the last refusal, if no page arrived within the client's timeout or if
   *     retrying can't help
   */
  public Optional<ScannedRow> next() throws RefusedException {
    while (page == null || nextRow == page.rows().size()) {
      if (page != null) {
        token = page.resume();
      }
      if (isEnded) {
        return Optional.empty();
      }
      page = nextPage();
      nextRow = 0;
    }
    return Optional.of(page.rows().get(nextRow++));
  }

  /** Fetches the page after the present one, which must not be the last. */
  ScanPage<ScannedRow> nextPage() throws RefusedException {
    page = source.isPresent() ? accept(source.get().fetch(token, pageRows())) : fetch();
    return page;
  }

  /** The header of the page that contains the last returned row; empty before the first row. */
  public Optional<ScanHeader> header() {
    return Optional.ofNullable(page).map(ScanPage::header);
  }

  /** How often the scan has continued within a partition at another log position. */
  public int resumeCount() {
    return resumeCount;
  }

  /**
   * Returns a token that continues the scan after the last page whose rows were all returned. It
   * also works in another process. After {@link #next} returned empty, the token is empty if there
   * are no more rows.
   */
  public Bytes resumeToken() {
    return token;
  }

  /** Ends the scan. Idempotent. */
  @Override
  public void close() {
    isEnded = true;
    closeStream();
  }

  /** The most rows that the options allow in the next page. */
  private int pageRows() {
    long remaining = options.limit() == 0 ? Integer.MAX_VALUE : options.limit() - receivedRows;
    return (int)
        Math.min(remaining, options.pageRows() == 0 ? Integer.MAX_VALUE : options.pageRows());
  }

  private void closeStream() {
    source.ifPresent(Pages::close);
    if (stream != null) {
      stream.cancel();
      stream = null;
    }
  }

  private ScanPage<ScannedRow> fetch() throws RefusedException {
    TimeLimit deadline = dispatcher.deadlineAfter(timeout);
    Refusal lastRefusal = AttemptRefusals.NOT_ASKED;
    try {
      while (true) {
        if (stream == null) {
          perform(retryState().start(), deadline);
        }
        Outcome<ScanPage<ScannedRow>> outcome = receive(deadline, lastRefusal);
        if (outcome instanceof Outcome.Done<ScanPage<ScannedRow>> done) {
          return accept(done.value());
        }
        lastRefusal = ((Outcome.Refused<ScanPage<ScannedRow>>) outcome).refusal();
        if (isContinuedElsewhere(lastRefusal)) {
          closeStream(); // The next stream starts after the last page.
        } else {
          retryElsewhere(lastRefusal, deadline);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closeStream();
      throw Refusal.later(RefusalCode.HOME_UNREACHABLE, "interrupted", Duration.ZERO).asException();
    }
  }

  /**
   * Whether the server has sent everything that it can: it does not hold the next partition ({@code
   * NOT_LEADER}), or its snapshot has become too old ({@code STALE}). That is no failure, so the
   * scan opens a new stream without a delay.
   *
   * <p>It holds only if this stream has delivered a page. Otherwise the scan could go from server
   * to server without progress and without a pause. It also holds only if any replica may serve the
   * scan. If a leader must, the refusal goes through the retries, which look for that leader.
   */
  private boolean isContinuedElsewhere(Refusal refusal) {
    boolean ended = refusal.code() == RefusalCode.NOT_LEADER || refusal.code() == RefusalCode.STALE;
    return ended && !isNewStream && leaderReplicas().isEmpty();
  }

  /** Returns the next page of the stream, or the refusal that ended it. */
  private Outcome<ScanPage<ScannedRow>> receive(TimeLimit deadline, Refusal lastRefusal)
      throws InterruptedException, RefusedException {
    Duration remaining = deadline.remaining();
    if (remaining.isNegative() || remaining.isZero() || stream == null) {
      closeStream();
      throw lastRefusal.asException();
    }
    // Spend half of the remaining time on this server, to leave time for another one.
    @Nullable Event event = stream.next(remaining.dividedBy(2).plusNanos(1));
    if (event instanceof Event.Page received) {
      return ScanWire.fromProto(received.page());
    } else if (event instanceof Event.Failed failed) {
      return Outcome.refused(GrpcRefusals.ofRead(failed.cause()));
    }
    return Outcome.refused(
        Refusal.later(
            RefusalCode.HOME_UNREACHABLE,
            event == null ? "the server sent no page in time" : "the server ended the scan early",
            Duration.ZERO));
  }

  private ScanPage<ScannedRow> accept(ScanPage<ScannedRow> newPage) {
    retryState = null; // The page arrived, so the next failure starts with fresh retries.
    boolean isOneMoment = options.level().filter(ReadLevel::isPast).isPresent();
    // A new stream in the middle of a partition reads at another log position. `page` is still the
    // previous page here, and null at the start of the scan. The position does not matter to a read
    // of the past, whose moment stays the same.
    resumeCount += isNewStream && page != null && !isOneMoment && !endsPartition(page) ? 1 : 0;
    isNewStream = false;
    receivedRows += newPage.rows().size();
    isEnded =
        newPage.resume().isEmpty() || (options.limit() > 0 && receivedRows >= options.limit());
    leaderReplicas()
        .ifPresent(home -> newPage.header().leader().ifPresent(leader -> home.setLeader(leader)));
    scanned.session().ifPresent(session -> session.onPage(newPage));
    if (isEnded) {
      closeStream();
    }
    return newPage;
  }

  /**
   * Whether the page completes a partition. The rows after it belong to another partition, so none
   * of that partition was read at an earlier log position.
   */
  private static boolean endsPartition(ScanPage<ScannedRow> page) {
    return decodeToken(page.resume())
        .fold(
            token ->
                token
                    .filter(resumeToken -> resumeToken.position() instanceof ResumeToken.AtSlot)
                    .isPresent(),
            refusal -> false);
  }

  /**
   * Ends the refused stream, and prepares the next attempt. If the client has a newer directory
   * than when the retries began, this opens no stream: {@code fetch} starts afresh with a new
   * route. Otherwise it takes the retry state's next step, which opens a stream or throws.
   */
  private void retryElsewhere(Refusal refusal, TimeLimit deadline)
      throws InterruptedException, RefusedException {
    closeStream();
    updateLeader(refusal);
    if (refusal.kind() == RefusalKind.NEVER) {
      throw refusal.asException();
    }
    if (server != null) {
      dispatcher.directories().onRefused(server, refusal, deadline.ticker());
    }
    if (dispatcher.directories().directory().version() > directoryVersion) {
      retryState = null; // The rows may have another home, or other replicas.
    } else {
      perform(retryState().onRefused(refusal), deadline);
    }
  }

  private void perform(RetryStep step, TimeLimit deadline)
      throws InterruptedException, RefusedException {
    if (step instanceof RetryStep.Send send) {
      open(send.server());
    } else if (step instanceof RetryStep.SendAfterDelay later) {
      if (later.delay().compareTo(deadline.remaining()) >= 0) {
        throw later.refusal().asExceptionOf(requestId);
      }
      boolean unused = sleeper.await(later.delay().toNanos(), TimeUnit.NANOSECONDS);
      open(later.server());
    } else if (step instanceof RetryStep.RefreshDirectory refresh) {
      fetchDirectory(refresh, deadline);
    } else if (step instanceof RetryStep.Fail failure) {
      throw failure.refusal().asExceptionOf(requestId);
    } else {
      throw new AssertionError(step);
    }
  }

  private void fetchDirectory(RetryStep.RefreshDirectory refresh, TimeLimit deadline)
      throws InterruptedException, RefusedException {
    try {
      var unused =
          dispatcher
              .directories()
              .fetch(Address.of(refresh.preferredServer()), deadline)
              .get(Math.max(1, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw refresh.refusal().asException();
    }
    ScanRoute next = route();
    // A second refusal for an old directory would end the scan. If this refresh shows a new home,
    // the rows are moving, so allow another one.
    if (route != null && next.routedBy().homeEpoch() != route.routedBy().homeEpoch()) {
      retryState().onHomeChanged();
    }
    route = next;
    perform(retryState().restart(next.candidates()), deadline);
  }

  private RetryState retryState() throws RefusedException {
    if (retryState == null) {
      directoryVersion = dispatcher.directories().directory().version();
      route = route();
      retryState = dispatcher.newRetryState(candidates(route), /* repeatable= */ false);
    }
    return retryState;
  }

  /**
   * The servers to ask, balanced if any replica may serve the scan. A scan has no single key, so a
   * fixed slot stands in for it, and a policy by hash keeps the scan at one replica.
   */
  private List<Endpoint> candidates(ScanRoute found) {
    return found.leaderReplicas().isPresent()
        ? found.candidates()
        : dispatcher.balance(
            found.candidates(), dispatcher.directories().routingTable(), Slot.FIRST);
  }

  /**
   * The servers for the rest of the scan: those of the slot at which the last page has ended, or
   * else of {@code firstSlot}.
   */
  private ScanRoute route() throws RefusedException {
    return ScanRoute.find(
            routes.get().orThrow(),
            scanned.table(),
            scanned.range(),
            options.level(),
            options.domain(),
            lastResumeToken().orThrow().flatMap(ResumeToken::slot).orElseGet(this::firstSlot),
            dispatcher.rotation())
        .orThrow();
  }

  /**
   * The slot whose replicas are asked first. A scan in order can run at any node, which merges the
   * partitions, so such scans pick a slot by their request id to spread the load.
   */
  private Slot firstSlot() {
    return options.order().isPresent()
        ? new Slot(Math.floorMod(requestId.hashCode() * SLOT_STRIDE, Slot.COUNT))
        : Slot.FIRST;
  }

  private void open(Endpoint endpoint) throws RefusedException {
    server = endpoint;
    isNewStream = true;
    var message = ScanWire.toProto(request(route())).toBuilder();
    message.getHeaderBuilder().setSqlColumns(scanned.isByColumn());
    stream = ScanStream.open(dispatcher.channels().to(endpoint), message.build(), options.order());
  }

  private ScanRequest request(ScanRoute scanRoute) throws RefusedException {
    Optional<ResumeToken> resume = lastResumeToken().orThrow();
    long remaining = options.limit() == 0 ? 0 : options.limit() - receivedRows;
    RequestHeader header =
        new RequestHeader(
            requestId,
            dispatcher.callerRegion(),
            /* noForward= */ true,
            Optional.of(scanRoute.routedBy()));
    return new ScanRequest(
        scanned.session().map(session -> header.withSessionToken(session.seen())).orElse(header),
        scanned.table(),
        scanned.range(),
        options.level(),
        new ScanRequest.Limits(remaining, options.pageRows()),
        resume,
        options.domain());
  }

  /** The token to continue after the last page received. */
  private Outcome<Optional<ResumeToken>> lastResumeToken() {
    return decodeToken(page == null ? token : page.resume());
  }

  /** Decodes a resume token. */
  private static Outcome<Optional<ResumeToken>> decodeToken(Bytes resume) {
    try {
      return Outcome.done(
          resume.isEmpty() ? Optional.empty() : Optional.of(ResumeToken.decode(resume)));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_REQUEST, "not a valid resume token for this release"));
    }
  }

  /** The partition whose leader serves the scan; empty if any replica may serve it. */
  private Optional<PartitionReplicas> leaderReplicas() {
    return Optional.ofNullable(route).flatMap(ScanRoute::leaderReplicas);
  }

  private void updateLeader(Refusal refusal) {
    // Without a leader, any replica may serve this scan, so its refusal says nothing about leaders.
    Endpoint endpoint = server;
    if (endpoint != null) {
      leaderReplicas().ifPresent(home -> home.onRefused(endpoint, refusal));
    }
  }

  /**
   * How often the scan has continued within a partition at another log position.
   *
   * @deprecated use {@link #resumeCount}
   */
  @Deprecated
  public int resumptions() {
    return resumeCount();
  }

  /**
   * Returns a token that continues the scan.
   *
   * @deprecated use {@link #resumeToken}
   */
  @Deprecated
  public Bytes resume() {
    return resumeToken();
  }
}

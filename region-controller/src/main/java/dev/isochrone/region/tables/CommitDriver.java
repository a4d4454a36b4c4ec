package dev.isochrone.region.tables;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches staged commits on the leader of the global directory. The gateway of a commit renews it
 * with each call, and asks here whether its fence has ended. Thread-safe; never blocks.
 *
 * <p>A commit is first <b>undecided</b>, and can be rolled back. Once it is <b>decided</b>, a node
 * applies its patches. It is then <b>sealed</b>: all rows are written, and strong reads wait.
 * Finally it is <b>published</b>, which makes it visible. An <b>obstacle</b> is the reason why its
 * fence has not ended yet.
 *
 * <p>If a gateway is silent for 15 seconds, an undecided commit is rolled back. A decided one must
 * end: another node takes over if patches remain to be applied, and otherwise this driver seals and
 * publishes the commit itself.
 */
public final class CommitDriver extends OperationDriver<CommitCommand> {
  private static final Logger LOG = LoggerFactory.getLogger(CommitDriver.class);

  static final Duration SILENCE_MAX = Duration.ofSeconds(15);

  private static final int NAMED_TABLES_MAX = 3;

  /** What this leader knows of a commit. A new leader starts afresh. */
  private static final class Contact {
    final long firstNanos;
    final AtomicLong lastNanos;
    volatile Optional<String> obstacle = Optional.empty();

    Contact(long now) {
      firstNanos = now;
      lastNanos = new AtomicLong(now);
    }
  }

  private final FreezeSurvey survey;
  private final Ticker ticker;
  private final Map<String, Contact> contacts = new ConcurrentHashMap<>();

  /** When {@code attemptAll} last ran, to notice a pause of this process. */
  private final AtomicLong lastRoundNanos = new AtomicLong();

  public CommitDriver(ControlPlane controlPlane, FreezeSurvey survey, Ticker ticker) {
    super(controlPlane);
    this.survey = survey;
    this.ticker = ticker;
    controlPlane.stalls().addSource(this::findLasting);
  }

  /** Notes that a node works on the commit. */
  public void renew(String id) {
    contact(id).lastNanos.set(ticker.nanos());
  }

  /**
   * Whether the calling node may take over a decided commit whose node is silent. Only one caller
   * gets it. Two would do no harm, but would do the same work.
   */
  public boolean takeOver(GlobalDirectoryState state, String id) {
    AtomicLong last = contact(id).lastNanos;
    long heard = last.get();
    return state.commits().find(id).filter(OpenCommit::isDecided).isPresent()
        && isSilent(heard, ticker.nanos())
        && last.compareAndSet(heard, ticker.nanos());
  }

  /**
   * Returns the time of an open commit's fence, or refuses with its obstacle. For a sealed commit,
   * it returns the time at which to publish it instead.
   *
   * <p>The fence has ended once the regions obey its home version, and no failover can revert the
   * writes before it. The heirs of a failed or departing region may lack rows that a decided commit
   * has applied. So such a commit waits while the cut of any failover is open, or a departure is
   * pending.
   *
   * @param others the ids of further tables whose regions must take part. The gateway names tables
   *     here before it closes them, to find out whether their regions answer
   */
  public CompletableFuture<Outcome<HlcTimestamp>> checkFence(
      GlobalDirectoryState state, String id, Set<Integer> others) {
    OpenCommit commit = state.commits().find(id).orElseThrow();

    boolean mayLoseWrites =
        !state.homes().versions().openCuts().isEmpty() || !state.departures().pending().isEmpty();
    CompletableFuture<Outcome<HlcTimestamp>> time =
        (commit.isDecided() && mayLoseWrites)
            ? refused(
                Refusal.of(
                    RefusalCode.REGION_BUSY,
                    "the change waits until heirs serve the rows of a failed or departing region"))
            : new Fences(survey, state)
                .checkDurable(fencedTables(state, id, others), commit.fence());
    return time.thenApply(outcome -> {
      contact(id).obstacle =
          outcome.fold(any -> Optional.empty(), why -> Optional.of(why.message()));
      return outcome.map(at -> commit.isSealed() ? timeOfPublication(state, id, at) : at);
    });
  }

  /**
   * The tables whose regions must pass the commit's present fence: the {@code others}, and the
   * commit's own closed and hidden tables. After the decision, only those of its own count that
   * {@code isFencedAfterDecision} selects.
   */
  static List<TableSpec> fencedTables(GlobalDirectoryState state, String id, Set<Integer> others) {
    boolean isDecided = state.commits().find(id).orElseThrow().isDecided();
    return Stream.concat(
            state.sqlTables().inLoads().stream(), state.sqlTables().inUse(others).stream())
        .filter(table ->
            others.contains(table.id())
                || (ClosedTables.belongsTo(id, table)
                    && (!isDecided || isFencedAfterDecision(state, table))))
        .toList();
  }

  /**
   * The time at which a commit is published. It is after the fence, the seal, and all recorded
   * changes of tables. A change that is further ahead of the fence than clocks may differ is
   * ignored, because its clock was wrong.
   */
  static HlcTimestamp timeOfPublication(GlobalDirectoryState state, String id, HlcTimestamp fence) {
    return Stream.concat(
            ClosedTables.parts(state.tables(), id).stream()
                .flatMap(part -> part.sealedAt().or(part::decidedAt).stream()),
            state.history().changes().stream()
                .map(TableHistory.Change::at)
                .filter(at -> at.millis() - fence.millis() <= HybridClock.OFFSET_MAX.toMillis()))
        .reduce(fence, HlcTimestamp::max)
        .next();
  }

  /**
   * A decided commit waits only for regions that get its patches, or could serve replaced rows. It
   * does not wait for a replaced table that is <b>stranded</b>: a failover has found no heir for
   * some of its rows.
   */
  private static boolean isFencedAfterDecision(GlobalDirectoryState state, TableSpec table) {
    Role role = table.role().orElseThrow();
    return role == Role.PATCH
        || (role == Role.REPLACEMENT && !new ClosedTables(state).isStranded(table));
  }

  @Override
  public void advance(boolean isLeader) {
    if (!isLeader) {
      contacts.clear();
    }
    super.advance(isLeader);
  }

  /**
   * Ends each commit whose node is silent, except a decided one whose patches are still to be
   * applied ({@code needsNode}). That one waits until another node calls {@code takeOver}.
   */
  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    contacts.keySet().retainAll(state.commits().byId().keySet());
    long now = ticker.nanos();
    if (isSilent(lastRoundNanos.getAndSet(now), now)) {
      contacts
          .keySet()
          .forEach(this::renew); // This leader has paused, and heard no node meanwhile.
    }
    state
        .commits()
        .byId()
        .forEach((id, commit) -> {
          if (isSilent(contact(id).lastNanos.get(), now)
              && !new CommitChanges(state, id).needsNode()) {
            attempt("the end of commit " + id, () -> end(state, id, commit));
          }
        });
  }

  /**
   * Returns the next step of a commit whose node is silent. An undecided commit is rolled back. A
   * decided one waits for its fence, and is then sealed. The seal begins another fence, after which
   * a later round publishes the commit. The publication carries no definitions, because the
   * decision has stored them.
   */
  private CompletableFuture<Outcome<CommitCommand>> end(
      GlobalDirectoryState state, String id, OpenCommit commit) {
    if (!commit.isDecided()) {
      LOG.warn("commit {} is being rolled back, because its node is silent", id);
      return done(new CommitCommand.RollBack(id));
    }
    return then(
        checkFence(state, id, Set.of()),
        at ->
            done(
                commit.isSealed()
                    ? new CommitCommand.Publish(
                        commit.fence(),
                        new DefinitionCommand(id, 0, List.of(), List.of(), List.of(), at))
                    : new CommitCommand.Seal(id, commit.step(), at)));
  }

  private Contact contact(String id) {
    return contacts.computeIfAbsent(id, any -> new Contact(ticker.nanos()));
  }

  private static boolean isSilent(long fromNanos, long toNanos) {
    return toNanos - fromNanos > SILENCE_MAX.toNanos();
  }

  /**
   * Reports the commits that have kept tables closed for long, for {@code isochrone status}. A
   * commit whose fence has an obstacle is reported at an age of {@code SILENCE_MAX}, and any other
   * one at {@code Stalls.PATIENCE}.
   */
  private List<Stall> findLasting() {
    GlobalDirectoryState state = controlPlane.global();
    List<Stall> lasting = new ArrayList<>();
    contacts.forEach((id, contact) -> {
      Duration age = Duration.ofNanos(ticker.nanos() - contact.firstNanos);
      Duration patience = contact.obstacle.isPresent() ? SILENCE_MAX : Stalls.PATIENCE;
      if (age.compareTo(patience) >= 0) {
        describe(state, id, contact.obstacle, age).ifPresent(lasting::add);
      }
    });
    return lasting;
  }

  /**
   * Describes a commit that keeps writers waiting; empty if it keeps none. Before the decision, a
   * table counts only if transactions can't write it either: a large transaction may leave its
   * table open to them, because they respect its stored locks.
   */
  private static Optional<Stall> describe(
      GlobalDirectoryState state, String id, Optional<String> obstacle, Duration age) {
    List<TableSpec> tables =
        new ClosedTables(state).tablesOf(ClosedTables.parts(state.tables(), id));
    boolean isDecided = state.commits().find(id).filter(OpenCommit::isDecided).isPresent();
    List<String> closed =
        tables.stream()
            .filter(isDecided ? TableSpec::isClosed : TableSpec::isClosedToTransactions)
            .map(table -> table.visibleName().toString())
            .distinct()
            .limit(NAMED_TABLES_MAX)
            .toList();
    if (closed.isEmpty()) {
      return Optional.empty();
    }
    String next =
        isDecided
            ? "it can't be rolled back any more. Wait for its end; start a region that is down, or fail it over"
            : "wait for its end, or close its connection, which rolls it back";
    return Optional.of(
        new Stall(
            closed.get(0),
            "a migration or large transaction keeps the writers of %s waiting: %s"
                .formatted(
                    String.join(", ", closed),
                    obstacle.orElse(
                        isDecided
                            ? "it has committed, and its rows are being written"
                            : "it is still open")),
            age,
            tables.stream()
                .filter(new ClosedTables(state)::isLostPatch)
                .findFirst()
                .map(patch ->
                    "start the failed region. If it is lost, give up the changes to %s: isochrone table drop %s --purge"
                        .formatted(patch.visibleName(), patch.name()))
                .orElse(next),
            /* isFailure= */ obstacle.isPresent()));
  }
}

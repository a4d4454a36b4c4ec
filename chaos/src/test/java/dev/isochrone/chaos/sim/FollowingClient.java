package dev.isochrone.chaos.sim;

import dev.isochrone.client.retry.RetryState;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A model of the Java client for rows that move. It sends one request at a time, by a directory
 * that it only fetches after a refusal, and repeats a write with unknown outcome at the same home.
 */
final class FollowingClient {
  private static final long THINK_MAX_MILLIS = 150;
  private static final long TIMEOUT_MILLIS = 800;
  private static final int ATTEMPTS_MAX = 8;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SimulatedHomes homes;
  private final SimulatedRegion region;
  private final long session;
  private final HlcTimestamp opened;
  private Directory directory;
  private long sequence;

  /** The number of the current attempt; answers to earlier ones are ignored. */
  private int current;

  FollowingClient(
      SimulatedCluster cluster, SimulatedHomes homes, SimulatedRegion region, long session) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.homes = homes;
    this.region = region;
    this.session = session;
    this.opened = region.nodes().get(0).clock().now();
    this.directory = homes.newest();
  }

  /** Sends the next request after a random pause. */
  void sendNext() {
    current++;
    scheduler.after(
        scheduler.between(1, THINK_MAX_MILLIS),
        () -> {
          if (!homes.isStopped()) {
            Key key = scheduler.oneOf(homes.keys());
            HomeHistory.UserSession user = scheduler.oneOf(homes.history().sessions());
            if (scheduler.chance(60)) {
              read(key, user);
            } else {
              new Write(key, user).attempt();
            }
          }
        });
  }

  private void read(Key key, HomeHistory.UserSession user) {
    Consistency level =
        scheduler.oneOf(
            List.of(
                Consistency.STRONG,
                Consistency.SESSION,
                Consistency.SESSION,
                Consistency.EVENTUAL,
                Consistency.REGION_STRONG));
    RowPlace place = homes.place(directory, key);
    boolean goesHome = level == Consistency.STRONG || scheduler.chance(20);
    SimulatedNode node =
        chooseNode(
            goesHome ? homes.region(place.home().region()) : region, place, goesHome ? 85 : 20);
    RequestHeader header = header(place.home(), /* isUnknown= */ false, Optional.empty());
    ReadRequest request =
        new ReadRequest(
            level == Consistency.SESSION ? header.withSessionToken(user.token()) : header,
            SimulatedHomes.TABLE,
            new KeyForm.Typed(key),
            level);
    Optional<Version> floor =
        level == Consistency.SESSION ? user.seen(place.key()) : Optional.empty();
    long began = scheduler.millis();
    Function<TimeLimit, CompletableFuture<Outcome<HomeHistory.Read>>> call =
        deadline -> {
          int homeVersion = node.directory().homes().current();
          return homes
              .gateway(node, /* isForWrite= */ false)
              .read(request, deadline)
              .thenApply(outcome ->
                  outcome.map(answer ->
                      new HomeHistory.Read(
                          place.key(),
                          level,
                          floor,
                          answer.header(),
                          node,
                          homeVersion,
                          began,
                          scheduler.millis())));
        };
    send(
        node,
        call,
        outcome -> {
          if (outcome instanceof Outcome.Done<HomeHistory.Read> done) {
            homes.history().reads().add(done.value());
            done.value()
                .answer()
                .version()
                .ifPresent(version -> user.observe(place.key(), version));
          } else if (scheduler.chance(50)) {
            fetchDirectory();
          }
          sendNext();
        });
  }

  /** One write with all its attempts. */
  private final class Write {
    private final Key key;
    private final HomeHistory.UserSession user;
    private final Optional<Document> document;
    private final Operation operation;
    private RowPlace place;
    private boolean isUnknown;
    private int attempts;

    Write(Key key, HomeHistory.UserSession user) {
      int id = homes.history().writes().size();
      this.key = key;
      this.user = user;
      this.place = homes.place(directory, key);
      this.document =
          Optional.of(Document.of(Map.of("operation", new Value.Int64(id))))
              .filter(any -> !scheduler.chance(20));
      Condition condition =
          scheduler.chance(30) ? Condition.on(user.seen(place.key())) : Condition.None.NONE;
      this.operation =
          new Operation(
              id,
              new Operation.Request(
                  List.of(place.key()), document.map(FollowingClient::encode), condition),
              scheduler.millis());
      homes.history().writes().add(operation);
      sequence++;
    }

    void attempt() {
      attempts++;
      SimulatedNode node = chooseNode(homes.region(place.home().region()), place, 85);
      WriteRequest request =
          new WriteRequest(
              header(
                  place.home(),
                  isUnknown,
                  Optional.of(new SessionSequence(session, opened, sequence, sequence))),
              SimulatedHomes.TABLE,
              List.of(
                  new RowWrite(new KeyForm.Typed(key), document, operation.request().condition())));
      send(
          node,
          deadline -> homes.gateway(node, /* isForWrite= */ true).write(request, deadline),
          this::onAnswer);
    }

    private void onAnswer(Outcome<WriteAnswer> outcome) {
      if (outcome instanceof Outcome.Done<WriteAnswer> done) {
        Version version = done.value().header().version().orElseThrow();
        if (isUnknown && version.homeEpoch() < homes.place(directory, key).home().epoch()) {
          scheduler.count("writes that a former home confirmed");
        }
        user.observe(place.key(), version);
        end(Operation.Verdict.DONE, version);
        return;
      }
      Refusal refusal = ((Outcome.Refused<WriteAnswer>) outcome).refusal();
      scheduler.count(refusal.code().name());
      scheduler.trace(operation + " " + refusal.code());
      isUnknown =
          refusal.kind() == RefusalKind.UNKNOWN
              || (isUnknown
                  && refusal.code() != RefusalCode.HOME_MOVED
                  && !RetryState.appliesToAllAttempts(refusal));
      if (refusal.code() == RefusalCode.CONDITION_FAILED || attempts == ATTEMPTS_MAX) {
        end(isUnknown ? Operation.Verdict.UNKNOWN : Operation.Verdict.REFUSED, null);
        return;
      }
      fetchDirectory();
      RowPlace next = homes.place(directory, key);
      if (next.home().region().equals(place.home().region())) {
        place = next;
      } else if (!isUnknown || cluster.mutationPoints().followsWithUnknownOutcome()) {
        place = next;
        sequence++;
      }
      scheduler.after(scheduler.between(1, THINK_MAX_MILLIS), this::attempt);
    }

    private void end(Operation.Verdict verdict, @Nullable Version version) {
      var _ = operation.complete(verdict, version, scheduler.millis());
      scheduler.trace(operation.toString());
      sendNext();
    }
  }

  /** Sends a request that can be lost or late, like its answer. Reports exactly one outcome. */
  private <T> void send(
      SimulatedNode node,
      Function<TimeLimit, CompletableFuture<Outcome<T>>> call,
      Consumer<Outcome<T>> onOutcome) {
    int attempt = ++current;
    Consumer<Outcome<T>> once =
        outcome -> {
          if (attempt == current) {
            current++;
            onOutcome.accept(outcome);
          }
        };
    scheduler.after(
        TIMEOUT_MILLIS,
        () -> once.accept(Outcome.refused(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "no answer"))));
    travel(
        node,
        () -> {
          if (!node.isUp()) {
            once.accept(
                Outcome.refused(Refusal.of(RefusalCode.HOME_UNREACHABLE, "the node is down")));
            return;
          }
          int incarnation = node.incarnation();
          CompletableFuture<?> _ =
              call.apply(TimeLimit.in(REQUEST_TIMEOUT, scheduler::nanos))
                  .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                      scheduler.fail("a request failed", failure);
                    } else if (node.isRunning(incarnation)) {
                      travel(node, () -> once.accept(outcome));
                    }
                  });
        });
  }

  private void travel(SimulatedNode node, Runnable arrival) {
    long millis = node.region() == region ? scheduler.between(1, 10) : scheduler.between(20, 100);
    scheduler.after(
        scheduler.chance(4) ? scheduler.between(millis, 3 * TIMEOUT_MILLIS) : millis, arrival);
  }

  /** Asks any node, and keeps the newer directory. */
  private void fetchDirectory() {
    Directory fetched =
        homes.directory(scheduler.oneOf(scheduler.oneOf(cluster.regions()).nodes()).directory());
    directory = fetched.version() > directory.version() ? fetched : directory;
  }

  private SimulatedNode chooseNode(SimulatedRegion target, RowPlace place, int leaderPercent) {
    return target
        .partition(place.slot())
        .leader()
        .filter(leader -> scheduler.chance(leaderPercent))
        .map(SimulatedReplica::node)
        .orElseGet(() -> scheduler.oneOf(target.nodes()));
  }

  private static RequestHeader header(
      Home home, boolean isUnknown, Optional<SessionSequence> sequence) {
    RequestHeader.RoutedBy routedBy =
        new RequestHeader.RoutedBy(
            Tables.HOMED, home.ruleVersion(), home.epoch(), isUnknown, /* followsMoves= */ true);
    return new RequestHeader(
        RequestId.of("r-1"),
        Optional.empty(),
        /* noForward= */ true,
        Optional.of(routedBy),
        sequence,
        Optional.empty());
  }

  private static Bytes encode(Document document) {
    try {
      return DocumentCodec.encode(document);
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }
}

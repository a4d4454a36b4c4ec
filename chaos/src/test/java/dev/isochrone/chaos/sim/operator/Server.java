package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A process. Its timers and messages wait while it is paused, and end when it is killed. */
class Server {
  private static final long CALL_MILLIS_MAX = 3_500;
  private static final Refusal NO_ANSWER = Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "no answer");
  private static final Refusal DOWN = Refusal.of(RefusalCode.HOME_UNREACHABLE, "it is down");

  final World world;
  final SimulationScheduler scheduler;
  private final List<Runnable> held = new ArrayList<>();
  private NodeId id;
  private boolean isUp;
  private boolean isPaused;
  private boolean isGone;

  /** Counts starts and kills. */
  private int run;

  Server(World world, NodeId id) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.id = id;
  }

  /** Starts the process, unless it runs or its disk is gone. */
  final void start() {
    if (!isUp && !isGone) {
      scheduler.trace(id + " starts");
      isUp = true;
      run++;
      onStart();
    }
  }

  final void kill() {
    if (isUp) {
      scheduler.trace(id + " is killed");
      isUp = false;
      isPaused = false;
      held.clear();
      run++;
      onKill();
    }
  }

  /** Kills the process, and loses its disk. */
  final void destroy() {
    kill();
    isGone = true;
  }

  final void pause() {
    scheduler.trace(id + " is paused");
    isPaused = isUp;
  }

  final void resume() {
    if (isPaused) {
      scheduler.trace(id + " resumes");
      isPaused = false;
      held.forEach(action -> after(0, action));
      held.clear();
    }
  }

  void onStart() {}

  void onKill() {}

  /** Returns a timer that works only until the present run of the process ends. */
  final BiConsumer<Long, Runnable> timer() {
    int ofRun = run;
    return (millis, action) -> scheduler.after(millis, () -> perform(ofRun, action));
  }

  final void after(long millis, Runnable action) {
    int ofRun = run;
    scheduler.after(millis, () -> perform(ofRun, action));
  }

  final void every(long millis, Runnable action) {
    after(
        millis,
        () -> {
          every(millis, action);
          action.run();
        });
  }

  private void perform(int ofRun, Runnable action) {
    if (isUp && run == ofRun) {
      if (isPaused) {
        held.add(action);
      } else {
        action.run();
      }
    }
  }

  /** Calls another process. The answer is a refusal if the request or its answer is lost. */
  final <T> void call(
      Server to, Supplier<CompletableFuture<Outcome<T>>> request, Consumer<Outcome<T>> onAnswer) {
    Network network = world.network();
    BiConsumer<Long, Runnable> caller = timer();
    boolean[] isAnswered = {false};
    Consumer<Outcome<T>> once =
        outcome -> {
          if (!isAnswered[0]) {
            isAnswered[0] = true;
            onAnswer.accept(outcome);
          }
        };
    Consumer<Outcome<T>> reply =
        outcome -> {
          if (!network.isCut(to, this)) {
            caller.accept(network.delay(to, this), () -> once.accept(outcome));
          }
        };
    after(CALL_MILLIS_MAX, () -> once.accept(Outcome.refused(NO_ANSWER)));
    if (network.isCut(this, to)) {
      return;
    } else if (to.isUp) {
      to.after(network.delay(this, to), () -> to.whenDone(request.get(), reply));
    } else {
      reply.accept(Outcome.refused(DOWN));
    }
  }

  /** The same for the product's interfaces. */
  final <T> CompletableFuture<Outcome<T>> call(
      Server to, Supplier<CompletableFuture<Outcome<T>>> request) {
    CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
    call(to, request, answer::complete);
    return answer;
  }

  /** Continues outside of the future, which would swallow exceptions. */
  final <T> void whenDone(CompletableFuture<T> result, Consumer<T> next) {
    BiConsumer<Long, Runnable> timer = timer();
    var unused =
        result.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                timer.accept(0L, () -> next.accept(value));
              } else {
                scheduler.fail(id + " has thrown " + failure.getCause(), failure);
              }
            });
  }

  /** Whether another process would answer this one now. */
  final boolean reaches(Server other) {
    return other.isUp
        && !other.isPaused
        && !world.network().isCut(this, other)
        && !world.network().isCut(other, this);
  }

  /** The region; empty for clients and the operator, whom no cut affects. */
  Optional<Site> location() {
    return Optional.empty();
  }

  final NodeId id() {
    return id;
  }

  final void rename(NodeId next) {
    id = next;
  }

  final MemberId member() {
    return new MemberId(id.name());
  }

  final Endpoint endpoint() {
    return new Endpoint(id, id.name().replaceFirst("-disk\\d+", ""), 1);
  }

  final boolean hasStarted() {
    return run > 0;
  }

  final boolean isUp() {
    return isUp;
  }

  final boolean isGone() {
    return isGone;
  }

  @Override
  public final String toString() {
    return id.name();
  }
}

package dev.isochrone.chaos.sim;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkReceiver;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.ReceiverAction;
import dev.isochrone.replication.ReceiverEvent;
import dev.isochrone.replication.SenderEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives the {@link LinkReceiver} of one stream, as {@code IncomingStream} does. */
final class SimulatedReceiver {
  private final SimulationScheduler scheduler;
  private final LinkReceiver receiver;
  private final Hello hello;
  private final Consumer<Runnable> later;
  private final Consumer<SenderEvent.OnStream> reply;
  private final Deque<ReceiverEvent> events = new ArrayDeque<>();
  private @Nullable Inbox inbox;
  private boolean isHandling;

  /**
   * Creates the receiving end.
   *
   * @param later runs a task in the receiving process, unless that has ended. Callers in a log
   *     would misinterpret the task's exceptions
   */
  public SimulatedReceiver(
      SimulationScheduler scheduler,
      LinkTarget target,
      Hello hello,
      Consumer<Runnable> later,
      Consumer<SenderEvent.OnStream> reply) {
    this.scheduler = scheduler;
    this.receiver = new LinkReceiver(target);
    this.hello = hello;
    this.later = later;
    this.reply = reply;
  }

  /** Takes the hello. If it is repeated, the first inbox counts. */
  public void onHello(Inbox next) {
    whenDone(
        next.progress(),
        outcome -> {
          inbox = Objects.requireNonNullElse(inbox, next);
          handle(new ReceiverEvent.HelloReceived(hello, outcome));
        });
  }

  /** Handles events one after the other, also if handling one creates another. */
  public void handle(ReceiverEvent event) {
    events.add(event);
    if (!isHandling) {
      isHandling = true;
      while (!events.isEmpty()) {
        receiver.on(events.remove()).forEach(this::perform);
      }
      isHandling = false;
    }
  }

  boolean isEnded() {
    return receiver.isEnded();
  }

  private void perform(ReceiverAction action) {
    if (action instanceof ReceiverAction.Propose propose) {
      whenDone(
          Objects.requireNonNull(inbox).propose(propose.batch()),
          outcome -> handle(new ReceiverEvent.Applied(propose.proposal(), outcome)));
      return;
    }
    scheduler.count(action.getClass().getSimpleName());
    if (action instanceof ReceiverAction.DropPending) {
      Objects.requireNonNull(inbox).endStream();
    } else {
      reply.accept(answer(action));
    }
  }

  private <T> void whenDone(CompletableFuture<T> result, Consumer<T> next) {
    CompletableFuture<?> _ =
        result.whenComplete((value, failure) -> {
          if (failure != null) {
            scheduler.fail("an inbox failed", failure);
          } else {
            later.accept(() -> next.accept(value));
          }
        });
  }

  private SenderEvent.OnStream answer(ReceiverAction action) {
    return switch (action) {
      case ReceiverAction.Welcome welcome ->
          new SenderEvent.Welcomed(welcome.session(), welcome.applied(), welcome.credits());
      case ReceiverAction.Ack ack ->
          new SenderEvent.Acked(ack.session(), ack.sequence(), ack.frontier(), ack.resolved());
      case ReceiverAction.Resume resume ->
          new SenderEvent.Resumed(resume.session(), resume.sequence());
      case ReceiverAction.Refuse refuse -> {
        Refusal refusal = refuse.refusal();
        scheduler.count("peer refused: " + refusal.code());
        yield new SenderEvent.Refused(hello.session(), refusal);
      }
      default -> throw new AssertionError(action);
    };
  }
}

package dev.isochrone.replication.driver;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.RegionReceiver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the changes that arrive at this node from other regions to the partitions of this region.
 * It runs a {@link RegionReceiver} for each link, which decides what to deliver. Each partition
 * that has rows in a batch gets them as a <i>part</i>. All other partitions must still learn that
 * the batch has passed, and one {@link Advance} moves their cursors.
 *
 * <p>Parts are delivered at once. The advances of all links of one origin are joined into one
 * delivery. Such a delivery reaches every partition, so the next one waits for its answer, and for
 * a pause that grows with the number of partitions. Thread-safe: only the loop uses the state.
 */
public final class RegionInbox {
  private static final Logger LOG = LoggerFactory.getLogger(RegionInbox.class);
  private static final Duration PAUSE_PER_PARTITION = Duration.ofNanos(250_000);

  /**
   * Limits the partitions with rows that the advances of a delivery name, so that it fits into a
   * log entry.
   */
  private static final int NAMED_PARTITIONS_MAX = 32_768;

  private static final Refusal STREAM_ENDED =
      Refusal.of(RefusalCode.NOT_READY, "the stream has ended");
  private static final Outcome<Inbox.Applied> INTERNAL_ERROR =
      Outcome.refused(
          Refusal.of(RefusalCode.NOT_READY, "internal error of the server; the stream has ended"));

  /** The present partitions of this region, and the means to deliver parts and advances to them. */
  public record Route(Layout layout, PartitionDelivery delivery) {}

  private final Supplier<Route> routes;
  private final LinkLoop loop;
  private final Map<Origin, OriginLinks> origins = new ConcurrentHashMap<>();

  /**
   * Creates the inbox of a node.
   *
   * @param routes returns the newest route; cheap and thread-safe
   */
  public RegionInbox(Supplier<Route> routes, LinkLoop loop) {
    this.routes = routes;
    this.loop = loop;
  }

  /** The inbox for a new stream of this partition. */
  public Inbox open(OriginPartition sender) {
    return new Link(
        new RegionReceiver(sender, routes.get().layout()),
        origins.computeIfAbsent(sender.origin(), any -> new OriginLinks()));
  }

  /** A delivery must never fail. If it does, its links end instead of hanging. */
  private <T> void deliver(
      Supplier<CompletableFuture<T>> delivery, T ifFailed, Consumer<T> onAnswer) {
    var _ =
        CompletableFuture.completedFuture(delivery)
            .thenCompose(Supplier::get)
            .exceptionally(failure -> {
              LOG.error("a delivery of incoming changes failed unexpectedly", failure);
              return ifFailed;
            })
            .thenAccept(answer -> loop.execute(() -> onAnswer.accept(answer)));
  }

  private final class Link implements Inbox {
    final RegionReceiver receiver;
    final OriginLinks origin;
    boolean isRetryScheduled;

    Link(RegionReceiver receiver, OriginLinks origin) {
      this.receiver = receiver;
      this.origin = origin;
    }

    @Override
    public CompletableFuture<Outcome<Applied>> progress() {
      return submit(Optional.empty());
    }

    @Override
    public CompletableFuture<Outcome<Applied>> propose(ChangeBatch batch) {
      return submit(Optional.of(batch));
    }

    @Override
    public void endStream() {
      loop.execute(() -> receiver.end(STREAM_ENDED));
    }

    private CompletableFuture<Outcome<Applied>> submit(Optional<ChangeBatch> batch) {
      CompletableFuture<Outcome<Applied>> answer = new CompletableFuture<>();
      loop.execute(() -> {
        receiver.submit(batch, answer::complete);
        origin.onChange(this);
      });
      return answer;
    }

    void sendParts(Route route) {
      receiver.follow(route.layout());
      for (RegionReceiver.Part part : receiver.takeParts()) {
        deliver(
            () ->
                route
                    .delivery()
                    .deliver(
                        part.partition(),
                        part.batch().source().origin(),
                        Optional.of(part.batch())),
            INTERNAL_ERROR,
            part.onAnswer().andThen(any -> origin.onChange(this)));
      }
      if (receiver.needsRetry() && !isRetryScheduled) {
        isRetryScheduled = true;
        loop.executeAfter(RegionReceiver.HANDING_OVER.retryAfter(), this::retry);
      }
    }

    /** Sends again what a partition has refused because it was being split or merged. */
    private void retry() {
      isRetryScheduled = false;
      receiver.retry();
      origin.onChange(this);
    }
  }

  /** The links of one origin that may have something to send. */
  private final class OriginLinks {
    /**
     * The links that {@code send} has yet to look at. If there are any, a call of {@code send} is
     * queued.
     */
    final Set<Link> changed = new LinkedHashSet<>();

    /** The links that {@code sendAdvances} has yet to ask for an advance. */
    final Set<Link> mayAdvance = new LinkedHashSet<>();

    /** Whether the last delivery of advances is still unanswered. */
    boolean isAdvancing;

    /** Whether the pause that began with the last delivery of advances still lasts. */
    boolean isPausing;

    /**
     * Notes that a link may have something to send. The sending follows the loop's queued tasks, so
     * that links which change together share one delivery of advances.
     */
    void onChange(Link link) {
      if (changed.add(link) && changed.size() == 1) {
        loop.execute(this::send);
      }
    }

    void send() {
      Route route = routes.get();
      changed.forEach(link -> link.sendParts(route));
      mayAdvance.addAll(changed);
      changed.clear();
      if (!isAdvancing && !isPausing) {
        sendAdvances(route);
      }
    }

    void sendAdvances(Route route) {
      List<Advance> advances = new ArrayList<>();
      List<Consumer<Outcome<Inbox.Applied>>> onAnswers = new ArrayList<>();
      int named = 0;
      for (Iterator<Link> links = mayAdvance.iterator();
          links.hasNext() && named < NAMED_PARTITIONS_MAX;
          links.remove()) {
        Link link = links.next();
        link.sendParts(route); // The layout may have changed while the link waited.
        Optional<RegionReceiver.DueAdvance> due = link.receiver.takeAdvance();
        if (due.isPresent()) {
          advances.add(due.get().advance());
          onAnswers.add(due.get().onAnswer().andThen(any -> onChange(link)));
          // An advance names each partition that has had rows in the changes that it covers.
          named += due.get().advance().after().size();
        }
      }
      if (advances.isEmpty()) {
        return;
      }
      List<Integer> partitions =
          route.layout().partitions().stream()
              .filter(partition -> !partition.isMerging())
              .map(PartitionEntry::id)
              .filter(id -> advances.stream().anyMatch(advance -> advance.isFor(id)))
              .toList();
      isAdvancing = true;
      isPausing = true;
      loop.executeAfter(PAUSE_PER_PARTITION.multipliedBy(partitions.size()), this::endPause);
      deliver(
          () -> route.delivery().advance(partitions, advances),
          Collections.nCopies(advances.size(), INTERNAL_ERROR),
          answers -> {
            isAdvancing = false;
            // Each of these calls onChange, and so leads to the next send.
            IntStream.range(0, advances.size())
                .forEach(i -> onAnswers.get(i).accept(answers.get(i)));
          });
    }

    void endPause() {
      isPausing = false;
      send();
    }
  }
}

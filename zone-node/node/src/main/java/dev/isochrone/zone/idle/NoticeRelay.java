package dev.isochrone.zone.idle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges the idle notices of a region on their way up its {@link NoticeTree}, and passes those of
 * all regions down. In an <b>idle notice</b>, a leader says that its partitions have had no writes
 * until some time, so that reads of their copies can state a lower staleness. In a large cluster,
 * direct notices from every leader to every node would be too many, so the nodes of each region
 * form a tree. Thread-safe; never blocks.
 *
 * <p>A round begins when the root sends a POLL down the tree. Each node then makes its own notices,
 * and for a few milliseconds <b>gathers</b> them and those of its children into one. It sends that
 * notice UP to its parent. The root sends the region's notice ACROSS to the other roots. Each root
 * passes the notices that it has down its tree.
 *
 * <pre>
 *   message   from              to            the receiver
 *   POLL      parent            child         as for DOWN; it also announces, and gathers for a while
 *   UP        child             its poller    gathers the notice
 *   ACROSS    root              other roots   takes the notice, and keeps it for the next POLL or DOWN
 *   DOWN      parent            child         takes the notices, and passes them on
 * </pre>
 */
public final class NoticeRelay {
  /**
   * How long a leaf gathers: enough to confirm a leader across zones. Each level above waits
   * longer, for its children.
   */
  private static final Duration GATHER = Duration.ofMillis(12);

  private static final Duration GATHER_PER_LEVEL = Duration.ofMillis(5);

  /** What a message is for. */
  public enum Kind {
    POLL,
    UP,
    ACROSS,
    DOWN
  }

  /**
   * Notices on their way; at most one of each region.
   *
   * @param poller the sender of a POLL
   */
  public record Message(Kind kind, Optional<NodeId> poller, List<IdleNotice> notices) {}

  /** What the relay needs of its node. No method blocks. */
  public interface Node {
    NoticeTree tree();

    void send(Message message, List<NodeId> to);

    /** Lets this node's reads use a notice. */
    void take(IdleNotice notice);

    /** Makes this node's notices, which then arrive at {@link #gather}. */
    void announce();

    void after(Duration delay, Runnable task);
  }

  private final NodeId self;
  private final Node node;

  @GuardedBy("this") private Optional<IdleNotice> gathered = Optional.empty();

  /** On a root: the newest notice of each region that has not been passed down yet. */
  @GuardedBy("this") private final SortedMap<Origin, IdleNotice> unsent = new TreeMap<>();

  public NoticeRelay(NodeId self, Node node) {
    this.self = self;
    this.node = node;
  }

  /** Begins a round. Call it on a root, once in each interval of notices. */
  public void poll() {
    passUnsent(Kind.POLL);
  }

  /**
   * Passes the waiting notices down. Call it on a root between two polls, so that notices wait less
   * there.
   */
  public void flush() {
    passUnsent(Kind.DOWN);
  }

  private synchronized void passUnsent(Kind kind) {
    List<IdleNotice> notices = List.copyOf(unsent.values());
    unsent.clear();
    passDown(kind, notices, Optional.empty());
  }

  public synchronized void onMessage(Message message) {
    switch (message.kind()) {
      case UP -> message.notices().forEach(this::gather);
      case ACROSS -> message.notices().forEach(this::publish);
      case POLL, DOWN -> {
        message.notices().forEach(node::take);
        passDown(message.kind(), message.notices(), message.poller());
      }
    }
  }

  /** Adds a notice of this region to the next one that goes up. */
  public synchronized void gather(IdleNotice notice) {
    gathered = Optional.of(gathered.map(notice::join).orElse(notice));
  }

  private synchronized void passDown(Kind kind, List<IdleNotice> notices, Optional<NodeId> parent) {
    NoticeTree tree = node.tree();
    if (kind == Kind.POLL || !notices.isEmpty()) {
      node.send(
          new Message(kind, Optional.of(self).filter(any -> kind == Kind.POLL), notices),
          tree.children());
    }
    if (kind == Kind.POLL) {
      // Drop the last round's notice, and what has arrived too late for that round. A merged notice
      // has the earliest `until` of its parts, so one old part would make this round's whole notice
      // old.
      gathered = Optional.empty();
      node.announce();
      node.after(GATHER.plus(GATHER_PER_LEVEL.multipliedBy(tree.height())), () -> passUp(parent));
    }
  }

  /**
   * Ends the gathering of a round. {@code parent} is the node that has polled this one. The root
   * has none, and instead publishes the region's notice and sends it to the other roots.
   */
  private synchronized void passUp(Optional<NodeId> parent) {
    if (gathered.isPresent() && parent.isPresent()) {
      node.send(
          new Message(Kind.UP, Optional.empty(), List.of(gathered.get())), List.of(parent.get()));
    } else if (gathered.isPresent()) {
      publish(gathered.get());
      node.send(
          new Message(Kind.ACROSS, Optional.empty(), List.of(gathered.get())),
          node.tree().otherRoots());
    }
  }

  private synchronized void publish(IdleNotice notice) {
    node.take(notice);
    unsent.put(notice.origin(), notice);
  }
}

package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.FromReceiver;
import dev.isochrone.api.internal.v1.FromSender;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.replication.driver.LinkTransport;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream to one server of a peer region. A shared stream carries all links to that server, and
 * sends the messages that are due together as one bundle. Otherwise it carries one link, as the
 * release 0.3.0 expects. It ends with its last link. Only the peer's loop uses the state; gRPC's
 * threads post to that loop.
 */
final class OutgoingStream implements ClientResponseObserver<FromSender, FromReceiver> {
  /**
   * A bundle leaves at this size before compression, so that one more batch always fits into a
   * message.
   */
  private static final int BUNDLE_BYTES = 256 << 10;

  /**
   * Sending a batch below this size never blocks a link, even if links with backlogs have filled
   * the stream's buffer. Only the link's own flow control, its credits, limits such a link.
   */
  private static final int SMALL_BATCH_BYTES = 4 << 10;

  /** What the streams to one region share. */
  record Context(
      LinkLoop loop,
      PeerServerSelector selector,
      BooleanSupplier mayShare,
      Supplier<TickResult> clock,
      GrpcLinkTransport.TrafficListener traffic) {}

  private final Context context;
  private final Endpoint server;
  private final boolean isShared;
  private final Map<Long, Link> links = new LinkedHashMap<>();

  /** The links that wait for room in the stream's buffer, in their turn. */
  private final Set<Link> blocked = new LinkedHashSet<>();

  private final FromSender.Builder bundle = FromSender.newBuilder();
  private int bundleBytes;
  private long lastLink;
  private @Nullable ClientCallStreamObserver<FromSender> call; // null once the stream has ended

  OutgoingStream(Context context, Endpoint server) {
    this.context = context;
    this.server = server;
    this.isShared = context.mayShare().getAsBoolean();
  }

  boolean takesMoreLinks() {
    return isShared && call != null;
  }

  /** Sends the hello of a link; gRPC buffers it until the connection is ready. */
  LinkTransport.Stream open(Hello hello, LinkTransport.Listener listener) {
    Link link = new Link(isShared ? ++lastLink : 0, hello, listener);
    links.put(link.number, link);
    link.write(ReplicationWire.toProto(hello));
    return link;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<FromSender> starting) {
    call = starting;
    starting.setOnReadyHandler(() -> context.loop().execute(this::unblockNext));
  }

  @Override
  public void onNext(FromReceiver message) {
    List<FromReceiver> answers = isShared ? message.getBundleList() : List.of(message);
    context.loop().execute(() -> answers.forEach(this::onAnswer));
  }

  @Override
  public void onError(Throwable cause) {
    Status status = Status.fromThrowable(cause);
    context.loop().execute(() -> onEnd(status.getCode() + ": " + status.getDescription()));
  }

  @Override
  public void onCompleted() {
    context.loop().execute(() -> onEnd("the peer closed the stream"));
  }

  private void onAnswer(FromReceiver answer) {
    Link link = links.get(answer.getLink());
    if (link != null) {
      link.post(ReplicationWire.fromProto(answer, link.hello.session()));
    }
  }

  private void onEnd(String why) {
    call = null;
    links.values().forEach(link -> link.post(new SenderEvent.Broken(link.hello.session(), why)));
  }

  /**
   * Unblocks the waiting links one at a time, while the buffer has room. Each link sends before the
   * next one is unblocked, because the loop keeps the order of tasks.
   */
  private void unblockNext() {
    if (!blocked.isEmpty() && call != null && call.isReady()) {
      Link link = blocked.iterator().next();
      blocked.remove(link);
      link.post(new SenderEvent.Writable(link.hello.session()));
      context.loop().execute(this::unblockNext);
    }
  }

  private void flush() {
    if (call != null && bundle.getBundleCount() > 0) {
      call.onNext(bundle.build());
    }
    bundle.clear();
    bundleBytes = 0;
  }

  private final class Link implements LinkTransport.Stream {
    final long number;
    final Hello hello;
    final LinkTransport.Listener listener;

    /**
     * The leader that the peer's last refusal has named. The selector of servers learns of it when
     * the link ends.
     */
    Optional<NodeId> namedLeader = Optional.empty();

    Link(long number, Hello hello, LinkTransport.Listener listener) {
      this.number = number;
      this.hello = hello;
      this.listener = listener;
    }

    @Override
    public boolean isReady() {
      return !blocked.contains(this);
    }

    @Override
    public void send(ChangeBatch batch) {
      // This stream was opened while streams could not be shared, and now they can. The link is
      // told that its stream is broken, so that it opens a shared one.
      if (!isShared && context.mayShare().getAsBoolean()) {
        post(new SenderEvent.Broken(hello.session(), "the link moves to a shared stream"));
      }
      Bytes plain = ReplicationWire.encode(batch);
      HlcTimestamp now =
          context.clock().get() instanceof TickResult.Issued issued
              ? issued.reading().at()
              : HlcTimestamp.MIN;
      FromSender message = ReplicationWire.toProto(plain, now);
      bundleBytes += isShared ? plain.length() : 0;
      write(message);
      context.traffic().onSent(hello.to().region(), plain.length(), message.getSerializedSize());
      // The batch is written in any case. A full buffer only holds back the link's next batches,
      // until `unblockNext` reaches it.
      if (plain.length() >= SMALL_BATCH_BYTES && (call == null || !call.isReady())) {
        blocked.add(this);
      }
    }

    @Override
    public void close() {
      if (links.remove(number) == null) {
        return;
      }
      blocked.remove(this);
      context.selector().onLinkEnd(server, namedLeader);
      if (!links.isEmpty()) {
        write(FromSender.newBuilder().setEnd(true).build());
      } else if (call != null) {
        call.cancel("the last link closed the stream", null);
        call = null;
      }
    }

    /**
     * Sends a message of this link. On a shared stream it joins the bundle. The first message of a
     * bundle schedules a flush behind the loop's waiting tasks, so that their messages go along. A
     * full bundle leaves at once.
     */
    void write(FromSender message) {
      if (isShared) {
        bundle.addBundle(message.toBuilder().setLink(number));

        if (bundleBytes >= BUNDLE_BYTES) {
          flush();
        } else if (bundle.getBundleCount() == 1) {
          context.loop().execute(OutgoingStream.this::flush);
        }
      } else if (call != null) {
        call.onNext(message);
      }
    }

    void post(SenderEvent.OnStream event) {
      if (event instanceof SenderEvent.Refused refused) {
        namedLeader = refused.refusal().endpoint().map(Endpoint::node);
      }
      var _ = listener.onEvent(event); // If it is dropped, the link times out and reconnects.
    }
  }
}

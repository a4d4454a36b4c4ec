package dev.isochrone.client;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.model.key.ScanDirection;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stream of scan pages from one server. Taking a page requests the next one, so at most one
 * page is in transit while the caller uses another. One thread may take pages; gRPC's thread
 * delivers them.
 */
final class ScanStream {
  /** An event of the stream. */
  sealed interface Event {
    /** A page. */
    record Page(ScanPage page) implements Event {}

    /** The server ended the stream normally. */
    enum Ended implements Event {
      ENDED
    }

    /** The stream broke or was refused. */
    record Failed(StatusRuntimeException cause) implements Event {}
  }

  /** Room for one page and the end of the stream. */
  private final BlockingQueue<Event> events = new ArrayBlockingQueue<>(2);

  private @Nullable ClientCallStreamObserver<?> call;

  private ScanStream() {}

  /** Opens a stream and requests the first page. */
  static ScanStream open(Channel server, ScanRequest request, Optional<ScanDirection> order) {
    ScanStream stream = new ScanStream();
    if (order.isPresent()) {
      ClientCalls.asyncServerStreamingCall(
          server.newCall(DataGrpc.getScanInOrderMethod(), CallOptions.DEFAULT),
          ScanInOrderRequest.newBuilder()
              .setScan(request)
              .setDescending(order.get() == ScanDirection.DESCENDING)
              .build(),
          stream.new Pages<ScanInOrderRequest>());
    } else {
      ClientCalls.asyncServerStreamingCall(
          server.newCall(DataGrpc.getScanMethod(), CallOptions.DEFAULT),
          request,
          stream.new Pages<ScanRequest>());
    }
    return stream;
  }

  /** Returns the next event, or null if none arrives within this time. */
  @Nullable Event next(Duration timeout) throws InterruptedException {
    @Nullable Event event = events.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (event instanceof Event.Page && call != null) {
      call.request(1);
    }
    return event;
  }

  /** Cancels the stream. Later pages are dropped. */
  void cancel() {
    if (call != null) {
      call.cancel("the scan was closed or continues at another server", null);
    }
  }

  private final class Pages<R> implements ClientResponseObserver<R, ScanPage> {
    @Override
    public void beforeStart(ClientCallStreamObserver<R> observer) {
      observer.disableAutoRequestWithInitial(1);
      // gRPC calls this before the call starts, on the thread that opens the stream.
      call = observer;
    }

    @Override
    public void onNext(ScanPage page) {
      put(new Event.Page(page));
    }

    @Override
    public void onError(Throwable failure) {
      put(
          new Event.Failed(
              failure instanceof StatusRuntimeException status
                  ? status
                  : new StatusRuntimeException(Status.fromThrowable(failure))));
    }

    @Override
    public void onCompleted() {
      put(Event.Ended.ENDED);
    }

    private void put(Event event) {
      if (!events.offer(event)) {
        throw new IllegalStateException("the server sent a page that was not requested");
      }
    }
  }
}

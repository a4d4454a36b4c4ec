package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import com.google.common.io.ByteStreams;
import dev.isochrone.chaos.world.kernel.Scheduler;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a call in one direction, with gRPC's flow control: the receiver gets as many as
 * it requests, and the sender is ready while less than a window of them is unread.
 */
final class GrpcFlow {
  private static final int WINDOW_BYTES = 1 << 20;

  private final Deque<byte[]> arrived = new ArrayDeque<>();
  private @Nullable Receiver receiver;
  private Runnable onReady = () -> {};
  private @Nullable Runnable onDrained;
  private long unreadBytes;
  private long requested;
  private boolean isDraining;

  /** The receiving end, whose methods all run on its executor. */
  record Receiver(Executor executor, Consumer<byte[]> onMessage) {}

  private record Message(String method, Object content) {
    @Override
    public String toString() {
      return method + " " + CharMatcher.whitespace().collapseFrom(content.toString(), ' ');
    }
  }

  /** Encodes a message, and adds it to the simulation's trace. */
  static <T> byte[] encode(
      MethodDescriptor<?, ?> method, MethodDescriptor.Marshaller<T> marshaller, T message) {
    try (InputStream stream = marshaller.stream(message)) {
      byte[] bytes = new byte[stream.available()]; // Protobuf's streams know their length.
      ByteStreams.readFully(stream, bytes);
      if (Program.current().isAlive()) {
        Scheduler.current()
            .record(new Message(method.getFullMethodName(), message), Arrays.hashCode(bytes));
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static <T> T decode(MethodDescriptor.Marshaller<T> marshaller, byte[] message) {
    return marshaller.parse(new Received(message));
  }

  /** Spares the parser a buffer. */
  private static final class Received extends ByteArrayInputStream implements KnownLength {
    Received(byte[] message) {
      super(message);
    }
  }

  static Status tooLarge(byte[] message, int bytesMax) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "gRPC message exceeds maximum size " + bytesMax + ": " + message.length);
  }

  /** Sets what runs at the receiver when the window opens again. */
  void onReady(Runnable tellSender) {
    onReady = tellSender;
  }

  boolean isReady() {
    return unreadBytes < WINDOW_BYTES;
  }

  /** Counts a message as sent, and returns its packet. */
  Runnable packet(byte[] message) {
    unreadBytes += message.length;
    return () -> {
      arrived.add(message);
      scheduleDrain();
    };
  }

  /** Runs the task at the receiver, once it has got all messages that have arrived. */
  void end(Runnable task) {
    onDrained = task;
    scheduleDrain();
  }

  /** Drops the messages that the receiver has not got, and all later ones. */
  void discard() {
    receiver = null;
  }

  void receiveAt(Receiver end) {
    receiver = end;
    scheduleDrain();
  }

  void request(int count) {
    requested += count;
    scheduleDrain();
  }

  private boolean hasWork() {
    return arrived.isEmpty() ? onDrained != null : requested > 0;
  }

  private void scheduleDrain() {
    if (receiver != null && !isDraining && hasWork()) {
      isDraining = true;
      receiver.executor().execute(this::drain);
    }
  }

  private void drain() {
    for (Receiver end = receiver; end != null && hasWork(); end = receiver) {
      if (arrived.isEmpty()) {
        discard();
        requireNonNull(onDrained).run();
      } else {
        byte[] message = arrived.remove();
        boolean wasReady = isReady();
        unreadBytes -= message.length;
        requested--;
        if (!wasReady && isReady()) {
          onReady.run();
        }
        Machine.current().onReceived(message);
        end.onMessage().accept(message);
      }
    }
    isDraining = false;
  }
}

package dev.isochrone.zone.replicas.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.FetchStateRequest;
import dev.isochrone.api.internal.v1.StateChunk;
import dev.isochrone.api.internal.v1.StatesGrpc;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.store.transfer.StateArrival;
import dev.isochrone.zone.store.transfer.StateReceiver;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Collection;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Fetches the <b>state</b> of a partition, the whole content of its store, from another replica
 * over gRPC. The state arrives in pieces, which are kept on disk. A request names the pieces that
 * earlier attempts have left, so that the sender can skip them.
 *
 * @param subject names the partition and its present Raft group in a request
 * @param servers finds the current internal endpoint of a member
 * @param arrival stores the state on this replica's disk
 * @param onFetched takes the size of each piece; the fetch pauses until it returns
 */
public record StateFetcher(
    Supplier<GrpcPeerTermClient.Subject> subject,
    Function<MemberId, Optional<Endpoint>> servers,
    Channels channels,
    StateArrival arrival,
    IntConsumer onFetched)
    implements StateTransfer {

  /**
   * How many of the pieces that this node already has are named in a request. That is what fits
   * into one; about 100 GiB of a state. Further pieces are sent again.
   */
  private static final int HELD_MAX = 200_000;

  @Override
  public StateSource fetch(MemberId member) throws IOException {
    Endpoint server =
        servers
            .apply(member)
            .orElseThrow(() -> new IOException(member + " is not in the directory"));
    return arrival.fetch((held, receiver) -> call(member, server, held, receiver));
  }

  private void call(
      MemberId member, Endpoint server, Collection<Bytes> held, StateReceiver receiver)
      throws IOException {
    FetchStateRequest.Builder request =
        FetchStateRequest.newBuilder().setSubject(subject.get().to(member));
    held.stream()
        .limit(HELD_MAX)
        .forEach(id -> request.addHeldPiece(ByteString.copyFrom(id.shared())));
    Context.CancellableContext call = Context.current().withCancellation();
    Context before = call.attach();
    try {
      Iterator<StateChunk> chunks =
          StatesGrpc.newBlockingStub(channels.to(server)).fetchState(request.build());
      StateChunk first = chunks.next();
      receiver.onBegin(new LogPosition(first.getTerm(), first.getIndex()));
      while (chunks.hasNext()) {
        StateChunk chunk = chunks.next();
        receiver.onPiece(
            Bytes.wrap(chunk.getPiece().toByteArray()),
            Bytes.wrap(chunk.getContent().toByteArray()));
        onFetched.accept(chunk.getContent().size());
      }
    } catch (StatusRuntimeException | IllegalStateException e) {
      throw new IOException("could not fetch the state from " + member, e);
    } finally {
      call.detach(before);
      call.cancel(null); // Releases the sender if the state was not read completely.
    }
  }
}

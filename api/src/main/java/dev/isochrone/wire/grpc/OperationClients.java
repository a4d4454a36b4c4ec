package dev.isochrone.wire.grpc;

import dev.isochrone.api.internal.v1.ForwardHeader;
import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.internal.v1.ParticipantsGrpc;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.model.Endpoint;
import io.grpc.MethodDescriptor;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Holds one {@link OperationClient} per server and creates it on first use. Such a client sends
 * many small requests, the <b>operations</b>, to its server over one long-lived stream, and batches
 * them into messages. The clients end when the channels are closed. Thread-safe.
 *
 * @param <Q> the message type of the stream to a server
 */
public final class OperationClients<Q> {
  private final Channels channels;
  private final StreamProtocol<Q> protocol;
  private final ConcurrentHashMap<Address, OperationClient<Q>> clients = new ConcurrentHashMap<>();

  /**
   * Builds the messages of a stream.
   *
   * @param first builds the message that opens the stream with the first operations
   * @param next builds every later message
   */
  record StreamProtocol<Q>(
      MethodDescriptor<Q, OperationAnswers> method,
      Function<Operations.Builder, Q> first,
      Function<Operations.Builder, Q> next) {}

  private OperationClients(Channels channels, StreamProtocol<Q> protocol) {
    this.channels = channels;
    this.protocol = protocol;
  }

  /** Creates clients for the servers' client ports. */
  public static OperationClients<Operations> forClientPorts(
      Channels channels, Operations.Opening opening) {
    return new OperationClients<>(
        channels,
        new StreamProtocol<>(
            DataGrpc.getConverseMethod(),
            operations -> operations.setOpening(opening).build(),
            Operations.Builder::build));
  }

  /** Creates clients for the servers' internal ports, for requests that a gateway forwards. */
  public static OperationClients<ForwardedOperations> forInternalPorts(
      Channels channels, ForwardHeader gateway) {
    return new OperationClients<>(
        channels,
        new StreamProtocol<>(
            ForwardingGrpc.getConverseMethod(),
            operations ->
                ForwardedOperations.newBuilder()
                    .setHeader(gateway)
                    .setOperations(operations)
                    .build(),
            operations -> ForwardedOperations.newBuilder().setOperations(operations).build()));
  }

  /** Creates clients for the calls of transactions between nodes. */
  public static OperationClients<Operations> forParticipants(Channels channels) {
    return new OperationClients<>(
        channels,
        new StreamProtocol<>(
            ParticipantsGrpc.getConverseMethod(),
            Operations.Builder::build,
            Operations.Builder::build));
  }

  /**
   * Returns the client of this server.
   *
   * @throws IllegalStateException the channels are closed, or there are too many
   */
  public OperationClient<Q> to(Endpoint server) {
    return to(Address.of(server));
  }

  public OperationClient<Q> to(Address server) {
    OperationClient<Q> operationClient = clients.get(server);
    return operationClient != null
        ? operationClient
        : clients.computeIfAbsent(
            server, unknown -> new OperationClient<>(channels, server, protocol));
  }
}

package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.Loop;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.tls.Revocations;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Stands in for {@code NettyConnector}. */
public final class GrpcConnector {
  private final ChannelConfig config;
  private final Program program = Program.current();
  private final Loop loop = program.newLoop("channels");

  public GrpcConnector(ChannelConfig config, Optional<?> unusedTls, Revocations unusedRevocations) {
    this.config = config;
  }

  public GrpcConnector copy() {
    return new GrpcConnector(config, Optional.empty(), Revocations.NONE);
  }

  public ScheduledExecutorService eventLoop() {
    return loop;
  }

  public ManagedChannel connect(Address address, List<ClientInterceptor> interceptors) {
    return new GrpcChannel(program, loop, address, config, interceptors);
  }

  public void close() {
    loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    var _ = loop.schedule(loop::shutdown, 20, TimeUnit.MILLISECONDS);
  }
}

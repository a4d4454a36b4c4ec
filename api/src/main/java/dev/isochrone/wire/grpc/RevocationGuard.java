package dev.isochrone.wire.grpc;

import dev.isochrone.wire.tls.Revocations;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Closes a TLS connection instead of reading from or writing to a peer whose certificate is
 * revoked. It stands between TLS and HTTP/2, on the connection's event loop.
 */
public final class RevocationGuard extends ChannelDuplexHandler {
  private final Revocations revocations;
  private final SSLEngine engine;

  /**
   * Tests whether the peer is revoked. Null until the first plaintext arrives, which shows that the
   * handshake has ended.
   */
  private @Nullable BooleanSupplier isRevoked;

  private RevocationGuard(Revocations revocations, SSLEngine engine) {
    this.revocations = revocations;
    this.engine = engine;
  }

  /** Guards a new connection, on which gRPC will set up TLS before it reads. */
  public static void install(Channel connection, Revocations revocations) {
    if (!revocations.isConfigured()) {
      return;
    }
    connection
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
                SSLEngine engine = ((SslHandler) tls.handler()).engine();
                context
                    .pipeline()
                    .addAfter(tls.name(), null, new RevocationGuard(revocations, engine))
                    .remove(this);
                context.fireChannelRead(bytes);
              }
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (isRevoked == null) {
      isRevoked = revocations.watch(engine.getSession());
    }
    if (isRevoked.getAsBoolean()) {
      dropAndClose(context, bytes);
    } else {
      context.fireChannelRead(bytes);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
    if (isRevoked != null && isRevoked.getAsBoolean()) {
      dropAndClose(context, bytes);
      promise.tryFailure(new ClosedChannelException());
    } else {
      var unused = context.write(bytes, promise);
    }
  }

  private static void dropAndClose(ChannelHandlerContext context, Object bytes) {
    ReferenceCountUtil.release(bytes);
    var unused = context.close();
  }
}

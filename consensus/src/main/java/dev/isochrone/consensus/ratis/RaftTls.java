package dev.isochrone.consensus.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * TLS of a node's Raft connections. It closes incoming and outgoing connections with a node whose
 * certificate is revoked, because such a member must neither send entries nor get them.
 * Thread-safe.
 */
final class RaftTls {
  private final RatisConfig.Tls config;

  /**
   * The TLS engines of outgoing connections. They stand for the connections, which Ratis does not
   * expose.
   */
  @GuardedBy("this") private final Set<SSLEngine> outgoing = Collections.newSetFromMap(new WeakHashMap<>());

  RaftTls(RatisConfig.Tls config) {
    this.config = config;
  }

  SslContext forServer() {
    return build(SslContextBuilder.forServer(config.keys()).clientAuth(ClientAuth.REQUIRE));
  }

  SslContext forClient() {
    SslContext context = build(SslContextBuilder.forClient().keyManager(config.keys()));
    // A resumed session would skip the check of the other node, and show a replaced certificate.
    if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false);
    } else {
      context.sessionContext().setSessionTimeout(1); // The JDK can't turn its cache off.
    }
    return new DelegatingSslContext(context) {
      @Override
      protected void initEngine(SSLEngine engine) {
        onOutgoing(engine);
      }
    };
  }

  private SslContext build(SslContextBuilder builder) {
    try {
      SslContextBuilder configured =
          config.usesEd25519()
              ? GrpcSslContexts.configure(builder, SslProvider.JDK)
              : GrpcSslContexts.configure(builder);
      return configured.trustManager(config.nodes()).protocols("TLSv1.3").build();
    } catch (SSLException e) {
      throw new IllegalStateException("TLS is not available in this process", e);
    }
  }

  private synchronized void onOutgoing(SSLEngine engine) {
    outgoing.add(engine);
  }

  private synchronized List<SSLEngine> outgoing() {
    return List.copyOf(outgoing);
  }

  /** Makes the next write to a revoked node fail, which closes its connection. */
  void closeRevokedOutgoing() {
    for (SSLEngine engine : outgoing()) {
      if (config.revocation().apply(engine.getSession()).getAsBoolean()) {
        engine.closeOutbound();
      }
    }
  }

  /** Guards an incoming connection. Call it when gRPC has set up TLS, before the first bytes. */
  void guard(ChannelPipeline connection) {
    ChannelHandlerContext tls = connection.context(SslHandler.class);
    connection.addAfter(tls.name(), null, new Guard(((SslHandler) tls.handler()).engine()));
  }

  /** Closes a connection instead of passing on what a revoked node has sent. */
  private final class Guard extends ChannelInboundHandlerAdapter {
    private final SSLEngine engine;
    private @Nullable BooleanSupplier isRevoked;

    Guard(SSLEngine engine) {
      this.engine = engine;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object plaintext) {
      if (isRevoked == null) {
        isRevoked = config.revocation().apply(engine.getSession());
      }
      if (isRevoked.getAsBoolean()) {
        ReferenceCountUtil.release(plaintext);
        var _ = context.close();
      } else {
        context.fireChannelRead(plaintext);
      }
    }
  }
}

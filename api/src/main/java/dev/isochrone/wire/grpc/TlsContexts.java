package dev.isochrone.wire.grpc;

import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsFileException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates TLS contexts for gRPC: only TLS 1.3. */
public final class TlsContexts {
  private static final String VERSION = "TLSv1.3";

  private TlsContexts() {}

  /** Creates the context of a caller, which also checks the names of servers. */
  public static SslContext forClient(Credentials credentials) {
    SslContext context =
        build(
            configure(SslContextBuilder.forClient(), credentials.usesEd25519())
                .keyManager(credentials.keyManager())
                .trustManager(credentials.serverTrust()));
    // A resumed session would go on showing a certificate that was replaced and then revoked.
    if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false);
    } else {
      context.sessionContext().setSessionTimeout(1); // The JDK can't turn its cache off.
    }
    return context;
  }

  /**
   * Creates the context of a caller that has no certificate, and trusts servers of these
   * authorities.
   */
  public static SslContext forClient(Path authorities) throws TlsFileException {
    X509ExtendedTrustManager servers = Credentials.trustIn(authorities);
    return build(
        configure(SslContextBuilder.forClient(), Credentials.trustsEd25519(servers))
            .trustManager(servers));
  }

  /**
   * Creates the context of a server, which requires a certificate from its callers.
   *
   * @param callers decides which client certificates to accept
   */
  public static SslContext forServer(Credentials credentials, TrustManager callers) {
    return build(
        configure(SslContextBuilder.forServer(credentials.keyManager()), credentials.usesEd25519())
            .trustManager(callers)
            .clientAuth(ClientAuth.REQUIRE));
  }

  /**
   * Chooses the TLS engine. gRPC prefers BoringSSL, which accepts no handshake that is signed with
   * Ed25519, so such keys need the JDK's engine.
   */
  private static SslContextBuilder configure(SslContextBuilder builder, boolean usesEd25519) {
    return usesEd25519
        ? GrpcSslContexts.configure(builder, SslProvider.JDK)
        : GrpcSslContexts.configure(builder);
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.protocols(VERSION).build();
    } catch (SSLException e) {
      throw new IllegalStateException("TLS is not available in this process", e);
    }
  }
}

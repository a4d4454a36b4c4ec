package dev.isochrone.server;

import io.grpc.ServerInterceptor;

/** Decides which calls of a port reach their services. Its methods run on event loops. */
public interface CallGuard extends ServerInterceptor {
  /** Whether new TLS connections need no certificate, because tokens identify callers. */
  boolean isCertificateOptional();
}

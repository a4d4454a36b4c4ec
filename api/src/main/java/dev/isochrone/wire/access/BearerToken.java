package dev.isochrone.wire.access;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The header {@code authorization: Bearer TOKEN} of RFC 6750. */
public final class BearerToken {
  /** Leaves room for other headers in the 16 KiB that servers accept. */
  public static final int CHARACTERS_MAX = 12 << 10;

  public static final Metadata.Key<String> HEADER =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final String SCHEME = "Bearer ";

  private BearerToken() {}

  /** The token in a header; empty text if there is no header, or one of another scheme. */
  public static String of(@Nullable String header) {
    return header != null
            && header.regionMatches(/* ignoreCase= */ true, 0, SCHEME, 0, SCHEME.length())
        ? header.substring(SCHEME.length()).strip()
        : "";
  }

  /** Whether the text can be sent as a token. */
  public static boolean isWellFormed(String token) {
    return token.length() <= CHARACTERS_MAX && token.chars().allMatch(c -> c > ' ' && c <= '~');
  }

  /** Adds the current token to each call, unless it is empty. */
  public static ClientInterceptor interceptor(Supplier<String> token) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            String current = token.get();
            if (!current.isEmpty()) {
              headers.put(HEADER, SCHEME + current);
            }
            super.start(listener, headers);
          }
        };
      }
    };
  }
}

package dev.isochrone.server.http;

import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.CallerCertificatePolicy;
import dev.isochrone.server.CannotListenException;
import dev.isochrone.server.ConnectionLimit;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Demand;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves pages over HTTP, one request for each connection. Thread-safe.
 *
 * <p>With TLS, callers must present a certificate, except for the <b>open</b> pages of {@link
 * #listen}. These are for a kubelet or a load balancer, which have no certificate.
 *
 * <p>Other callers can't lock those two out: no thread waits for a caller, a new connection
 * replaces the oldest one at the limit, and open pages don't queue behind other pages.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

  private static final int THREADS = 2;
  private static final int WAITING_MAX = 64;

  private static final int CONNECTION_SECONDS_MAX = 30;

  private final ListenConfig config;
  private final Map<String, HttpPage> pages;
  private final Set<String> open;
  private final Optional<AccessControl> access;
  private final Optional<HttpSite> site;
  private final Optional<SSLContext> tls;
  private final ConnectionLimit limit = new ConnectionLimit("HTTP", Connections.httpMax());
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("http", /* daemon= */ true), NioIoHandler.newFactory());

  /** Checks the callers of pages that are not open, and renders these pages. */
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WAITING_MAX),
          new DefaultThreadFactory("http-page", /* daemon= */ true));

  private final ChannelFuture bound;

  private HttpEndpoint(
      InetSocketAddress address,
      ListenConfig config,
      Map<String, HttpPage> pages,
      Set<String> open,
      Optional<AccessControl> access,
      Optional<HttpSite> site) {
    this.site = site;
    this.config = config;
    this.pages = pages;
    this.open = open;
    this.access = access;
    this.tls = config.tls().map(CallerCertificatePolicy::createContext);
    this.bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel connection) {
                    onConnected(connection);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
  }

  /**
   * Starts to listen.
   *
   * @param pages by path, such as {@code /metrics}; other paths return 404
   * @param open paths that do not require a certificate
   * @param access on a node, where pages that are not open need the action {@code monitor}
   * @throws CannotListenException if the host is not a loopback address and there is no TLS, or the
   *     port can't be bound
   */
  public static HttpEndpoint listen(
      ListenConfig config,
      Map<String, HttpPage> pages,
      Set<String> open,
      Optional<AccessControl> access)
      throws CannotListenException {
    return listen(config, pages, open, access, Optional.empty());
  }

  /**
   * Starts to listen, and passes requests for all other paths to a site, which checks its callers
   * itself.
   */
  public static HttpEndpoint listen(
      ListenConfig config,
      Map<String, HttpPage> pages,
      Set<String> open,
      Optional<AccessControl> access,
      Optional<HttpSite> site)
      throws CannotListenException {
    HttpEndpoint endpoint =
        new HttpEndpoint(config.socketAddress(), config, pages, open, access, site);
    if (!endpoint.bound.isSuccess()) {
      endpoint.close();
      Throwable cause = endpoint.bound.cause();
      throw CannotListenException.cannotBind(
          config, cause instanceof IOException failure ? failure : new IOException(cause));
    }
    return endpoint;
  }

  /** The port of the server. */
  public int port() {
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  /** Stops immediately, without waiting for running requests. */
  @Override
  public void close() {
    threads.shutdownNow();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private void onConnected(SocketChannel connection) {
    // Bypasses TLS, which would wait until the caller takes its last message.
    Runnable abort = () -> connection.unsafe().close(connection.voidPromise());
    CompletableFuture<Void> closed = new CompletableFuture<>();
    // The limit makes room by closing the oldest "silent" connection, normally one that has sent no
    // byte yet. A connection stops being silent when the future `spoken` completes. Here that
    // future is `closed`, so each connection can be replaced until it closes, because a caller can
    // also be slow to take its answer.
    if (!limit.admit(/* spoken= */ closed, closed, abort)) {
      abort.run();
      return;
    }
    Future<?> deadline = loop.schedule(abort, CONNECTION_SECONDS_MAX, TimeUnit.SECONDS);
    var _ =
        connection
            .closeFuture()
            .addListener(ended -> {
              deadline.cancel(false);
              closed.complete(null);
            });
    if (tls.isPresent()) {
      SSLEngine engine = tls.get().createSSLEngine();
      engine.setUseClientMode(false);
      engine.setWantClientAuth(true); // An untrusted certificate fails the handshake.
      connection.pipeline().addLast(new SslHandler(engine));
    }
    connection
        .pipeline()
        .addLast(
            new HttpServerCodec(
                new HttpDecoderConfig().setMaxHeaderSize(config.limits().metadataBytesMax())),
            new HttpObjectAggregator(HttpSite.BODY_BYTES_MAX),
            new Exchange(closed));
  }

  /** Answers the first request of a connection, and closes it. */
  private final class Exchange extends SimpleChannelInboundHandler<FullHttpRequest> {
    private final CompletionStage<?> closed;
    private boolean hasRequest;

    Exchange(CompletionStage<?> closed) {
      this.closed = closed;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
      if (hasRequest) {
        return;
      }
      hasRequest = true;
      Channel connection = context.channel();
      String path = Objects.requireNonNullElse(URI.create(request.uri()).getPath(), "");
      if (request.decoderResult().isFailure()) {
        send(connection, () -> empty(HttpResponseStatus.BAD_REQUEST));
      } else if (open.contains(path)) {
        send(connection, () -> render(path, request));
      } else if (site.isPresent() && !pages.containsKey(path)) {
        visit(connection, path, request, closed);
      } else {
        threads.execute(() ->
            send(
                connection,
                () ->
                    isPermitted(connection, request)
                        ? render(path, request)
                        : empty(HttpResponseStatus.FORBIDDEN)));
      }
    }

    /** The caller has left, its handshake or path is invalid, or too many requests wait. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }

  /** Passes a request to the site, and sends its answer. */
  private void visit(
      Channel connection, String path, FullHttpRequest request, CompletionStage<?> closed) {
    SSLSession session = sessionOf(connection);
    if (isDistrusted(session)) {
      send(connection, () -> empty(HttpResponseStatus.FORBIDDEN));
      return;
    }
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(header ->
            headers.merge(
                header.getKey().toLowerCase(Locale.ROOT),
                header.getValue(),
                (a, b) -> a + ", " + b));
    var visit =
        new HttpSite.Request(
            request.method().name(),
            path,
            headers,
            Bytes.wrap(ByteBufUtil.getBytes(request.content())),
            connection.remoteAddress(),
            Optional.ofNullable(session),
            closed);
    CompletableFuture<HttpSite.Response> answer = site.orElseThrow().answer(visit);
    var _ =
        answer.whenComplete((response, failure) -> send(connection, () -> toNetty(answer.join())));
  }

  private static FullHttpResponse toNetty(HttpSite.Response answer) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            Unpooled.wrappedBuffer(answer.body().shared()));
    answer.headers().forEach(response.headers()::set);
    return response;
  }

  private static @Nullable SSLSession sessionOf(Channel connection) {
    SslHandler secured = connection.pipeline().get(SslHandler.class);
    return secured == null ? null : secured.engine().getSession();
  }

  /**
   * Whether the caller's certificate is revoked. With TLS, a missing session counts too: the
   * connection has closed.
   */
  private boolean isDistrusted(@Nullable SSLSession session) {
    return config.tls().isPresent() && (session == null || isRevoked(session));
  }

  /**
   * Whether the caller may get a page that is not open. On a node, access control decides, by the
   * caller's token or certificate. Other servers accept any caller with a certificate: the
   * handshake has already verified it, but also lets callers without one in, for the open pages.
   */
  private boolean isPermitted(Channel connection, HttpRequest request) {
    SSLSession session = sessionOf(connection);
    if (isDistrusted(session)) {
      return false;
    } else if (access.isEmpty()) {
      return session == null || hasCertificate(session); // Plaintext is served on loopback only.
    }
    return access
        .get()
        .callerOf(
            connection.remoteAddress(),
            session,
            request.headers().get(HttpHeaderNames.AUTHORIZATION))
        .admit("HTTP/GET", Demand.toInspect(Action.MONITOR))
        .isEmpty();
  }

  private boolean isRevoked(SSLSession session) {
    return config.tls().orElseThrow().credentials().revocations().watch(session).getAsBoolean();
  }

  private static boolean hasCertificate(SSLSession session) {
    try {
      return session.getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private FullHttpResponse render(String path, HttpRequest request) {
    HttpPage page = pages.get(path);
    if (page == null) {
      return empty(HttpResponseStatus.NOT_FOUND);
    } else if (!request.method().equals(HttpMethod.GET)) {
      return empty(HttpResponseStatus.METHOD_NOT_ALLOWED);
    }
    HttpPage.Content content = page.render();
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(content.status()),
            Unpooled.wrappedBuffer(content.text().getBytes(StandardCharsets.UTF_8)));
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, content.type());
    return response;
  }

  private static FullHttpResponse empty(HttpResponseStatus status) {
    return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
  }

  private static void send(Channel connection, Supplier<FullHttpResponse> answer) {
    try {
      FullHttpResponse response = answer.get();
      response
          .headers()
          .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
          .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      var _ = connection.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    } catch (RuntimeException e) { // It must not end the thread, and with it the process.
      LOG.warn("a page could not be rendered", e);
      var _ = connection.close();
    }
  }
}

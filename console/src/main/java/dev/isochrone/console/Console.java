package dev.isochrone.console;

import static java.util.Map.entry;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.http.HttpSite;
import dev.isochrone.zone.boot.FrontEnd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console of one node. {@code GET} returns its files, which are no secret. {@code POST
 * /api/NAME} takes a JSON object, and returns {@code {"value": …}} or {@code {"error": …}}.
 * Thread-safe.
 */
public final class Console implements HttpSite, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);
  private static final String API = "/api/";
  private static final int THREADS = 8;
  private static final int WAITING_MAX = 32;

  private static final Map<String, String> HEADERS =
      Map.of(
          "content-security-policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
              + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
          "cross-origin-opener-policy",
          "same-origin",
          "cross-origin-resource-policy",
          "same-origin",
          "x-content-type-options",
          "nosniff",
          "referrer-policy",
          "same-origin",
          "cache-control",
          "no-store");

  /** Answers one kind of request. It may block. */
  @FunctionalInterface
  private interface Call {
    Object answer(Visit visit) throws RefusedException, InterruptedException, IOException;
  }

  private final FrontEnd node;
  private final Clients clients;
  private final Map<String, Call> calls;
  private final ExecutorService threads = Threads.workers("console", THREADS, WAITING_MAX);

  /** The demo passes its controls, which add buttons that break the cluster. */
  public Console(FrontEnd node, Optional<DemoControls> demo) {
    this.node = node;
    this.clients = new Clients(node);
    this.calls =
        Map.ofEntries(
            entry("session", visit -> SessionCalls.describe(visit, demo.isPresent())),
            entry("login", SessionCalls::logIn),
            entry("world", WorldCalls::world),
            entry("throughput", LoadCalls::throughput),
            entry("statements", LoadCalls::statements),
            entry("charts", LoadCalls::charts),
            entry("health", HealthCalls::health),
            entry("moves", HealthCalls::moves),
            entry("tables", TableCalls::list),
            entry("counts", TableCalls::counts),
            entry("table", TableCalls::describe),
            entry("hot", TableCalls::hotKeys),
            entry("row", RowCalls::locate),
            entry("history", RowCalls::history),
            entry("conflicts", ConflictCalls::list),
            entry("settle", ConflictCalls::settle),
            entry("preview", WorldCalls::previewFailover),
            entry("sql", new SqlCalls()::run),
            entry("work", ActivityCalls::work),
            entry("transactions", ActivityCalls::transactions),
            entry("feeds", ActivityCalls::feeds),
            entry("backups", ActivityCalls::backups),
            entry("demo", visit -> DemoCalls.act(visit, demo)));
  }

  @Override
  public CompletableFuture<Response> answer(Request request) {
    if (!SameSite.isOwnHost(request)) {
      return completedFuture(
          text(
              421,
              "This node has another name. Use a name in its certificate; without TLS, localhost."));
    }
    try {
      return CompletableFuture.supplyAsync(() -> route(request), threads);
    } catch (RejectedExecutionException e) {
      return completedFuture(text(503, "The console is busy. Try again."));
    }
  }

  private Response route(Request request) {
    Call call =
        request.path().startsWith(API) ? calls.get(request.path().substring(API.length())) : null;
    if (call == null) {
      return Assets.find(request.path())
          .map(file ->
              request.method().equals("GET")
                  ? response(200, file.type(), file.content())
                  : text(405, "Use GET."))
          .orElseGet(() -> text(404, "There is no such page."));
    } else if (!SameSite.isFromOwnPage(request)) {
      return text(403, "Only the pages of this console may call it.");
    }
    return response(200, "application/json", Json.write(run(call, request)));
  }

  private Outcome<?> run(Call call, Request request) {
    Caller caller =
        node.access()
            .callerOf(request.peer(), request.tls().orElse(null), request.header("authorization"));
    try (Clients.Lease client = clients.lease(caller)) {
      return Outcome.done(
          call.answer(
              new Visit(node, caller, Json.read(request.body()), request.closed(), client)));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (IOException | InterruptedException | RuntimeException e) {
      // The message of an exception may quote values, which logs must not have.
      Exception shown = new Exception(e.getClass().getName());
      shown.setStackTrace(e.getStackTrace());
      LOG.warn("the console failed to answer {}", request.path(), shown);
      return Outcome.refused(
          Refusal.of(
              RefusalCode.OUTCOME_UNKNOWN,
              "the console has failed (" + e + "); see the node's log"));
    }
  }

  private static Response text(int status, String line) {
    return response(
        status,
        "text/plain; charset=utf-8",
        Bytes.wrap((line + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  private static Response response(int status, String type, Bytes body) {
    Map<String, String> headers = new HashMap<>(HEADERS);
    headers.put("content-type", type);
    return new Response(status, headers, body);
  }

  /**
   * Waits a few seconds for the running calls, and closes the clients. It interrupts no thread,
   * because a statement may be in the storage engine. Close the port first.
   */
  @Override
  public void close() {
    threads.shutdown();
    Threads.awaitEnd(
        threads,
        Duration.ofSeconds(5),
        () -> LOG.warn("a call of the console did not end in time"));
    clients.close();
  }
}

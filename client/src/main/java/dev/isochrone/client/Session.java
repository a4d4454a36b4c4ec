package dev.isochrone.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScannedRow;

/**
 * A session guarantees that one user's reads see at least what the same user has read and written
 * before, whichever server answers. A replica near the client serves them if it has all of that,
 * otherwise the row's home region. A multi-master row has no home, so its read waits within the
 * request's timeout.
 *
 * <p>A session can be continued in another process or region with its {@link #token}:
 *
 * <pre>{@code
 * Session session = client.session();
 * session.table("cities").put("FR/2996944", lyon);
 * String token = session.token(); // For example, store it in the user's cookie.
 *
 * Session continued = clientInAsia.session(token);
 * continued.table("cities").get("FR/2996944"); // Returns Lyon or a newer version.
 * }</pre>
 *
 * <p>Thread-safe. A request sees everything that was answered before it began, but not the effects
 * of requests that run at the same time.
 */
public final class Session {
  private final IsochroneClient client;

  @GuardedBy("this") private SessionToken seen;

  Session(IsochroneClient client, SessionToken sessionToken) {
    this.client = client;
    this.seen = sessionToken;
  }

  /**
   * Returns a table whose reads use this session unless they request another consistency.
   *
   * @throws RefusedException {@code NO_SUCH_TABLE}
   */
  public Table table(String name) throws RefusedException {
    return client.table(name).in(this);
  }

  /** Like {@link IsochroneClient#table(String, Class)}, in this session. */
  public <T extends Record> TypedTable<T> table(String name, Class<T> type)
      throws RefusedException {
    return TypedTable.ofRecords(client, table(name), type);
  }

  /** Like {@link IsochroneClient#jsonTable}, in this session. */
  public TypedTable<String> jsonTable(String name) throws RefusedException {
    return TypedTable.ofJson(client, table(name));
  }

  /**
   * Returns what the session has read and written so far, as text without spaces. See {@link
   * IsochroneClient#session(String)}.
   */
  public String token() {
    return seen().text();
  }

  /**
   * Adds a version that the user learned of in another way, so that later reads see at least this
   * version.
   */
  public synchronized void observe(Version version) {
    seen = seen.with(version);
  }

  synchronized SessionToken seen() {
    return seen;
  }

  synchronized WriteAnswer onWrite(WriteAnswer answer) {
    seen = seen.after(answer);
    return answer;
  }

  synchronized ReadAnswer onRead(ReadAnswer answer) {
    seen = seen.after(answer);
    return answer;
  }

  /** Records a page of a scan. Its header also covers rows that the scan found deleted. */
  void onPage(ScanPage<ScannedRow> page) {
    page.header().seen().ifPresent(this::observe);
    page.rows().forEach(row -> observe(row.version()));
  }

  synchronized void observe(SessionToken sessionToken) {
    seen = seen.join(sessionToken);
  }

  /**
   * Adds a version that the user learned of in another way.
   *
   * @deprecated use {@link #observe(Version)}
   */
  @Deprecated
  public void saw(Version version) {
    observe(version);
  }
}

package dev.isochrone.zone.health.stats;

import dev.isochrone.hlc.Ticker;
import java.util.Arrays;

/**
 * The request and traffic counters of a node.
 *
 * @param clients requests of clients; each is counted by the node that received it from the client
 * @param gateways requests forwarded by other nodes, which also count them in {@code clients}
 */
public record NodeStats(RequestStats clients, RequestStats gateways, LinkStats links) {
  /** Creates empty counters. */
  public static NodeStats of(Ticker ticker) {
    return new NodeStats(new RequestStats(ticker), new RequestStats(ticker), new LinkStats());
  }

  /**
   * The number of requests so far, without scans. Long-running background work rests between its
   * steps while this number rises, to give way to these requests. Scans don't count, because that
   * work makes scans itself.
   */
  public long countRowRequests() {
    return Arrays.stream(RequestKind.values())
        .filter(kind -> kind != RequestKind.SCAN)
        .mapToLong(kind -> clients.count(kind) + gateways.count(kind))
        .sum();
  }
}

package dev.isochrone.zone.scan;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.zone.routing.Redirects;
import dev.isochrone.zone.routing.RowRouter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the nodes that can continue a scan which this node has refused, for example because the
 * next rows are in a partition that it does not lead. A request called {@code rest} asks for the
 * rows that the scan has not returned yet. Thread-safe; never blocks.
 */
public final class ScanRedirects {
  private final Redirects redirects;
  private final RowRouter rows;
  private final ScanRouter scans;

  ScanRedirects(Redirects redirects, ScanRouter scans) {
    this.redirects = redirects;
    this.rows = redirects.router();
    this.scans = scans;
  }

  /**
   * Adds to a refusal the endpoint of a node to ask instead. A caller that has routed the request
   * by its own directory finds that node itself, and gets the refusal unchanged.
   */
  public Refusal complete(Refusal refusal, ScanRequest rest) {
    if (rest.header().routedBy().isPresent()) {
      return refusal;
    }
    return scans
        .locate(rest)
        .fold(
            scan -> {
              Region home = scan.home().map(Home::region).orElse(rows.localRegion());
              return redirects.complete(refusal, rest.header(), home, scan.firstSlot());
            },
            unknown -> redirects.complete(refusal, rest.header()));
  }

  /** The node that the refusal names, then the region's replicas of the scan's next rows. */
  public List<NodeEntry> candidates(Refusal refusal, Region region, ScanRequest rest) {
    Optional<NodeEntry> named =
        refusal
            .endpoint()
            .flatMap(endpoint ->
                rows.directory().region(region).map(entry -> entry.nodes().get(endpoint.node())));
    List<NodeEntry> replicas =
        scans
            .locate(rest)
            .fold(
                scan -> rows.replicas(region, scans.firstSlot(scan), rest.header().id()),
                unknown -> List.of());
    return Stream.concat(named.stream(), replicas.stream()).toList();
  }

  /** Refuses a scan whose rows must not pass through the region. */
  public Optional<Refusal> checkResidency(ScanRequest request, Region region) {
    return scans.locate(request).toOptional().flatMap(scan -> scan.checkResidency(region));
  }
}

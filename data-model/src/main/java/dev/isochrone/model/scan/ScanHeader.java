package dev.isochrone.model.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Version;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.SessionToken;
import java.time.Duration;
import java.util.Optional;

/**
 * The header of a page of a scan.
 *
 * @param at the greatest timestamp in the log at the position where the rows were read. Pages with
 *     different times were read at different positions. For the levels snapshot and as-of it is the
 *     moment as of which the whole scan reads.
 * @param served the region and node that served the page
 * @param home the home region of the rows; empty if they can have different ones
 * @param staleness how far the serving replica may lag behind the rows' home regions; zero for
 *     strong reads; empty if it has received nothing from one of them yet
 * @param leader the leader of the home partition, as far as the serving node knows
 * @param seen what the reader's session has seen including this page, if the reader has a session.
 *     It also covers deleted rows, which pages do not contain.
 */
public record ScanHeader(
    HlcTimestamp at,
    AnswerHeader.Served served,
    Optional<AnswerHeader.HomeOf> home,
    Optional<Duration> staleness,
    Optional<Endpoint> leader,
    String requestId,
    Optional<SessionToken> seen) {

  /** A copy whose session, if there is one, has also seen this version. */
  public ScanHeader withSeen(Version version) {
    return seen.isEmpty()
        ? this
        : new ScanHeader(
            at, served, home, staleness, leader, requestId, Optional.of(seen.get().with(version)));
  }
}

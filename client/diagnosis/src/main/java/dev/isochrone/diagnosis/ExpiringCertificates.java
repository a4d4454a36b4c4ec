package dev.isochrone.diagnosis;

import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds nodes and controllers whose certificate expires soon. Pure. */
final class ExpiringCertificates {
  /** Time before its end from which a certificate is reported. */
  private static final Duration WARNING = Duration.ofDays(14);

  private final List<Problem> problems = new ArrayList<>();

  private ExpiringCertificates() {}

  /** Returns the problems of a region. */
  static List<Problem> of(StatusResponses responses, RegionEntry region) {
    ExpiringCertificates certificates = new ExpiringCertificates();
    SortedMap<String, Instant> controllers = new TreeMap<>();
    Instant latest = Instant.EPOCH;
    for (NodeStatus node : responses.responding(region.region())) {
      Instant now = StatusResponses.timeBefore(node, Duration.ZERO);
      latest = now.isAfter(latest) ? now : latest;
      String name = node.node().name();
      node.around().certificateExpires().ifPresent(at -> certificates.check(name, name, at, now));
      for (NodeStatus.Controller controller : node.around().controllers()) {
        // A node that can't reach the controller may still know its previous certificate.
        controller
            .certificateExpires()
            .ifPresent(at ->
                controllers.merge(controller.at().toString(), at, (a, b) -> a.isAfter(b) ? a : b));
      }
    }
    for (var controller : controllers.entrySet()) {
      String at = controller.getKey();
      certificates.check(
          at, "the controller of " + region.region() + " at " + at, controller.getValue(), latest);
    }
    return certificates.problems;
  }

  private void check(String where, String server, Instant expires, Instant now) {
    if (expires.isBefore(now.plus(WARNING))) {
      problems.add(
          new Problem(
              Problem.Kind.CERTIFICATE_EXPIRES,
              where,
              "the certificate of "
                  + server
                  + (expires.isBefore(now) ? " expired at " : " expires at ")
                  + expires
                  + "; after that no server or client can connect to it",
              Optional.empty(),
              "isochrone cert node, then replace the files; no restart is needed"));
    }
  }
}

package dev.isochrone.diagnosis;

import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.model.Region;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.DirectoryVotes.Voter;
import dev.isochrone.wire.grpc.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds directories that have lost their majority, or would with one more failure. Pure. */
final class Majorities {
  private Majorities() {}

  /** Returns the problems of the global directory and of the regions' directories. */
  static List<Problem> of(StatusResponses responses) {
    return of(
        responses.votes(any -> true),
        responses.directory().regions().keySet(),
        directory -> restoreCommand(responses, directory));
  }

  /** Names a controller that answers, and the servers that a restore would have to give up. */
  private static String restoreCommand(StatusResponses responses, Optional<Region> directory) {
    List<String> without = new ArrayList<>();
    List<Address> controllers = new ArrayList<>();
    for (RegionEntry entry : responses.directory().regions().values()) {
      Region region = entry.region();
      if (!directory.orElse(region).equals(region)) {
        continue;
      } else if (responses.isSilent(region)) {
        without.add(region.name());
      } else {
        responses.notResponding(entry).keySet().forEach(node -> without.add(node.name()));
      }
      responses.responding(region).stream()
          .flatMap(node -> node.around().controllers().stream())
          .filter(controller -> controller.silent().isZero())
          .forEach(controller -> controllers.add(controller.at()));
    }
    return "isochrone directory restore "
        + (controllers.isEmpty()
            ? "FILE"
            : "--cluster %s --controller %s"
                .formatted(responses.directory().cluster().name(), controllers.get(0)))
        + directory.map(region -> " --region " + region).orElse("")
        + (without.isEmpty() ? "" : " --without " + String.join(",", without))
        + " --dry-run";
  }

  /**
   * Returns the problems that follow from what the controllers report.
   *
   * @param regions those with data
   * @param restore returns the command for a region's directory, or for the global one
   */
  static List<Problem> of(
      List<DirectoryVotes> reports,
      Set<Region> regions,
      Function<Optional<Region>, String> restore) {
    List<Problem> problems = new ArrayList<>();
    best(reports, Optional.empty())
        .flatMap(votes ->
            votes.isMajorityLost() ? Optional.of(lost(votes, restore)) : few(votes, regions))
        .ifPresent(problems::add);
    regions.stream()
        .flatMap(region -> best(reports, Optional.of(region)).stream())
        .filter(DirectoryVotes::isMajorityLost)
        .forEach(votes -> problems.add(lost(votes, restore)));
    return problems;
  }

  /** A controller that is cut off misses a majority that the others have. */
  static Optional<DirectoryVotes> best(List<DirectoryVotes> reports, Optional<Region> directory) {
    return reports.stream()
        .filter(votes -> votes.region().equals(directory))
        .max(
            Comparator.comparing((DirectoryVotes votes) -> !votes.isMajorityLost())
                .thenComparingLong(votes -> count(votes, Voter::answers)));
  }

  private static Problem lost(DirectoryVotes votes, Function<Optional<Region>, String> restore) {
    String silent = names(votes, voter -> !voter.answers());
    String why = votes.voters().isEmpty() ? "no voter answers" : "its voters elect no leader";
    return new Problem(
        Kind.MAJORITY_LOST,
        votes.region().map(Region::name).orElse("controllers"),
        votes.region().map(region -> "the directory of " + region).orElse("the global directory")
            + " has no majority ("
            + (silent.isEmpty() ? why : "without " + silent)
            + (votes.region().isPresent()
                ? "): its nodes and partitions can't change"
                : "): tables, homes and regions can't change, and region leases run out"),
        Optional.empty(),
        "start its controllers, with empty disks if need be. If most are lost for good: "
            + restore.apply(votes.region()));
  }

  /** A silent controller of a region with nodes is reported by these, so it counts here. */
  private static Optional<Problem> few(DirectoryVotes votes, Set<Region> regions) {
    Predicate<Voter> counts = voter -> voter.answers() || regions.contains(voter.region());
    int all = votes.voters().size();
    List<String> needed =
        votes.voters().stream()
            .map(Voter::region)
            .distinct()
            .filter(region -> !Set.of(region).containsAll(regions)) // Nothing else would run.
            .filter(region -> 2 * count(votes, counts.and(v -> !v.region().equals(region))) <= all)
            .map(Region::name)
            .sorted()
            .toList();
    boolean needsEach = all > 1 && 2 * (count(votes, counts) - 1) <= all;
    if (needed.isEmpty() && !needsEach) {
      return Optional.empty();
    }
    String silent = names(votes, counts.negate());
    return Optional.of(
        new Problem(
            Kind.FEW_VOTES,
            "controllers",
            "the global directory stops if it loses "
                + (needsEach ? "one voter" : "region " + String.join(" or ", needed))
                + "; its voters are "
                + names(votes, voter -> true)
                + (silent.isEmpty() ? "" : ", and " + silent + " does not answer"),
            Optional.empty(),
            silent.isEmpty()
                ? "add regions until there are three, if need be with 'witness: true': isochrone"
                    + " region add FILE"
                : "isochrone controller --config FILE, on the machine of " + silent));
  }

  private static long count(DirectoryVotes votes, Predicate<Voter> which) {
    return votes.voters().stream().filter(which).count();
  }

  private static String names(DirectoryVotes votes, Predicate<Voter> which) {
    return votes.voters().stream()
        .filter(which)
        .map(voter -> voter.disk().name())
        .collect(Collectors.joining(", "));
  }
}

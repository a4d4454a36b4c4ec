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

/**
 * Finds the directories whose controllers have lost their majority, and warns if one more failure
 * would stop the global directory. Pure.
 *
 * <p>The cluster has one global directory, and each region has a directory of its own nodes and
 * partitions. A parameter {@code Optional<Region>} names one of them; empty stands for the global
 * directory.
 */
final class Majorities {
  private Majorities() {}

  /** Returns the problems of the global directory and of the regions' directories. */
  static List<Problem> of(StatusResponses responses) {
    return of(
        responses.votes(any -> true),
        responses.directory().regions().keySet(),
        directory -> restoreCommand(responses, directory));
  }

  /**
   * The command that restores a directory. It names a controller that answers, and the servers that
   * the restore would have to give up.
   */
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

  /**
   * The most favourable report about a directory, because a controller that is cut off does not see
   * a majority that the others have.
   */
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

  /**
   * Warns if the global directory would lose its majority with one more voter, or with one region.
   *
   * <p>A silent voter in a region with nodes still counts as a vote here, because those nodes
   * report it as a problem of its own. The only region with data is not considered, because nothing
   * would run without it anyway.
   */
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

package dev.isochrone.zone.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.routing.Answers;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.RowRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a row from several regions and merges what they have. All regions that hold the row are
 * asked, and the first answers count, so a region that is away delays nothing. Thread-safe; never
 * blocks.
 */
record RegionReads(RowRouter router, LocalReader localReader) {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /** Serves a read in this node's region. */
  interface LocalReader {
    CompletableFuture<Outcome<ReadAnswer>> read(ReadRequest request, TimeLimit deadline);
  }

  /** Reads the row from as many regions as the request's level requires. */
  CompletableFuture<Outcome<ReadAnswer>> read(
      LocatedRow row, ReadRequest request, TimeLimit deadline) {
    if (row.table().placement().isMerging()) {
      return CompletableFuture.completedFuture(
          Outcome.refused(
              Refusal.of(
                  RefusalCode.NOT_SUPPORTED,
                  row.table().label()
                      + " has the policy merge, so a read can't combine regions; use consistency session or bounded-staleness")));
    }
    int required = request.levelFor(row.table()).regions();
    Directory current = router.directory();
    List<Region> holders =
        current.regions().keySet().stream()
            .filter(region -> current.holds(row.table(), row.home().region(), region))
            .toList();
    Optional<Refusal> refusal =
        required > holders.size()
            ? Optional.of(
                Refusal.of(
                    RefusalCode.INVALID_REQUEST,
                    "consistency regions="
                        + required
                        + ": the rows of "
                        + row.table().label()
                        + " are only in "
                        + holders))
            : router.checkTransit(row, row.home().region(), request.header().id());
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    ReadRequest inRegion = inRegion(request);
    TimeLimit answerBy = Answers.timeToAnswer(deadline);
    Quorum quorum = new Quorum(row, required, holders.size());
    for (Region region : holders) {
      CompletableFuture<Outcome<ReadAnswer>> answer =
          router.isLocal(region)
              ? localReader.read(inRegion, answerBy)
              : router.forward(row, region, inRegion, answerBy);
      var _ = answer.thenAccept(outcome -> quorum.add(region, outcome));
    }
    return quorum.result;
  }

  /**
   * The read that each region gets: a strong read within that region. It may be forwarded, even if
   * the original request forbids that.
   */
  private static ReadRequest inRegion(ReadRequest request) {
    RequestHeader header = request.header();
    return new ReadRequest(
        new RequestHeader(
            header.id(),
            header.callerRegion(),
            /* noForward= */ false,
            header.routedBy(),
            Optional.empty(),
            Optional.empty()),
        request.table(),
        request.key(),
        Consistency.REGION_STRONG);
  }

  /** Collects the answers until there are enough, or until there can't be enough. */
  private static final class Quorum {
    final CompletableFuture<Outcome<ReadAnswer>> result = new CompletableFuture<>();
    private final LocatedRow row;
    private final int required;
    private final int asked;

    @GuardedBy("this") private final List<ReadAnswer> done = new ArrayList<>();

    @GuardedBy("this") private final List<String> refused = new ArrayList<>();

    Quorum(LocatedRow row, int required, int asked) {
      this.row = row;
      this.required = required;
      this.asked = asked;
    }

    void add(Region region, Outcome<ReadAnswer> outcome) {
      Optional<Outcome<ReadAnswer>> end;
      synchronized (this) {
        if (outcome instanceof Outcome.Done<ReadAnswer> answer) {
          done.add(answer.value());
        } else if (outcome instanceof Outcome.Refused<ReadAnswer> refusal) {
          refused.add(region + " (" + refusal.refusal().code() + ")");
        }
        end = end();
      }
      end.ifPresent(result::complete); // Without the lock, because the caller continues in here.
    }

    @GuardedBy("this") private Optional<Outcome<ReadAnswer>> end() {
      if (done.size() == required) {
        return Optional.of(AnswerMerger.merge(row.table(), row.place().key(), done));
      }
      return asked - refused.size() < required
          ? Optional.of(
              Outcome.refused(
                  Refusal.later(
                      RefusalCode.REGIONS_UNREACHABLE,
                      "the read requires "
                          + required
                          + " regions, but these did not answer: "
                          + String.join(", ", refused),
                      RETRY_AFTER)))
          : Optional.empty();
    }
  }
}

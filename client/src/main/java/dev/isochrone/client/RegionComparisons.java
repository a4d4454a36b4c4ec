package dev.isochrone.client;

import dev.isochrone.api.v1.ComparisonsGrpc;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.comparison.ComparedRows;
import dev.isochrone.wire.comparison.ComparisonQuery;
import dev.isochrone.wire.comparison.ComparisonWire;
import dev.isochrone.wire.comparison.RowDifference;
import dev.isochrone.wire.comparison.RowDifference.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares rows with their copies in other regions and repairs these. Thread-safe. */
public final class RegionComparisons {
  /** A comparison ends after this many differences. */
  private static final int DIFFERENCES_MAX = 1_000;

  /**
   * Refusals of a node that does not lead or can't be reached. They say nothing about the leader.
   */
  private static final Set<RefusalCode> OF_OTHER_NODES =
      Set.of(RefusalCode.NOT_LEADER, RefusalCode.NO_LEADER, RefusalCode.HOME_UNREACHABLE);

  private final IsochroneClient client;

  public RegionComparisons(IsochroneClient client) {
    this.client = client;
  }

  /** The result of a comparison. */
  public enum State {
    /** All copies are what they should be after the changes that their region has received. */
    MATCH,
    /**
     * Some copies differ from what they should be after the changes that their region has received.
     */
    DIVERGED,
    /** The copies can't be compared, because the region has not received the latest changes. */
    STARVED,
    /** The copies were not compared completely for another reason. */
    UNKNOWN
  }

  /**
   * The comparison of a partition's rows with their copies in another region.
   *
   * @param why the reason if the comparison is incomplete; otherwise empty
   * @param rows the number of rows in the home region that were compared
   */
  public record Result(
      Region home,
      int partition,
      Region copy,
      State state,
      String why,
      long rows,
      List<RowDifference> differences) {
    public Result {
      differences = List.copyOf(differences);
    }
  }

  /**
   * Compares all rows of a partition with their copies in another region. Blocks as long as that
   * takes: seconds for a million rows.
   *
   * @throws RefusedException the caller lacks the action {@code operate}
   */
  public Result compare(RegionEntry home, int partition, Region copy) throws RefusedException {
    List<RowDifference> differences = new ArrayList<>();
    long rows = 0;
    Bytes page = Bytes.EMPTY;
    State state = State.MATCH;
    String why = "";
    do {
      Outcome<ComparedRows> answer =
          leaderAnswer(
              home.region(),
              partition,
              client.askEach(
                  home.nodes().values(),
                  ComparisonsGrpc.getCompareMethod(),
                  ComparisonWire.toProto(new ComparisonQuery(home.region(), partition, copy, page)),
                  ComparisonWire::fromProto));
      if (answer instanceof Outcome.Done<ComparedRows> done) {
        rows += done.value().rows();
        differences.addAll(done.value().differences());
        page = done.value().next();
        why = done.value().starved();
        state = why.isEmpty() ? State.MATCH : State.STARVED;
      } else if (answer instanceof Outcome.Refused<ComparedRows> refused) {
        Access.requirePermitted(List.of(refused));
        page = Bytes.EMPTY;
        why = refused.refusal().code() + ": " + refused.refusal().message();
        state = State.UNKNOWN;
      }
    } while (!page.isEmpty() && differences.size() < DIFFERENCES_MAX);
    if (!page.isEmpty()) {
      why = "stopped after " + differences.size() + " differences";
    }
    return new Result(
        home.region(),
        partition,
        copy,
        differences.isEmpty() ? state : State.DIVERGED,
        why,
        rows,
        differences);
  }

  /**
   * Writes a row in its home region once more as it is there, so that every region replaces its
   * copy. If another region wrote the row before it moved, the newest version of all regions is
   * written. The row gets a new version. Blocks for at most three requests.
   *
   * <p>A copy is kept if the home lacks the row ({@code EXTRA}) or has an older version ({@code
   * NEWER}): the copy may be all that is left of a change that the home region lost.
   *
   * <p>A multi-master row gets no new version: it is sent again, and merged. That can't mend a copy
   * that has the same version with other content ({@code ALTERED}).
   *
   * @param found the comparison that found the difference
   * @throws RefusedException the row was not repaired
   */
  public void repair(Result found, RowDifference difference) throws RefusedException {
    TableSpec table = table(difference.key());
    if (table.placement().locality().isHomed()) {
      rewrite(table, found.home(), difference);
    } else {
      resend(found, difference);
    }
  }

  /** Repairs a multi-master row, by letting the leader in the compared region send it again. */
  private void resend(Result found, RowDifference difference) throws RefusedException {
    if (difference.kind() == Kind.ALTERED) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "read the row in both regions, and write the right content with its context")
          .asException();
    }
    Optional<RegionEntry> sender = client.directory().region(found.home());
    if (sender.isEmpty()) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, found.home() + " was removed").asException();
    }
    Map<NodeId, Outcome<Boolean>> answers =
        client.askEach(
            sender.get().nodes().values(),
            ComparisonsGrpc.getResendMethod(),
            ComparisonWire.toResendRequest(difference.key()),
            answer -> Outcome.done(true));
    Boolean unused = leaderAnswer(found.home(), found.partition(), answers).orThrow();
  }

  /** Repairs a row with a home, by writing its newest version again at that home. */
  private void rewrite(TableSpec spec, Region writer, RowDifference difference)
      throws RefusedException {
    if (difference.kind() == Kind.EXTRA || difference.kind() == Kind.NEWER) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST, "kept, because its home region may have lost the change")
          .asException();
    }
    KeyForm key = new KeyForm.Typed(decode(difference.key()));
    Table table = client.table(spec.name().toString());
    ReadAnswer atHome = table.get(key, Consistency.STRONG);
    Region home = atHome.header().home().region();
    // `writer` is the region whose partition was compared. If the row has moved from there, the
    // wrong copy may be the one in the new home, so the newest version of all holders is read.
    ReadAnswer newest = home.equals(writer) ? atHome : table.get(key, allCopies(spec, home));
    // The write goes to the home, so its condition is the home's version, also if the content comes
    // from another region.
    Condition isUnchanged = Condition.on(atHome.header().version());
    try {
      if (newest.document().isPresent()) {
        table.put(key, newest.document().get(), isUnchanged);
      } else {
        table.delete(key, isUnchanged);
      }
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.CONDITION_FAILED) {
        throw e;
      }
      // Another client has just written the row, which replaces the wrong copy too.
    }
  }

  private ReadLevel allCopies(TableSpec table, Region home) {
    Directory directory = client.directory();
    return ReadLevel.regions(
        (int)
            directory.regions().keySet().stream()
                .filter(region -> directory.holds(table, home, region))
                .count());
  }

  private TableSpec table(StoredKey key) throws RefusedException {
    Optional<TableSpec> table = client.directory().table(key.tableId());
    if (table.isEmpty()) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "the table was dropped").asException();
    }
    return table.get();
  }

  private static Key decode(StoredKey key) throws RefusedException {
    try {
      return KeyTuple.decode(key.tuple());
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_KEY, String.valueOf(e.getMessage())).asException();
    }
  }

  /**
   * Picks the leader's answer from those of all nodes of a region, since only the leader serves the
   * call. A success comes first, then a refusal that the leader may have given. If there are only
   * refusals of {@code OF_OTHER_NODES}, no leader has answered.
   */
  private static <T> Outcome<T> leaderAnswer(
      Region home, int partition, Map<NodeId, Outcome<T>> answers) {
    Optional<Refusal> reason = Optional.empty();
    for (Outcome<T> outcome : answers.values()) {
      if (outcome instanceof Outcome.Done<T>) {
        return outcome;
      } else if (outcome instanceof Outcome.Refused<T> refused
          && !OF_OTHER_NODES.contains(refused.refusal().code())) {
        reason = Optional.of(refused.refusal());
      }
    }
    return Outcome.refused(
        reason.orElseGet(() ->
            Refusal.later(
                RefusalCode.NO_LEADER,
                "no node of " + home + " answered as the leader of partition " + partition,
                Duration.ofSeconds(1))));
  }
}

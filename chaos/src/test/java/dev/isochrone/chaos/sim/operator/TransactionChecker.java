package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.transaction.BankChecker;
import dev.isochrone.chaos.check.transaction.ListAppendChecker;
import dev.isochrone.chaos.check.transaction.ListTransaction;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.row.ConflictRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Judges all transactions, after {@link Recovery} has made the copies of each row equal. */
record TransactionChecker(World world, TransactionClients clients) {
  private static final int FINDINGS_SHOWN = 3;

  void check() {
    Losses losses = world.losses();
    world.scheduler().count(losses.isEmpty() ? "seeds with all checks" : "seeds with losses");
    Map<String, List<Long>> finalLists = new TreeMap<>();
    List<Row> lists = clients.appends().rows();
    lists.forEach(row -> finalLists.put(row.toString(), Appends.elements(finalContent(row))));
    if (!losses.isEmpty() && !losses.mayTear()) {
      world.scheduler().count("seeds with whole losses");
      checkWhole(finalLists);
      lists.forEach(row -> checkRecords(row, losses.areRecorded()));
    }
    Losses.Lists spared =
        losses.spared(new Losses.Lists(clients.appends().history(), finalLists), lists);
    require(ListAppendChecker.check(spared.history(), spared.finalLists()));
    checkStoredElements(lists, losses.areRecorded());

    clients.bank().note("the final copies", this::finalContent);
    require(BankChecker.check(Bank.TOTAL, losses.whole(clients.bank().audits())));
    clients.rooms().note("the final copies", seat -> finalContent(seat).isPresent());
    require(PhantomChecker.check(Rooms.SEATS, losses.before(clients.rooms().scans())));
  }

  /** A transaction that has survived has all its appends, and all that it has read. */
  private void checkWhole(Map<String, List<Long>> finalLists) {
    Set<Long> kept = finalLists.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    List<ListTransaction> lost = new ArrayList<>();
    for (ListTransaction each : clients.appends().history()) {
      List<Long> appended = Lists.transform(each.appends(), ListTransaction.Append::element);
      if (appended.stream().noneMatch(kept::contains)) {
        if (clients.listsSurvive
            && !appended.isEmpty()
            && each.acknowledgedNanos() != ListTransaction.NEVER) {
          throw new AssertionError("a failover has lost a commit that had to survive: " + each);
        } else if (!appended.isEmpty() && each.outcome() == ListTransaction.Outcome.COMMITTED) {
          world.scheduler().count("transactions lost whole");
          lost.add(each);
        }
      } else if (!kept.containsAll(appended)) {
        throw new AssertionError("a failover has torn " + each);
      } else if (each.accesses().stream()
          .anyMatch(
              access ->
                  access instanceof ListTransaction.Read read
                      && !kept.containsAll(read.elements()))) {
        throw new AssertionError("a failover has lost what was read by " + each);
      }
    }
    if (world.history().ousters().size() == 1) {
      checkPreview(world.history().previews(world.history().ousters().get(0)), lost);
    }
  }

  /**
   * The transactions that {@code isochrone lost} lists and those that have survived are disjoint,
   * and together they are all acknowledged ones. A version is that of its last element's writer.
   */
  private void checkRecords(Row row, boolean areLossesRecorded) {
    List<Long> kept = Appends.elements(finalContent(row));
    Set<Long> listed = new LinkedHashSet<>();
    for (ConflictRecord record : Copy.all(world, row).get(0).conflicts()) {
      listed.add(Iterables.getLast(Appends.elements(Row.content(record.loser()))));
    }
    for (ListTransaction each : clients.appends().history()) {
      Optional<Long> last =
          Streams.findLast(
              each.appends().stream()
                  .filter(append -> append.key().equals(row.toString()))
                  .map(ListTransaction.Append::element));
      boolean hasSurvived = last.filter(kept::contains).isPresent();
      if (last.filter(listed::contains).isPresent()) {
        world.scheduler().count("rows listed as lost");
        if (hasSurvived) {
          throw new AssertionError(row + " is listed as lost, but has survived: " + each);
        }
      } else if (last.isPresent()
          && !hasSurvived
          && areLossesRecorded
          && each.acknowledgedNanos() != ListTransaction.NEVER) {
        throw new AssertionError(row + " is lost, but not listed: " + each);
      }
    }
  }

  /** An exact count includes all lost transactions that were acknowledged before the preview. */
  private void checkPreview(List<History.Preview> previews, List<ListTransaction> lost) {
    if (!previews.isEmpty() && previews.stream().allMatch(each -> isTooLow(each, lost))) {
      throw new AssertionError(
          "a failover lost more transactions than its preview said: " + previews + ", but " + lost);
    }
  }

  private boolean isTooLow(History.Preview preview, List<ListTransaction> lost) {
    long began = TimeUnit.MILLISECONDS.toNanos(preview.beganMillis());
    long earlier = lost.stream().filter(each -> each.acknowledgedNanos() < began).count();
    Optional<FailoverPreview.Loss> exact =
        preview.said().lostTransactions().filter(FailoverPreview.Loss::isExact);
    if (exact.isPresent() && earlier > 0) {
      world.scheduler().count("checked counts of transactions");
    }
    return exact.filter(said -> said.count() < earlier).isPresent();
  }

  /**
   * Also after a loss, rows and conflict records have no aborted append, and all acknowledged ones.
   */
  private void checkStoredElements(List<Row> lists, boolean areLossesRecorded) {
    Set<Long> stored = new LinkedHashSet<>();
    for (Row row : lists) {
      Copy.all(world, row)
          .get(0)
          .versions()
          .forEach(version -> stored.addAll(Appends.elements(Row.content(version))));
    }
    for (ListTransaction each : clients.appends().history()) {
      for (ListTransaction.Append append : each.appends()) {
        boolean isStored = stored.contains(append.element());
        if (isStored && each.outcome() == ListTransaction.Outcome.ABORTED) {
          throw new AssertionError("an aborted append took effect: " + append + " of " + each);
        } else if (!isStored
            && areLossesRecorded
            && each.acknowledgedNanos() != ListTransaction.NEVER) {
          throw new AssertionError("an acknowledged append vanished: " + append + " of " + each);
        }
      }
    }
  }

  private Optional<Document> finalContent(Row row) {
    return Copy.all(world, row).get(0).version().flatMap(Row::content);
  }

  /** A seed may have too little to check, but the counts show how many have. */
  private void require(Verdict verdict) {
    if (verdict instanceof Verdict.Failed failed) {
      throw new AssertionError(
          failed.findings().stream()
              .limit(FINDINGS_SHOWN)
              .map(each -> each.violation() + " in " + each.subject() + ": " + each.description())
              .collect(Collectors.joining("\n")));
    } else if (verdict instanceof Verdict.Inconclusive open) {
      world.scheduler().count("checks where " + open.reason());
    }
  }
}

package dev.isochrone.console;

import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The console's calls that list and settle the conflict records of a table. To settle a record is
 * to drop the lost write or to replay it.
 */
final class ConflictCalls {
  private static final int PAGE_MAX = 20;

  /**
   * A page of conflicts.
   *
   * @param domain if the table's residency depends on each row's home: the residency domain of this
   *     node's region, the only one whose conflicts are listed. Otherwise empty
   * @param next the argument {@code from} of the next page; empty on the last page
   */
  record Page(List<Pair> conflicts, Optional<DomainName> domain, Bytes next) {}

  /**
   * A conflict record together with the row as it is now. The record has only the winner's version,
   * not its content, so the page shows the present row beside the lost one.
   *
   * @param isLate whether the loser is a late write of a failed region
   * @param lost what the loser had written; empty for a deletion
   */
  record Pair(
      Bytes id,
      Key key,
      boolean isLate,
      boolean isOpen,
      Optional<Settlement> settled,
      Writing loser,
      Optional<Document> lost,
      Writing winner,
      Outcome<Present> present) {}

  /** Where and when the loser or the winner was written. */
  record Writing(Optional<Region> region, HlcTimestamp at) {
    static Writing of(Conflict.Writing writing) {
      return new Writing(writing.region(), writing.version().stamp().at());
    }
  }

  /**
   * The row as it is now.
   *
   * @param isWinner false if a later write has replaced the winner
   */
  record Present(Optional<Document> row, boolean isWinner) {}

  private ConflictCalls() {}

  static Page list(Visit visit) throws RefusedException {
    TableSpec spec = visit.spec();
    Table table = visit.table();
    visit.requireResident(spec, visit.node().region());
    Optional<DomainName> domain =
        visit
            .client()
            .directory()
            .domain(spec, visit.node().region())
            .filter(any -> spec.placement().isResidentByHome())
            .map(ResidencyDomain::name);
    List<Conflict> conflicts = new ArrayList<>();
    Bytes next = visit.bytes("from");
    do { // A node's page ends with its partition, and may be empty.
      int max = PAGE_MAX - conflicts.size();
      ConflictPage page =
          domain.isPresent()
              ? table.conflicts(domain.get(), next, max)
              : table.conflicts(next, max);
      conflicts.addAll(page.conflicts());
      next = page.next();
    } while (!next.isEmpty() && conflicts.size() < PAGE_MAX);
    List<CompletableFuture<Pair>> pairs =
        conflicts.stream().map(conflict -> pair(table, conflict)).toList();
    return new Page(pairs.stream().map(CompletableFuture::join).toList(), domain, next);
  }

  /**
   * Settles the conflict record that the argument {@code id} names. Returns whether the record
   * still existed.
   */
  static boolean settle(Visit visit) throws RefusedException, InterruptedException {
    Settlement settlement =
        visit.parse("settlement", word -> Settlement.valueOf(word.toUpperCase(Locale.ROOT)));
    visit.requireResident(visit.spec(), visit.node().region());
    Optional<Conflict> conflict = visit.table().conflict(visit.bytes("id"));
    return conflict.isPresent() && visit.table().settle(conflict.get(), settlement).isPresent();
  }

  private static CompletableFuture<Pair> pair(Table table, Conflict conflict) {
    return table
        .getAsync(new KeyForm.Typed(conflict.key()), Consistency.EVENTUAL)
        .thenApply(read ->
            Outcome.done(
                new Present(
                    read.document(),
                    read.header().version().equals(Optional.of(conflict.winner().version())))))
        .exceptionally(failure ->
            Outcome.refused(
                ((RefusedException) Objects.requireNonNull(failure.getCause())).refusal()))
        .thenApply(present ->
            new Pair(
                conflict.id(),
                conflict.key(),
                conflict.late(),
                conflict.isOpen(),
                conflict.settled(),
                Writing.of(conflict.loser()),
                conflict.document(),
                Writing.of(conflict.winner()),
                present));
  }
}

package dev.isochrone.sql.read;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.schema.TokenQuery;
import dev.isochrone.sql.schema.TokenQuery.Term;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches an inverted index, which has an entry for each <b>token</b> of a row, such as each word
 * of a text. It finds the keys of at least the rows that a {@link TokenQuery} admits, each once. A
 * row is admitted if it has a token of each <b>clause</b>: {@code (a OR b) AND c} has two clauses.
 * The caller checks the rows, so any clause may be left out.
 *
 * <p>The entries of a token are in the order of their rows, so the clauses are intersected by a
 * lazy merge. A clause that is far denser than another leaves the merge, because fetching the rows
 * is cheaper than passing its entries. A clause with a prefix or many tokens must be sorted first,
 * and is left out if it is too large for that.
 */
record TokenReader(SqlTransaction transaction, Context context, Lookup lookup) {
  /**
   * A clause with up to so many tokens gets a scan for each token, and merges them. A larger clause
   * is sorted.
   */
  private static final int MERGED_TOKENS_MAX = 4;

  /** For all sorted clauses together. */
  private static final int SORTED_BYTES_MAX = 16 << 20;

  private static final int POSTING_OVERHEAD_BYTES = 200;
  private static final int PAGE_ENTRIES = 512;
  private static final Comparator<Posting> ORDER = Comparator.comparing(Posting::position);

  /**
   * A row that has a token.
   *
   * @param position the bytes of the row's key, which order the entries of a token. They lack the
   *     home, so rows in different homes can have the same position
   */
  private record Posting(Bytes position, Key row) {}

  /** Empty if no clause narrows the search. */
  Optional<Iterator<Key>> keys() {
    List<Iterator<Posting>> clauses = new ArrayList<>();
    List<Set<Term>> unordered = new ArrayList<>();
    for (Set<Term> terms : lookup.tokens().clauses()) {
      if (terms.size() > MERGED_TOKENS_MAX || terms.stream().anyMatch(Term::isPrefix)) {
        unordered.add(terms);
        continue;
      }
      Iterator<Posting> rest =
          Iterators.mergeSorted(terms.stream().map(term -> read(Set.of(term))).toList(), ORDER);
      List<Posting> first =
          Lists.newArrayList(Iterators.limit(rest, TableReader.FIRST_BATCH_ROWS / 2));
      // A clause with few rows is the answer by itself.
      if (!rest.hasNext()) {
        return Optional.of(first.stream().map(Posting::row).distinct().iterator());
      }
      clauses.add(Iterators.concat(first.iterator(), rest));
    }
    unordered.forEach(
        terms -> sort(read(terms), SORTED_BYTES_MAX / unordered.size()).ifPresent(clauses::add));
    return clauses.isEmpty()
        ? Optional.empty()
        : Optional.of(Iterators.concat(new Intersection(clauses)));
  }

  private static Optional<Iterator<Posting>> sort(Iterator<Posting> postings, long bytesMax) {
    List<Posting> all = new ArrayList<>();
    for (long bytes = 0; postings.hasNext(); ) {
      Posting posting = postings.next();
      all.add(posting);
      bytes += POSTING_OVERHEAD_BYTES + 2L * posting.position().length();
      if (bytes > bytesMax) {
        return Optional.empty();
      }
    }
    all.sort(ORDER);
    return Optional.of(all.iterator());
  }

  /** Ordered by token, and then by position. */
  private Iterator<Posting> read(Set<Term> terms) {
    EntryCodec codec = lookup.index().entries();
    Order order = new Order(codec.skipped(), ScanDirection.ASCENDING, PAGE_ENTRIES);
    return Iterators.transform(
        transaction.table(codec.spec()).scan(RowScan.of(ranges(terms), order), Guard.NONE),
        entry -> {
          context.checkCancelled();
          return new Posting(EntryCodec.rowBytes(entry.key()), EntryCodec.rowOf(entry));
        });
  }

  /**
   * The ranges of index entries for these terms: one for each whole token, and one for each prefix.
   * Overlapping prefixes are joined, and a token that a prefix covers is left out, so that no entry
   * is read twice.
   */
  private List<ScanRange> ranges(Set<Term> terms) {
    RangeSet<Bytes> prefixes =
        TreeRangeSet.create(terms.stream().filter(Term::isPrefix).map(Term::range).toList());
    List<ScanRange> ranges =
        new ArrayList<>(
            LookupRanges.of(
                lookup.with(
                    terms.stream()
                        .map(Term::token)
                        .filter(token -> !prefixes.contains(token))
                        .map(List::<Object>of)
                        .toList())));
    for (Range<Bytes> range : prefixes.asRanges()) {
      ranges.addAll(
          LookupRanges.of(
              new Lookup(
                  lookup.index(),
                  List.of(List.of()),
                  Optional.of(new Bound(List.of(range.lowerEndpoint()), /* isInclusive= */ true)),
                  Optional.of(new Bound(List.of(range.upperEndpoint()), /* isInclusive= */ false)),
                  /* isCovered= */ false,
                  lookup.homes())));
    }
    return ranges;
  }

  /** Gives the rows of each position that all remaining clauses have. */
  private static final class Intersection extends AbstractIterator<Iterator<Key>> {
    private final List<PeekingIterator<Posting>> clauses = new ArrayList<>();

    /** How many entries each clause has passed without a match. */
    private final Multiset<PeekingIterator<Posting>> passed = HashMultiset.create();

    Intersection(List<Iterator<Posting>> all) {
      all.forEach(clause -> clauses.add(Iterators.peekingIterator(clause)));
    }

    @Override
    protected @Nullable Iterator<Key> computeNext() {
      Comparator<PeekingIterator<Posting>> byHead =
          Comparator.comparing(PeekingIterator::peek, ORDER);
      while (Iterables.all(clauses, Iterator::hasNext)) {
        var behind = Collections.min(clauses, byHead);
        var ahead = Collections.max(clauses, byHead);
        if (byHead.compare(behind, ahead) == 0) {
          Set<Key> rows = new LinkedHashSet<>();
          clauses.forEach(clause -> takePosition(clause, rows));
          return rows.iterator();
        }
        behind.next();
        // The merge drops the clause that is behind once skipping its entries has cost more than
        // fetching the rows of the sparser clause, the one that is ahead, would. A fetched row
        // costs Costs.KEY, and a skipped entry Costs.HASHED_ROW. The first page of entries is free.
        // The remaining clauses then admit more rows, which the caller checks.
        if (passed.add(behind, 1)
            > PAGE_ENTRIES + passed.count(ahead) * Costs.KEY / Costs.HASHED_ROW) {
          clauses.remove(behind);
        }
      }
      return endOfData();
    }

    private static void takePosition(PeekingIterator<Posting> clause, Set<Key> rows) {
      Posting first = clause.peek();
      while (clause.hasNext() && ORDER.compare(clause.peek(), first) == 0) {
        rows.add(Objects.requireNonNull(clause.next()).row());
      }
    }
  }
}

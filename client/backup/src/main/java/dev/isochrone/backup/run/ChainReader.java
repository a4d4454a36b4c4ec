package dev.isochrone.backup.run;

import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next rows of one chain from the cluster, and holds them until the round ends. Not
 * thread-safe.
 */
final class ChainReader {
  /** A step of a scan ends after the page with this many bytes. */
  private static final int STEP_BYTES = 4 << 20;

  private static final int FULL_PAGE_CHANGES = 1_000;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(200);

  /** For tables without a feed. A follower, or a replica that has just started, may lack rows. */
  private static final ReadLevel FROM_LEADERS = ReadLevel.of(Consistency.REGION_STRONG);

  private final IsochroneClient client;
  private final TableSpec table;
  private final Optional<DomainName> domain;
  private final List<SavedRows.Row> rows = new ArrayList<>();
  private final HlcTimestamp savedUpTo;
  private Chain chain;
  private long bytes;
  private @Nullable Feed feed;

  /**
   * Continues a chain.
   *
   * @param table as the directory has it, so under another name if it is dropped
   */
  ChainReader(IsochroneClient client, TableSpec table, Optional<DomainName> domain, Chain chain) {
    this.client = client;
    this.table = table;
    this.domain = domain.filter(any -> table.placement().isResidentByHome());
    this.chain = chain;
    this.savedUpTo = chain.upTo();
  }

  TableSpec table() {
    return table;
  }

  /** How far the chain was before this round. */
  HlcTimestamp savedUpTo() {
    return savedUpTo;
  }

  /** The chain with all that was read. */
  Chain chain() {
    return chain;
  }

  List<SavedRows.Row> rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Reads a bounded part. A refusal leaves the reader as it was.
   *
   * @param known a recent time; a feed that has not reached it is behind
   * @return how long to wait before the next step; empty if the table seems idle
   */
  Optional<Duration> step(HlcTimestamp known)
      throws RefusedException, InterruptedException, FormatException {
    if (!chain.hasBase()) {
      copy();
      return Optional.of(Duration.ZERO);
    }
    return hasFeed() ? follow(known) : Optional.empty();
  }

  private void copy() throws RefusedException, InterruptedException, FormatException {
    Table rowsOfTable = client.table(table.name().toString());
    // The feed is opened first, so that it fails if a failover loses rows of the base.
    Bytes token = chain.token();
    if (token.isEmpty() && hasFeed()) {
      token =
          ((FeedStart.Token) rowsOfTable.watch(scope(), FeedStart.after(chain.from())).position())
              .token();
      requireOwn(FeedToken.decode(token).tableId());
    }
    List<SavedRows.Row> read = new ArrayList<>();
    Bytes resume = scan(rowsOfTable, read);
    requireOwn(client.directory().table(table.name()).map(TableSpec::id).orElse(0));

    read.forEach(this::add);
    chain =
        resume.isEmpty()
            ? chain.following(token, chain.from(), HlcTimestamp.MIN)
            : chain.copying(resume, token);
  }

  /** Scans and new feeds find their table by name. */
  private void requireOwn(int tableId) throws RefusedException {
    if (tableId != table.id()) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "another table has taken its name").asException();
    }
  }

  /** Adds whole pages, and returns the token of the next one. */
  private Bytes scan(Table rowsOfTable, List<SavedRows.Row> read)
      throws RefusedException, FormatException {
    ScanOptions options =
        ScanOptions.DEFAULT
            .withLevel(hasFeed() ? ReadLevel.asOf(chain.from()) : FROM_LEADERS)
            .resumeFrom(chain.resume());
    try (RowScan scan =
        client.backups().scan(rowsOfTable.name(), domain.map(options::inDomain).orElse(options))) {
      long readBytes = 0;
      Bytes pageStart = scan.resumeToken();
      for (Optional<ScannedRow> next = scan.next(); next.isPresent(); next = scan.next()) {
        if (readBytes >= STEP_BYTES && !scan.resumeToken().equals(pageStart)) {
          return scan.resumeToken();
        }
        pageStart = scan.resumeToken();
        HlcTimestamp stamped = next.get().version().stamp().at();
        SavedRows.Row row =
            toRow(
                next.get().key(),
                hasFeed() ? stamped.min(chain.from()) : stamped,
                next.get().documents());
        read.add(row);
        readBytes += row.bytes();
      }
      return Bytes.EMPTY;
    }
  }

  private Optional<Duration> follow(HlcTimestamp known)
      throws RefusedException, InterruptedException, FormatException {
    if (feed == null) {
      feed =
          client
              .backups()
              .feed(
                  table.name(),
                  scope(),
                  chain.token().isEmpty()
                      ? FeedStart.after(chain.from())
                      : FeedStart.after(chain.token()));
    }
    FeedPage page = feed.poll();
    requireOwn(FeedToken.decode(page.token()).tableId());
    HlcTimestamp last = HlcTimestamp.MIN;
    for (RowChange change : page.changes()) {
      add(toRow(change.key(), change.time(), change.after().map(List::of).orElse(List.of())));
      last = last.max(change.time());
    }
    boolean isCatchingUp = known.isAfter(page.upTo()) && page.upTo().isAfter(chain.upTo());
    chain = chain.following(page.token(), page.upTo(), last);
    if (isCatchingUp || page.changes().size() >= FULL_PAGE_CHANGES) {
      return Optional.of(Duration.ZERO);
    }
    return rows.isEmpty() ? Optional.empty() : Optional.of(BUSY_PAUSE);
  }

  private static SavedRows.Row toRow(Key key, HlcTimestamp time, List<Document> documents)
      throws FormatException {
    List<Bytes> payloads = new ArrayList<>(documents.size());
    for (Document document : documents) {
      payloads.add(DocumentCodec.encode(document));
    }
    return new SavedRows.Row(KeyTuple.encode(key), time, payloads);
  }

  private void add(SavedRows.Row row) {
    rows.add(row);
    bytes += row.bytes();
  }

  private FeedScope scope() {
    FeedScope all = FeedScope.ALL.with(FeedOrder.TRANSACTION);
    return domain.map(all::inDomain).orElse(all);
  }

  boolean hasFeed() {
    return table.placement().locality().isHomed();
  }
}

package dev.isochrone.backup.run;

import com.google.common.collect.Sets;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Transit;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.FollowedCopy;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the catalog and the rows of a cluster for a backup, through the Java client. It also tells
 * the client to avoid the regions that are away.
 *
 * <p>A backup keeps a table as a <b>chain</b>: a <b>base</b>, which has the rows as of the moment
 * {@code chain.from()}, and then the changes from the table's feed. {@code copy} reads the base in
 * steps, and {@code follow} the changes. The chain's {@code resume} continues the scan, and its
 * {@code token} the feed. A multi-master table without history has no feed, so its base is a scan
 * of the present.
 *
 * @param domain the residency domain whose rows are read; empty for the rows that no residency
 *     domain binds
 */
public record ClusterSource(IsochroneClient client, Optional<DomainName> domain)
    implements BackupSource {
  /** A step of a scan ends after the page with this many bytes. */
  private static final int STEP_BYTES = 4 << 20;

  /**
   * For tables without a feed, which are scanned at the present. Only leaders may answer, because a
   * follower, or a replica that has just started, may lack rows.
   */
  private static final ReadLevel FROM_LEADERS = ReadLevel.of(Consistency.REGION_STRONG);

  @Override
  public Catalog catalog(long versionMin) throws RefusedException, BackupException {
    Catalog catalog = client.backups().catalog(versionMin);
    Optional<String> problem =
        domain.flatMap(name -> Transit.check(client, catalog.directory(), name));
    if (problem.isPresent()) {
      throw new BackupException(problem.get());
    }
    return catalog;
  }

  @Override
  public Away findAway() {
    Map<Region, Set<Region>> broken = AwayRegions.brokenLinks(client.backups().survey());
    Set<Region> away = AwayRegions.find(client.directory().regions().keySet(), broken);
    client.backups().avoid(away);
    return new Away(away, Sets.intersection(away, broken.keySet()));
  }

  @Override
  public Rows rowsOf(Catalog catalog, TableSpec table, Set<Region> without) {
    return new TableRows(catalog, table, without);
  }

  @Override
  public void report(Coverage coverage) throws RefusedException, InterruptedException {
    var _ =
        client
            .backups()
            .open(BackupTables.defineState())
            .put(new KeyForm.Typed(coverage.key()), coverage.toDocument());
  }

  private final class TableRows implements Rows {
    private final Catalog catalog;
    private final TableSpec table;
    private final boolean isHomed;
    private final Optional<DomainName> homeDomain;
    private final FeedScope scope;
    private @Nullable Feed feed;

    TableRows(Catalog catalog, TableSpec table, Set<Region> without) {
      this.catalog = catalog;
      this.table = table;
      this.isHomed = table.placement().locality().isHomed();
      this.homeDomain = domain.filter(any -> table.placement().isResidentByHome());
      this.scope =
          new FeedScope(
              Optional.empty(), homeDomain, FeedScope.Shard.WHOLE, FeedOrder.TRANSACTION, without);
    }

    @Override
    public Page copy(Chain chain) throws RefusedException, InterruptedException, FormatException {
      // A table with homes always has a feed. A multi-master table has one if it has history when
      // its base begins, which is when `resume` is still empty. Later steps of that base tell this
      // by the token.
      boolean hasFeed =
          isHomed
              || !chain.token().isEmpty()
              || (chain.resume().isEmpty() && table.attributes().hasHistory());
      // The feed is opened before the scan, and its token is kept, wound back to the base's moment.
      // The token has the present home version, so the feed later fails if a failover loses rows of
      // the base.
      Bytes token =
          chain.token().isEmpty() && hasFeed
              ? ownToken(openFeed(chain).poll()).rewound().encode()
              : chain.token();
      List<SavedRows.Row> rows = new ArrayList<>();
      Bytes resume = scan(chain, hasFeed, rows);
      requireSameCopy(token);
      // When the base is complete, a multi-master chain with a feed gets a last change other than
      // MIN, which tells it apart from a scan without a feed.
      return new Page(
          rows,
          resume.isEmpty()
              ? chain.following(
                  token, chain.from(), isHomed || !hasFeed ? HlcTimestamp.MIN : chain.from())
              : chain.copying(resume, token));
    }

    /**
     * Adds whole pages of the base to {@code read}. Returns the token of the next page, or an empty
     * token at the end of the table.
     */
    private Bytes scan(Chain chain, boolean hasFeed, List<SavedRows.Row> read)
        throws RefusedException, FormatException {
      ScanOptions options =
          ScanOptions.DEFAULT
              .withLevel(hasFeed ? ReadLevel.asOf(chain.from()) : FROM_LEADERS)
              .resumeFrom(chain.resume());
      try (RowScan scan =
          client
              .backups()
              .scan(catalog, table, homeDomain.map(options::inDomain).orElse(options))) {
        long readBytes = 0;
        Bytes pageStart = scan.resumeToken();
        for (Optional<ScannedRow> next = scan.next(); next.isPresent(); next = scan.next()) {
          // The scan's token changes when all rows of a page were returned. So a changed token
          // means that this row begins a page. The step can end here, and the next one reads the
          // row again.
          if (readBytes >= STEP_BYTES && !scan.resumeToken().equals(pageStart)) {
            return scan.resumeToken();
          }
          pageStart = scan.resumeToken();
          // A base with a feed stands for its moment, so no row in it gets a later time. A stamp
          // can be later, as after a commit in two phases.
          HlcTimestamp stamped = next.get().version().stamp().at();
          SavedRows.Row row =
              toRow(
                  next.get().key(),
                  hasFeed ? stamped.min(chain.from()) : stamped,
                  next.get().documents());
          read.add(row);
          readBytes += row.bytes();
        }
        return Bytes.EMPTY;
      }
    }

    @Override
    public Page follow(Chain chain) throws RefusedException, InterruptedException, FormatException {
      requireSameCopy(chain.token());
      if (feed == null) {
        feed = openFeed(chain);
      }
      FeedPage page = feed.poll();
      requireSameCopy(chain.token(), page.served().region());
      List<SavedRows.Row> rows = new ArrayList<>();
      Map<Region, HlcTimestamp> byRegion = new HashMap<>();
      for (RowChange change : page.changes()) {
        rows.add(toRow(change.key(), change.time(), change.documents()));
        byRegion.merge(change.region(), change.time(), HlcTimestamp::max);
      }
      HlcTimestamp last = byRegion.values().stream().reduce(HlcTimestamp.MIN, HlcTimestamp::max);
      return new Page(
          rows,
          chain.following(ownToken(page).encode(), page.upTo(), last),
          isHomed ? byRegion : Map.of());
    }

    /**
     * Refuses to go on if another region serves a multi-master table now. Its chain has the past of
     * one region's copy, so the table then needs a new chain.
     */
    private void requireSameCopy(Bytes token) throws RefusedException, FormatException {
      if (!isHomed) {
        requireSameCopy(token, client.backups().servingRegion(table));
      }
    }

    private void requireSameCopy(Bytes token, Region read)
        throws RefusedException, FormatException {
      Optional<FollowedCopy> copy =
          token.isEmpty() ? Optional.empty() : FeedToken.decode(token).copy();
      if (copy.isPresent()
          && !catalog.directory().regionName(copy.get().origin()).equals(Optional.of(read))) {
        throw Refusal.of(RefusalCode.HISTORY_GONE, "the backup continues with the copy in " + read)
            .asException();
      }
    }

    private Feed openFeed(Chain chain) {
      return client
          .backups()
          .feed(
              table.name(),
              scope,
              chain.token().isEmpty()
                  ? FeedStart.after(chain.from())
                  : FeedStart.after(chain.token()));
    }

    /** Refuses a page of another table. A feed finds its table by name, and names are reused. */
    private FeedToken ownToken(FeedPage page) throws RefusedException, FormatException {
      FeedToken token = FeedToken.decode(page.token());
      if (token.tableId() != table.id()) {
        throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "another table has taken its name")
            .asException();
      }
      return token;
    }
  }

  private static SavedRows.Row toRow(Key key, HlcTimestamp time, List<Document> documents)
      throws FormatException {
    List<Bytes> payloads = new ArrayList<>(documents.size());
    for (Document document : documents) {
      payloads.add(DocumentCodec.encode(document));
    }
    return new SavedRows.Row(KeyTuple.encode(key), time, payloads);
  }
}

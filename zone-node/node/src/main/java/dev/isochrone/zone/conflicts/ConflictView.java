package dev.isochrone.zone.conflicts;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.Succession;
import dev.isochrone.wire.conflict.Answered;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.wire.conflict.ConflictResult;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RowRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Lists the conflict records of this node's replicas: row versions that lost against concurrent
 * ones, or came too late after a failover. Thread-safe; reads may block on the disk.
 */
public final class ConflictView {
  /** Maximum number of records in a page. */
  private static final int PAGE_MAX = 256;

  /** Approximate maximum size of a page. */
  private static final int PAGE_BYTES_MAX = 2 << 20;

  /** Number of records read together; each may be as large as a row. */
  private static final int READ_AT_ONCE = 8;

  private static final Refusal BEHIND =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this node's replica may lack conflict records; retry, or see 'isochrone status'",
          Duration.ofMillis(200));

  private final LocalNode localNode;
  private final Gateway gateway;
  private final HybridClock clock;
  private final IntFunction<Optional<Records>> replicas;

  /** The conflict records of one replica. */
  public interface Records {
    /**
     * Lists a table's records in ascending order of their ids.
     *
     * @param after the first record has a greater id; empty starts with the first one
     * @param max maximum number of records
     */
    Outcome<List<ConflictRecord>> list(int tableId, Optional<ConflictId> after, int max);

    /** The record with this id, if it exists. */
    Outcome<Optional<ConflictRecord>> find(ConflictId id);
  }

  /** Creates a view of this node's replicas; starts no threads. */
  public static ConflictView of(
      LocalNode localNode, Gateway gateway, HybridClock clock, LocalReplicas replicas) {
    return new ConflictView(
        localNode,
        gateway,
        clock,
        partition ->
            replicas
                .findReadable(partition)
                .filter(PartitionReplica::isCurrent)
                .map(replica ->
                    new ReplicaConflicts(
                        replica, localNode.region().layout().partition(partition))));
  }

  /**
   * Creates a view of the given records; starts no threads.
   *
   * @param replicas the records of this node's current replicas by partition number
   */
  ConflictView(
      LocalNode localNode,
      Gateway gateway,
      HybridClock clock,
      IntFunction<Optional<Records>> replicas) {
    this.localNode = localNode;
    this.gateway = gateway;
    this.clock = clock;
    this.replicas = replicas;
  }

  /**
   * A page of a table's records from one partition. If this node's replica of the partition is
   * missing or behind, the refusal names the node to ask, if it knows one.
   */
  public Outcome<ConflictPage> list(ConflictListQuery query) {
    try {
      TableSpec spec = table(query.table());
      requireOwnDomain(spec, query.domain());
      int table = spec.id();
      ConflictPageToken from =
          skipEmpty(ConflictPageToken.decode(query.from(), table, layout()), table);
      int max = query.max() == 0 ? PAGE_MAX : Math.min(query.max(), PAGE_MAX);
      RecordPage page = readPage(records(from.partition()), table, from.after(), max);
      List<Conflict> conflicts = new ArrayList<>(page.records().size());
      for (ConflictRecord record : page.records()) {
        // After a relocation, this region's stores keep rows of other residency domains for some
        // time. Their records are left out, so a page can be empty although more follow.
        if (!RowRouter.isOfOtherDomain(
            gateway.directory(), spec, record.key(), gateway.localRegion())) {
          conflicts.add(toConflict(record));
        }
      }
      Optional<ConflictPageToken> next =
          page.hasMore()
              ? Optional.of(from.continueAfter(page.records().get(page.records().size() - 1).id()))
              : from.nextPartition(layout());
      return Outcome.done(
          new ConflictPage(
              header(query.header()),
              conflicts,
              next.map(conflictPageToken -> conflictPageToken.encode(table)).orElse(Bytes.EMPTY)));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /**
   * Advances the token past partitions that have no further records of the table, so that the
   * client gets fewer empty pages. Stops before a partition of which this node has no current
   * replica.
   */
  private ConflictPageToken skipEmpty(ConflictPageToken first, int table) throws RefusedException {
    ConflictPageToken from = first;
    while (records(from.partition()).list(table, from.after(), 1).orThrow().isEmpty()) {
      Optional<ConflictPageToken> next =
          from.nextPartition(layout())
              .filter(token -> replicas.apply(token.partition()).isPresent());
      if (next.isEmpty()) {
        break;
      }
      from = next.get();
    }
    return from;
  }

  /** The records of a page, and whether the partition has more. */
  private record RecordPage(List<ConflictRecord> records, boolean hasMore) {}

  private static RecordPage readPage(
      Records records, int table, Optional<ConflictId> after, int max) throws RefusedException {
    List<ConflictRecord> page = new ArrayList<>();
    Optional<ConflictId> last = after;
    long bytes = 0;
    while (true) {
      List<ConflictRecord> chunk = records.list(table, last, READ_AT_ONCE).orThrow();
      for (ConflictRecord record : chunk) {
        bytes += bytesOf(record);
        if (page.size() == max || (!page.isEmpty() && bytes > PAGE_BYTES_MAX)) {
          return new RecordPage(page, true);
        }
        page.add(record);
        last = Optional.of(record.id());
      }
      if (chunk.size() < READ_AT_ONCE) {
        return new RecordPage(page, false);
      }
    }
  }

  /**
   * The approximate size of a record in a page. The key counts twice, because the record's id
   * contains it as well.
   */
  private static int bytesOf(ConflictRecord record) {
    return record.loser().payload().length() + 2 * record.key().bytes().length();
  }

  /** One record, if it exists in this region. */
  public Outcome<ConflictResult> show(ConflictQuery query) {
    try {
      TableSpec table = table(query.table());
      ConflictId id = ConflictPageToken.decodeId(query.id(), table.id());
      if (table.placement().isResidentByHome()) {
        Directory directory = gateway.directory();
        requireOwnDomain(
            table,
            Succession.home(directory, table, id.key())
                .flatMap(home -> directory.domain(table, home))
                .map(ResidencyDomain::name));
      }
      Optional<ConflictRecord> conflictRecord =
          records(ConflictPageToken.partitionOf(id, layout())).find(id).orThrow();
      return Outcome.done(
          new ConflictResult(
              header(query.header()),
              conflictRecord.isEmpty()
                  ? Optional.empty()
                  : Optional.of(toConflict(conflictRecord.get()))));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /**
   * Checks the domain that the caller has named, if the table has residency by home. Each domain
   * then has only the records of its own rows. The caller must name a domain, or it could take one
   * domain's records for those of the whole table. If this region is outside that domain, the
   * refusal names a region inside.
   */
  private void requireOwnDomain(TableSpec table, Optional<DomainName> named)
      throws RefusedException {
    Set<DomainName> domains = table.placement().homeDomains();
    if (domains.isEmpty()) {
      return;
    }
    ResidencyDomain domain =
        named
            .filter(domains::contains)
            .map(name -> gateway.directory().domains().get(name))
            .orElseThrow(() ->
                Refusal.of(
                        RefusalCode.INVALID_REQUEST,
                        "domain: the conflicts of "
                            + table.label()
                            + " stay in the domains "
                            + domains
                            + "; name one of them")
                    .asException());
    if (!domain.regions().contains(localNode.region().region())) {
      throw Refusal.notHome(domain.regions().first(), 0).asException();
    }
  }

  private Layout layout() {
    return localNode.region().layout();
  }

  TableSpec table(TableName name) throws RefusedException {
    Optional<TableSpec> table = gateway.directory().table(name);
    if (table.isEmpty()) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name).asException();
    }
    Region servingRegion =
        gateway.directory().servingRegion(table.get(), localNode.region().region());
    if (!servingRegion.equals(localNode.region().region())) {
      // This region may not hold the table's rows.
      throw Refusal.notHome(servingRegion, 0).asException();
    }
    return table.get();
  }

  private Records records(int partition) throws RefusedException {
    return replicas.apply(partition).orElseThrow(() -> redirect(partition).asException());
  }

  /**
   * The refusal for a partition whose records this node can't read. If this node has a replica, the
   * refusal names the leader. A node without a replica knows no leader, and names a node with a
   * replica. If there is no other node to name, the caller must retry.
   */
  private Refusal redirect(int partition) {
    RegionEntry region = localNode.region();
    // These are the nodes that have a replica of the partition.
    List<NodeId> holders = region.layout().partition(partition).replicas();
    Optional<NodeEntry> next =
        holders.contains(localNode.node())
            ? gateway.leader(partition).filter(leader -> !leader.id().equals(localNode.node()))
            : holders.stream().flatMap(id -> Stream.ofNullable(region.nodes().get(id))).findFirst();
    return next.isEmpty()
        ? BEHIND
        : Refusal.notLeader(region.region(), next.map(NodeEntry::client));
  }

  private Answered header(RequestHeader request) {
    return new Answered(
        clock.now(),
        new AnswerHeader.Served(localNode.region().region(), localNode.node()),
        request.requestId());
  }

  /**
   * Translates a stored record for clients. The result has a commit time only in a transactional
   * table.
   */
  private Conflict toConflict(ConflictRecord record) throws RefusedException {
    RowVersion loser = record.loser();
    try {
      boolean isMergeable = record.policy() == ConflictPolicy.MERGE;
      Optional<Document> document =
          isMergeable
              ? Elements.document(SiblingSet.of(loser))
              : localNode.sealer().document(record.key(), loser);
      // Older clients do not know MERGE. LWW is true, too: within a field, the last write won.
      ConflictPolicy policy = isMergeable ? ConflictPolicy.LWW : record.policy();
      return new Conflict(
          ConflictPageToken.encode(record.id()),
          KeyTuple.decode(record.key().tuple()),
          writing(loser.version()),
          document,
          writing(record.winner()),
          new Conflict.Policy(policy, record.policyVersion()),
          record.state() == ConflictRecord.State.WITHDRAWN,
          record.arrivedLate().isPresent(),
          Stream.of(Settlement.DROP, Settlement.REPLAY)
              .filter(settlement -> settlement.state() == record.state())
              .findAny(),
          gateway
              .directory()
              .table(record.key().tableId())
              .filter(table -> table.attributes().isTransactional())
              .map(table -> loser.time()));
    } catch (FormatException e) {
      throw Refusal.of(
              RefusalCode.CORRUPT, "a stored conflict record is corrupt; read from another replica")
          .asException();
    }
  }

  private Conflict.Writing writing(Version version) {
    Origin origin = version.stamp().origin();
    return new Conflict.Writing(version, gateway.directory().regionName(origin));
  }
}

package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadLevel;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The directory's entry for a table: its key, columns, placement and settings. Indexes, sequences
 * and the other objects of SQL are tables too.
 *
 * <p>A load or staged commit ({@link LoadState}) puts a table into one of these states:
 *
 * <ul>
 *   <li><b>hidden</b>: the table receives the operation's rows, and no reader sees it yet.
 *   <li><b>closed</b>: the table is visible, but refuses all other writers. As an exception, a
 *       closed table can <b>stay open</b> to transactions.
 *   <li><b>sealed</b>: the last step before the publication. The table also refuses strong reads.
 * </ul>
 *
 * @param id at least 1; never reused
 * @param key the columns of the primary key, 1 to 16
 * @param partitionKeyColumns the number of leading key columns that form the partition key
 * @param columns the declared columns; if there are none, any document is valid
 * @param versions the current versions of schema, conflict policy and home rule. They are stored
 *     with each row, so that later readers know what applied when it was written.
 * @param dropped present if the table is dropped, but kept for an undrop; always empty in the
 *     directories of clients
 */
public record TableSpec(
    int id,
    TableName name,
    List<KeyColumn> key,
    int partitionKeyColumns,
    List<Column> columns,
    Placement placement,
    Versions versions,
    TableAttributes attributes,
    LoadState load,
    Optional<Dropped> dropped) {

  public static final int KEY_COLUMNS_MAX = 16;

  /**
   * Which regions write and store the rows, and how rows are distributed within a region.
   *
   * @param policy required for multi-master tables and not allowed for others
   * @param residency the domain that the rows must not leave; empty if they may be stored anywhere
   * @param copies the number of regions that store a copy of each row
   * @param reads the consistency of reads that do not specify one
   * @param followUsers whether rows move to the regions that write them
   * @param homeDomains residency by home: each row stays in the one of these domains that has its
   *     home. Empty for other tables
   */
  public record Placement(
      TableLocality locality,
      HomeRule rule,
      Partitioning partitioning,
      Optional<ConflictPolicy> policy,
      Optional<DomainName> residency,
      Copies copies,
      ReadLevel reads,
      FollowUsers followUsers,
      SortedSet<DomainName> homeDomains) {
    public Placement {
      homeDomains = Collections.unmodifiableSortedSet(new TreeSet<>(homeDomains));
      if (!homeDomains.isEmpty()) {
        checkByHome(locality, rule, residency);
      }
      boolean oneRegion =
          locality == TableLocality.REGIONAL_BY_TABLE || locality == TableLocality.GLOBAL;
      if (oneRegion && !(rule instanceof HomeRule.Pinned)) {
        throw new IllegalArgumentException(
            "locality " + locality + " needs a home rule with a single region");
      }
      if (locality.isHomed() == rule instanceof HomeRule.Everywhere) {
        throw new IllegalArgumentException(
            "multi-master tables, and only they, use the home rule 'everywhere'");
      }
      if (locality.isHomed() == policy.isPresent()) {
        throw new IllegalArgumentException(
            "multi-master tables need a conflict policy; other tables can't have one");
      }
      if (!locality.isHomed() && !copies.isAll()) {
        throw new IllegalArgumentException(
            "all regions write the rows of a multi-master table, so all have copies");
      }
      if (!locality.isHomed() && followUsers.isObserved()) {
        throw new IllegalArgumentException(
            "the rows of a multi-master table have no home that could follow their users");
      }
      reads.checkDefaultOf(locality);
    }

    /**
     * Checks the settings of a table with residency by home. Rules by hash and by location are not
     * allowed, because they would spread a removed region's rows over all domains.
     */
    private static void checkByHome(
        TableLocality locality, HomeRule rule, Optional<DomainName> residency) {
      if (!locality.isHomed() || residency.isPresent()) {
        throw new IllegalArgumentException(
            "residency by home needs a table with homes, and excludes a domain for the whole table");
      } else if (rule instanceof HomeRule.ByHash || rule instanceof HomeRule.ByLocation) {
        throw new IllegalArgumentException(
            "with residency by home, a row's key must name its jurisdiction; use a rule by region column, by value or by range");
      }
    }

    /** Placement without residency by home. */
    public Placement(
        TableLocality locality,
        HomeRule rule,
        Partitioning partitioning,
        Optional<ConflictPolicy> policy,
        Optional<DomainName> residency,
        Copies copies,
        ReadLevel reads,
        FollowUsers followUsers) {
      this(
          locality,
          rule,
          partitioning,
          policy,
          residency,
          copies,
          reads,
          followUsers,
          Collections.emptySortedSet());
    }

    /** Placement whose rows don't follow their users. */
    public Placement(
        TableLocality locality,
        HomeRule rule,
        Partitioning partitioning,
        Optional<ConflictPolicy> policy,
        Optional<DomainName> residency,
        Copies copies,
        ReadLevel reads) {
      this(locality, rule, partitioning, policy, residency, copies, reads, FollowUsers.OFF);
    }

    /** Placement whose default reads are as strong as the locality allows. */
    public Placement(
        TableLocality locality,
        HomeRule rule,
        Partitioning partitioning,
        Optional<ConflictPolicy> policy,
        Optional<DomainName> residency,
        Copies copies) {
      this(
          locality, rule, partitioning, policy, residency, copies, ReadLevel.strongestOf(locality));
    }

    /** Placement with a copy in every region that may have one. */
    public Placement(
        TableLocality locality,
        HomeRule rule,
        Partitioning partitioning,
        Optional<ConflictPolicy> policy,
        Optional<DomainName> residency) {
      this(locality, rule, partitioning, policy, residency, Copies.ALL);
    }

    /** Placement of a table with home regions, without residency rules. */
    public Placement(TableLocality locality, HomeRule rule, Partitioning partitioning) {
      this(locality, rule, partitioning, Optional.empty(), Optional.empty());
    }

    /** Placement of a multi-master table. */
    public static Placement multiMaster(ConflictPolicy policy) {
      return new Placement(
          TableLocality.MULTI_MASTER,
          HomeRule.Everywhere.EVERYWHERE,
          Partitioning.HASH,
          Optional.of(policy),
          Optional.empty());
    }

    /** Whether the policy is {@link ConflictPolicy#MERGE}. */
    public boolean isMerging() {
      return policy.orElse(null) == ConflictPolicy.MERGE;
    }

    /** A copy with this residency domain. */
    public Placement withResidency(DomainName domain) {
      return new Placement(
          locality,
          rule,
          partitioning,
          policy,
          Optional.of(domain),
          copies,
          reads,
          followUsers,
          homeDomains);
    }

    /** A copy with residency by home, in these domains. They must not share a region. */
    public Placement withResidencyByHome(Collection<DomainName> domains) {
      return new Placement(
          locality,
          rule,
          partitioning,
          policy,
          residency,
          copies,
          reads,
          followUsers,
          new TreeSet<>(domains));
    }

    /** Whether each row stays in the domain of its home. */
    public boolean isResidentByHome() {
      return !homeDomains.isEmpty();
    }

    /** The domains that bind the rows; none if they may be stored anywhere. */
    public Set<DomainName> domains() {
      return residency.isPresent() ? Set.of(residency.get()) : homeDomains;
    }

    /** Whether a region that has any rows of the table has all of them. */
    public boolean isStoredWhole() {
      return copies.isAll() && !isResidentByHome();
    }

    /** A copy with another home rule. */
    public Placement withRule(HomeRule other) {
      return new Placement(
          locality,
          other,
          partitioning,
          policy,
          residency,
          copies,
          reads,
          followUsers,
          homeDomains);
    }

    /** A copy with this number of copies. */
    public Placement with(Copies other) {
      return new Placement(
          locality, rule, partitioning, policy, residency, other, reads, followUsers, homeDomains);
    }

    /** A copy whose rows follow their users like this. */
    public Placement with(FollowUsers other) {
      return new Placement(
          locality, rule, partitioning, policy, residency, copies, reads, other, homeDomains);
    }

    /** A copy with this default consistency of reads. */
    public Placement withReadLevel(ReadLevel byDefault) {
      return new Placement(
          locality,
          rule,
          partitioning,
          policy,
          residency,
          copies,
          byDefault,
          followUsers,
          homeDomains);
    }

    /**
     * The default consistency of reads, if it differs from the one that follows from the locality.
     */
    public Optional<ReadLevel> chosenReads() {
      return Optional.of(reads).filter(level -> !level.equals(ReadLevel.strongestOf(locality)));
    }

    /**
     * Returns a copy with this default consistency of reads.
     *
     * @deprecated use {@link #withReadLevel}
     */
    @Deprecated
    public Placement reading(ReadLevel byDefault) {
      return withReadLevel(byDefault);
    }

    /**
     * Returns a copy that uses this residency domain.
     *
     * @deprecated use {@link #withResidency}
     */
    @Deprecated
    public Placement within(DomainName domain) {
      return withResidency(domain);
    }
  }

  /**
   * The current versions of a table's settings, each starting at 1.
   *
   * @param rule the version of the home rule. A relocation proceeds in stages, and each stage sets
   *     this to its home version; 1 if the table was never relocated
   * @param schema incremented when the columns change
   * @param policy incremented when the conflict policy changes
   */
  public record Versions(int rule, int schema, int policy) {
    public static final Versions FIRST = new Versions(1, 1, 1);

    public Versions {
      if (rule < 1 || schema < 1 || policy < 1) {
        throw new IllegalArgumentException(
            "versions must be at least 1: " + rule + ", " + schema + ", " + policy);
      }
    }
  }

  public TableSpec {
    key = List.copyOf(key);
    columns = List.copyOf(columns);
    if (id < 1) {
      throw new IllegalArgumentException("the table id must be at least 1: " + id);
    }
    if (key.isEmpty() || key.size() > KEY_COLUMNS_MAX) {
      throw new IllegalArgumentException(
          "table " + name + " has " + key.size() + " key columns, not 1 to " + KEY_COLUMNS_MAX);
    }
    if (partitionKeyColumns < 1 || partitionKeyColumns > key.size()) {
      throw new IllegalArgumentException(
          "table "
              + name
              + ": the partition key has "
              + partitionKeyColumns
              + " columns, not 1 to "
              + key.size());
    }
    checkDistinct(name, key, columns);
    for (KeyColumn column : placement.rule().columns()) {
      checkInPartitionKey(name, key.subList(0, partitionKeyColumns), column);
    }
    require(
        !attributes.isTransactional() || placement.locality().isHomed(),
        name,
        "a multi-master table can't be transactional, because its rows have no home");
    for (Column column : columns) {
      require(
          column.merge().isEmpty() || placement.isMerging(),
          name,
          "column " + column.name() + " merges, so the table needs the policy merge");
    }
    if (attributes.ttl().column().isPresent()) {
      checkTimestamp(name, key, columns, attributes.ttl().column().get());
    }
  }

  /** A table that no load has touched. */
  public TableSpec(
      int id,
      TableName name,
      List<KeyColumn> key,
      int partitionKeyColumns,
      List<Column> columns,
      Placement placement,
      Versions versions,
      TableAttributes attributes) {
    this(
        id,
        name,
        key,
        partitionKeyColumns,
        columns,
        placement,
        versions,
        attributes,
        LoadState.NONE,
        Optional.empty());
  }

  /** A table with {@link TableAttributes#NONE}. */
  public TableSpec(
      int id,
      TableName name,
      List<KeyColumn> key,
      int partitionKeyColumns,
      List<Column> columns,
      Placement placement,
      Versions versions) {
    this(id, name, key, partitionKeyColumns, columns, placement, versions, TableAttributes.NONE);
  }

  /**
   * Returns why this release does not create such a table; empty if it does. Clusters that already
   * have the table keep it.
   */
  public Optional<Refusal> checkCreatable() {
    if (name.namespace().equals(Dropped.NAMESPACE)) {
      return notSupported("this namespace is reserved for dropped tables");
    } else if (placement.locality() == TableLocality.GLOBAL) {
      return notSupported(
          "locality global is not supported; use regional-by-table, and read the copies in other"
              + " regions with consistency eventual or bounded-staleness");
    }
    return placement.partitioning() == Partitioning.RANGE
        ? notSupported("range partitioning is not supported; use hash")
        : Optional.empty();
  }

  private Optional<Refusal> notSupported(String reason) {
    return Optional.of(Refusal.of(RefusalCode.NOT_SUPPORTED, name + ": " + reason));
  }

  /** A copy with another placement. */
  public TableSpec with(Placement other) {
    return new TableSpec(
        id, name, key, partitionKeyColumns, columns, other, versions, attributes, load, dropped);
  }

  /** A copy that a stage of a relocation has reached, at this home version. */
  public TableSpec relocatedAt(int homeVersion) {
    Versions next = new Versions(homeVersion, versions.schema(), versions.policy());
    return new TableSpec(
        id, name, key, partitionKeyColumns, columns, placement, next, attributes, load, dropped);
  }

  /**
   * Whether a relocation of this table has ever begun. If so, the region that wrote a row may no
   * longer store it.
   */
  public boolean isRelocated() {
    return HomeVersions.isOfRelocation(versions.rule());
  }

  /** A copy with other attributes. */
  public TableSpec with(TableAttributes other) {
    return new TableSpec(
        id, name, key, partitionKeyColumns, columns, placement, versions, other, load, dropped);
  }

  /** Whether another version of this table differs at most in the comments of SQL. */
  public boolean isDefinedLike(TableSpec other) {
    Bytes definition = attributes.definition();
    return name.equals(other.name)
        && columns.equals(other.columns)
        && attributes.equals(other.attributes.withDefinition(definition))
        && DefinitionHead.differOnlyInComments(definition, other.attributes.definition());
  }

  /** A copy with the next schema version, and with this name, these columns and attributes. */
  public TableSpec redefined(
      TableName otherName, List<Column> otherColumns, TableAttributes otherAttributes) {
    Versions next = new Versions(versions.rule(), versions.schema() + 1, versions.policy());
    return new TableSpec(
        id,
        otherName,
        key,
        partitionKeyColumns,
        otherColumns,
        placement,
        next,
        otherAttributes,
        load,
        dropped);
  }

  /** A copy with another state of loads. */
  public TableSpec with(LoadState other) {
    return as(id, name, other);
  }

  /** Another table with this definition. */
  public TableSpec as(int otherId, TableName otherName, LoadState otherLoad) {
    return new TableSpec(
        otherId,
        otherName,
        key,
        partitionKeyColumns,
        columns,
        placement,
        versions,
        attributes,
        otherLoad,
        dropped);
  }

  /** The table as it is kept after a drop at this time. */
  public TableSpec droppedAt(HlcTimestamp at) {
    return renamed(Dropped.keptName(id), Optional.of(new Dropped(name, at)));
  }

  /** The table as it was before its drop; itself if it is not dropped. */
  public TableSpec undropped() {
    return dropped.isEmpty() ? this : renamed(dropped.get().name(), Optional.empty());
  }

  private TableSpec renamed(TableName other, Optional<Dropped> drop) {
    return new TableSpec(
        id, other, key, partitionKeyColumns, columns, placement, versions, attributes, load, drop);
  }

  /**
   * The id that the table had before its first load or restore. Each of these replaces the table by
   * one with a new {@code id}, while this id stays. Subjects name the table by it.
   */
  public int firstId() {
    return load.firstId() == 0 ? id : load.firstId();
  }

  /**
   * Whether the table has this id, or had it before a load. The test only checks the range from the
   * first id to the present one, so pass only an id that was given to a table of this name.
   */
  public boolean hasHadId(int other) {
    return other >= firstId() && other <= id;
  }

  /** Whether the table holds rows that a load or staged commit has not published yet. */
  public boolean isHidden() {
    return load.open().isPresent() && load.open().get().hiddenId() == id;
  }

  /** Whether a load or staged commit keeps other writers out of this visible table. */
  public boolean isClosed() {
    return load.open().isPresent() && !isHidden();
  }

  /**
   * Whether a large transaction has stored locks for some of the rows, so that other transactions
   * may write only the remaining rows.
   */
  public boolean hasStoredLocks() {
    return staysOpen() && role().orElseThrow() == LoadState.Role.PATCH;
  }

  /**
   * Whether the table is in a staged commit that lets other transactions write it until the seal.
   * {@code isClosed} is true as well.
   */
  public boolean staysOpen() {
    return isClosed() && load.open().orElseThrow().staysOpen();
  }

  /**
   * Whether the table is closed, and transactions may not write it either. They may while it stays
   * open and is not sealed, because they respect stored locks.
   */
  public boolean isClosedToTransactions() {
    return isClosed() && (isSealed() || !staysOpen());
  }

  /**
   * Whether the table's load or staged commit has reached its last step. Other nodes may then know
   * already that it is published, so the table refuses strong reads.
   */
  public boolean isSealed() {
    return load.open().isPresent() && load.open().get().isPrepared();
  }

  /** While a staged commit has sealed the table: a time before that of its publication. */
  public Optional<HlcTimestamp> sealedAt() {
    return load.open().flatMap(LoadState.Open::sealedAt);
  }

  /** What happens to a closed or hidden table; empty for others. */
  public Optional<LoadState.Role> role() {
    return load.open().map(LoadState.Open::role);
  }

  /**
   * Present from the decision of a staged commit that patches this table until its publication. The
   * table may then have only a part of the patch, and the time is before all of the patch's writes.
   */
  public Optional<HlcTimestamp> patchedSince() {
    return load.open()
        .filter(open -> open.role() == LoadState.Role.PATCH && !isHidden())
        .flatMap(LoadState.Open::decidedAt);
  }

  /**
   * Whether the load or staged commit with this id may write rows to the table now. It may fill its
   * hidden table until the decision (from which on a staged commit can't fail) or the seal, and
   * patch a closed table between the decision and the seal.
   */
  public boolean takesBulkRows(String commit) {
    return load.open().filter(open -> open.id().equals(commit)).isPresent()
        && (isBeingFilled() || (patchedSince().isPresent() && !isSealed()));
  }

  private boolean isBeingFilled() {
    return isHidden() && !isSealed() && load.open().orElseThrow().decidedAt().isEmpty();
  }

  /**
   * What messages call the table: its name in SQL, or for example "an index of people". A table
   * without a definition has its {@link #visibleName}. Commands need the {@link #name}.
   */
  public String label() {
    return DefinitionHead.of(this)
        .map(head -> head.label(this))
        .orElseGet(() -> visibleName().toString());
  }

  /**
   * The name to which grants apply. For an index or sequence with an owner, it is the owner's name.
   * For a hidden table, it is the name of the table that it replaces, patches or becomes.
   */
  public TableName visibleName() {
    return attributes
        .links()
        .owner()
        .orElse(load.open().isPresent() ? load.open().get().table() : name);
  }

  /** Refuses a change of the table's definition or homes while it is dropped or a load is open. */
  public Optional<Refusal> checkChangeable() {
    if (dropped.isPresent()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NO_SUCH_TABLE,
              "%s is dropped, but kept; undrop it, or run 'isochrone table drop %1$s --purge --id %s'"
                  .formatted(dropped.get().name(), id)));
    }
    return load.open().isPresent() ? closed() : Optional.empty();
  }

  /**
   * Refuses the undrop of a table that may still have rows which were erased, after its drop, in
   * the table that has replaced it.
   */
  public Optional<Refusal> checkUndroppable() {
    return attributes.ancestry().hasErasedRows()
        ? Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "an undrop of %s would bring back rows that were erased in its successor; restore it from a backup, which leaves them out, or let an administrator run 'isochrone table undrop %1$s --id %2$s --waive-erasures' and erase them again"
                    .formatted(undropped().name(), id)))
        : Optional.empty();
  }

  /**
   * Refuses a write to a table that is dropped or closed, where a load would lose the write. A
   * hidden table takes writes while it is being filled.
   */
  public Optional<Refusal> checkWritable() {
    return isBeingFilled() ? Optional.empty() : checkChangeable();
  }

  /**
   * Like {@code checkWritable}, but also lets a transaction write a table that stays open, because
   * transactions respect stored locks.
   */
  public Optional<Refusal> checkWritableByTransaction() {
    return (staysOpen() && !isSealed()) ? Optional.empty() : checkWritable();
  }

  /** Refuses a strong read if other nodes may know already that a load has committed. */
  public Optional<Refusal> checkReadable() {
    return isSealed() ? closed() : Optional.empty();
  }

  private Optional<Refusal> closed() {
    String cause =
        role().orElseThrow() == LoadState.Role.LOAD
            ? "a load is replacing the rows of "
            : "a migration or large transaction has closed ";
    return Optional.of(
        Refusal.later(
            RefusalCode.LOCKED,
            cause + visibleName() + "; try again when it has ended",
            Duration.ofMillis(200)));
  }

  /** Whether every region writes every row. */
  public boolean isMultiMaster() {
    return !placement.locality().isHomed();
  }

  /** How a field combines concurrent writes; empty if the last one wins. */
  public Optional<MergeType> mergeTypeOf(String field) {
    return columns.stream()
        .filter(column -> column.name().equals(field))
        .findAny()
        .flatMap(Column::merge);
  }

  /** Whether concurrent additions to a field add up. */
  public boolean isCounter(String field) {
    return mergeTypeOf(field).equals(Optional.of(MergeType.COUNTER));
  }

  /** The columns of the partition key. */
  public List<KeyColumn> partitionKey() {
    return key.subList(0, partitionKeyColumns);
  }

  private static void checkDistinct(TableName table, List<KeyColumn> key, List<Column> columns) {
    Set<String> seen = new HashSet<>();
    Stream.concat(key.stream().map(KeyColumn::name), columns.stream().map(Column::name))
        .forEach(name -> require(seen.add(name), table, "column " + name + " is defined twice"));
  }

  /**
   * The home must depend only on the partition key: then all rows of a partition key have the same
   * home and can be written atomically.
   */
  private static void checkInPartitionKey(
      TableName table, List<KeyColumn> partitionKey, KeyColumn column) {
    require(
        partitionKey.contains(column),
        table,
        "the home rule needs a column "
            + column.name()
            + " of type "
            + column.type()
            + " in the partition key, which is "
            + partitionKey.stream()
                .map(keyColumn -> keyColumn.name() + " (" + keyColumn.type() + ")")
                .toList());
  }

  /**
   * Checks that the column of a ttl is a timestamp. If the table declares no columns, any field may
   * be a timestamp.
   */
  private static void checkTimestamp(
      TableName table, List<KeyColumn> key, List<Column> columns, String name) {
    boolean isTimestamp =
        key.stream().anyMatch(column -> column.name().equals(name))
            ? key.contains(new KeyColumn(name, KeyType.TIMESTAMP))
            : columns.isEmpty()
                || columns.stream()
                    .anyMatch(column ->
                        column.name().equals(name) && column.type() == ValueType.TIMESTAMP);
    require(
        isTimestamp,
        table,
        "rows can't expire by " + name + ", because it is no column of type timestamp");
  }

  private static void require(boolean condition, TableName table, String message) {
    if (!condition) {
      throw new IllegalArgumentException(table + ": " + message);
    }
  }
}

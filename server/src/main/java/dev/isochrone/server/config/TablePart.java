package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table in a cluster file, or in the file of a table to create.
 *
 * @param id unique and never reused, from 1. Required in the file of a cluster without controllers,
 *     absent in the file of a table to create
 * @param partitionKeyColumns number of leading key columns that decide placement; absent: all
 * @param columns declared columns; absent: any document
 * @param locality absent: see {@link #defaultLocality}
 * @param home absent: the key column {@code region} names the home region. Must be absent for
 *     multi-master tables, which have no home
 * @param partitioning absent: hash
 * @param policy conflict policy; required for multi-master tables and absent for all others
 * @param residency the domain that the rows never leave; or {@code by-home} for all domains, or
 *     {@code by-home:eu,us}; absent: no restriction
 * @param copies {@code all}, {@code none}, or the number of regions that hold a copy in addition to
 *     the home region; absent: all
 * @param consistency default consistency of reads; absent: the strongest that the table supports
 * @param maxStaleness required for {@code bounded-staleness} and absent otherwise
 * @param followUsers absent: rows don't follow their users
 * @param history a duration or {@code none}; absent: the default of new tables, and none in a
 *     cluster file
 * @param transactional absent: false
 * @param ttl a duration, a timestamp column, {@code COLUMN+DURATION} or {@code none}; absent: none
 */
public record TablePart(
    @Nullable Integer id,
    List<KeyPart> key,
    @Nullable Integer partitionKeyColumns,
    @Nullable List<ColumnPart> columns,
    TableLocality locality,
    @Nullable HomePart home,
    Partitioning partitioning,
    @Nullable ConflictPolicy policy,
    @Nullable String residency,
    @Nullable String copies,
    @Nullable Consistency consistency,
    @Nullable String maxStaleness,
    @Nullable FollowUsersPart followUsers,
    @Nullable String history,
    @Nullable Boolean transactional,
    @Nullable String ttl) {

  private static final String BY_HOME = "by-home";

  /**
   * A ttl with a duration: group 1 is the optional column, and group 2 the duration, which begins
   * with a digit. A text that does not match is {@code none} or only a column.
   */
  private static final Pattern TTL = Pattern.compile("(?:(.+)\\+)?(\\d.*)");

  /** A key column. */
  public record KeyPart(String name, KeyType type) {
    public KeyPart {
      required(name, "name");
      required(type, "type");
    }
  }

  /**
   * A declared column.
   *
   * @param type may be absent if the column merges
   */
  public record ColumnPart(String name, ValueType type, @Nullable MergeType merge) {
    public ColumnPart {
      required(name, "name");
      type =
          merge == null
              ? required(type, "type")
              : Objects.requireNonNullElse(type, merge.defaultType());
    }

    public static ColumnPart of(Column column) {
      return new ColumnPart(column.name(), column.type(), column.merge().orElse(null));
    }

    Column column() {
      return new Column(name, type, Optional.ofNullable(merge));
    }
  }

  public TablePart {
    key = List.copyOf(required(key, "key"));
    columns = columns == null ? null : List.copyOf(columns);
    locality = Objects.requireNonNullElse(locality, defaultLocality(home, policy));
    partitioning = Objects.requireNonNullElse(partitioning, Partitioning.HASH);
    requireFit(locality, home, policy);
    require(
        locality != TableLocality.MULTI_MASTER || copies == null || copies.equals("all"),
        "multi-master tables are copied to all regions: 'copies' can only be all");
    require(
        (consistency == Consistency.BOUNDED_STALENESS) == (maxStaleness != null),
        "'max-staleness', such as 5s, is required for 'consistency: bounded-staleness' and only"
            + " allowed with it");
  }

  /** Multi-master with a conflict policy, regional by table with a pinned home, else by row. */
  public static TableLocality defaultLocality(
      @Nullable HomePart home, @Nullable ConflictPolicy policy) {
    if (policy != null) {
      return TableLocality.MULTI_MASTER;
    }
    return home == null || home.pinned() == null
        ? TableLocality.REGIONAL_BY_ROW
        : TableLocality.REGIONAL_BY_TABLE;
  }

  private static void requireFit(
      TableLocality locality, @Nullable HomePart home, @Nullable ConflictPolicy policy) {
    switch (locality) {
      case MULTI_MASTER -> {
        require(
            home == null,
            "multi-master tables are written in every region and can't have a 'home'");
        require(policy != null, "a multi-master table needs a 'policy': lww, vector or merge");
      }
      case REGIONAL_BY_TABLE, GLOBAL ->
          require(
              home != null && home.pinned() != null,
              "a table with this locality needs one home region: home: {pinned: REGION}");
      case REGIONAL_BY_ROW -> {}
    }
    require(
        locality == TableLocality.MULTI_MASTER || policy == null,
        "'policy' is only for multi-master tables; other tables have no conflicts");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /** Converts a table for a file. */
  public static TablePart of(TableSpec table) {
    return new TablePart(
        table.id(),
        table.key().stream().map(column -> new KeyPart(column.name(), column.type())).toList(),
        table.partitionKeyColumns(),
        table.columns().isEmpty() ? null : table.columns().stream().map(ColumnPart::of).toList(),
        table.placement().locality(),
        HomePart.of(table.placement().rule()),
        table.placement().partitioning(),
        table.placement().policy().orElse(null),
        formatResidency(table.placement()).orElse(null),
        table.placement().copies().isAll() ? null : table.placement().copies().toString(),
        table.placement().chosenReads().map(ReadLevel::consistency).orElse(null),
        table.placement().reads().stalenessMax().map(DurationText::of).orElse(null),
        FollowUsersPart.of(table.placement().followUsers()),
        table.attributes().hasHistory() ? formatHistory(table.attributes().history()) : null,
        table.attributes().isTransactional() ? true : null,
        table.attributes().ttl().isNone() ? null : formatTtl(table.attributes().ttl()));
  }

  /** Formats the residency as files and options have it; empty if rows may be anywhere. */
  public static Optional<String> formatResidency(TableSpec.Placement placement) {
    return placement.isResidentByHome()
        ? Optional.of(
            BY_HOME
                + ":"
                + placement.homeDomains().stream()
                    .map(DomainName::name)
                    .collect(Collectors.joining(",")))
        : placement.residency().map(DomainName::name);
  }

  /** Formats a ttl as files and options have it. */
  public static String formatTtl(Ttl ttl) {
    String length = formatHistory(ttl.length());
    return ttl.column()
        .map(column -> ttl.length().isZero() ? column : column + "+" + length)
        .orElse(length);
  }

  private static Ttl parseTtl(String text) {
    Matcher parts = TTL.matcher(text);
    if (!parts.matches()) {
      return text.equals("none") ? Ttl.NONE : Ttl.at(text);
    }
    Ttl ttl = new Ttl(DurationText.parse(parts.group(2)), Optional.ofNullable(parts.group(1)));
    require(
        !ttl.isNone(), "a ttl of " + text + " would delete every row; for no expiry, write none");
    return ttl;
  }

  /** Formats a window of history as files and options have it. */
  public static String formatHistory(Duration window) {
    return window.isZero() ? "none" : DurationText.inLargestUnit(window);
  }

  /**
   * Parses attributes as files and options have them.
   *
   * @throws IllegalArgumentException the window or the ttl is invalid
   */
  public static TableAttributes.Change attributes(
      @Nullable String history, @Nullable Boolean transactional, @Nullable String ttl) {
    return new TableAttributes.Change(
        Optional.ofNullable(history)
            .map(text -> text.equals("none") ? Duration.ZERO : DurationText.parse(text)),
        Optional.ofNullable(transactional),
        Optional.ofNullable(ttl).map(TablePart::parseTtl));
  }

  /** The attributes that this part names. */
  public TableAttributes.Change attributes() {
    return attributes(history, transactional, ttl);
  }

  /** The same table without its id, to create another table like it. */
  public TablePart withoutId() {
    return new TablePart(
        null,
        key,
        partitionKeyColumns,
        columns,
        locality,
        home,
        partitioning,
        policy,
        residency,
        copies,
        consistency,
        maxStaleness,
        followUsers,
        history,
        transactional,
        ttl);
  }

  /**
   * Converts this part to a table specification. If there is no id, it gets 1 as a placeholder.
   *
   * @param directory provides the locations of regions, for homes by location
   * @throws IllegalArgumentException if the values are inconsistent; the message names them
   */
  public TableSpec spec(TableName name, Directory directory) {
    return spec(name, directory.regions(), directory.domains());
  }

  TableSpec spec(
      TableName name,
      SortedMap<Region, RegionEntry> regions,
      SortedMap<DomainName, ResidencyDomain> domains) {
    List<KeyColumn> keyColumns =
        key.stream().map(part -> new KeyColumn(part.name(), part.type())).toList();
    return new TableSpec(
        id == null ? 1 : id,
        name,
        keyColumns,
        partitionKeyColumns == null ? key.size() : partitionKeyColumns,
        columns == null ? List.of() : columns.stream().map(ColumnPart::column).toList(),
        placement(rule(keyColumns, places(regions, domains)), homeDomains(domains)),
        TableSpec.Versions.FIRST,
        attributes()
            .applyTo(
                Boolean.TRUE.equals(transactional)
                    ? TableAttributes.DEFAULT
                    : TableAttributes.NONE));
  }

  /**
   * The domains of residency by home; none for other tables. A plain {@code by-home} means all
   * domains, unless a domain has that very name, which an earlier release may have created.
   */
  private List<DomainName> homeDomains(SortedMap<DomainName, ResidencyDomain> domains) {
    if (residency != null && residency.startsWith(BY_HOME + ":")) {
      return Stream.of(residency.substring(BY_HOME.length() + 1).split(",", -1))
          .map(DomainName::new)
          .toList();
    } else if (!BY_HOME.equals(residency) || domains.containsKey(new DomainName(BY_HOME))) {
      return List.of();
    }
    require(
        !domains.isEmpty(),
        "residency by-home needs domains; create them with 'isochrone residency create'");
    return List.copyOf(domains.keySet());
  }

  private TableSpec.Placement placement(HomeRule rule, List<DomainName> homeDomains) {
    TableSpec.Placement placement =
        new TableSpec.Placement(
                locality,
                rule,
                partitioning,
                Optional.ofNullable(policy),
                Optional.ofNullable(homeDomains.isEmpty() ? residency : null).map(DomainName::new),
                copies == null ? Copies.ALL : Copies.parse(copies))
            .withResidencyByHome(homeDomains)
            .with(followUsers == null ? FollowUsers.OFF : followUsers.applyTo(FollowUsers.OFF));
    return consistency == null
        ? placement
        : placement.withReadLevel(
            new ReadLevel(consistency, Optional.ofNullable(maxStaleness).map(DurationText::parse)));
  }

  /**
   * The coordinates of the regions that may hold the table. An unknown residency domain excludes no
   * region; the directory later reports that error and lists the known domains.
   */
  private SortedMap<Region, Coordinates> places(
      Map<Region, RegionEntry> regions, Map<DomainName, ResidencyDomain> domains) {
    SortedMap<Region, Coordinates> places = new TreeMap<>();
    regions.forEach((region, entry) ->
        entry.coordinates().ifPresent(coordinates -> places.put(region, coordinates)));
    domains.values().stream()
        .filter(domain -> domain.name().name().equals(residency))
        .findAny()
        .ifPresent(domain -> places.keySet().retainAll(domain.regions()));
    return places;
  }

  private HomeRule rule(List<KeyColumn> keyColumns, SortedMap<Region, Coordinates> places) {
    if (home != null) {
      return home.rule(keyColumns, places);
    }
    return locality == TableLocality.MULTI_MASTER
        ? HomeRule.Everywhere.EVERYWHERE
        : new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN);
  }
}

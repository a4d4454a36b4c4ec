package dev.isochrone.sql.ddl;

import com.google.common.base.Enums;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Types;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The options in {@code WITH (...)} and {@code SET (...)}. The constructor refuses unknown and
 * contradictory options, and the other methods parse the values.
 */
final class TableOptions {
  private static final String PLAIN_KEYS = "plain_keys";

  private static final String BY_HOME = "by-home:";
  private static final Set<String> OF_VIEW =
      Set.of("home", "residency", "copies", "history", "refresh", PLAIN_KEYS);
  private static final Set<String> OF_PLACEMENT =
      Set.of(
          "policy",
          "locality",
          "home_of",
          "random_ids",
          "arbiter",
          "home",
          "home_column",
          "homes",
          "partition_key",
          "residency",
          "copies",
          "consistency",
          "max_staleness");

  private static final Set<String> OF_MERGING = Set.of("counters", "sets");

  private final Map<String, String> values = new HashMap<>();
  private final List<Option> written;
  private final Environment environment;

  private TableOptions(List<Option> options, Predicate<String> isKnown, Environment environment) {
    this.written = options;
    this.environment = environment;
    for (Option option : options) {
      if (option.name().equals("home_rule")) {
        throw SqlException.notSupported("the option home_rule")
            .withHint("Create the table with \"isochrone table create\".");
      } else if (option.name().equals("oids")
          && (Boolean) Types.BOOL.parse(option.value(), environment)) {
        throw SqlException.notSupported("tables WITH OIDS");
      } else if (!isKnown.test(option.name()) && !option.isForSpeed()) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "unrecognized parameter \"%s\"", option.name());
      } else if (values.put(option.name(), option.value()) != null) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "parameter \"%s\" specified more than once", option.name());
      }
    }
    if (has("policy")
        && (hasLocality() || has("home") || has("home_column") || has("homes") || has("copies"))) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "every region stores and writes a table with a policy, so it takes no home, locality or copies");
    }
    if (has("homes") && (!has("home_column") || hasLocality())) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "parameter \"homes\" needs home_column, and no locality");
    } else if ((has("random_ids") || has("arbiter")) && !hasLocality()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "parameter \"%s\" needs locality or home_of", has("arbiter") ? "arbiter" : "random_ids");
    }
  }

  static TableOptions ofTable(List<Option> options, Environment environment) {
    return new TableOptions(
        options,
        name ->
            OF_PLACEMENT.contains(name)
                || name.equals("history")
                || name.equals("ttl")
                || name.equals("survive")
                || name.equals("past_readers")
                || name.equals("unlogged")
                || OF_MERGING.contains(name)
                || name.equals(PLAIN_KEYS),
        environment);
  }

  static TableOptions ofIndex(List<Option> options, Environment environment) {
    return new TableOptions(options, PLAIN_KEYS::equals, environment);
  }

  static TableOptions ofView(List<Option> options, Environment environment) {
    return new TableOptions(options, OF_VIEW::contains, environment);
  }

  /**
   * Returns the home that the options give a sequence. Empty for a regional sequence. Exactly one
   * option must be given: {@code home}, or {@code locality = 'regional'}.
   */
  static Optional<Region> homeOfSequence(List<Option> written, Environment environment) {
    TableOptions options =
        new TableOptions(written, Set.of("home", "locality")::contains, environment);
    if (written.size() != 1
        || !(options.has("home") || "regional".equals(options.values.get("locality")))) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "a sequence has either a home or locality = 'regional'");
    }
    return options.read("home", Region::new);
  }

  /** Whether a materialized view is refreshed continuously, instead of by {@code REFRESH}. */
  boolean isContinuous() {
    String refresh = values.getOrDefault("refresh", "manual");
    if (!refresh.equals("manual") && !refresh.equals("continuous")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "parameter \"refresh\" must be manual or continuous");
    }
    return refresh.equals("continuous");
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /**
   * Gives a new table the residency of the parent that {@code home_of} names, unless it has its
   * own.
   */
  void inheritResidency(Edit edit, List<Constraint> constraints) {
    for (var key : Iterables.filter(constraints, Constraint.ForeignKey.class)) {
      if (key.columns().get(0).equals(values.get("home_of"))
          && edit.resolver().find(key.parent()).orElse(null) instanceof Table parent) {
        Placement its = parent.spec().placement();
        if (!its.domains().isEmpty()) {
          values.putIfAbsent(
              "residency",
              (its.isResidentByHome() ? BY_HOME : "") + Joiner.on(',').join(its.domains()));
        }
      }
    }
  }

  /**
   * Stores the options that are accepted for PostgreSQL's sake but have no effect, such as {@code
   * fillfactor} and {@code unlogged}, so that the catalog shows them.
   */
  void noteRemarks(Edit edit, Table table) {
    Tuning.ofTable(edit, table, written);
    SqlObject object = edit.current(table).object();
    flag("unlogged")
        .ifPresent(value -> edit.put(object.spec(), object.definition().withUnlogged(value)));
  }

  boolean hasPlacement() {
    return !Collections.disjoint(values.keySet(), OF_PLACEMENT);
  }

  boolean allowsPlainKeys() {
    return flag(PLAIN_KEYS).orElse(false);
  }

  Optional<Boolean> flag(String name) {
    return read(name, text -> (Boolean) Types.BOOL.parse(text, environment));
  }

  /** The columns that an option lists. */
  List<String> names(String option) {
    return read(option, Splitter.on(',').trimResults()::splitToList).orElse(List.of());
  }

  boolean hasLocality() {
    return has("locality") || has("home_of");
  }

  boolean isGlobal() {
    String locality = values.getOrDefault("locality", "by-row");
    if (!locality.equals("by-row") && !locality.equals("global")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "parameter \"locality\" must be by-row or global");
    }
    return locality.equals("global");
  }

  Optional<SqlColumn> parentColumn(Table table) {
    return read("home_of", name -> Columns.get(table, name));
  }

  TableAttributes applyTo(TableAttributes attributes) {
    return read("history", text -> attributes.withHistory(duration(text))).orElse(attributes);
  }

  /** Lets only the owner read the table's past, or all its readers again. */
  void setPastReaders(Edit edit, Table table) {
    Optional<Boolean> hides =
        read(
            "past_readers",
            text ->
                switch (text) {
                  case "owner" -> true;
                  case "all" -> false;
                  default -> throw new IllegalArgumentException("use owner or all");
                });
    if (hides.isPresent()) {
      Guarded object = Guarded.of(table.object());
      FormatChecks.require(edit.store(), FormatFeature.WIDER_RIGHTS, "the option past_readers");
      edit.authority().current().requireOwner(object);
      Owners.put(edit, object, object.protection().with(Protection.Flag.HIDES_PAST, hides.get()));
    }
  }

  Optional<Boolean> survivesRegion() {
    return read(
        "survive",
        text ->
            switch (text) {
              case "region" -> true;
              case "zone" -> false;
              default -> throw new IllegalArgumentException("use zone or region");
            });
  }

  Optional<Ttl> ttl(Table table) {
    return read("ttl", text -> TtlOption.parse(table, text.strip(), environment));
  }

  Optional<SqlColumn> homeColumn(Table table) {
    return read("home_column", name -> Columns.get(table, name));
  }

  /**
   * The placement of the table with these options. {@code home} pins all rows to one region. {@code
   * home_column} gives a rule by that column, but only without {@code locality} or {@code home_of}.
   * In all other cases the table keeps its rule here.
   */
  Placement placementOf(Table table) {
    if (has("home") && has("home_column")) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("a table has either a home or a home_column");
    }

    Optional<HomeRule> rule = read("home", name -> new HomeRule.Pinned(new Region(name)));
    return placementOf(
        table, rule.or(() -> homeColumn(table).filter(any -> !hasLocality()).map(this::byColumn)));
  }

  /**
   * Returns the placement of the table with these options, but with this rule for homes instead of
   * the one that they name. Without a rule, the table keeps its own.
   *
   * <p>It starts from the table's placement, which the option {@code policy} turns into that of a
   * multi-master table. A placement has two kinds of residency: one domain for all rows, or the
   * {@code homeDomains} of residency by home. The option {@code residency} first clears both, and
   * then sets the one that it names.
   */
  Placement placementOf(Table table, Optional<HomeRule> rule) {
    Placement old =
        read("policy", text -> multiMaster(table.spec().placement(), text))
            .orElse(table.spec().placement());
    TableLocality locality =
        rule.map(each ->
                each instanceof HomeRule.Pinned
                    ? TableLocality.REGIONAL_BY_TABLE
                    : TableLocality.REGIONAL_BY_ROW)
            .orElse(old.locality());
    Placement placement =
        new Placement(
            locality,
            rule.orElse(old.rule()),
            old.partitioning(),
            old.policy(),
            has("residency") ? Optional.empty() : old.residency(),
            read("copies", Copies::parse).orElse(old.copies()),
            old.reads(),
            old.followUsers(),
            has("residency") ? Collections.emptySortedSet() : old.homeDomains());
    Placement resident =
        read("residency", text -> withResidency(placement, text)).orElse(placement);
    return read("consistency", text -> resident.withReadLevel(level(text))).orElse(resident);
  }

  /** The number of leading columns of the primary key that the option names; 0 without it. */
  int partitionKeyColumns(Table table, List<Integer> key) {
    List<Integer> named =
        read(
                "partition_key",
                text -> Columns.numbers(table, Splitter.on(',').trimResults().splitToList(text)))
            .orElse(List.of());
    if (named.size() > key.size() || !key.subList(0, named.size()).equals(named)) {
      throw SqlState.INVALID_TABLE_DEFINITION
          .error("partition_key must name the first columns of the primary key")
          .withDetail(
              "The primary key must contain the home column, and no column of a type such as numeric.");
    }
    return named.size();
  }

  /** The placement of a multi-master table with this policy. It keeps only the old residency. */
  private static Placement multiMaster(Placement old, String policy) {
    Placement placement =
        Placement.multiMaster(
            Enums.getIfPresent(ConflictPolicy.class, policy.toUpperCase(Locale.ROOT))
                .toJavaUtil()
                .orElseThrow(() -> new IllegalArgumentException("use lww, vector or merge")));
    return old.residency()
        .map(placement::withResidency)
        .orElse(placement)
        .withResidencyByHome(old.homeDomains());
  }

  private HomeRule byColumn(SqlColumn column) {
    if (!StoredValues.keyType(column.type()).equals(Optional.of(KeyType.STRING))) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "home column \"%s\" must be of type text or an enum", column.name());
    }
    return read("homes", text -> byValue(column, text))
        .orElseGet(() -> new HomeRule.ByRegionColumn(column.field()));
  }

  private static HomeRule byValue(SqlColumn column, String text) {
    Map<String, String> homes =
        Splitter.on(',').withKeyValueSeparator(Splitter.on('=').trimResults()).split(text);
    return new HomeRule.ByValue(
        column.field(), new TreeMap<>(Maps.transformValues(homes, Region::new)));
  }

  private static Placement withResidency(Placement placement, String text) {
    return text.startsWith(BY_HOME)
        ? placement.withResidencyByHome(
            Splitter.on(',')
                .trimResults()
                .splitToStream(text.substring(BY_HOME.length()))
                .map(DomainName::new)
                .toList())
        : placement.withResidency(new DomainName(text));
  }

  private ReadLevel level(String text) {
    Consistency consistency =
        Enums.getIfPresent(Consistency.class, text.toUpperCase(Locale.ROOT).replace('-', '_'))
            .toJavaUtil()
            .orElseThrow(() ->
                new IllegalArgumentException("use strong, leased, bounded-staleness or eventual"));
    return new ReadLevel(consistency, read("max_staleness", this::duration));
  }

  private Duration duration(String text) {
    Interval span = (Interval) Types.INTERVAL.parse(text, environment);
    return Duration.ofDays(span.months() * 30L + span.days())
        .plus(span.micros(), ChronoUnit.MICROS);
  }

  private <T> Optional<T> read(String name, Function<String, T> parser) {
    try {
      return Optional.ofNullable(values.get(name)).map(parser);
    } catch (IllegalArgumentException e) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "invalid value for parameter \"%s\": %s", name, e.getMessage());
    }
  }
}

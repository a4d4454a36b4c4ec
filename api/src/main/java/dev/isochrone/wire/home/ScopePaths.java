package dev.isochrone.wire.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.FieldPath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Translates a <b>scope</b>, the rows that an operator wants to move, into a {@link ScopePath}. A
 * scope is a partition key, a value of the column that the home rule reads, or all rows that the
 * rule gives to a region.
 *
 * <p>The path has tokens, which are keyed hashes, instead of keys and values, so it may leave a
 * residency domain. It also names the wider scopes that contain the scope. For example, the path of
 * the key {@code FR/42} has the key's token, the token of the value {@code FR}, and the region that
 * the rule gives to {@code FR}. With these, the controllers find the present home of rows whose
 * keys they can't see. Pure.
 */
public final class ScopePaths {
  private final Directory directory;

  /** The directory without moved homes, to find the home that the rule alone gives. */
  private final Directory unmoved;

  private final TableSpec table;
  private final HomeOverrides tokens;

  /** The index of the only column that the rule reads. */
  private final Optional<Integer> column;

  /** Prepares for many scopes of one table. */
  public ScopePaths(Directory directory, TableSpec table) {
    this.directory = directory;
    this.unmoved =
        new Directory(
            directory.version(),
            directory.cluster(),
            directory.regions(),
            directory.tables(),
            directory.domains());
    this.table = table;
    this.tokens = HomeOverrides.of(directory.cluster().id());
    List<KeyColumn> read = table.placement().rule().columns();
    this.column =
        read.size() == 1
            ? Optional.of(
                table.key().stream().map(KeyColumn::name).toList().indexOf(read.get(0).name()))
            : Optional.empty();
  }

  /** Refuses a scope that does not fit the table, or whose rows have no home. */
  public static Outcome<ScopePath> of(Directory directory, TableSpec table, HomeScope scope) {
    return new ScopePaths(directory, table).find(scope);
  }

  /**
   * Returns the path of a scope. Refuses a scope that does not fit the table, or whose rows have no
   * home.
   */
  public Outcome<ScopePath> find(HomeScope scope) {
    return FieldPath.toOutcome(() -> path(scope));
  }

  /** The residency domain of a scope's home; empty if it has none. */
  public Optional<DomainName> findDomain(HomeScope scope) {
    return find(scope)
        .toOptional()
        .flatMap(path ->
            Optional.ofNullable(moved().get(path.scope().token()))
                .or(() -> path.value().map(moved()::get))
                .map(HomeOverrides.MovedHome::home)
                .or(path::ruleHome))
        .flatMap(this::domainOf);
  }

  /** The domains that may have rows whose keys begin like this, with less than a partition key. */
  public SortedSet<DomainName> findDomains(Key prefix) {
    Optional<DomainName> own =
        column
            .filter(index -> index < prefix.parts().size())
            .flatMap(index ->
                findDomain(
                    new HomeScope.Value(new KeyForm.Typed(Key.of(prefix.parts().get(index))))));

    if (own.isEmpty()) {
      return table.placement().homeDomains();
    }
    SortedSet<DomainName> domains = new TreeSet<>(Set.of(own.get()));
    if (table.isRelocated()) {
      // Single keys may have left the domain of their value, and their tokens don't say which.
      moved().values().forEach(home -> domains.addAll(domainOf(home.home()).stream().toList()));
    }
    return domains;
  }

  private Map<Bytes, HomeOverrides.MovedHome> moved() {
    return directory.overrides().byTable().getOrDefault(table.id(), Collections.emptySortedMap());
  }

  private Optional<DomainName> domainOf(Region home) {
    return directory.domain(table, home).map(ResidencyDomain::name);
  }

  private ScopePath path(HomeScope scope) throws RefusedException {
    if (!table.placement().locality().isHomed()) {
      throw Refusal.of(
              RefusalCode.NO_SINGLE_HOME,
              "all regions write the rows of " + table.label() + ", so they have no home to move")
          .asException();
    } else if (scope instanceof HomeScope.Value value) {
      return ofValue(value.value());
    } else if (scope instanceof HomeScope.PartitionKey key) {
      return ofKey(key.key());
    }
    Region region = ((HomeScope.RuleHome) scope).region();
    Bytes token = tokens.tokenOfRuleHome(table, region);
    return new ScopePath(
        new ScopeId(ScopeId.Kind.REGION, token, Optional.of(region.name())),
        Optional.empty(),
        Optional.of(region));
  }

  private ScopePath ofValue(KeyForm form) throws RefusedException {
    if (column.isEmpty()) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the home of a row of "
                  + table.label()
                  + " does not follow from one column, so it has no home value; move a partition key (--key), or all rows of a region (--from)")
          .asException();
    }
    Key given =
        form instanceof KeyForm.Text text
            ? Key.of(KeyText.parseComponent(table.key().get(column.get()), text.text()).orThrow())
            : ((KeyForm.Typed) form).key();
    FieldPath.of("value").require(given.parts().size() == 1, "must have one component");
    KeyPart value = given.parts().get(0);
    Optional<Region> ruleHome = ruleHome(filled(List.of()).with(column.get(), value));
    // The scope keeps its value as a readable name only under these two rules, whose values are in
    // the directory anyway.
    HomeRule rule = table.placement().rule();
    boolean isListed = rule instanceof HomeRule.ByValue || rule instanceof HomeRule.ByRegionColumn;
    Optional<String> name =
        isListed && value instanceof KeyPart.Text text
            ? Optional.of(text.value())
            : Optional.empty();
    return new ScopePath(
        new ScopeId(ScopeId.Kind.VALUE, tokens.tokenOfValue(table, value), name),
        Optional.empty(),
        ruleHome);
  }

  private ScopePath ofKey(KeyForm form) throws RefusedException {
    Key given =
        form instanceof KeyForm.Text text
            ? KeyText.parsePrefix(table, text.text()).orThrow()
            : ((KeyForm.Typed) form).key();
    if (given.parts().size() < table.partitionKeyColumns()) {
      throw Refusal.of(
              RefusalCode.INVALID_KEY,
              "the key is too short; the partition key of "
                  + table.label()
                  + " is "
                  + table.key().stream()
                      .limit(table.partitionKeyColumns())
                      .map(KeyColumn::name)
                      .collect(Collectors.joining("/")))
          .asException();
    }
    Key key = filled(given.parts());
    Optional<Region> ruleHome = ruleHome(key);
    return new ScopePath(
        new ScopeId(ScopeId.Kind.KEY, tokens.tokenOfPartitionKey(table, key), Optional.empty()),
        column.map(index -> tokens.tokenOfValue(table, key.parts().get(index))),
        ruleHome);
  }

  /**
   * The home that the rule alone gives to a key; empty if only a moved home gives the row a home.
   * Also refuses an invalid key.
   */
  private Optional<Region> ruleHome(Key key) throws RefusedException {
    RowPlace unused = Placement.place(directory, table, key).orThrow();
    return Placement.place(unmoved, table, key).toOptional().map(place -> place.home().region());
  }

  /**
   * A whole key with this beginning and arbitrary further parts, because only whole keys can be
   * placed.
   */
  private Key filled(List<KeyPart> first) {
    List<KeyPart> parts = new ArrayList<>(first);
    table.key().stream().skip(first.size()).forEach(each -> parts.add(any(each.type())));
    return new Key(parts);
  }

  private static KeyPart any(KeyType type) {
    return switch (type) {
      case STRING -> new KeyPart.Text("-");
      case INT64 -> new KeyPart.Int64(0);
      case BOOL -> new KeyPart.Bool(false);
      case BYTES -> new KeyPart.Binary(Bytes.wrap(new byte[1]));
      case UUID -> new KeyPart.Uuid(new UUID(0, 0));
      case TIMESTAMP -> new KeyPart.Timestamp(0);
      case DATE -> new KeyPart.Date(0);
    };
  }
}

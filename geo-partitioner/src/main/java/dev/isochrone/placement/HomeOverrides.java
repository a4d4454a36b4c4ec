package dev.isochrone.placement;

import com.google.common.hash.Hashing;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.IndexedMap;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The moved homes of a cluster: rows whose home differs from the one that their table's rule gives.
 * A move has one of three scopes:
 *
 * <ul>
 *   <li>a <b>partition key</b>, such as one customer;
 *   <li>a <b>home value</b>: all rows with the same value in the rule's only column, such as a
 *       country;
 *   <li>a <b>rule home</b>: all rows that the rule gives to one region, as after a failover.
 * </ul>
 *
 * <p>A scope is stored as a <b>token</b>, which is a keyed hash. The directory is copied to
 * regions, disks and logs, and the tokens keep it free of user data. A reader with the secret can
 * test a guessed key, but can't recover keys from tokens.
 *
 * @param secret the key of the hash, constant for the lifetime of the cluster; at least {@link
 *     #SECRET_BYTES_MIN} bytes, or empty if no home was moved
 * @param byTable for each table id, the moved homes by their token
 * @param versions the cluster's home version, with its open failovers
 */
public record HomeOverrides(
    Bytes secret, SortedMap<Integer, SortedMap<Bytes, MovedHome>> byTable, HomeVersions versions) {
  /** No moved homes. */
  public static final HomeOverrides NONE =
      new HomeOverrides(Bytes.EMPTY, Collections.emptySortedMap());

  public static final int SECRET_BYTES_MIN = 16;
  public static final int TOKEN_BYTES = 16;

  private static final int OF_PARTITION_KEY = 1;
  private static final int OF_HOME_VALUE = 2;
  private static final int OF_RULE_HOME = 3;

  /**
   * The new home of moved rows.
   *
   * @param epoch at least 2, because epoch 1 is the original home
   * @param former the other regions that were the home of these rows, each with the home version at
   *     which it lost them
   * @param value for a moved partition key, the token of its home value, if that is known
   */
  public record MovedHome(
      Region home, int epoch, SortedMap<Region, Integer> former, Optional<Bytes> value) {
    public MovedHome(Region home, int epoch, SortedMap<Region, Integer> former) {
      this(home, epoch, former, Optional.empty());
    }

    public MovedHome(Region home, int epoch) {
      this(home, epoch, Collections.emptySortedMap());
    }

    public MovedHome {
      former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
      if (epoch <= HomeResolver.FIRST_EPOCH) {
        throw new IllegalArgumentException(
            "the home epoch of a moved home must be at least 2: " + epoch);
      }
    }
  }

  /**
   * What is precomputed for the moved homes of one table.
   *
   * @param formerHomes the result of {@code formerHomes(TableSpec)}
   * @param known the table's tokens whose input is the name of a region. After a failover, these
   *     are usually all of its tokens, and a look-up then needs no hash
   */
  private record Index(Map<Region, Map<Region, Integer>> formerHomes, Map<Input, Bytes> known) {}

  /** What a token is computed from: the kind of scope, and the key, value or region name. */
  private record Input(int kind, Key key) {}

  /** No moved homes, and the secret of this cluster: its id. */
  public static HomeOverrides of(ClusterId cluster) {
    return new HomeOverrides(Bytes.wrap(HexFormat.of().parseHex(cluster.hex())), new TreeMap<>());
  }

  /** Creates overrides without a home version. */
  public HomeOverrides(Bytes secret, SortedMap<Integer, SortedMap<Bytes, MovedHome>> byTable) {
    this(secret, byTable, HomeVersions.NONE);
  }

  public HomeOverrides {
    boolean isNothingMoved = byTable.values().stream().allMatch(Map::isEmpty);
    if (secret.length() < SECRET_BYTES_MIN && !(secret.isEmpty() && isNothingMoved)) {
      throw new IllegalArgumentException(
          "the secret has " + secret.length() + " bytes, fewer than " + SECRET_BYTES_MIN);
    }
    SortedMap<Integer, SortedMap<Bytes, MovedHome>> copy = new TreeMap<>();
    byTable.forEach((table, moved) -> {
      if (!moved.isEmpty()) {
        copy.put(table, moved instanceof IndexedMap ? moved : index(secret, table, moved));
      }
    });
    byTable = Collections.unmodifiableSortedMap(copy);
  }

  /**
   * Attaches an {@code Index} to the moved homes of a table. A token can't be reversed, so this
   * method guesses: it hashes the names of the regions that the moves mention, each as a home value
   * and as a rule home, and keeps the results that are among the tokens. An {@code IndexedMap}
   * carries the index, since a record can't have a field for a cache. The constructor does not
   * index such a map again.
   */
  private static SortedMap<Bytes, MovedHome> index(
      Bytes secret, int tableId, SortedMap<Bytes, MovedHome> moved) {
    if (moved.keySet().stream().anyMatch(token -> token.length() != TOKEN_BYTES)) {
      throw new IllegalArgumentException("a token must have " + TOKEN_BYTES + " bytes");
    }
    Map<Region, Map<Region, Integer>> formerHomes = formerHomes(moved.values());
    Map<Input, Bytes> known = new HashMap<>();
    formerHomes.entrySet().stream()
        .flatMap(each -> Stream.concat(Stream.of(each.getKey()), each.getValue().keySet().stream()))
        .map(region -> Key.of(region.name()))
        .flatMap(name -> Stream.of(new Input(OF_HOME_VALUE, name), new Input(OF_RULE_HOME, name)))
        .forEach(input -> known.computeIfAbsent(input, any -> token(secret, tableId, input)));
    known.values().removeIf(token -> !moved.containsKey(token));
    return new IndexedMap<>(moved, any -> new Index(formerHomes, known));
  }

  /** The moved home of this key's partition key, or else of its home value. */
  public Optional<MovedHome> find(TableSpec table, Key key) {
    if (!byTable.containsKey(table.id())) {
      return Optional.empty();
    }
    return find(table, OF_PARTITION_KEY, key.prefix(table.partitionKeyColumns()))
        .or(() ->
            HomeResolver.homeValue(table, key)
                .flatMap(value -> find(table, OF_HOME_VALUE, Key.of(value))));
  }

  private Optional<MovedHome> find(TableSpec table, int kind, Key key) {
    SortedMap<Bytes, MovedHome> moved = byTable.get(table.id());
    if (moved == null) {
      return Optional.empty();
    }
    Map<Input, Bytes> known = IndexedMap.<Index>indexOf(moved).known;
    // If the inputs of all tokens are known, no other input can match, so the hash is skipped.
    return known.size() == moved.size()
        ? Optional.ofNullable(known.get(new Input(kind, key))).map(token -> moved.get(token))
        : Optional.ofNullable(moved.get(token(secret, table.id(), new Input(kind, key))));
  }

  /**
   * The moved home of the rows that the rule gives to this region. It applies to the rows whose
   * partition key and home value are not moved.
   */
  public Optional<MovedHome> findRuleHome(TableSpec table, Region ruleHome) {
    boolean hasMoved = byTable.containsKey(table.id());
    return hasMoved ? find(table, OF_RULE_HOME, Key.of(ruleHome.name())) : Optional.empty();
  }

  /**
   * The present homes of the table's rows that have left a region, each with the last home version
   * at which the region lost some of them.
   */
  public SortedMap<Region, Integer> homesAfter(TableSpec table, Region former) {
    SortedMap<Region, Integer> homes = new TreeMap<>();
    formerHomes(table)
        .forEach((home, lost) ->
            Optional.ofNullable(lost.get(former)).ifPresent(at -> homes.put(home, at)));
    return homes;
  }

  /**
   * Maps each present home of the table's moved rows to the former homes of those rows. Each former
   * home has the last home version at which it lost some of them.
   */
  public Map<Region, Map<Region, Integer>> formerHomes(TableSpec table) {
    SortedMap<Bytes, MovedHome> moved = byTable.get(table.id());
    return moved == null ? Map.of() : IndexedMap.<Index>indexOf(moved).formerHomes;
  }

  private static Map<Region, Map<Region, Integer>> formerHomes(Collection<MovedHome> all) {
    Map<Region, Map<Region, Integer>> byHome = new TreeMap<>();
    for (MovedHome moved : all) {
      Map<Region, Integer> lost = byHome.computeIfAbsent(moved.home(), home -> new TreeMap<>());
      moved.former().forEach((region, version) -> lost.merge(region, version, Math::max));
    }
    return byHome;
  }

  /** A copy in which the home of one partition key is moved. */
  public HomeOverrides withPartitionKey(TableSpec table, Key key, MovedHome to) {
    return with(table, tokenOfPartitionKey(table, key), to);
  }

  /** A copy in which this key's home value is moved. The rule must have exactly one column. */
  public HomeOverrides withHomeValue(TableSpec table, Key key, MovedHome to) {
    Bytes token =
        tokenOfHomeValue(table, key)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    table.label()
                        + " has no home rule with a single column, so no home value can be"
                        + " moved"));
    return with(table, token, to);
  }

  /** Returns only the number of moved homes, neither tokens nor the secret. */
  @Override
  public String toString() {
    return byTable.values().stream().mapToInt(Map::size).sum() + " moved homes";
  }

  private HomeOverrides with(TableSpec table, Bytes token, MovedHome to) {
    SortedMap<Integer, SortedMap<Bytes, MovedHome>> all = new TreeMap<>(byTable);
    SortedMap<Bytes, MovedHome> moved =
        new TreeMap<>(byTable.getOrDefault(table.id(), Collections.emptySortedMap()));
    MovedHome before = moved.put(token, to);
    if (before != null && before.epoch() >= to.epoch()) {
      throw new IllegalArgumentException(
          "home epoch %s is not greater than %s in %s"
              .formatted(to.epoch(), before.epoch(), table.label()));
    }
    all.put(table.id(), moved);
    return new HomeOverrides(secret, all, versions);
  }

  public Bytes tokenOfRuleHome(TableSpec table, Region ruleHome) {
    return token(secret, table.id(), new Input(OF_RULE_HOME, Key.of(ruleHome.name())));
  }

  public Bytes tokenOfValue(TableSpec table, KeyPart value) {
    return token(secret, table.id(), new Input(OF_HOME_VALUE, Key.of(value)));
  }

  public Bytes tokenOfPartitionKey(TableSpec table, Key key) {
    Key prefix = key.prefix(table.partitionKeyColumns());
    return token(secret, table.id(), new Input(OF_PARTITION_KEY, prefix));
  }

  Optional<Bytes> tokenOfHomeValue(TableSpec table, Key key) {
    return HomeResolver.homeValue(table, key).map(value -> tokenOfValue(table, value));
  }

  /** Computes a token. Directories store tokens, so the hash and its input must never change. */
  private static Bytes token(Bytes secret, int tableId, Input of) {
    byte[] input = new ByteWriter().u32(tableId).u8(of.kind).raw(KeyTuple.encode(of.key)).toArray();
    return Bytes.wrap(Hashing.hmacSha256(secret.shared()).hashBytes(input).asBytes())
        .slice(0, TOKEN_BYTES);
  }
}

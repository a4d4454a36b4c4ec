package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random queries give the same answers with a random key and indexes as without any. */
class IndexedQueriesTest {
  private static final List<String> COLUMNS =
      List.of("id", "k", "a", "b", "s", "f", "c", "m", "lower(s)");

  private final Random random = new Random(0);
  private final List<List<String>> indexes = new ArrayList<>();

  @ForSeeds(10)
  void query_withIndexes_answersAsWithout(long seed) {
    random.setSeed(seed * 7_919);
    MemoryStore store = new MemoryStore();
    TestSession session = new TestSession(store, TestSession.node(seed));
    createTables(session, "");
    store.setFormatLevel(3);
    session.run("CREATE INDEX ON indexed (b, a)");
    indexes.add(List.of("b", "a"));
    store.setFormatLevel(4);
    compare(session, " FOR UPDATE");
  }

  @ForSeeds(4)
  void query_withIndexesPerCopy_answersAsWithout(long seed) {
    random.setSeed(seed * 7_919);
    TestSession session = new TestSession(new MemoryStore(), TestSession.node(seed));
    createTables(session, " WITH (policy = 'lww')");
    compare(session, "");
  }

  private void compare(TestSession session, String locking) {
    for (int i = 0; i < 4; i++) {
      List<String> keys =
          Stream.generate(() -> pick(COLUMNS)).distinct().limit(1 + random.nextInt(3)).toList();
      indexes.add(keys);
      session.run(
          "CREATE INDEX ON indexed ("
              + order(keys)
              + ")"
              + any("", "", " INCLUDE (a, s)", " WHERE f", " WHERE a IS NULL"));
    }
    for (int i = 0; i < Integer.getInteger("statements", 100); i++) {
      String query = query(locking);
      assertThat(session.run(query.replace("$t", "indexed")))
          .as(query)
          .isEqualTo(session.run(query.replace("$t", "plain")));
    }
  }

  private void createTables(TestSession session, String options) {
    List<String> key = pick(List.of(List.of("id"), List.of("k", "id")));
    indexes.add(key);
    String columns = "id int, k int, a int, b numeric, s varchar(9), f bool, c char(3), m mood";
    StringJoiner rows = new StringJoiner(", ");
    for (int id = 0; id < 200; id++) {
      rows.add(
          COLUMNS.subList(2, 8).stream()
              .map(this::value)
              .collect(Collectors.joining(", ", "(" + id + ", " + id % 3 + ", ", ")")));
    }
    session.run(
        "CREATE TYPE mood AS ENUM ('sad', 'fine', 'glad'); CREATE TABLE plain (" + columns + ")");
    session.run(
        "CREATE TABLE indexed ("
            + columns
            + ", PRIMARY KEY ("
            + String.join(", ", key)
            + "))"
            + options);
    session.run("INSERT INTO plain VALUES " + rows + "; INSERT INTO indexed TABLE plain");
  }

  /** Most conditions and keys follow one index. */
  private String query(String locking) {
    List<String> keys = Stream.concat(pick(indexes).stream(), Stream.of("id")).toList();
    int equal = random.nextInt(keys.size());
    List<String> rest = keys.subList(equal, keys.size());
    StringJoiner from =
        new StringJoiner(" AND ", " FROM $t WHERE ", "")
            .add(any("true", "true", "true", "f", "a IS NULL"));
    keys.subList(0, equal).forEach(key -> from.add(equality(key)));
    for (int i = random.nextInt(3); i > 0; i--) {
      from.add(condition(random.nextInt(4) == 0 ? pick(indexes) : rest));
    }
    String top =
        " ORDER BY "
            + order(random.nextBoolean() ? keys : rest)
            + " LIMIT "
            + any("1", "5", "7 OFFSET 3", "90");
    String extreme = rest.get(0).equals("f") ? "id" : rest.get(0);
    return any(
        "SELECT id, a" + from + top,
        "SELECT *" + from + top + locking,
        "SELECT id, j"
            + from.toString()
                .replace("$t", "(SELECT id AS j, k AS l FROM $t) p JOIN $t ON j = a AND l = k")
            + top,
        "SELECT count(*), sum(id)" + from,
        "SELECT min(" + extreme + "), max(" + extreme + ")" + from);
  }

  private String condition(List<String> keys) {
    String key = keys.get(0);
    String symbol = any(" < ", " <= ", " > ", " >= ");
    return switch (random.nextInt(8)) {
      case 0 -> "(" + condition(keys) + " OR " + condition(pick(indexes)) + ")";
      case 1 ->
          "("
              + String.join(", ", keys)
              + ")"
              + symbol
              + keys.stream().map(this::value).collect(Collectors.joining(", ", "(", ")"));
      case 2 ->
          "("
              + condition(keys)
              + " OR "
              + equality(key)
              + " AND "
              + condition(keys.subList(Math.min(1, keys.size() - 1), keys.size()))
              + ")";
      case 3 ->
          key
              + (Set.of("s", "c", "lower(s)").contains(key)
                  ? " LIKE "
                      + any("'a%'", "'a_'", "'a\\%%'", "'a %'", "'%b'", "chr(1114111) || '%'")
                  : " IS NOT NULL");
      case 4 -> equality(key);
      default -> key + symbol + value(key);
    };
  }

  private String equality(String key) {
    return key
        + any(" = " + value(key), " IN (" + value(key) + ", " + value(key) + ")", " IS NULL");
  }

  private String order(List<String> keys) {
    String usual = any("", " DESC");
    return keys.stream()
        .map(key -> key + any(usual, usual, usual, " DESC", " NULLS FIRST", " DESC NULLS LAST"))
        .collect(Collectors.joining(", "));
  }

  private String value(String key) {
    if (random.nextInt(8) == 0) {
      return "NULL";
    }
    return switch (key) {
      case "id" -> Integer.toString(random.nextInt(200));
      case "k", "a", "b" -> Integer.toString(random.nextInt(4) - 1);
      case "f" -> any("true", "false");
      case "m" -> any("'sad'", "'fine'", "'glad'");
      default -> any("''", "'a'", "'a '", "'Ab'", "'a%b'", "'b'", "chr(65533)", "chr(1114111)");
    };
  }

  private String any(String... texts) {
    return pick(List.of(texts));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}

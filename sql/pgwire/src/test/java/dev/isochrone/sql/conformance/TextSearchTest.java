package dev.isochrone.sql.conformance;

import dev.isochrone.sql.pgwire.TestServer;
import dev.isochrone.sql.testing.Postgres;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Generated texts and queries, valid or not, give the same results as in PostgreSQL. */
@Tag("ci")
class TextSearchTest {
  private static final String[] PIECES = {
    "a",
    "the",
    "Cats",
    "running",
    "com",
    "e",
    "x",
    "Äpfel",
    "日本",
    "\u0301",
    "😀",
    "1",
    "42",
    "1.5",
    "ab.org",
    " ",
    " ",
    "\n",
    ".",
    ".",
    "..",
    "-",
    "-",
    "_",
    "/",
    "/",
    "@",
    ":",
    "://",
    "~",
    "+",
    "&",
    ";",
    "#",
    "<",
    ">",
    "<b ",
    "</",
    "<script>",
    "</script>",
    "<!--",
    "-->",
    "=",
    "\"",
    "'",
    ",",
    "?",
    "–"
  };
  private static final String[] SYNTAX = {
    "cat", "dogs", "the", "or", " or ", " ", " ", "-", "\"", "'", "\\", "&", "|", "!", "(", ")",
    "<->", "<2>", ":", ":*", ":A", ":3 ", ":2,1b "
  };
  private static final String[] WORDS = {"cat", "cats", "dog", "the", "mouse", "catalog"};

  @Test
  void functions_onGeneratedInput_answerLikePostgres() throws Exception {
    Choices random = new Choices(Long.getLong("seed", 1));
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres)) {
      List<Supplier<String>> calls =
          List.of(
              () -> "to_tsvector('english', %s)".formatted(text(random, 9, "", PIECES)),
              () ->
                  "%s('english', %s)"
                      .formatted(
                          random.of("to_tsquery", "websearch_to_tsquery", "phraseto_tsquery"),
                          text(random, 8, "", SYNTAX)),
              () -> text(random, 5, "", SYNTAX) + random.of("::tsvector", "::tsquery"),
              () ->
                  "q::text, v @@ q, strip(v) @@ q, ts_rank_cd(v, q, %s) FROM (SELECT %s v, to_tsquery('english', '%s') q) s"
                      .formatted(random.below(64), vector(random), query(random, 3)),
              () ->
                  "ts_rank(%s, '%s', %s)"
                      .formatted(
                          vector(random),
                          random.of("cat", "cat:* | !dog", "cat:* & dog & mous", "dog <-> cat"),
                          random.below(64)),
              () ->
                  "ts_headline('english', %s, '%s', 'MinWords=%s, MaxWords=%s, MaxFragments=%s')"
                      .formatted(
                          text(
                              random, 40, " ", "cat", "dogs", "the", "garden", "house,", "42",
                              "<i>", "big-cat", "of", "yellow"),
                          random.of("cat", "cat & dog", "cat <-> dog", "dog | garden"),
                          1 + random.below(4),
                          5 + random.below(9),
                          random.below(3)));
      Assertions.assertAll(calls.stream().map(call -> () -> compare(pair, call)));
    }
  }

  @Test
  void toTsvector_manyUnfinishedTokens_takesLinearTime() throws Exception {
    try (TestServer server = TestServer.start();
        Connection connection = server.connect();
        Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(60);
      for (String piece : List.of("a_", "<!--", "/.")) {
        statement.execute("SELECT to_tsvector(repeat('%s', 150000))".formatted(piece));
      }
    }
  }

  private static void compare(Pair pair, Supplier<String> call) {
    Tally tally = new Tally();
    for (int i = Integer.getInteger("statements", 500); i > 0; i--) {
      String sql = "SELECT " + call.get();
      tally.add(sql, pair.postgres(sql), pair.ours(sql));
    }
    tally.check(0);
  }

  private static String text(Choices random, int countMax, String separator, String... pieces) {
    return "$$" + String.join(separator, random.some(countMax, () -> random.of(pieces))) + "$$";
  }

  static String vector(Choices random) {
    return "setweight(to_tsvector('english', %s), 'A') || to_tsvector('english', %s)"
        .formatted(text(random, 4, " ", WORDS), text(random, 9, " ", WORDS));
  }

  static String query(Choices random, int depth) {
    return random.of("", "", "", "!")
        + ((depth == 0 || random.oneIn(4))
            ? random.of(WORDS) + random.of("", "", "", ":*", ":A")
            : "("
                + query(random, depth - 1)
                + random.of(" & ", " | ", " <-> ", " <2> ")
                + query(random, depth - 1)
                + ")");
  }
}

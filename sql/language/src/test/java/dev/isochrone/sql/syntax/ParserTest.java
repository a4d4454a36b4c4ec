package dev.isochrone.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          a OR b AND NOT c = d                => a OR (b AND (NOT (c = d)))
          NOT a IS NULL                       => NOT (a IS NULL)
          a = b IS NULL                       => (a = b) IS NULL
          a IS NULL = b                       => (a IS NULL) = b
          a < b LIKE c                        => a < (b LIKE c)
          a LIKE b || c ESCAPE d              => a ~~ like_escape(b || c, d)
          j ->> 'a' = 'c' AND x = 1           => ((j ->> 'a') = 'c') AND (x = 1)
          a || b + c * d ^ e                  => a || (b + (c * (d ^ e)))
          a - b - c ^ d ^ e                   => (a - b) - ((c ^ d) ^ e)
          - a ^ b                             => (- a) ^ b
          -1::text                            => -(1::text)
          - -1                                => 1
          ~ a + b & c                         => (~ (a + b)) & c
          a + b AT TIME ZONE c COLLATE "C"    => a + timezone(c COLLATE "C", b)
          a OPERATOR(pg_catalog.*) b + c      => a * (b + c)
          a = NOT b AND c                     => (a = (NOT b)) AND c
          a<-1 OR a*-b!= +c                   => (a < (-1)) OR ((a * (-b)) <> (+c))
          a BETWEEN b AND c + 1 AND d         => (a >= b AND a <= c + 1) AND d
          a NOT BETWEEN b AND c               => NOT (a >= b AND a <= c)
          a NOT IN (1) IS TRUE                => (NOT a IN (1)) IS TRUE
          a IS NOT DISTINCT FROM b = c        => NOT (a IS DISTINCT FROM (b = c))
          a IN ((SELECT 1))                   => a = ANY (SELECT 1)
          ((SELECT 1) UNION SELECT 2) + 3     => (SELECT 1 UNION SELECT 2) + 3
          a NOT SIMILAR TO b                  => a !~ similar_to_escape(b)
          trim(TRAILING 'x' FROM a)           => rtrim(a, 'x')
          substring(a FOR 2 FROM 3)           => substring(a, 3, 2)
          position(a IN b)                    => "position"(b, a)
          extract(YEAR FROM a)                => "extract"('year', a)
          timestamp(3) with time zone 'now'   => 'now'::timestamptz(3)
          char 'ab' || 'ab'::char             => 'ab'::bpchar || 'ab'::bpchar(1)
          a::float(24) ARRAY                  => a::float4[]
          a::interval day to hour             => a::"interval"(1032)
          A /* b /* c */ d */ + "B" -- e      => "a" + "B"
          """)
  void expression_ofEachForm_equalsItsPlainForm(String text, String plain) {
    assertThat(shape(Parser.expression(text))).isEqualTo(shape(Parser.expression(plain)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          TABLE a UNION TABLE b INTERSECT TABLE c    => TABLE a UNION (TABLE b INTERSECT TABLE c)
          TABLE a EXCEPT TABLE b UNION TABLE c       => (TABLE a EXCEPT TABLE b) UNION TABLE c
          TABLE a UNION TABLE b LIMIT 1              => (TABLE a UNION TABLE b) LIMIT 1
          (TABLE a ORDER BY 1 DESC) FETCH NEXT ROW ONLY => TABLE a ORDER BY 1 DESC NULLS FIRST LIMIT 1
          SELECT FROM a JOIN b JOIN c ON x ON y      => SELECT FROM a JOIN (b JOIN c ON x) ON y
          SELECT FROM a CROSS JOIN b JOIN c ON x     => SELECT FROM (a CROSS JOIN b) JOIN c ON x
          SELECT FROM (((TABLE a)) LIMIT 1) b        => SELECT FROM (SELECT * FROM a LIMIT 1) AS b
          CREATE TABLE t (a int UNIQUE)              => CREATE TABLE t (a int4, UNIQUE (a))
          COPY t (a) TO STDOUT CSV HEADER            => COPY (SELECT a FROM t) TO STDOUT (FORMAT csv, HEADER)
          SET SESSION TIME ZONE -2                   => SET "TimeZone" = '-2'
          ;; END ;                                   => COMMIT
          """)
  void parse_statementOfEachForm_equalsItsPlainForm(String text, String plain) {
    assertThat(shape(Parser.parse(text))).isEqualTo(shape(Parser.parse(plain)));
  }

  @Test
  void expression_strings_areUnescaped() {
    assertThat(string("'it''s \\n'")).isEqualTo("it's \\n");
    assertThat(string("'a' -- b\n  'c'")).isEqualTo("ac");
    assertThat(string("$x$ $$ ' $x$")).isEqualTo(" $$ ' ");
    assertThat(string("E'\\'''\\t\\101\\xc3\\xa4\\q'\n'\\ud83d\\ude00'")).isEqualTo("''\tAäq😀");
  }

  @Test
  void name_longerThan63Bytes_isCutBetweenCharacters() {
    assertThat(Parser.name("Ä".repeat(40)).name()).isEqualTo("Ä".repeat(31));
  }

  @Test
  void parse_definition_keepsTheTextOfItsExpressions() {
    var table =
        (Definition.CreateTable)
            Parser.parse("CREATE TABLE t (a int DEFAULT 1 + (2) NOT NULL CHECK ( a>0 ))").get(0);

    assertThat(table.columns().get(0).defaultValue().orElseThrow().text()).isEqualTo("1 + (2)");
    assertThat(table.columns().get(0).isNotNull()).isTrue();
    assertThat(((Constraint.Check) table.constraints().get(0)).condition().text()).isEqualTo("a>0");
  }

  @Test
  void parse_beginWithModes_hasThemAll() {
    assertThat(
            Parser.parse("BEGIN READ ONLY, AS OF SYSTEM TIME '-1s' ISOLATION LEVEL SERIALIZABLE"))
        .containsExactly(
            new Control.Begin(
                "BEGIN",
                new Control.Modes(
                    Optional.of(Control.Isolation.SERIALIZABLE),
                    Optional.of(true),
                    Optional.empty(),
                    Optional.of("-1s"))));
  }

  /** The caret marks the position, and is not part of the statement. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          ^SELEC 1                                   => 42601 => syntax error at or near "SELEC"
          SELECT 1 +^                                => 42601 => at end of input
          SELECT 1 < 2 ^< 3                          => 42601 => at or near "<"
          SELECT a, ^FROM t                          => 42601 => at or near "FROM"
          SELECT ^'a                                 => 42601 => unterminated quoted string
          SELECT ^/* /* */                           => 42601 => unterminated /* comment
          SELECT ^1x                                 => 42601 => trailing junk
          SELECT ^""                                 => 42601 => zero-length
          SELECT ^E'\\0'                             => 22021 => invalid byte sequence
          SELECT ^E'\\u12'                           => 22025 => invalid Unicode escape
          SELECT ^$65536                             => 42P02 => no parameter
          SELECT FROM ^(SELECT 1)                    => 42601 => must have an alias
          (SELECT 1 LIMIT 1) ^LIMIT 2                => 42601 => multiple LIMIT
          SELECT f() OVER (ROWS ^1 FOLLOWING)        => 42P20 => frame
          CREATE TABLE t (a serial ^DEFAULT 1)       => 42601 => multiple default values
          ALTER DATABASE d ^RENAME TO e              => 0A000 => RENAME
          REINDEX ^SYSTEM d                          => 0A000 => SYSTEM
          ^MERGE INTO t                              => 0A000 => MERGE
          SELECT 1 GROUP BY ^ROLLUP (a)              => 0A000 => ROLLUP
          COPY t FROM ^'file'                        => 0A000 => file
          FETCH ^BACKWARD 1 FROM c                   => 0A000 => forward
          """)
  void parse_wrongOrUnsupported_failsAtTheCause(String marked, String state, String message) {
    SqlException failure = failureOf(marked.replace("^", ""));

    assertThat(failure.state().code()).isEqualTo(state);
    assertThat(failure).hasMessageContaining(message);
    assertThat(failure.position()).hasValue(marked.indexOf('^'));
  }

  /** Each pattern has a beginning, a part to repeat, a middle, and another part to repeat. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT |(|1|)",
        "SELECT |NOT |a|",
        "SELECT |- |a|",
        "SELECT ||a|+1",
        "SELECT ||a|::int",
        "SELECT ||a|[1]",
        "SELECT |f(|1|)",
        "|(|SELECT 1|)",
        "||SELECT 1| UNION SELECT 1",
        "|WITH w AS (|SELECT|) SELECT",
        "SELECT FROM ||t| CROSS JOIN t",
        "SELECT FROM t| JOIN t|| ON a",
        "SELECT FROM |(|t CROSS JOIN t|)"
      })
  void parse_deepTree_isRefusedBeforeTheStackEnds(String pattern) {
    String[] parts = pattern.split("\\|", -1);
    IntFunction<String> nested =
        times -> parts[0] + parts[1].repeat(times) + parts[2] + parts[3].repeat(times);

    assertThat(Parser.parse(nested.apply(150))).hasSize(1);
    assertThat(failureOf(nested.apply(20_000)).state()).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
  }

  @Test
  void parse_chainsAndBetweensThatMultiply_areRefused() {
    List<String> texts =
        List.of(
            "SELECT " + "(".repeat(20) + "a" + ("+1".repeat(20) + ")").repeat(20),
            "SELECT " + "(".repeat(30) + "a" + " BETWEEN b AND c)".repeat(30));

    assertThat(texts).allMatch(text -> failureOf(text).state() == SqlState.STATEMENT_TOO_COMPLEX);
  }

  @Test
  void expression_longChainOfOr_isFlat() {
    var chain = (Expr.Junction) Parser.expression("a" + " OR b BETWEEN 1 AND 2".repeat(9_999));

    assertThat(chain.operands()).hasSize(10_000);
  }

  @Test
  void parse_tooManyCharactersOrTokens_isRefused() {
    assertThat(List.of(" ".repeat(Parser.CHARACTERS_MAX + 1), ";".repeat(Parser.TOKENS_MAX + 1)))
        .allMatch(text -> failureOf(text).state() == SqlState.PROGRAM_LIMIT_EXCEEDED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain_1", "Upper", "1st", "select", "int", "a\"b", "a b", "a'\\"})
  void quoteAndLiteral_anyText_parseBack(String text) {
    assertThat(Parser.expression(Names.quote(text))).isEqualTo(new Expr.Name(0, List.of(text)));
    assertThat(string(Names.literal(text))).isEqualTo(text);
  }

  private static SqlException failureOf(String text) {
    return catchThrowableOfType(SqlException.class, () -> Parser.parse(text));
  }

  private static String string(String text) {
    return ((Expr.Literal) Parser.expression(text)).text();
  }

  /** A tree without its positions. */
  private static String shape(Object tree) {
    return tree.toString().replaceAll("at=\\d+", "");
  }
}

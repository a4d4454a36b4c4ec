package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Conversations in which our server and PostgreSQL give the same answers. */
abstract class ProtocolCases {
  private RawClient client;

  /** Connects to an empty database. */
  abstract RawClient logIn() throws Exception;

  @BeforeEach
  void createTable() throws Exception {
    client = logIn();
    assertThat(client.query("CREATE TABLE t (k int PRIMARY KEY, s varchar(5) DEFAULT 'none')"))
        .endsWith(") Z(I)");
  }

  @AfterEach
  void disconnect() throws IOException {
    client.close();
  }

  private String rows() throws IOException {
    return client.query("SELECT * FROM t ORDER BY k").replaceAll("^T ?| ?C\\(SELECT.*", "");
  }

  @Test
  void copy_inAnotherEncoding_isConverted() throws IOException {
    assertThat(
            client.copy(
                "COPY t FROM STDIN (FORMAT csv, DELIMITER ';', ENCODING 'windows-1252')",
                "1;\304\200\r\n"))
        .startsWith("C(COPY 1)");
    // The character spans two messages, and its second byte is a backslash.
    assertThat(client.copy("COPY t FROM STDIN (ENCODING 'SJIS')", "2\t\225\\n\n"))
        .startsWith("C(COPY 1)");
    assertThat(rows()).isEqualTo("D(1,Ä€) D(2,表n)");
    assertThat(client.copy("COPY t FROM STDIN (ENCODING 'SJIS')", "3\ta\n4\t\225"))
        .startsWith("E(22021)");
    assertThat(client.lastError()).contains("line 2");
    assertThat(client.query("COPY t TO STDOUT (ENCODING 'LATIN1')")).contains("E(22P05)");
  }

  @Test
  void clientEncoding_latin1_convertsStatementsParametersAndRows() throws IOException {
    client.query("SET client_encoding = latin1");
    // The client prints answers as UTF-8, in which these two bytes are one character.
    assertThat(client.run("INSERT INTO t VALUES (1, '\303' || $1) RETURNING s", "\244").sync())
        .contains("D(ä)");
    assertThat(client.copy("COPY t FROM STDIN", "2\t\344\n")).startsWith("C(COPY 1)");
    assertThat(client.query("SELECT chr(8364)")).contains("E(22P05)");
    client.query("RESET client_encoding");
    assertThat(rows()).isEqualTo("D(1,Ã¤) D(2,ä)");
  }

  @Test
  void query_ofSeveralStatements_isOneTransaction_untilACommit() throws IOException {
    assertThat(
            client.query(
                "INSERT INTO t VALUES (1); COMMIT; INSERT INTO t VALUES (2); INSERT INTO t VALUES (1); SELECT 1"))
        .isEqualTo("C(INSERT 0 1) N(25P01) C(COMMIT) C(INSERT 0 1) E(23505) Z(I)");
    assertThat(rows()).isEqualTo("D(1,none)");
  }

  @Test
  void query_withBeginInTheMiddle_takesEarlierStatementsIntoTheBlock() throws IOException {
    assertThat(client.query("INSERT INTO t VALUES (1); BEGIN")).endsWith("C(BEGIN) Z(T)");
    assertThat(client.query("BEGIN; SELECT nothing")).isEqualTo("N(25001) C(BEGIN) E(42703) Z(E)");
    assertThat(client.run("SELECT 1").sync()).isEqualTo("E(25P02) Z(E)");
    assertThat(client.run("COMMIT").sync()).isEqualTo("1 2 C(ROLLBACK) Z(I)");
    assertThat(rows()).isEmpty();
  }

  @Test
  void notify_followsItsTransaction_withoutDuplicates() throws IOException {
    assertThat(client.query("NOTIFY a, 'early'; LISTEN a; LISTEN \"B\"; NOTIFY b; NOTIFY \"B\""))
        .endsWith("A(a early) A(B) Z(I)");
    assertThat(
            client.query(
                "BEGIN; NOTIFY a, '1'; SAVEPOINT s; NOTIFY a, '2'; UNLISTEN a; ROLLBACK TO s"))
        .doesNotContain("A(");
    assertThat(
            client.query(
                "SELECT pg_notify('a', n::text) FROM unnest('{3,1,NULL,2}'::int[]) n; COMMIT"))
        .endsWith("C(COMMIT) A(a 1) A(a 3) A(a) A(a 2) Z(I)");
    assertThat(client.query("NOTIFY a; LISTEN c; SELECT 1 / 0")).endsWith("E(22012) Z(I)");
    assertThat(client.query("UNLISTEN a; NOTIFY a")).endsWith("C(NOTIFY) Z(I)");
    assertThat(client.query("SELECT pg_listening_channels()")).isEqualTo("T D(B) C(SELECT 1) Z(I)");
    assertThat(client.query("BEGIN READ ONLY; NOTIFY \"B\"; COMMIT")).contains("A(B)");
    client.query("DISCARD ALL");
    assertThat(client.query("NOTIFY \"B\"")).isEqualTo("C(NOTIFY) Z(I)");
    for (String arguments :
        new String[] {"NULL, ''", "repeat('a', 64), ''", "'a', repeat('a', 8000)"}) {
      assertThat(client.query("SELECT pg_notify(" + arguments + ")")).endsWith("E(22023) Z(I)");
    }
  }

  @Test
  void statement_withoutText_isAnsweredAsEmpty() throws IOException {
    assertThat(client.query(" ; -- nothing")).isEqualTo("I Z(I)");
    assertThat(client.run("").message('D', 'P', "").sync()).isEqualTo("1 2 I n Z(I)");
  }

  @Test
  void error_countsItsPositionInCharacters() throws IOException {
    assertThat(client.query("SELECT '\360\237\230\200', nothing")).isEqualTo("E(42703) Z(I)");
    assertThat(client.lastError()).contains("|P13|");
  }

  @Test
  void text_thatIsNoUtf8_isRefused() throws IOException {
    assertThat(client.query("SELECT '\377'")).isEqualTo("E(22021) Z(I)");
    assertThat(client.run("SELECT $1::text", "a\0").sync()).isEqualTo("1 E(22021) Z(I)");
  }

  @Test
  void pipeline_afterAnError_skipsToSync_andRollsBack() throws IOException {
    client.run("INSERT INTO t VALUES ($1)", "1").run("INSERT INTO t VALUES ($1)", "1");
    client.run("INSERT INTO t VALUES (2)").message('Q', "SELECT 1");

    assertThat(client.sync()).isEqualTo("1 2 C(INSERT 0 1) 1 2 E(23505) Z(I)");
    assertThat(rows()).isEmpty();
  }

  @Test
  void flush_sendsAnswersAndErrors_withoutSync() throws IOException {
    assertThat(client.parse("", "SELECT 1").message('H').next()).isEqualTo("1");
    assertThat(client.parse("", "SELEC").message('H').next()).isEqualTo("E(42601)");
    assertThat(client.sync()).isEqualTo("Z(I)");
  }

  @Test
  void portal_suspends_andEndsWithItsTransaction() throws IOException {
    client.parse("", "SELECT generate_series(1, 4)").bind("p", "");

    assertThat(client.execute("p", 2).execute("p", 2).execute("p", 2).execute("p", 0).sync())
        .isEqualTo("1 2 D(1) D(2) s D(3) D(4) s C(SELECT 0) C(SELECT 0) Z(I)");
    assertThat(client.execute("p", 0).sync()).isEqualTo("E(34000) Z(I)");
  }

  @Test
  void portal_thatIsSuspended_seesNoLaterWrite() throws IOException {
    client.query("INSERT INTO t VALUES (1), (2), (3); BEGIN ISOLATION LEVEL READ COMMITTED");
    client.parse("", "SELECT (SELECT s FROM t WHERE k = g) FROM generate_series(1, 3) g");
    assertThat(client.bind("p", "").execute("p", 1).sync()).isEqualTo("1 2 D(none) s Z(T)");

    client.query("UPDATE t SET s = 'new'");

    assertThat(client.execute("p", 0).sync()).isEqualTo("D(none) D(none) C(SELECT 2) Z(T)");
  }

  @Test
  void portal_ofAWrite_runsOnce() throws IOException {
    assertThat(client.run("INSERT INTO t VALUES (1)").execute("", 0).sync())
        .isEqualTo("1 2 C(INSERT 0 1) E(55000) Z(I)");
  }

  @Test
  void messages_thatDontFitTheirStatement_areRefused() throws IOException {
    assertThat(client.parse("s", "SELECT $1::int").message('D', 'S', "s").sync())
        .isEqualTo("1 t T Z(I)");
    assertThat(client.parse("s", "SELECT 2").sync()).isEqualTo("E(42P05) Z(I)");
    assertThat(client.parse("", "SELECT 1; SELECT 2").sync()).isEqualTo("E(42601) Z(I)");
    assertThat(client.bind("", "s").sync()).isEqualTo("E(08P01) Z(I)");
    assertThat(client.bind("", "s", "x").sync()).isEqualTo("E(22P02) Z(I)");
    assertThat(client.bind("p", "s", "1").bind("p", "s", "1").sync()).isEqualTo("2 E(42P03) Z(I)");
    assertThat(client.message('B', "", "s", (short) 0, (short) 1, 99).sync())
        .isEqualTo("E(08P01) Z(I)");
    assertThat(client.message('C', 'S', "s").message('C', 'S', "s").bind("", "s", "1").sync())
        .isEqualTo("3 3 E(26000) Z(I)");
    assertThat(client.query("SELECT $1")).isEqualTo("E(42P02) Z(I)");
    assertThat(client.message('?').answers()).isEqualTo("E(08P01) closed");
  }

  @Test
  void setting_isReported_whenItChangesAndWhenThatIsUndone() throws IOException {
    assertThat(client.query("SET TIME ZONE 'Asia/Tokyo'"))
        .isEqualTo("C(SET) S(TimeZone Asia/Tokyo) Z(I)");
    assertThat(client.query("BEGIN; SET LOCAL timezone = 'utc'")).endsWith("S(TimeZone UTC) Z(T)");
    assertThat(client.query("COMMIT")).isEqualTo("C(COMMIT) S(TimeZone Asia/Tokyo) Z(I)");
  }

  static Stream<Arguments> copies() {
    String binary = "PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\1x";
    return Stream.of(
        Arguments.of("", "1\t\\N\n2\t\\\\N\n3\t", "D(1,NULL) D(2,\\N) D(3,)"),
        Arguments.of(
            "", "1\t\\t\\101\\x4a\\q\r\n2\t\\303\\251\\\t\r\n\\.\r\nrest", "D(1,\tAJq) D(2,é\t)"),
        Arguments.of("(DELIMITER '|', NULL '', HEADER match)", "k|s\n1|\n", "D(1,NULL)"),
        Arguments.of(
            "CSV HEADER", "x\n1,\n2,\"\"\n3,\"a\n\"\",\"b\n\\.\n", "D(1,NULL) D(2,) D(3,a\n\",b)"),
        Arguments.of("CSV QUOTE '''' ESCAPE '\\'", "1,'\\'\\\\\\x'\n", "D(1,'\\\\x)"),
        Arguments.of(
            "(FORMAT csv, FORCE_NULL (s), FORCE_NOT_NULL (s))", "1,\n2,\"\"\n", "D(1,) D(2,NULL)"),
        Arguments.of(
            "BINARY", binary + "\0\2\0\0\0\4\0\0\0\7\377\377\377\377\377\377", "D(7,NULL)"),
        Arguments.of("", "1\ta\n2\n", "22P04"),
        Arguments.of("", "1\ta\tb\n", "22P04"),
        Arguments.of("", "1\ta\n2\tb\r\n", "22P04"),
        Arguments.of("", "1\ta\\.b\n", "22P04"),
        Arguments.of("", "1\t\\377\n", "22021"),
        Arguments.of("", "x\ta\n", "22P02"),
        Arguments.of("", "1\tlonger\n", "22001"),
        Arguments.of("", "1\ta\n1\tb\n", "23505"),
        Arguments.of("CSV", "1,\"a\n", "22P04"),
        Arguments.of("(HEADER match)", "s\tk\n", "22P04"),
        Arguments.of("BINARY", "1\ta\n", "22P04"),
        Arguments.of("BINARY", binary + "\0\2\0\0\0\4\0", "22P04"));
  }

  @ParameterizedTest
  @MethodSource("copies")
  void copyIn_storesAllRowsOrNone(String options, String data, String expected) throws IOException {
    String answers = client.copy("COPY t FROM STDIN " + options, data);

    assertThat(answers.replaceAll("E\\((.*)\\) Z\\(I\\)|C\\(COPY \\d\\) Z\\(I\\)", "$1") + rows())
        .isEqualTo(expected);
  }

  @Test
  void copyIn_inTheExtendedProtocol_ignoresTheFirstSync_andFillsInDefaults() throws IOException {
    assertThat(client.run("COPY t (k) FROM STDIN").sync()).isEqualTo("1 2 G");
    assertThat(client.message('d', '1', '\n').message('c').sync()).isEqualTo("C(COPY 1) Z(I)");
    assertThat(rows()).isEqualTo("D(1,none)");
  }

  @Test
  void copyIn_thatFails_namesTheLineOrTheClientsReason() throws IOException {
    assertThat(client.copy("COPY t (k) FROM STDIN", "1\nx\n")).isEqualTo("E(22P02) Z(I)");
    assertThat(client.lastError()).contains("|WCOPY t, line 2, column k");
    assertThat(client.query("COPY t FROM STDIN")).isEqualTo("G");
    assertThat(client.message('f', "no file").answers()).isEqualTo("E(57014) Z(I)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          t (k, k) FROM STDIN | 42701
          t (x) FROM STDIN | 42703
          t FROM STDIN (FORMAT xml) | 22023
          t FROM STDIN (COLOR 1) | 42601
          t FROM STDIN (HEADER, HEADER) | 42601
          t FROM STDIN (QUOTE 'a') | 0A000
          t FROM STDIN (DELIMITER 'a') | 22023
          t FROM STDIN (DELIMITER ';;') | 0A000
          t FROM STDIN (FORMAT binary, NULL '') | 42601
          t FROM STDIN (FORMAT csv, FORCE_QUOTE *) | 0A000
          t TO STDOUT (HEADER match) | 0A000
          """)
  void copy_withWrongOptions_failsBeforeAnyData(String statement, String state) throws IOException {
    assertThat(client.query("COPY " + statement)).isEqualTo("E(" + state + ") Z(I)");
  }

  @Test
  void copyOut_escapesAndQuotes() throws IOException {
    String copy = "COPY (SELECT NULL::text a, '' b, E'\\t\\\\\",' c, 1 d) TO STDOUT ";

    assertThat(client.query(copy)).isEqualTo("H d(\\N\t\t\\t\\\\\",\t1\n) c C(COPY 1) Z(I)");
    assertThat(client.query(copy + "(FORMAT csv, HEADER, FORCE_QUOTE (d))"))
        .isEqualTo("H d(a,b,c,d\n) d(,\"\",\"\t\\\"\",\",\"1\"\n) c C(COPY 1) Z(I)");
  }
}

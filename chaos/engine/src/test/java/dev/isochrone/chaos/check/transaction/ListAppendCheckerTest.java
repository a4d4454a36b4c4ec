package dev.isochrone.chaos.check.transaction;

import static dev.isochrone.chaos.check.Verdicts.assertPassed;
import static dev.isochrone.chaos.check.Verdicts.violations;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.transaction.ListTransaction.Access;
import dev.isochrone.chaos.check.transaction.ListTransaction.Append;
import dev.isochrone.chaos.check.transaction.ListTransaction.Outcome;
import dev.isochrone.chaos.check.transaction.ListTransaction.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A transaction is written as its ending, its start, and its accesses: {@code x+1} appends, {@code
 * x=12} reads the elements 1 and 2. The ending {@code ok} comes 5 ns after the start. A {@code !}
 * means that it reads the newest versions.
 */
class ListAppendCheckerTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one after another         | ok 0 x= x+1 x=1 y+2; ok 10 x=1 x+3; ok 20 x=13 y=2 | x=13 y=2
          the later starter is first | ok 0 x=2 x+1; ok 5 x= x+2                         | x=21
          unknown, applied late     | unknown 0 x+1; ok! 10 x=; ok! 20 x=1               | x=1
          unknown, not applied      | unknown 0 x= x+1; ok 10 x= x+2                     | x=2
          unconfirmed and unseen    | unconfirmed 0 x+1; ok 10 x=                        | x=1
          aborted with a lost lock  | ok 0 x+1 y+2; aborted! 0 x= y=2                    | x=1 y=2
          snapshot misses the first | ok 1 x+1; ok 7 y+2; ok 4 x= y=2                    | x=1 y=2
          slow scan, gets between   | unconfirmed 0 x= z=3; ok 1 x+1; ok! 7 y=; ok 8 y+2; ok! 14 z=; ok 15 z+3 | x=1 y=2 z=3
          snapshot after another    | unconfirmed 0 x+1; ok 10 x=1; ok 20 x=             | x=1
          """)
  void check_allowedHistory_passes(String name, String history, String finalLists) {
    assertPassed(check(history, finalLists));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write cycle          | ok 0 x+1 y+2; ok 0 x+3 y+4                       | x=13 y=42 | NOT_SERIALIZABLE
          circular reads       | ok 0 x+1 y=2; ok 0 y+2 x=1                       | x=1 y=2   | NOT_SERIALIZABLE
          read skew            | ok 0 x+1 y+2; ok 0 x=1 y=                        | x=1 y=2   | NOT_SERIALIZABLE
          aborted read skew    | ok 0 x+1 y+2; aborted 0 x=1 y=                   | x=1 y=2   | NOT_SERIALIZABLE
          write skew           | ok 0 y= x+1; ok 0 x= y+2                         | x=1 y=2   | NOT_SERIALIZABLE
          unknown write skew   | unknown! 0 y= x+1; ok 0 x= y+2                   | x=1 y=2   | NOT_SERIALIZABLE
          long fork            | ok 0 x+1; ok 0 y+2; ok 0 x=1 y=; ok 0 x= y=2     | x=1 y=2   | NOT_SERIALIZABLE
          writers reversed     | ok 0 x+1; ok 10 y+3; ok 20 x+2                   | x=21 y=3  | NOT_STRICTLY_SERIALIZABLE
          writer sees the later | ok 1 x+1; ok 7 y+2; ok 4 x= y=2 z+3             | x=1 y=2 z=3 | NOT_STRICTLY_SERIALIZABLE
          locker sees the later | unconfirmed! 0 x= z=3; ok 1 x+1; ok! 7 y=; ok 8 y+2; ok! 14 z=; ok 15 z+3 | x=1 y=2 z=3 | NOT_STRICTLY_SERIALIZABLE
          strong gets see half | unconfirmed 0 x+1 y+2; ok! 10 x=1; ok! 20 y=     | x=1 y=2   | NOT_STRICTLY_SERIALIZABLE
          stale snapshot       | unknown 0 x+1; ok 0 x+2; ok 10 x=                | x=12      | STALE_READ
          read of the future   | ok 0 x=1; ok 10 x+1                              | x=1       | READ_OF_THE_FUTURE
          aborted read         | aborted 0 x+1; ok 0 x=1                          | x=        | ELEMENT_OF_A_REFUSAL, LISTS_DIVERGE
          aborted append kept  | aborted 0 x+1; ok 0 y+2                          | x=1 y=2   | ELEMENT_OF_A_REFUSAL
          intermediate read    | ok 0 x+1 x+2; ok 0 x=1                           | x=12      | INTERMEDIATE_READ
          lost update          | ok 0 x= x+1; ok 0 x= x+2                         | x=2       | ELEMENT_LOST
          unconfirmed and lost | unconfirmed 0 x+1                                | x=        | ELEMENT_LOST
          unknown and torn     | unknown 0 x+1 y+2                                | x=1       | TRANSACTION_TORN
          read, then gone      | unknown 0 x+1; ok 0 x=1; ok 10 x+2               | x=2       | LISTS_DIVERGE
          applied twice        | ok 0 x+1                                         | x=11      | ELEMENT_TWICE
          never appended       | ok 0 x+1                                         | x=1 y=1   | ELEMENT_OF_NOBODY
          own append unseen    | ok 0 x+1 x=                                      | x=1       | OWN_WRITE_UNSEEN
          """)
  void check_anomaly_fails(String name, String history, String finalLists, String expected) {
    assertThat(violations(check(history, finalLists))).isEqualTo(violations(expected));
  }

  @Test
  void check_cycleAmongOthers_namesOnlyItsTransactions() {
    Verdict verdict = check("ok 0 z+3; ok 0 z=3 y= x+1; ok 0 x= y+2; ok 10 x=1", "x=1 y=2 z=3");

    assertThat(((Verdict.Failed) verdict).findings().get(0).description())
        .contains("T1 ", "T2 ", "read y before the append of", "read x before the append of")
        .doesNotContain("T0", "T3");
  }

  @Test
  void check_nothingCommitted_isInconclusive() {
    assertThat(check("aborted 0 x+1; unknown 0 x+2", "x="))
        .isInstanceOf(Verdict.Inconclusive.class);
  }

  private static Verdict check(String history, String finalLists) {
    List<ListTransaction> transactions = new ArrayList<>();
    for (String text : history.split("; ", -1)) {
      transactions.add(transaction(transactions.size(), List.of(text.split(" "))));
    }
    Map<String, List<Long>> lists = new TreeMap<>();
    Stream.of(finalLists.split(" "))
        .map(text -> (Read) access(text))
        .forEach(list -> lists.put(list.key(), list.elements()));
    return ListAppendChecker.check(transactions, lists);
  }

  private static ListTransaction transaction(int id, List<String> words) {
    String ending = words.get(0).replace("!", "");
    long start = Long.parseLong(words.get(1));
    return new ListTransaction(
        id,
        words.get(0).endsWith("!"),
        start,
        ending.equals("ok") ? start + 5 : ListTransaction.NEVER,
        switch (ending) {
          case "aborted" -> Outcome.ABORTED;
          case "unknown" -> Outcome.UNKNOWN;
          default -> Outcome.COMMITTED;
        },
        words.stream().skip(2).map(ListAppendCheckerTest::access).toList());
  }

  private static Access access(String text) {
    String key = text.substring(0, 1);
    List<Long> elements = text.chars().skip(2).mapToObj(digit -> (long) (digit - '0')).toList();
    return text.charAt(1) == '+' ? new Append(key, elements.get(0)) : new Read(key, elements);
  }
}

package dev.isochrone.model.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          reader to alice                                        | reader to alice
          writer on orders where home in eu to shop              | writer on default.orders where home in eu to shop
          writer ON shop.*  WHERE caller in b , a FROM group:x y | writer on shop.* where caller in a,b to group:x y
          admin on * where home in to and action in audit to on  | admin where action in audit and home in to to on
          reader to cert:a to b                                  | reader to cert:a to b
          """)
  void parse_validText_givesTheCanonicalOne(String text, String canonical) {
    assertThat(Grant.parse(text)).hasToString(canonical).isEqualTo(Grant.parse(canonical));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                             | expected a role
          reader alice                                   | expected 'to' and a holder, but found 'alice'
          reader on Orders to alice                      | not a table name
          reader on *.orders to alice                    | not a table name
          reader where colour in red to alice            | expected one of [action, home, residency, caller]
          reader where home = eu to alice                | expected 'in'
          reader where home in , to alice                | expected a name
          reader where home in a and home in b to alice  | at most one condition on home
          reader where action in fly to alice            | there is no action fly
          reader to Alice                                | other callers are cert:NAME
          reader to cert:                                | printable characters
          """)
  void parse_invalidText_namesTheProblem(String text, String problem) {
    assertThatThrownBy(() -> Grant.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void principal_withLineBreak_isInvalid() {
    assertThat(Principal.ifValid(Principal.Kind.OIDC, "ann\nadmin")).isEmpty();
  }

  @Test
  void prefix_ofNamespaces_coversNoneOfTheClustersOwn() {
    TablePattern tables = Grant.parse("reader on i*.* to ci").conditions().tables();
    assertThat(tables.matches(TableName.parse("inn__public.t"))).isTrue();
    assertThat(tables.matches(TableName.parse("shop.i"))).isFalse();
    assertThat(tables.matches(new TableName(Dropped.NAMESPACE, "t"))).isFalse();
  }
}

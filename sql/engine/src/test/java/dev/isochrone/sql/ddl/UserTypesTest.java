package dev.isochrone.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserTypesTest {
  private final MemoryStore store = new MemoryStore();
  private final TestSession session = new TestSession(store, TestSession.node(1));

  @Test
  void create_duringAnUpgrade_isRefused() {
    store.setFormatLevel(3);

    assertThat(
            List.of("CREATE DOMAIN d int", "CREATE TYPE c AS (a int)", "CREATE TABLE t (a inet[])"))
        .map(session::stateOf)
        .containsOnly("0A000");
  }

  @Test
  void create_nestedToTheLimit_isReadByAnotherNode() {
    session.run("CREATE DOMAIN d1 int CHECK (VALUE > 0)");
    for (int i = 2; i <= TypeDefinition.DEPTH_MAX; i++) {
      session.run("CREATE DOMAIN d%s d%s".formatted(i, i - 1));
    }
    TestSession other = new TestSession(store, TestSession.node(2));

    assertThat(other.stateOf("SELECT 0::d" + TypeDefinition.DEPTH_MAX)).isEqualTo("23514");
    assertThat(other.stateOf("CREATE DOMAIN e d" + TypeDefinition.DEPTH_MAX)).isEqualTo("54000");
  }

  @Test
  void commit_domainOfANewTableHasGainedACheck_fails() {
    session.run("CREATE DOMAIN d int");
    session.run("BEGIN; CREATE TABLE t (a d); INSERT INTO t VALUES (0)");

    new TestSession(store, TestSession.node(2)).run("ALTER DOMAIN d ADD CHECK (VALUE > 0)");

    assertThat(session.stateOf("COMMIT")).isEqualTo("40001");
  }
}

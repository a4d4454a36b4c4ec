package dev.isochrone.region.core;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryVersion;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.store.Term;
import dev.isochrone.region.tables.TableCommand;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RevertGuardTest {
  private static final GlobalDirectoryState BEFORE = Places.running();
  private static final GlobalDirectoryState AFTER = BEFORE.apply(create("orders")).state();

  /** A member that has applied less than what is committed, until its next command is applied. */
  private static final class Member implements GlobalDirectory {
    private GlobalDirectoryState applied;
    private GlobalDirectoryState committed;

    Member(GlobalDirectoryState applied, GlobalDirectoryState committed) {
      this.applied = applied;
      this.committed = committed;
    }

    @Override
    public GlobalDirectoryState state() {
      return applied;
    }

    @Override
    public Optional<Term> term() {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Outcome<GlobalDirectoryState>> propose(
        GlobalDirectoryCommand command, Optional<Term> onlyIn) {
      CommandResult<GlobalDirectoryState> result = committed.apply(command);
      committed = result.state();
      applied = committed;
      return CompletableFuture.completedFuture(result.outcome());
    }
  }

  @Test
  void propose_memberOnlyLags_isAccepted() {
    Member lagging = new Member(BEFORE, AFTER);
    RevertGuard guard = new RevertGuard(lagging);
    guard.learn(DirectoryVersion.of(AFTER));

    assertThat(guard.isBehind()).isTrue();
    assertThat(guard.propose(create("other")).join()).isInstanceOf(Outcome.Done.class);
    assertThat(lagging.state().tables()).hasSize(2);
  }

  @Test
  void propose_changeIsMissingInLog_isRefusedWithBothVersions() {
    Member reverted = new Member(BEFORE, BEFORE);
    RevertGuard guard = new RevertGuard(reverted);
    guard.learn(DirectoryVersion.of(AFTER));

    Refusal refusal = refusal(guard.propose(create("other")).join());

    assertThat(refusal.code()).isEqualTo(RefusalCode.DIRECTORY_REVERTED);
    assertThat(refusal.message())
        .contains("version " + BEFORE.version(), "version " + AFTER.version());
    assertThat(reverted.state()).isEqualTo(BEFORE);
  }

  /** Publications raise the version as well. */
  @Test
  void propose_versionIsReachedWithoutTheTable_isRefused() {
    RevertGuard guard = new RevertGuard(new Member(BEFORE, BEFORE));
    guard.learn(new DirectoryVersion(BEFORE.version(), 1));

    assertThat(refusal(guard.propose(create("other")).join()).code())
        .isEqualTo(RefusalCode.DIRECTORY_REVERTED);
  }

  @Test
  void onAnswer_otherRefusal_leavesTheQuestionOpen() {
    RevertGuard guard = new RevertGuard(new Member(BEFORE, BEFORE));
    guard.learn(DirectoryVersion.of(AFTER));
    Refusal unknown = Refusal.later(RefusalCode.NO_LEADER, "none", Duration.ZERO);

    guard.onAnswer(Outcome.refused(unknown));
    assertThat(guard.refusal()).isEmpty();

    guard.onAnswer(guard.confirm().join());
    guard.onAnswer(Outcome.refused(unknown));
    assertThat(guard.refusal()).isPresent();

    guard.onAnswer(Outcome.done(true));
    assertThat(guard.refusal()).isEmpty();
  }

  private static GlobalDirectoryCommand create(String table) {
    return new TableCommand.CreateTable(table, Places.pinned(table, EU));
  }

  private static Refusal refusal(Outcome<GlobalDirectoryState> outcome) {
    return ((Outcome.Refused<GlobalDirectoryState>) outcome).refusal();
  }
}

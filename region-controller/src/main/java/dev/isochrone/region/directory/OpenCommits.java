package dev.isochrone.region.directory;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The staged commits that have not ended, as the directory lists them. A commit is first
 * <b>decided</b>, after which it can't be rolled back, and later <b>published</b>, which makes it
 * visible. At most one of these commits has decided on new definitions of tables.
 */
public record OpenCommits(SortedMap<String, OpenCommit> byId) {
  public static final OpenCommits NONE = new OpenCommits(new TreeMap<>());

  private static final Refusal BUSY =
      Refusal.later(
          RefusalCode.LOCKED,
          "a migration is committing; try again when it has ended",
          Duration.ofMillis(200));

  public OpenCommits {
    byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
  }

  public Optional<OpenCommit> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  public OpenCommits with(String id, OpenCommit commit) {
    SortedMap<String, OpenCommit> next = new TreeMap<>(byId);
    next.put(id, commit);
    return new OpenCommits(next);
  }

  public OpenCommits without(String id) {
    SortedMap<String, OpenCommit> next = new TreeMap<>(byId);
    next.remove(id);
    return new OpenCommits(next);
  }

  /**
   * Refuses DDL while a decided commit has definitions that it has not published yet. The
   * controllers can't read definitions, so they can't tell whether both changes fit together.
   */
  public Optional<Refusal> checkDefinable() {
    return findDefinitions().map(any -> BUSY);
  }

  /**
   * Refuses a new state of the directory in which the decided definitions could no longer be
   * published, because their commit must not fail.
   */
  Optional<Refusal> checkPublishable(GlobalDirectoryState state) {
    return findDefinitions().filter(decided -> !decided.canBePublishedIn(state)).map(any -> BUSY);
  }

  private Optional<OpenCommit.Decision> findDefinitions() {
    return byId.values().stream()
        .flatMap(commit -> commit.decision().stream())
        .filter(OpenCommit.Decision::changesDefinitions)
        .findFirst();
  }
}

package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.RunStatus;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the background work of a storage engine, which changes no content, one step at a time
 * between flushes.
 *
 * <p>The engine keeps its rows in runs. Its keys are divided into ranges, and the runs of one range
 * form a <b>stack</b>. The <b>list</b> ({@link RunList}) names all stacks, and each step commits a
 * new list. Other data of the store, its {@code records}, is in the embedded database Xodus, where
 * earlier releases kept the rows too. The list is <b>complete</b> once the runs have all rows. The
 * work is:
 *
 * <ul>
 *   <li>merges of runs, which free the space of replaced entries, of dropped ("cleared") tables,
 *       and of the slots that a split has given away;
 *   <li>the {@link Scrub}, a pass that reads all runs once a day and adds up the checksums of their
 *       entries. The sum must equal the <b>digest</b>, the sum that the partition expects;
 *   <li>the {@link Conversion}, which moves the rows of an earlier release from Xodus into runs, in
 *       the order of their keys.
 * </ul>
 *
 * <p>No content depends on this work, so the store goes on if the disk refuses it, and tries again
 * later. Only the engine's writer may call this class, except for {@link #status}. A parameter
 * {@code step} is called after each small piece of work, and may block to slow the work down.
 */
final class Maintenance {
  private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
  private static final KvBatch NO_RECORDS = KvBatch.of(List.of());

  private final KvEngine records;
  private final RunFiles files;
  private final Commits commits;
  private final RunEngine.Config config;

  /**
   * Shared by the stores of the node. It reserves room for merges, paces scrubs, and gives one
   * store at a time the turn to convert.
   */
  private final MaintenanceBudget budget;

  private volatile Optional<Scrub> scrub;

  /** Why work can't go on, such as a lack of room on the disk. For the status. */
  private volatile Optional<String> obstacle = Optional.empty();

  /** When work last failed. No work is tried for {@code RETRY_AFTER} from then. */
  private OptionalLong failedMillis = OptionalLong.empty();

  /** True until {@code emptyXodus} has made sure that no rows are left in Xodus. */
  private boolean mayHaveFormerEntries = true;

  /** When the last scrub ended, if it did not find the digest. */
  private volatile OptionalLong mismatchMillis = OptionalLong.empty();

  /**
   * The bytes that flushes have added since the conversion's last step, at keys that the conversion
   * has not reached yet.
   */
  private long addedBytes;

  @FunctionalInterface
  private interface Work {
    /** False if there was nothing to do. */
    boolean run(ListEditor editor) throws IOException;
  }

  Maintenance(KvEngine records, RunFiles files, Commits commits, RunEngine.Config config) {
    this.records = records;
    this.files = files;
    this.commits = commits;
    this.config = config;
    this.budget = config.budget();
    this.scrub = Scrub.read(records);
  }

  /**
   * Takes note of an entry that a flush adds to the committed list. A running scrub corrects its
   * sum if it has already passed the entry's key. During a conversion, an entry ahead of the copy
   * counts toward {@code addedBytes}.
   *
   * @param withoutTuples the ids of the tables whose rows have no second entry that orders them by
   *     primary key; the scrub needs them to compute an entry's share of the sum
   */
  void onAdding(KvEntry entry, Set<Integer> withoutTuples) {
    RunList list = commits.list();
    if (isScrubbing()) {
      scrub = Optional.of(scrub.orElseThrow().follow(list, entry, withoutTuples, config.digest()));
    } else if (!list.isComplete() && entry.key().compareTo(list.unconverted().orElseThrow()) >= 0) {
      addedBytes += entry.key().length() + entry.value().length();
    }
  }

  /** Takes note of the tables that a flush removes from the committed list. */
  void onClearing(Set<Integer> tables) {
    if (isScrubbing()) {
      scrub = Optional.of(scrub.orElseThrow().without(commits.list(), tables, config.digest()));
    }
  }

  /** Starts a running scrub anew, because a flush removes slots from the committed list. */
  void onSlotsDropped() {
    scrub = scrub.map(Scrub::restarted);
  }

  /**
   * Gives a split's child its parent's schedule of scrubs, and returns the change that stores it.
   */
  List<KvChange> inherit(Maintenance parent) {
    scrub = parent.scrub.map(Scrub::restarted);
    return scrub.stream().<KvChange>map(Scrub::change).toList();
  }

  /**
   * Converts the rest at once, for a split. A split waits for the conversions of the replicas, but
   * this one may have been away then.
   */
  void completeConversion() {
    ListEditor editor = new ListEditor(files, config.policy(), () -> {});
    try {
      while (!commits.list().isComplete()) {
        if (Conversion.isCopied(commits.list())) {
          scrubStack(editor);
        } else if (!merge(config.policy().overdue(commits.list()), editor)) {
          commits.commit(
              Conversion.step(records, commits.list(), editor), NO_RECORDS, editor.step());
        }
      }
    } catch (IOException e) {
      commits.abort();
      throw new StoreException(
          StoreException.Problem.IO, "could not convert " + files + " for a split", e);
    }
  }

  /** The progress of a running scrub, which a flush must commit together with its entries. */
  List<KvChange> changes() {
    return isScrubbing() ? List.of(scrub.orElseThrow().change()) : List.of();
  }

  /** The content is being replaced, or the engine closes. */
  void reset() {
    scrub = Optional.empty();
    mismatchMillis = OptionalLong.empty();
    budget.endTurn(this);
  }

  /** Does a merge that must precede the next flush, if there is one. Returns whether it did. */
  boolean mergeOverdue(Runnable step) {
    return attempt(editor -> merge(config.policy().overdue(commits.list()), editor), step);
  }

  /**
   * Does a merge, and a step of scrub or conversion, so that neither starves the other. Returns
   * whether it did any work.
   */
  boolean next(Runnable step) {
    return attempt(
        editor -> {
          obstacle = Optional.empty();
          boolean hasMerged =
              mergeCleared(editor)
                  || trim(editor)
                  || merge(config.policy().due(commits.list()), editor);
          boolean hasAdvanced =
              commits.list().isComplete() ? (emptyXodus() || scrubIfDue(editor)) : convert(editor);
          return hasMerged || hasAdvanced;
        },
        step);
  }

  /** Whether no work waits for room, for its turn or for the format level. */
  boolean isSettled() {
    return commits.list().isComplete() && obstacle.isEmpty() && !isScrubbing();
  }

  private boolean attempt(Work work, Runnable step) {
    if (failedMillis.isPresent() && !budget.hasPassed(RETRY_AFTER, failedMillis.getAsLong())) {
      return false;
    }
    try {
      return work.run(new ListEditor(files, config.policy(), step));
    } catch (IOException e) {
      return rest(e);
    } catch (StoreException e) {
      if (!files.isPassable(e)) {
        throw e;
      }
      return rest(e);
    }
  }

  /** Gives up the failed step, and pauses all work for {@code RETRY_AFTER}. Returns false. */
  private boolean rest(Exception cause) {
    LOG.warn("{} could not rewrite or scrub its rows; trying again soon", files, cause);
    obstacle = Optional.of(String.valueOf(cause.getMessage()));
    failedMillis = OptionalLong.of(budget.millis());
    budget.endTurn(this);
    commits.abort();
    return false;
  }

  private boolean merge(Optional<MergePolicy.Merge> merge, ListEditor editor) throws IOException {
    if (merge.isEmpty()) {
      return false;
    }
    long bytes = merge.get().bytesIn(commits.list());
    if (!budget.reserve(bytes)) {
      return lacksRoom("a merge", bytes);
    }
    try {
      commits.commit(editor.merge(commits.list(), merge.get()), NO_RECORDS, editor.step());
      return true;
    } finally {
      budget.release(bytes);
    }
  }

  /**
   * Frees the rest of the space of cleared tables: each call merges one stack that still has their
   * entries. Once no stack has any, the list forgets the tables. That waits until the list is
   * complete, because Xodus may have their rows until then, and readers must skip those.
   */
  private boolean mergeCleared(ListEditor editor) throws IOException {
    RunList list = commits.list();
    if (!list.isComplete() || list.cleared().isEmpty()) {
      return false;
    }
    Optional<MergePolicy.Merge> next = TableRemoval.nextMerge(list);
    if (next.isEmpty()) {
      commits.commit(list.withCleared(Set.of()), NO_RECORDS, editor.step());
    }
    return merge(next, editor);
  }

  /**
   * After a split, removes the other partition's entries from one stack. That frees their space,
   * and ensures that rows which the other partition erases or moves away don't stay in these files.
   *
   * <p>Until then, a filter on each run hides those entries. If the filters of the stack hide
   * nothing, they are just dropped, and the files stay. Otherwise all runs of the stack are merged
   * ({@code Complete(position, 1)}), which leaves the hidden entries out.
   */
  private boolean trim(ListEditor editor) throws IOException {
    RunList list = commits.list();
    int position = SharedRuns.nextToTrim(list);
    if (position < 0) {
      return false;
    }
    Optional<RunStack> own = SharedRuns.unfiltered(list.stacks().get(position), editor.step());
    own.ifPresent(stack ->
        commits.commit(list.replace(position, 1, List.of(stack)), NO_RECORDS, editor.step()));
    return own.isPresent() || merge(Optional.of(new MergePolicy.Complete(position, 1)), editor);
  }

  private boolean lacksRoom(String work, long bytes) {
    obstacle =
        Optional.of("%s needs %s MiB of room on the disk".formatted(work, 1 + (bytes >> 20)));
    return false;
  }

  /**
   * Does the next step of the conversion, if the format level allows runs and this store has the
   * node's turn to convert. Returns whether it did any work. There are three cases:
   *
   * <ul>
   *   <li>The store has no runs ({@code RunList.NONE}), and no rows in Xodus. It gets the complete
   *       list {@code RunList.EMPTY} at once.
   *   <li>All rows are copied. A scrub then checks the copy, one stack for each call, and {@code
   *       endScrub} completes the list. Until then reads use Xodus, and writes go to both.
   *   <li>Otherwise it copies rows, at least once. Each {@code Conversion.step} copies about {@code
   *       fileBytesMin} bytes.
   * </ul>
   */
  private boolean convert(ListEditor editor) throws IOException {
    // Copy twice what flushes have added ahead of the conversion, so that it overtakes any load.
    long owed = 2 * addedBytes;
    addedBytes = 0;
    if (!config.mayConvert().getAsBoolean() || !budget.tryConvert(this)) {
      return false;
    }
    if (commits.list().equals(RunList.NONE) && !Conversion.hasEntries(records)) {
      // In one step, or a new store's first flush could put readable keys into Xodus.
      commits.commit(RunList.EMPTY, NO_RECORDS, editor.step());
      return true;
    }
    if (Conversion.isCopied(commits.list())) {
      scrubStack(editor);
      return true;
    }
    long needed = Conversion.bytesNeeded(records, commits.list());
    if (needed > budget.spareBytes()) {
      budget.endTurn(this); // A smaller store may fit, and free space.
      return lacksRoom("the conversion", needed);
    }
    for (;
        owed >= 0 && !Conversion.isCopied(commits.list());
        owed -= config.policy().fileBytesMin()) {
      while (merge(config.policy().overdue(commits.list()), editor)) {}
      commits.commit(Conversion.step(records, commits.list(), editor), NO_RECORDS, editor.step());
    }
    return true;
  }

  /**
   * Deletes the former rows from Xodus after a conversion. That is a commit of its own, after the
   * one that completes the list: a snapshot that is taken during it may find no rows in Xodus, and
   * so must already read the runs.
   */
  private boolean emptyXodus() {
    boolean hasEntries = mayHaveFormerEntries && Conversion.hasEntries(records);
    if (hasEntries) {
      records.write(new KvBatch(Set.copyOf(RunKeys.FAMILIES), List.of()));
      LOG.info("{} is converted: its rows are in sorted files", files);
    }
    mayHaveFormerEntries = false;
    budget.endTurn(this);
    return hasEntries;
  }

  private boolean isScrubbing() {
    return scrub.isPresent() && scrub.get().isUnderWay();
  }

  /**
   * Scrubs one stack if a pass is under way or the next one is due, and the node's pace allows
   * reading that stack now. The next pass is due {@code Scrub.PAUSE} after the end of the last one,
   * whether that one has matched or not. A store without a record of a pass only stores the present
   * time, so its first pass comes after that pause. Returns whether it has scrubbed.
   */
  private boolean scrubIfDue(ListEditor editor) throws IOException {
    RunList list = commits.list();
    if (scrub.isEmpty()) {
      commit(list, Scrub.endedAt(budget.millis()));
      return false;
    }
    Scrub last = scrub.get();
    boolean isDue =
        (last.isUnderWay()
                || budget.hasPassed(Scrub.PAUSE, mismatchMillis.orElse(last.endedMillis())))
            && budget.tryScrub(
                list.stacks().isEmpty()
                    ? 0
                    : list.stacks().get(list.positionOf(last.next())).bytes());
    if (isDue) {
      scrubStack(editor);
    }
    return isDue;
  }

  /**
   * Scrubs the next stack. It merges the stack first, so that replaced versions leave the files of
   * an idle store too.
   */
  private void scrubStack(ListEditor editor) throws IOException {
    Scrub before = scrub.orElseGet(() -> Scrub.endedAt(budget.millis()));
    List<RunStack> stacks = commits.list().stacks();
    int position = commits.list().positionOf(before.next());
    Bytes end = position + 1 < stacks.size() ? stacks.get(position + 1).from() : RunKeys.END;
    if (!stacks.isEmpty() && stacks.get(position).runs().size() > 1) {
      var _ = merge(Optional.of(new MergePolicy.Complete(position, 1)), editor);
    }
    Scrub after = before.advance(commits.list(), end, config.digest(), editor.step());
    if (end.equals(RunKeys.END)) {
      endScrub(after);
    } else {
      commit(commits.list(), after);
    }
  }

  /**
   * Compares the sum of a whole pass with the digest.
   *
   * <ul>
   *   <li>A match also completes a conversion.
   *   <li>A mismatch in a converted store is only reported. The stored end of the last successful
   *       pass stays as it was, and only {@code mismatchMillis}, in memory, delays the next pass.
   *   <li>A mismatch during a conversion means that either Xodus or the copy is wrong. So the rows
   *       in Xodus are verified, which throws if they are damaged. If they are intact, the runs are
   *       given up, and the exception makes the conversion start again after {@code RETRY_AFTER}.
   * </ul>
   */
  private void endScrub(Scrub pass) throws IOException {
    RunList list = commits.list();
    Scrub ended = Scrub.endedAt(budget.millis());
    if (isExpected(pass.sum())) {
      mismatchMillis = OptionalLong.empty();
      commit(list.withUnconverted(Optional.empty()), ended);
    } else if (list.isComplete()) {
      // All replicas may have this fault, and a repair would make each give up its rows.
      LOG.error("{} does not match its digest, although its files are intact", files);
      mismatchMillis = OptionalLong.of(ended.endedMillis());
      commit(list, Scrub.endedAt(pass.endedMillis())); // So the next start repeats the pass.
    } else {
      try (KvSnapshot former = commits.snapshot()) {
        StoreVerifier.verify(former, () -> true);
      }
      commit(RunList.NONE.withCleared(list.cleared()), ended);
      throw new IOException("the converted rows differ from the former ones");
    }
  }

  /** Does a whole pass at once, and changes nothing. */
  void verify(Runnable step) {
    RunList list = commits.list();
    Digest sum = Scrub.endedAt(0).advance(list, RunKeys.END, config.digest(), step).sum();
    if (list.isComplete() && !isExpected(sum)) {
      throw new StoreException(
          StoreException.Problem.MISMATCH, files + " does not match its digest");
    }
  }

  private boolean isExpected(Digest sum) {
    try (KvSnapshot store = commits.snapshot()) {
      return sum.equals(config.digest().expected(store));
    }
  }

  private void commit(RunList list, Scrub progress) {
    commits.commit(list, KvBatch.of(List.of(progress.change())), () -> {});
    scrub = Optional.of(progress);
  }

  /**
   * The state of the work. Its first number estimates the bytes that are still to be converted; it
   * is 0 only if the list is complete. Thread-safe.
   */
  RunStatus status() {
    RunList list = commits.list();
    long recordBytes = records.storedBytes();
    return new RunStatus(
        list.isComplete() ? 0 : Math.max(1, recordBytes - list.bytes()),
        recordBytes,
        list.stacks().stream().mapToLong(RunStack::bytes).max().orElse(0),
        scrub.stream().mapToLong(Scrub::endedMillis).findAny(),
        mismatchMillis.isPresent()
            ? Optional.of(files + " does not match its digest")
            : files.unrepairedDamage().or(() -> obstacle));
  }
}

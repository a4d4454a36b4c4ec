package dev.isochrone.zone.store.runs;

import com.google.common.primitives.Longs;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Chooses the next merge of a store's runs, which other stores call a compaction. The keys are
 * divided into ranges, and each range has a <b>stack</b> of runs, in which newer entries replace
 * older ones. A <b>flush</b> of the memtable adds new runs on top of the stacks.
 *
 * <p>A <b>complete</b> merge rewrites whole stacks, and frees the space of their replaced entries,
 * the <b>garbage</b>. It is due when the whole store has too much garbage, and takes the stack with
 * the largest share of it. So the stacks take turns, also if all get the same writes. Between
 * complete merges, the newest runs of a stack are merged if they have a similar size, so that a
 * read has few runs to ask.
 *
 * @param fileBytesMin the size at which the runs of a small store are cut
 */
record MergePolicy(long fileBytesMin) {
  static final MergePolicy DEFAULT = new MergePolicy(4L << 20);

  /** A flush may write a file for each stack, so a larger store gets larger stacks. */
  private static final int STACKS_WANTED = 16;

  /** Bounds the time for which a merge keeps a flush waiting. */
  private static final long FILE_BYTES_MAX = 128L << 20;

  // Garbage, in percent of the oldest runs.
  private static final int GARBAGE_DUE = 25;
  private static final int GARBAGE_OVERDUE = 40;

  private static final int SIMILAR_RUNS = 4;
  private static final int RUNS_MAX = 12;

  /** A merge, with positions in {@link RunList#stacks}. */
  sealed interface Merge {
    /** The size of the runs that it reads. */
    long bytesIn(RunList list);
  }

  /** Merges all runs of neighbouring stacks, and cuts the result into new stacks. */
  record Complete(int first, int count) implements Merge {
    @Override
    public long bytesIn(RunList list) {
      return list.stacks().subList(first, first + count).stream().mapToLong(RunStack::bytes).sum();
    }
  }

  /** Merges the newest runs of a stack, but not its oldest. */
  record Newest(int stack, int runs) implements Merge {
    @Override
    public long bytesIn(RunList list) {
      return list.stacks().get(stack).newest(runs).bytes();
    }
  }

  /** The size at which a complete merge begins the next stack. */
  long fileBytes(RunList list) {
    return Longs.constrainToRange(list.bytes() / STACKS_WANTED, fileBytesMin, FILE_BYTES_MAX);
  }

  /** The size from which a stack has only one table, so that a drop can delete its files. */
  long sharedBytesMax(RunList list) {
    return fileBytes(list) / 4;
  }

  /**
   * A merge that must precede the next flush. It slows writers down to the speed of merges. There
   * are three causes:
   *
   * <ul>
   *   <li>A stack has several runs, and over twice the wanted size. A complete merge cuts it.
   *   <li>A stack has over {@code RUNS_MAX} runs. All but the oldest are merged.
   *   <li>The store's garbage exceeds {@code GARBAGE_OVERDUE}.
   * </ul>
   */
  Optional<Merge> overdue(RunList list) {
    long stackBytesMax = 2 * fileBytes(list);
    for (int i = 0; i < list.stacks().size(); i++) {
      RunStack stack = list.stacks().get(i);
      if (stack.runs().size() > 1 && stack.bytes() > stackBytesMax) {
        return Optional.of(new Complete(i, 1));
      } else if (stack.runs().size() > RUNS_MAX) {
        return Optional.of(new Newest(i, stack.runs().size() - 1));
      }
    }
    return ofGarbage(list, GARBAGE_OVERDUE);
  }

  /** A merge for a time without flushes. */
  Optional<Merge> due(RunList list) {
    return overdue(list)
        .or(() -> ofGarbage(list, GARBAGE_DUE))
        .or(() -> ofSimilarRuns(list))
        .or(() -> ofSmallStacks(list));
  }

  /**
   * The complete merge of the stack with the largest share of garbage. Empty unless the garbage of
   * the whole store exceeds both this percentage of its oldest runs and {@code smallBytes}.
   */
  private Optional<Merge> ofGarbage(RunList list, int percent) {
    List<RunStack> stacks = list.stacks();
    long oldest = stacks.stream().mapToLong(stack -> stack.oldest().bytes()).sum();
    if (stacks.stream().mapToLong(MergePolicy::garbage).sum()
        <= Math.max(smallBytes(), oldest * percent / 100)) {
      return Optional.empty();
    }
    RunStack worst =
        Collections.max(
            stacks,
            Comparator.comparingDouble(stack -> (double) garbage(stack) / stack.oldest().bytes()));
    return Optional.of(new Complete(stacks.indexOf(worst), 1));
  }

  /**
   * Estimates the replaced bytes in a stack. It assumes that each newer entry replaces one in the
   * oldest run, and takes the greater of two estimates: the size of the newer runs, and the size of
   * as many average entries of the oldest run. The second one matters if the newer entries are
   * small, as deletions of large rows are.
   */
  private static long garbage(RunStack stack) {
    Run oldest = stack.oldest();
    long newerEntries = stack.runs().stream().mapToLong(Run::entries).sum() - oldest.entries();
    return Math.max(
        stack.bytes() - oldest.bytes(),
        oldest.bytes() * Math.min(newerEntries, oldest.entries()) / oldest.entries());
  }

  /**
   * Finds a stack whose newest runs include {@link #SIMILAR_RUNS} of the same tier, with only
   * smaller ones between and above them.
   */
  private Optional<Merge> ofSimilarRuns(RunList list) {
    for (int i = 0; i < list.stacks().size(); i++) {
      List<Run> runs = list.stacks().get(i).runs();
      int tier = 0;
      int similar = 0;
      for (int count = 1; count <= runs.size(); count++) {
        int own = tierOf(runs.get(count - 1));
        // The runs are listed newest first. `tier` is the highest tier so far, and `similar` counts
        // its runs. A run of a higher tier starts the count again, and a lower one is only taken
        // along.
        similar = own > tier ? 1 : similar + (own == tier ? 1 : 0);
        tier = Math.max(tier, own);
        if (similar == SIMILAR_RUNS) {
          return Optional.of(count == runs.size() ? new Complete(i, 1) : new Newest(i, count));
        }
      }
    }
    return Optional.empty();
  }

  /** The runs of each tier are {@link #SIMILAR_RUNS} times as large as those of the one before. */
  private int tierOf(Run run) {
    int tier = 0;
    for (long bytes = smallBytes(); bytes < run.bytes(); bytes *= SIMILAR_RUNS) {
      tier++;
    }
    return tier;
  }

  /** Below this size, the syncs of a merge cost more than its bytes. */
  long smallBytes() {
    return fileBytesMin / 16;
  }

  /**
   * Joins the first two neighbouring stacks that together have less than half of {@code
   * sharedBytesMax}.
   */
  private Optional<Merge> ofSmallStacks(RunList list) {
    long bytesMax = sharedBytesMax(list) / 2;
    return IntStream.range(1, list.stacks().size())
        .filter(i -> list.stacks().get(i - 1).bytes() + list.stacks().get(i).bytes() < bytesMax)
        .<Merge>mapToObj(i -> new Complete(i - 1, 2))
        .findFirst();
  }
}

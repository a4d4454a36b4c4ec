package dev.isochrone.chaos.drill;

import dev.isochrone.testing.ProductSources;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A product class recompiled with a deliberate bug, created by replacing a few words of its source.
 * The compiled class comes before the product's jars on the servers' class path. So the product
 * needs no switches for mutations, and a mutation that no longer matches the source makes its test
 * fail.
 */
public enum MutatedClass {
  /** A leader answers strong reads without confirming its leadership. */
  READS_UNCONFIRMED(
      "PartitionReplica",
      "group.confirmLease() : group.confirmLeadership();",
      "group.confirmLease() : CompletableFuture.completedFuture(Confirmation.CONFIRMED);"),
  /** A repeated write is applied again. */
  SESSIONS_FORGOTTEN(
      "RowHandler",
      "write.session().isPresent()\n",
      "write.session().isPresent() && write.mutations().isEmpty()\n"),
  /** Some writes are acknowledged but not stored. */
  WRITES_SWALLOWED(
      "RowApplier",
      "changes.apply();\n    return new ApplyResult.Written(",
      "if (at.millis() % 25 != 0) { changes.apply(); }\n    return new ApplyResult.Written("),
  /** The store persists its position first, and the rows only later. */
  FLUSHED_IN_PARTS(
      "Flusher",
      "engine.write(batch, rows,",
      "engine.write(batch);"
          + " java.util.concurrent.locks.LockSupport.parkNanos(20_000_000_000L);"
          + " engine.write(KvBatch.of(List.of()), rows,"),
  /** Some changes of other regions are marked as applied, but are not applied. */
  CHANGES_SWALLOWED(
      "RowHandler",
      "rows.applyRemote(",
      "batch.interval().to() % 5 == 0 ? Optional.empty() : rows.applyRemote("),
  /** The controllers never learn that a log has moved. */
  MOVES_NEVER_END("LogMover", "members.equals(target)", "members.isEmpty()"),
  /** Partitions never get a log of their own, so none can move to a new node. */
  LOGS_STAY_WHOLE(
      "LogDivision",
      "if (!partitions.stream().allMatch(this::isDurable)) {",
      "if (replicas != null) {"),
  /** A controller that lost its disk never gets the copies of the nodes. */
  COPIES_IGNORED("NodeCopies", "copies.put(node, done.value());", ""),
  /** A region that needs a copy of all rows gets none of them. */
  ROWS_NOT_COPIED("RowCopier", "outbox.appendCopy(change::withSequence)", "change.sequence()"),

  /** The survivors of a lost region don't give each other its last changes. */
  NOTHING_RELAYED("Departures", "version.at().isAfter(sharedUpTo())", "false"),

  /** The heir of a departed region refuses writes to the rows that it inherits. */
  INHERITANCE_REFUSED("ApplyContext", "|| !departures.byOrigin().isEmpty()));", "|| false));"),
  /** A new home serves rows without the last writes of the old one. */
  FREEZES_NOT_AWAITED("Ownership", "entry.origin()) >= version;", "entry.origin()) >= 0;"),

  /** A new home takes the freeze of an earlier move for that of this one. */
  OLD_FREEZES_SUFFICE("Ownership", "entry.origin()) >= version;", "entry.origin()) > 0;"),

  /**
   * What a failed region wrote too late leaves no record, neither at its heir nor at its return.
   */
  LATE_WRITES_UNRECORDED(
      "RowChangeSet",
      "void shareConflict(ConflictRecord conflict) {",
      "void shareConflict(ConflictRecord conflict) { if (true) { return; }"),

  /** Rows that return after a failover don't wait for the heir's last writes. */
  HEIR_FORGOTTEN(
      "MovedScope",
      "homes.put(home, version);",
      "if (why != MoveReason.FAILBACK) { homes.put(home, version); }"),

  /** A node serves after its region's lease has ended. */
  LEASES_NEVER_END(
      "RegionLease", "? Optional.empty() : EXPIRED;", "? Optional.empty() : Optional.empty();"),

  /** A new partition begins without the rows of its slots. */
  ROWS_NOT_ADOPTED("PartitionStore", "parent.source.view().active().dropped()", "SlotSet.EMPTY"),

  /** A parent takes the slots of its child without their rows. */
  ROWS_NOT_TAKEN_BACK(
      "SplitApplier", "syncRow(change);", "if (before.identity().isEmpty()) { syncRow(change); }"),

  /** A commit locks the ranges that it has scanned, but does not scan them again. */
  RANGES_UNVALIDATED("SnapshotReads", "return locked.isEmpty()", "return true"),
  /** A commit does not validate the rows that it has only read. */
  READS_UNVALIDATED(
      "CommitPlan",
      "Mutation.check(key, reads.condition(key),",
      "Mutation.check(key, dev.isochrone.model.request.Condition.None.NONE,"),
  /** Snapshots don't wait for the prepares that write their rows. */
  SNAPSHOTS_PASS_PREPARES("SnapshotReads", "writer.at().isAfter(view.at())", "true"),
  /** Prepares don't hold the resolved time back. */
  PREPARES_RESOLVED("OpenTransactions", "!oldest.command().isHold()", "false"),

  /** Writes that an heir has completed are listed as lost. */
  COMPLETED_WRITES_LISTED(
      "CompletedWrites",
      "return record.state() == State.RECORDED",
      "return record.state() == null"),
  /** A commit does not wait until the standbys of other regions have what it has read there. */
  FOREIGN_READS_UNAWAITED(
      "coordinator/Commit", "reads.sources().awaitSafe(routes, regions, deadline)", "Step.OK"),
  /** Functions look for the children of a moving row only in its new home. */
  STRAYS_UNSEARCHED(
      "Strays", "(awaited.isEmpty() && Collections.disjoint(homes, some))", "awaited.isEmpty()"),
  /** New tables lack the homes of regions that have left. */
  FORMER_HOMES_OMITTED(
      "HomeNames", "store.formerHomes(planned).forEach(regions::putIfAbsent);", ""),
  /** A commit in doubt waits for its region. */
  DOUBTS_UNRULED("CommitPlan", "deputy.isPresent() && isOn.test(FormatFeature.RULINGS)", "false"),
  /** Listeners in a third region don't follow a failover. */
  LISTENERS_STAY("StoreFeature", "parts.feeds()::readHereOrAtHeir", "parts.feeds()::read"),

  /** Heirs don't complete the commits over regions. */
  INTENTS_NOT_COMPLETED(
      "CutRevert", "for (Redo redo : redos)", "for (Redo redo : List.<Redo>of())"),

  /**
   * No bug. If the directory {@code -Dstops} has a file such as "before Commit in eu-west", the
   * next such call renames it to "stopped", and waits until that is gone.
   */
  CALLS_STOP(
      "participant/Participant",
      "Step<Reply> serve(int partition, Call call, TimeLimit deadline) {",
      """
      Step<Reply> serve(int partition, Call call, TimeLimit deadline) {
        return stop("before", partition, call)
            .then(any -> serveNow(partition, call, deadline))
            .then(reply -> stop("after", partition, call).map(any -> reply));
      }

      private Step<Step.Ok> stop(String when, int partition, Call call) {
        Object kind = call instanceof Call.Conclude conclude ? conclude.command() : call;
        String place = call instanceof Call.Intend ? "a standby" : homes.self().region().region().name();
        String step = when + " " + kind.getClass().getSimpleName() + " in " + place;
        var stopped = new java.io.File(System.getProperty("stops"), "stopped");
        return replicas.findLeader(partition).isPresent()
                && new java.io.File(System.getProperty("stops"), step).renameTo(stopped)
            ? awaitGone(stopped)
            : Step.OK;
      }

      private Step<Step.Ok> awaitGone(java.io.File file) {
        return !file.exists()
            ? Step.OK
            : new Step<>(reads.environment().after(Duration.ofMillis(5)).thenCompose(any -> awaitGone(file).future()));
      }

      private Step<Reply> serveNow(int partition, Call call, TimeLimit deadline) {
      """),
  /** SQL's serializable transactions are not validated. */
  SQL_NOT_SERIALIZABLE(
      "NodeTransaction",
      "options.isReadCommitted(),\n              /* failsAlone=",
      "true, /* failsAlone="),

  /** An update of SQL waits for a row's lock, but goes on with the version from before. */
  LOCKED_ROWS_STALE(
      "operator/Lock", "row.ifPresent(values -> run.load(scan.outputs(), values));", ""),

  /** Some commits of SQL are rolled back, but acknowledged. */
  COMMITS_SWALLOWED(
      "SqlTransaction",
      "stored.commit(checkTimeout);",
      "if (System.nanoTime() % 7 == 0) { stored.rollBack(); } else { stored.commit(checkTimeout); }"),

  /** Some entries of indexes are not written. */
  ENTRIES_SKIPPED(
      "IndexWriter", "batcher.put(entry);", "if (Math.random() >= 0.25) { batcher.put(entry); }"),

  /** A new child needs no parent. */
  PARENTS_UNCHECKED("ForeignKeys", "if (orphan.isPresent()) {", "if (false) {"),

  /** A continuous view subtracts a row as it was before its last change, not its first. */
  OLD_ROWS_OVERWRITTEN(
      "ViewStep",
      "before.putIfAbsent(change.key(), change.before());",
      "before.put(change.key(), change.before());"),

  /** A sequence forgets the blocks that nodes have taken. */
  BLOCKS_FORGOTTEN(
      "write/SequenceCounter",
      "transaction.table(sequence.spec()).put(new StoreTransaction.Row(key(), counter));",
      ""),

  /** Each region keeps the version it received first. */
  FIRST_ONE_WINS(
      "VersionMerger",
      "return merge(policy, all);",
      "return merge(policy, stored.isPresent() && policy == ConflictPolicy.LWW"
          + " ? new TreeMap<>(stored.get().versions()) : all);"),
  /** Lost versions are not recorded. */
  LOSSES_UNRECORDED("VersionMerger", "displaced.add(version);", "displaced.clear();"),
  /** Reads from nearby replicas always report that they are fresh. */
  STALENESS_DENIED(
      "ReplicaStaleness",
      ": Optional.of(Duration.ofMillis(Math.max(0, clock.now().millis() - oldest.millis())));",
      ": FRESH;");

  private final String className;
  private final String original;
  private final String replacement;

  MutatedClass(String className, String original, String replacement) {
    this.className = className;
    this.original = original;
    this.replacement = replacement;
  }

  /** Compiles the mutated class, and returns the class path for servers that contain the bug. */
  String classPath(Path scratch) throws IOException {
    return compile(scratch, InstalledServers.classPath()) + ":" + InstalledServers.classPath();
  }

  /** Compiles the mutated class, and returns the directory that has it. */
  public Path compile(Path scratch, String classPath) throws IOException {
    Path sourceFile = ProductSources.of(className);
    String text = text();
    Path classes = Files.createDirectories(scratch.resolve("classes"));
    Path mutated = scratch.resolve(sourceFile.getFileName().toString());
    Files.writeString(mutated, text.replace(original, replacement));
    compile(mutated, classes, classPath);
    return classes;
  }

  /** The source, which must contain the place of the mutation exactly once. */
  String text() throws IOException {
    String text = Files.readString(ProductSources.of(className));
    if (text.split(Pattern.quote(original), -1).length != 2) {
      throw new IllegalStateException(className + " must contain exactly once: '" + original + "'");
    }
    return text;
  }

  private static void compile(Path file, Path classes, String classPath) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter errors = new StringWriter();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      List<String> options =
          Arrays.asList("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", classPath);
      if (!compiler
          .getTask(errors, files, null, options, null, files.getJavaFileObjects(file))
          .call()) {
        throw new IllegalStateException("the mutated class does not compile:\n" + errors);
      }
    }
  }
}

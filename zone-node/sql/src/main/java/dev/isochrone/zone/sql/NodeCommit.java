package dev.isochrone.zone.sql;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StagedCommit;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.sql.SchemaGrants.Need;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A staged commit at its gateway. It checks the caller's grants and writes the rows. Each change of
 * the commit's state in the directory is a <b>step</b>, which {@link DirectoryChanges.Commit}
 * takes. Not thread-safe.
 *
 * <p>The engine first closes the tables that it relies on. {@code upload} then fills hidden tables:
 * a new table, a <b>replacement</b> with all rows of a table, or a patch. {@code commit} lets the
 * directory decide, and applies the patches to their tables. A decided commit can't be rolled back,
 * so whatever could refuse a patch is checked before the decision.
 *
 * <p>Some tables <b>stay open</b> to other writers meanwhile. That is so for a table whose patch
 * stores row locks, until the commit <b>seals</b> it just before it publishes. It is also so for a
 * table whose replacement is uploaded <b>ahead</b>, before the table is closed.
 *
 * <p>A table that has never had rows can be <b>held</b> instead of closed: its partitions keep
 * writers out until the next freeze. If the commit needs no other step, it is then a single change
 * of the directory.
 */
final class NodeCommit implements StagedCommit {
  /** The rows of one check of grants, and of its audit record, have about this size at most. */
  private static final int BATCH_BYTES = 256 << 10;

  /** Smaller patches fit into the space that a full disk keeps free. */
  private static final long UNCHECKED_BYTES_MAX = 1 << 20;

  /** A row is in the log, in the outbox and in its table, and its predecessor is in the history. */
  private static final int COPIES_ON_DISK = 4;

  /**
   * The lock holder of a replacement that is uploaded ahead. A table stays open while its hidden
   * table names a lock holder, and a replacement stores no locks, so it names this dummy.
   */
  private static final Bytes NO_TRANSACTION = Bytes.wrap(new byte[1]);

  private final StoreContext context;
  private final TableGrants grants;
  private final SchemaGrants schema;

  /**
   * Waits for the tables that other commits have closed. Its {@code repeat} runs work once no such
   * obstacle is left, and again if a closed table refuses the work.
   */
  private final TableWaits closed;

  private final DirectoryChanges changes;
  private final DiskRoom room;
  private final Waiter waiter;

  /** What the connection's session has seen. The commit adds the versions that it writes. */
  private final AtomicReference<SessionToken> seen;

  /** The rights that the uploaded replacements need, for the audit record of the publication. */
  private final List<Need> replacements = new ArrayList<>();

  private final Map<PatchTable, Iterable<EncodedWrite>> patches = new LinkedHashMap<>();

  /**
   * The patches that store locks. All tables are closed through it, because that drops such a
   * patch.
   */
  private final OpenPatches open;

  /** The hidden tables that get all rows of a table, by the ids that the transaction uses. */
  private final Map<Integer, TableSpec> filled = new HashMap<>();

  /**
   * The held tables. They stay empty for as long as the directory has the home version {@link
   * #heldAt}.
   */
  private final List<TableSpec> held = new ArrayList<>();

  private int heldAt = Integer.MAX_VALUE;

  /**
   * Whether the single change with holds was tried. A repetition closes the held tables instead.
   */
  private boolean hasTriedHolds;

  private final Map<DomainName, ResidencyDomain> domainsAtBegin;

  /** Null until the commit takes its first step. */
  private DirectoryChanges.@Nullable Commit steps;

  private boolean hasBegunToApply;

  NodeCommit(
      SchemaGrants schema,
      TableWaits closed,
      DirectoryChanges changes,
      DiskRoom room,
      Waiter waiter,
      AtomicReference<SessionToken> seen) {
    this.grants = schema.grants();
    this.context = grants.context();
    this.schema = schema;
    this.closed = closed;
    this.changes = changes;
    this.room = room;
    this.waiter = waiter;
    this.seen = seen;
    this.open = new OpenPatches(context, waiter, this::createOpenPatches, this::closeExactly);
    this.domainsAtBegin = context.directory().domains();
  }

  private DirectoryChanges.Commit steps() {
    if (steps == null) {
      steps = changes.begin(closed.newCommitId(), waiter);
    }
    return steps;
  }

  /**
   * Those of these tables that other commits have closed. {@link TableWaits} recognizes a
   * connection's commits by their ids, but the id of a load names no connection, so this commit
   * leaves out its own tables itself.
   */
  private List<TableSpec> obstaclesAmong(List<TableSpec> tables) {
    String own = steps == null ? "" : steps.id();
    List<TableSpec> obstacles =
        closed.closedAmong(tables).stream()
            .filter(table -> !table.load().open().orElseThrow().id().equals(own))
            .toList();
    for (TableSpec table : obstacles) {
      // A table that stays open without stored locks has a replacement that is uploaded ahead, for
      // a change of its locality. That change will need this transaction's table locks in the end,
      // so waiting for it would be a deadlock.
      if (table.staysOpen() && !table.hasStoredLocks()) {
        throw SqlState.OBJECT_IN_USE
            .error(
                "%s is getting another locality, so it takes no migration or large transaction",
                table.visibleName())
            .withHint(
                "Try again when that statement has ended; 'isochrone status' shows its progress.");
      }
    }
    return obstacles;
  }

  @Override
  public void close(List<TableSpec> tables) {
    var _ = fence(tables);
  }

  @Override
  public HlcTimestamp fence(List<TableSpec> tables) {
    return open.close(tables);
  }

  /** Closes just these tables, and returns a time after all writes to them. */
  private HlcTimestamp closeExactly(List<TableSpec> tables) {
    tables.forEach(table -> grants.close(stored(table)));
    tables.forEach(this::requireHomesPresent);
    // The last fence does not cover these tables, and they may stay closed although their own fence
    // fails. So it must not count from here on.
    closed.forgetFence();
    HlcTimestamp fencedAt =
        closed.repeat(() -> obstaclesAmong(tables), waiter, () -> steps().close(tables));
    closed.onFenced(steps().id(), fencedAt);
    return fencedAt;
  }

  @Override
  public void closeWith(TableSpec parents, TableSpec children) {
    open.closeWith(parents, children);
  }

  @Override
  public void storeLocks(Bytes holder, Map<TableSpec, List<Optional<Key>>> locks) {
    open.storeLocks(holder, locks, () -> new CommitWriter(context, steps().id(), waiter));
  }

  /**
   * Creates patches that store locks, and leave their tables open. Such a patch still keeps DDL
   * waiting, and pauses its table at the seal, so it needs the same grant as closing the table.
   */
  private List<TableSpec> createOpenPatches(List<DirectoryChanges.Hidden> patches) {
    List<TableSpec> tables = Lists.transform(patches, DirectoryChanges.Hidden::table);
    tables.forEach(grants::close);
    tables.forEach(this::requireHomesPresent);
    return closed.repeat(() -> obstaclesAmong(tables), waiter, () -> steps().create(patches));
  }

  @Override
  public boolean keepEmptyIfNeverWritten(TableSpec table) {
    if (Iterables.any(held, each -> each.id() == table.id())) {
      return true;
    }
    grants.close(stored(table));
    // A hold is of no use once the commit has taken a step, which rules out the single change. If
    // the rule names no homes, a region that is joining could be one. And only controllers can end
    // a hold, so they must be available.
    if (steps != null
        || table.placement().rule().homes().isEmpty()
        || !changes.isAvailable(waiter)) {
      return false;
    }
    Optional<Integer> homeVersion =
        waiter.await(context.coordinator().holdUnused(table.id(), waiter.deadline())).toOptional();
    homeVersion.ifPresent(version -> {
      held.add(table);
      heldAt = Math.min(heldAt, version);
    });
    return homeVersion.isPresent();
  }

  /**
   * Closes the held tables, and checks that they are still empty. That is needed if the commit
   * takes any step, because each step raises the home version, which ends the holds.
   */
  private void closeHeld() {
    close(held);
    for (TableSpec table : held) {
      if (context.scanClosed(stored(table), waiter).hasNext()) {
        throw SqlErrors.of(Refusals.conflict(table.label() + " has got rows despite its lock"));
      }
    }
    held.clear();
  }

  /** Refuses if a home that the table will have after the commit is away or behind. */
  private void requireHomesPresent(TableSpec edited) {
    List<Region> homes =
        TableHomes.of(context.directory(), edited).stream().map(Home::region).toList();
    context.requirePresent(edited, homes, waiter);
    // Closing a table waits for its present homes, but may skip a region that only becomes a home
    // by this commit. So that region's lag must be checked here. Waiting until it catches up would
    // keep the table's writers waiting too, so the commit is refused instead.
    SqlErrors.throwIfRefused(
        context
            .findBehind(homes)
            .map(behind ->
                Refusal.of(
                    RefusalCode.REGION_BUSY,
                    "the change of %s needs %s, which is away or behind; see 'isochrone status'"
                        .formatted(edited.label(), behind))));
  }

  @Override
  public void reopen(List<TableSpec> tables) {
    steps().reopen(tables);
    open.onReopened(tables);
  }

  @Override
  public List<TableSpec> upload(List<Upload> uploads) {
    return upload(uploads, /* staysOpen= */ false);
  }

  @Override
  public List<TableSpec> uploadAhead(List<Upload> uploads) {
    return upload(uploads, /* staysOpen= */ true);
  }

  private List<TableSpec> upload(List<Upload> uploads, boolean staysOpen) {
    List<TableSpec> patched =
        uploads.stream()
            .filter(upload -> upload.role() == Role.PATCH)
            .map(upload -> stored(upload.table()))
            .toList();
    PatchRecovery.checkPossible(context, Stream.concat(patched.stream(), open.targets()).toList());
    open.beforeUpload(patched);
    List<TableSpec> hidden = hide(uploads, staysOpen);
    List<TableSpec> unmoved = carryMoves(uploads, hidden);
    Map<TableSpec, Long> patchBytes = new HashMap<>();
    try (CommitWriter writer = new CommitWriter(context, steps().id(), waiter)) {
      Streams.forEachPair(
          uploads.stream(),
          hidden.stream(),
          (upload, table) -> {
            if (upload.role() == Role.PATCH) {
              TableSpec target = stored(upload.table());
              patches.put(new PatchTable(table, target), upload.writes());
              patchBytes.put(
                  target, send(target, upload.writes(), some -> writePatch(writer, table, some)));
            } else {
              filled.put(upload.table().id(), table);
              send(table, upload.writes(), some -> writer.write(table, some));
            }
          });
      finish(writer);
    }
    requireRoom(patchBytes);
    return unmoved;
  }

  /** Returns the hidden table of each upload, and creates those that are missing. */
  private List<TableSpec> hide(List<Upload> uploads, boolean staysOpen) {
    List<Upload> missing = uploads.stream().filter(upload -> findHidden(upload).isEmpty()).toList();
    List<DirectoryChanges.Hidden> wanted =
        missing.stream().map(upload -> admit(upload, staysOpen)).toList();
    uploads.forEach(upload -> requireHomesPresent(upload.table()));
    Iterator<TableSpec> created =
        closed
            .repeat(
                () -> obstaclesAmong(Lists.transform(missing, Upload::table)),
                waiter,
                () -> steps().create(wanted))
            .iterator();
    return uploads.stream().map(upload -> findHidden(upload).orElseGet(created::next)).toList();
  }

  private Optional<TableSpec> findHidden(Upload upload) {
    int id = upload.table().id();
    return open.findHidden(id).or(() -> Optional.ofNullable(filled.get(id)));
  }

  private void writePatch(CommitWriter writer, TableSpec hidden, Iterator<EncodedWrite> writes) {
    boolean mayPack = FormatFeature.PACKED_PATCHES.isOn(context.node().formatLevel());
    writer.write(
        hidden,
        PatchTable.encode(
            writes, write -> mayPack ? writer.findSharedHome(hidden, write) : Optional.empty()));
  }

  /**
   * Has one node of each other residency domain do the work on the rows that this node may not
   * read, and waits for all of them. Each node adds its rows to the hidden tables that have the
   * work's domains, which {@code hiddenIds} names by the ids that the transaction uses. The wait
   * ends if the statement is cancelled, or the commit is no longer open.
   */
  @Override
  public void delegate(DomainWork work) {
    Map<Integer, Integer> hiddenIds =
        Maps.transformValues(
            Maps.filterValues(filled, table -> table.placement().domains().equals(work.domains())),
            TableSpec::id);
    Waiter whileOpen =
        new Waiter(
            waiter.ticker(),
            () -> {
              waiter.checkCancelled().run();
              checkOpen();
            },
            waiter.usedNanos());
    List<CompletableFuture<Outcome<Bytes>>> calls = new ArrayList<>();
    try {
      for (ResidencyDomain domain :
          Maps.filterKeys(domainsAtBegin, work.domains()::contains).values()) {
        if (!domain.regions().contains(context.gateway().localRegion())) {
          calls.add(
              context
                  .statements()
                  .delegate(servingRegions(domain), grants.caller(), work, hiddenIds));
        }
      }
      for (var call : calls) {
        Bytes output = SqlErrors.valueOf(whileOpen.await(call));
        // The output has no columns. Reading it throws the error that the other node may have sent.
        Outputs.read(Iterators.singletonIterator(output), 0).forEachRemaining(row -> {});
      }
    } finally {
      calls.forEach(call -> call.cancel(/* mayInterruptIfRunning= */ false));
    }
    if (!context.directory().domains().equals(domainsAtBegin)) { // A home may have been left out.
      throw SqlErrors.of(Refusals.conflict("the residency domains have changed meanwhile"));
    }
  }

  private List<Region> servingRegions(ResidencyDomain domain) {
    Directory directory = context.directory();
    List<Region> regions =
        domain.regions().stream()
            .filter(region -> !directory.overrides().versions().isFailedOver(region))
            .filter(region ->
                directory.region(region).filter(entry -> !entry.nodes().isEmpty()).isPresent())
            .toList();
    if (regions.isEmpty()) {
      throw SqlErrors.of(
          Refusal.of(
              RefusalCode.REGIONS_UNREACHABLE,
              "no region of the residency domain " + domain.name() + " is in service"));
    }
    return regions;
  }

  /**
   * Adds the rows of this node's residency domain to a hidden table of another gateway's commit.
   * This is the other side of {@code delegate}, with which a gateway has rows written that it may
   * not read.
   */
  void fill(int hiddenId, Iterable<EncodedWrite> writes) {
    TableSpec hidden =
        context
            .directory()
            .table(hiddenId)
            .filter(TableSpec::isHidden)
            .orElseThrow(() -> SqlErrors.of(Refusals.TABLE_GONE));
    try (var writer = new CommitWriter(context, hidden.load().open().orElseThrow().id(), waiter)) {
      send(hidden, writes, some -> writer.write(hidden, some));
      finish(writer);
    }
  }

  private void checkOpen() {
    if (steps != null) {
      steps.checkOpen();
    }
  }

  /**
   * Carries the homes of moved keys and values over to the replacements. Returns the tables in
   * which some rows lose such a move.
   */
  private List<TableSpec> carryMoves(List<Upload> uploads, List<TableSpec> hidden) {
    List<TableSpec> unmoved = new ArrayList<>();
    for (int i = 0; i < uploads.size(); i++) {
      Upload upload = uploads.get(i);
      if (upload.role() == Role.REPLACEMENT
          && !filled.containsKey(upload.table().id())
          && !new MovedKeys(context, waiter, stored(upload.table()), hidden.get(i))
              .carry(upload.writes(), steps())) {
        unmoved.add(upload.table());
      }
    }
    return unmoved;
  }

  /**
   * Describes the hidden table that an upload needs. For a replacement it also checks the right to
   * change the table, and notes that right for the audit record.
   *
   * <p>There is one exception: a caller without that right may still fill an empty table, if the
   * definition stays. That needs a closed table, because an open one could get rows meanwhile.
   */
  private DirectoryChanges.Hidden admit(Upload upload, boolean staysOpen) {
    TableSpec table = upload.table();
    return switch (upload.role()) {
      case NEW -> new DirectoryChanges.Hidden(table, LoadState.Role.NEW);
      case PATCH -> new DirectoryChanges.Hidden(stored(table), LoadState.Role.PATCH);
      case REPLACEMENT -> {
        List<Need> needs = schema.needsOf(stored(table), table);
        if (staysOpen || schema.meets(needs) || !onlyAddsRows(stored(table), table)) {
          schema.admit(needs);
          replacements.addAll(needs);
        }
        yield new DirectoryChanges.Hidden(
            table, LoadState.Role.REPLACEMENT, staysOpen ? NO_TRANSACTION : Bytes.EMPTY);
      }
    };
  }

  /**
   * Whether a replacement only fills an empty table, and keeps its definition. That needs no right
   * to change tables. This node must be able to read all rows to tell that there are none. It can't
   * if its region is outside the table's residency domain, and with residency by home no node can.
   */
  private boolean onlyAddsRows(TableSpec table, TableSpec successor) {
    return successor.with(table.load()).equals(table)
        && !table.placement().isResidentByHome()
        && context.directory().mayHold(table, context.gateway().localRegion())
        && !context.scanClosed(table, waiter).hasNext();
  }

  /**
   * Checks the caller's grants for the writes, passes them on in batches, and returns their size.
   */
  @CanIgnoreReturnValue
  private long send(
      TableSpec table, Iterable<EncodedWrite> all, Consumer<Iterator<EncodedWrite>> sink) {
    long bytes = 0;
    for (Iterator<EncodedWrite> writes = all.iterator(); writes.hasNext(); ) {
      List<EncodedWrite> batch = new ArrayList<>();
      for (long end = bytes + BATCH_BYTES; bytes < end && writes.hasNext(); ) {
        EncodedWrite write = writes.next();
        batch.add(write);
        bytes += write.bytes();
      }
      checkOpen();
      admitRows(table, batch);
      sink.accept(batch.iterator());
    }
    return bytes;
  }

  private void admitRows(TableSpec table, List<EncodedWrite> writes) {
    // Most checks need no keys, so these are decoded only when they are read.
    Map<Boolean, List<EncodedWrite>> byKind =
        writes.stream().collect(Collectors.groupingBy(EncodedWrite::isPut));
    byKind.forEach((isPut, some) -> {
      List<Key> keys = Lists.transform(some, EncodedWrite::decodeKey);
      if (isPut) {
        grants.put(table, keys);
      } else {
        grants.delete(table, keys);
      }
    });
    if (table.isRelocated()) { // The row may have another domain than its patch.
      for (EncodedWrite write : writes) {
        Region home =
            SqlErrors.valueOf(context.place(table, write.decodeKey())).place().home().region();
        SqlErrors.throwIfRefused(
            RowRouter.checkResidency(
                context.directory(), table, Optional.of(home), context.gateway().localRegion()));
      }
    }
  }

  /**
   * Refuses if a region's disks lack room for the patches, because a full disk could not apply them
   * after the decision. A patch counts for each region that may store the table's rows of this
   * gateway's residency domain. Regions that would get little are not asked, nor are failed-over
   * ones that changes don't wait for.
   */
  private void requireRoom(Map<TableSpec, Long> patchBytes) {
    Directory directory = context.directory();
    for (RegionEntry region : directory.regions().values()) {
      long bytes =
          patchBytes.entrySet().stream()
              .filter(patch ->
                  directory.mayHold(
                      patch.getKey(), context.gateway().localRegion(), region.region()))
              .mapToLong(Map.Entry::getValue)
              .sum();
      if (bytes > UNCHECKED_BYTES_MAX && directory.overrides().versions().counts(region.region())) {
        SqlErrors.throwIfRefused(waiter.await(room.check(region, COPIES_ON_DISK * bytes)));
      }
    }
  }

  @Override
  public boolean commit(TableChange change) {
    try {
      publish(change);
      return true;
    } catch (SqlException e) {
      if (e.refusal().filter(refusal -> refusal.code() == RefusalCode.CONDITION_FAILED).isEmpty()) {
        throw e;
      }
      return false;
    }
  }

  /** Like {@code commit}, but throws if the tables have changed since the change was planned. */
  void publish(TableChange change) {
    List<Need> needs = ImmutableList.copyOf(Iterables.concat(schema.needsOf(change), replacements));
    List<TableSpec> tables =
        ImmutableList.copyOf(Iterables.concat(change.changed(), change.dropped()));
    schema.audited(
        needs,
        waiter,
        () -> {
          if (!closed.repeat(() -> obstaclesAmong(tables), waiter, () -> decide(change))) {
            throw SqlErrors.of(
                Refusal.of(
                    RefusalCode.CONDITION_FAILED,
                    "another statement has changed tables meanwhile"));
          }
        });
  }

  /**
   * Makes the change in the directory, in one of three ways:
   *
   * <ul>
   *   <li>A commit with held tables and no step so far makes one change, which fails if the holds
   *       have ended. That is tried once. In all other cases, held tables are closed first.
   *   <li>A commit that has taken steps takes the remaining ones, and applies its patches.
   *   <li>Any other commit is one plain change.
   * </ul>
   *
   * @return false if a commit with steps finds that tables have changed since the change was
   *     planned
   */
  private boolean decide(TableChange change) {
    if (!held.isEmpty() && steps == null && !hasTriedHolds) {
      hasTriedHolds = true;
      changes.changeHeld(change, Set.copyOf(Lists.transform(held, TableSpec::id)), heldAt, waiter);
      return true;
    } else if (!held.isEmpty()) {
      closeHeld();
    }
    if (steps != null) {
      return steps.commit(change, this::applyPatches);
    }
    changes.change(change, waiter);
    return true;
  }

  /**
   * Writes the patches into their tables. The first attempt reads them from the gateway's files.
   * Later attempts read the hidden tables, because those files may have caused the failure.
   */
  private void applyPatches() {
    Waiter toEnd = waiter.uncancellable();
    boolean isFirst = !hasBegunToApply;
    hasBegunToApply = true;
    try (CommitWriter writer = new CommitWriter(context, steps().id(), toEnd)) {
      patches.forEach((patch, writes) ->
          writer.write(patch.target(), isFirst ? writes.iterator() : patch.read(context, toEnd)));
      finish(writer);
    }
  }

  private void finish(CommitWriter writer) {
    writer.finish().forEach(version -> seen.updateAndGet(token -> token.with(version)));
  }

  @Override
  public void rollBack() {
    if (steps != null) {
      steps.rollBack();
    }
  }

  /**
   * The table as the directory has it, without the transaction's edits. Throws if it was dropped.
   */
  private TableSpec stored(TableSpec table) {
    return context
        .directory()
        .table(table.id())
        .filter(found -> found.dropped().isEmpty())
        .orElseThrow(() -> SqlErrors.of(Refusals.TABLE_GONE));
  }
}

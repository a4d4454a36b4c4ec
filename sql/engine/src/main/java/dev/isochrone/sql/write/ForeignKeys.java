package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.transaction.PendingChecks;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Enforces foreign keys for the rows that one statement writes. {@code onChanges} collects the new
 * children, and the parents that were deleted or got other values. At the end of the statement,
 * {@code finish} runs the actions for those parents, such as {@code CASCADE}, and checks that the
 * new children have parents. Deferred checks go to {@link PendingChecks} instead.
 *
 * <p>A new child locks the key of its parent. So a concurrent removal of that parent waits, and
 * then finds the child.
 *
 * <p>In a table with {@code home_of}, a row lives in the home of its parent. The foreign key to
 * that parent is the table's <b>home key</b>. A child in another home than its parent is a
 * <b>stray</b>, and {@code moves} takes it to the parent's home. A move changes the row's stored
 * key, which begins with the home.
 */
final class ForeignKeys {
  /** The number of hash values by which {@code haveTooManyParents} counts. */
  private static final int PARENT_HASHES = 8 * TransactionLimits.ROWS_MAX;

  /** Large, because each batch scans a child table that has no index. */
  static final int PARENT_BATCH_BYTES_MAX = 8 << 20;

  /** Parents that were deleted, or else got other values, with the action of their key. */
  private record Removal(Reference reference, boolean isDeletion, Action action) {
    boolean deletesChildren() {
      return isDeletion && action == Action.CASCADE;
    }
  }

  private final Context context;
  private final Schema schema;
  private final Defaults defaults;
  private final RowWriter writer;
  private final ChildMoves moves;
  private final Map<Reference, List<@Nullable Object[]>> newChildren = new LinkedHashMap<>();
  private final Map<Removal, EditSpool> removedParents = new LinkedHashMap<>();

  /**
   * Parents that are known to exist. They are used only in a run of postponed checks, which changes
   * no row before {@link #finish}.
   */
  private final Map<Reference, KnownParents> knownParents = new HashMap<>();

  /** False if all foreign keys shall behave as with {@code NO ACTION}. */
  private boolean hasActions = true;

  /** Gives the {@code ON DELETE} action of a foreign key. An erasure overrides the declared one. */
  private Function<Reference, Action> onDelete = reference -> reference.key().onDelete();

  ForeignKeys(
      Context context, Schema schema, Defaults defaults, RowWriter writer, ChildMoves moves) {
    this.moves = moves;
    this.schema = schema;
    this.context = context;
    this.defaults = defaults;
    this.writer = writer;
  }

  void setOnDelete(Function<Reference, Action> actions) {
    onDelete = actions;
  }

  void onChanges(Table table, List<RowEdit> changes) {
    for (Reference reference : schema.referencesTo(table)) {
      if (!isIgnored(table, reference)) {
        addParents(reference, changes);
      }
    }
    for (Reference reference : schema.referencesFrom(table)) {
      if (!isIgnored(table, reference)) {
        addChildren(reference, changes);
      }
    }
  }

  /** Whether the end of this statement checks the parents of new rows. */
  boolean checksNow(Table child, Reference reference) {
    return !isIgnored(child, reference)
        && !writer.isDeferred(PendingChecks.Check.ofChildren(reference));
  }

  /**
   * Whether a foreign key is switched off for a write, as by {@code session_replication_role}. A
   * key that gives its children their homes is never switched off. Otherwise a child could lose its
   * parent, and that parent could later be inserted again in another home. Readers look for
   * children only in their parent's home, and would not find this one.
   */
  private boolean isIgnored(Table written, Reference reference) {
    return writer.triggers().ignores(written, reference) && !reference.givesHome();
  }

  /** Collects the parents that have lost their referenced values, or have moved to another home. */
  private void addParents(Reference reference, List<RowEdit> changes) {
    List<Integer> columns = reference.parentColumns();
    Action ofDeletion = onDelete.apply(reference);
    for (RowEdit change : changes) {
      boolean isChanged = change.affects(columns);
      boolean isMoved = reference.parent().isByRow() && change.isMove();
      if (change.before() == null
          || !(isChanged || isMoved)
          || RowCodec.values(change.before(), columns).contains(null)) {
        continue;
      }
      RowEdit values =
          new RowEdit(
              RowCodec.only(change.before(), columns),
              change.after() == null ? null : RowCodec.only(change.after(), columns));
      if (isMoved) {
        moves.add(reference, values);
      }
      if (isChanged) {
        boolean isDeletion = change.after() == null;
        removedParents
            .computeIfAbsent(
                new Removal(
                    reference, isDeletion, isDeletion ? ofDeletion : reference.key().onUpdate()),
                same -> new EditSpool(context, PARENT_BATCH_BYTES_MAX))
            .add(values);
      }
    }
  }

  /**
   * Collects the written rows whose parents must be checked. The first case that fits a row counts:
   *
   * <ul>
   *   <li>It is new, has another reference, or has changed its home although this key decides that
   *       home. Its parent is checked.
   *   <li>It has changed only its home. It needs no check, but with {@code hidesNewKeys} it locks
   *       its parent again.
   *   <li>It has another primary key. It is checked if an earlier check may still wait under its
   *       old key, or with {@code hidesNewKeys}.
   *   <li>It has another primary key, and this is a home key that is not validated yet. It locks
   *       its parent and follows it, because a running validation would look for it under its old
   *       key.
   * </ul>
   */
  private void addChildren(Reference reference, List<RowEdit> changes) {
    PendingChecks.Check check = PendingChecks.Check.ofChildren(reference);
    List<@Nullable Object[]> children =
        newChildren.computeIfAbsent(reference, same -> new ArrayList<>());
    // A waiting check finds its child by the primary key. So a child that gets another primary key
    // needs a new check.
    boolean hasUnchecked =
        !children.isEmpty()
            || writer
                .pending()
                .filter(all -> all.has(each -> each.constraint().equals(check.constraint())))
                .isPresent();
    // During an upgrade or in a large transaction, the removal of a parent may not learn that its
    // child has another primary key. Such a child must then lock its parent again.
    boolean hidesNewKeys =
        !context.transaction().table(reference.child().spec()).canUnlock()
            || context.workspace().storesLocks();
    boolean isHomeKey = reference.isHomeKey(schema);
    // Children that only get another key. Their parents are locked, and the children follow them to
    // their homes, but a missing parent is no error.
    List<@Nullable Object[]> rekeyed = new ArrayList<>();
    for (RowEdit change : changes) {
      @Nullable Object[] child = change.after();
      // No check is needed for a deleted child, or for one whose reference becomes null. A home key
      // also needs none if `moves` is taking the child to its parent, or if the parent was already
      // found when the child's home was chosen.
      if (child == null
          || clears(change, check.columns())
          || (isHomeKey && (moves.isMoving() || writer.homes().hasParent(reference, child)))) {
        continue;
      }
      boolean isMove = reference.child().isByRow() && change.isMove();
      if (change.affects(check.columns()) || (isMove && isHomeKey)) {
        children.add(RowCodec.only(child, check.columns()));
      } else if (isMove && change.isOnlyMove()) {
        if (hidesNewKeys) {
          rekeyed.add(child);
        }
      } else if ((hasUnchecked || hidesNewKeys) && change.affectsKey()) {
        children.add(RowCodec.only(child, check.columns()));
      } else if (isHomeKey && !reference.key().isValid() && change.affectsKey()) {
        rekeyed.add(child); // A running validation would look for a stray under its old key.
      }
    }
    var _ = lockParents(reference, rekeyed);
    // A large number of children is postponed like a deferred check, because the log can spill.
    // That bounds the memory of COPY.
    if (writer.isDeferred(check)
        || (children.size() >= CheckRunner.BATCH_ROWS_MAX && writer.pending().isPresent())) {
      writer.postpone(check, children);
      children.clear();
    }
  }

  /**
   * Whether an update sets all these columns to null. It then needs no lock on the parents' table.
   */
  private static boolean clears(RowEdit change, List<Integer> columns) {
    return change.before() != null
        && columns.stream().allMatch(at -> requireNonNull(change.after())[at] == null);
  }

  void disableActions() {
    hasActions = false;
  }

  /**
   * Ends the statement. It repeats its work until none is left, because actions and moves write
   * rows, which can add more.
   */
  void finish() {
    knownParents.values().forEach(KnownParents::close);
    knownParents.clear();
    do {
      moves.finish();
      while (!removedParents.isEmpty()) {
        Removal removal = removedParents.keySet().iterator().next();
        try (EditSpool changes = requireNonNull(removedParents.remove(removal))) {
          act(removal, changes);
        }
        moves.finish();
      }
      newChildren.forEach(this::checkParents);
      newChildren.clear();
    } while (!moves.isEmpty());
  }

  /**
   * Prepares to check many children. If locking their parents would exceed the transaction's
   * limits, it lifts the limits at once, which may close the parents' table.
   */
  void expect(Reference reference, Iterable<@Nullable Object[]> children, long count) {
    knownParents.computeIfAbsent(reference, any -> new KnownParents(context, reference, count));
    Table parent = reference.parent();
    if (count > TransactionLimits.ROWS_MAX
        && KnownParents.rowsOf(context, parent) > TransactionLimits.ROWS_MAX
        && context.transaction().table(parent.spec()).rowsLeft().isPresent()
        && haveTooManyParents(reference, children)) {
      context.transaction().table(parent.spec()).liftLimits();
    }
  }

  /**
   * Whether the children have more distinct parents than a transaction can lock. It counts distinct
   * hashes, so it never finds more parents than there are.
   */
  private boolean haveTooManyParents(Reference reference, Iterable<@Nullable Object[]> children) {
    ReferenceReader references = new ReferenceReader(reference);
    BitSet hashes = new BitSet();
    int count = 0;
    for (var rest = children.iterator(); rest.hasNext() && count <= TransactionLimits.ROWS_MAX; ) {
      context.checkCancelled();
      int hash = Math.floorMod(references.ofChild(rest.next()).hashCode(), PARENT_HASHES);
      count += hashes.get(hash) ? 0 : 1;
      hashes.set(hash);
    }
    return count > TransactionLimits.ROWS_MAX;
  }

  /**
   * Throws if a child has no parent, or has nulls in only some columns of a {@code MATCH FULL} key.
   * A child that has changed since it was collected does not count.
   */
  void checkParents(Reference reference, List<@Nullable Object[]> children) {
    ReferenceReader references = new ReferenceReader(reference);
    if (findUnchanged(reference, children.stream().filter(references::hasMixedNulls).toList())
        .isPresent()) {
      throw Violations.mixedNulls(reference);
    }
    Optional<@Nullable Object[]> orphan =
        findUnchanged(reference, lockParents(reference, children));
    if (orphan.isPresent()) {
      throw Violations.noParent(reference, orphan.get(), context);
    }
  }

  /**
   * Locks the keys of the children's parents, and returns the children that have no parent. A read
   * with {@code Guard.PRESENCE} takes these locks.
   *
   * <p>A run of postponed checks remembers the parents that it has found. It may also read all
   * parents in one scan, but only if their table is closed to other writers, because a scan locks
   * no rows.
   */
  private List<@Nullable Object[]> lockParents(
      Reference reference, List<@Nullable Object[]> children) {
    if (children.isEmpty()) {
      return List.of();
    }
    context.locks().lockTable(reference.parent().spec(), LockMode.ROW_SHARE);
    ReferenceReader references = new ReferenceReader(reference);
    var whole = children.stream().filter(child -> !references.hasMixedNulls(child)).toList();
    KnownParents known = knownParents.get(reference);
    if (known == null) {
      return references.orphans(whole, reader(), Guard.PRESENCE, moveLater(reference));
    } else if (context.transaction().table(reference.parent().spec()).isClosed()) {
      known.scanIfCheaper(reader(), Guard.VALIDATE);
    }
    return known.orphans(whole, reader(), Guard.PRESENCE, moveLater(reference));
  }

  /** A listener that schedules a move for each child that is found outside its parent's home. */
  private ReferenceReader.StrayListener moveLater(Reference reference) {
    return (row, parent) -> {
      if (reference.isHomeKey(schema)) {
        moves.add(reference, HomeKeys.homeOf(row), parent);
      }
    };
  }

  /**
   * Returns the first of these children that still exists with the same reference. A cascade or a
   * later statement may have changed, moved or deleted a child since it was written, and its
   * violation then no longer counts.
   */
  private Optional<@Nullable Object[]> findUnchanged(
      Reference reference, List<@Nullable Object[]> children) {
    Table table = reference.child();
    // This transaction can have moved a child only to one of these homes, so a child that is absent
    // under its old key is looked for there.
    List<String> movedTo =
        table.isByRow()
            ? table.homes().stream().filter(context.workspace().strays().homes()::contains).toList()
            : List.of();
    var now =
        HomeKeys.findInHomes(
            movedTo,
            Lists.transform(children, RowCodec::keyOf),
            keys -> reader().get(table, keys, Guard.NONE));
    ReferenceReader references = new ReferenceReader(reference);
    for (int i = 0; i < children.size(); i++) {
      @Nullable Object[] child = children.get(i);
      if (now.get(i).filter(row -> references.refersAlike(row, child)).isPresent()) {
        return Optional.of(child);
      }
    }
    return Optional.empty();
  }

  /**
   * Runs the {@code ON DELETE} or {@code ON UPDATE} action for removed parents. Only the check of
   * {@code NO ACTION} can be deferred. Unlike {@code RESTRICT}, it also allows the children if
   * another row has taken their parent's values.
   *
   * <p>If the children are very many, {@code closeIfLarge} first lifts the transaction's limits for
   * their table. Its last argument is the number of writes for each key of a child.
   */
  private void act(Removal removal, EditSpool changes) {
    Reference reference = removal.reference();
    if (reference.parent().isGlobal() && Border.divides(reference.child().spec())) {
      checkOtherDomains(reference, changes);
    }
    boolean acts = hasActions && !writer.triggers().ignores(reference.parent(), reference);
    Action action = acts ? removal.action() : Action.NO_ACTION;
    boolean writesChildren = action != Action.NO_ACTION && action != Action.RESTRICT;
    new ChildSearch(context, reference).closeIfLarge(changes, writesChildren ? 1 : 0);
    PendingChecks.Check check = PendingChecks.Check.ofParents(reference);
    if (action == Action.NO_ACTION && writer.isDeferred(check)) {
      forParents(changes, parents -> writer.postpone(check, parents));
    } else if (action == Action.NO_ACTION) {
      forParents(changes, parents -> checkRemoved(reference, parents));
    } else if (action == Action.RESTRICT) {
      forParents(
          changes,
          parents -> refuseChildren(reference, parents, searchChildren(reference, parents)));
    } else {
      cascade(removal, changes);
      if (reference.givesHome() && !reference.child().triggers().isEmpty()) {
        // A trigger may have skipped the change of a child, so this checks that none is left.
        forParents(changes, parents -> checkRemoved(reference, parents));
      }
    }
    if (action == Action.SET_DEFAULT) { // A default may be the old value.
      forParents(changes, parents -> checkRemoved(reference, parents));
    }
  }

  /**
   * For a global parent whose children are in several residency domains: lets the commit fail if
   * other domains have children of these parents. No action can reach those children.
   */
  private void checkOtherDomains(Reference reference, EditSpool changes) {
    Table child = reference.child();
    if (context.transaction().isBounded() || changes.size() > ChildSearch.VALIDATED_PARENTS_MAX) {
      throw SqlException.notSupported(
          "removing keys of \"%s\" outside SQL, or more than %s at once, because \"%s\" refers to them from several residency domains"
              .formatted(
                  reference.parent().name(), ChildSearch.VALIDATED_PARENTS_MAX, child.name()));
    }
    context.transaction().closeTables(List.of(child.spec()));
    List<List<?>> keys = new ArrayList<>();
    forParents(
        changes,
        parents ->
            parents.forEach(row -> keys.add(RowCodec.values(row, reference.parentColumns()))));
    var task =
        new DomainWork.Task(
            DomainWork.Kind.REQUIRE_UNREFERENCED,
            child.oid(),
            List.of((long) reference.key().number(), keys));
    context.workspace().domainLog().run(child, List.of(task), () -> {});
  }

  private static void forParents(EditSpool changes, Consumer<List<@Nullable Object[]>> action) {
    changes.forEachBatch(batch -> action.accept(RowEdit.oldRows(batch)));
  }

  /** Refuses the children of former parents, unless other rows have taken those parents' values. */
  void checkRemoved(Reference reference, List<@Nullable Object[]> parents) {
    Guard guard = searchChildren(reference, parents);
    var gone = new ReferenceReader(reference).gone(parents, reader(), guard, moveLater(reference));
    refuseChildren(reference, gone, guard);
  }

  /**
   * Deletes or updates the children of removed parents. It finds all children before it changes
   * any, because a parent may take the values of another.
   */
  private void cascade(Removal removal, EditSpool changes) {
    Table table = removal.reference().child();
    context.locks().lockTable(table.spec(), LockMode.ROW_EXCLUSIVE);
    boolean deletes = removal.deletesChildren();
    Triggers.Firing firing =
        writer
            .triggers()
            .beginCascade(
                table, deletes ? Event.DELETE : Event.UPDATE, removal.reference().childColumns());
    EditBatcher edits = writer.edit(table, firing);
    // If triggers must see each earlier row written, the edits wait here, and are then written one
    // by one.
    EditSpool stepwise = new EditSpool(context, PARENT_BATCH_BYTES_MAX);
    Consumer<RowEdit> offer = edit -> edits.offer(requireNonNull(edit.before()), edit.after());
    Consumer<RowEdit> sink = firing.isStepwise() ? stepwise::add : offer;
    Memory.Account memory = context.memory().open(this);
    SeenKeys seen = new SeenKeys(memory);
    changes.forEachBatch(batch ->
        lockChildren(
            removal,
            batch,
            (child, cause) -> {
              // One batch of parents finds each child once. Several batches can find the same
              // child, which must still change only once.
              if (changes.isOneBatch() || seen.add(RowCodec.keyOf(child))) {
                sink.accept(new RowEdit(child, deletes ? null : follow(removal, child, cause)));
              }
            }));
    memory.clear();
    try (stepwise) {
      stepwise.forEachBatch(batch -> batch.forEach(offer.andThen(edit -> edits.endRow())));
    }
    edits.finish();
  }

  /** Passes on each child with the change of its parent. */
  private void lockChildren(
      Removal removal, List<RowEdit> changes, BiConsumer<@Nullable Object[], RowEdit> action) {
    Reference reference = removal.reference();
    ReferenceReader references = new ReferenceReader(reference);
    Map<List<Object>, RowEdit> byValues = new HashMap<>();
    changes.forEach(
        change -> byValues.put(references.ofParent(requireNonNull(change.before())), change));
    RowLockMode mode = removal.deletesChildren() ? RowLockMode.KEY_WRITE : RowLockMode.WRITE;
    RowLocker locker = new RowLocker(context.transaction(), reference.child());
    List<@Nullable Object[]> parents = RowEdit.oldRows(changes);
    var children = references.children(parents, reader(), searchChildren(reference, parents));
    while (children.hasNext()) {
      for (var locked : locker.lockForEdit(Batches.take(children), mode)) {
        RowEdit cause = locked.map(child -> byValues.get(references.ofChild(child))).orElse(null);
        if (cause != null) {
          action.accept(locked.orElseThrow(), cause);
        }
      }
    }
  }

  private void refuseChildren(Reference reference, List<@Nullable Object[]> parents, Guard guard) {
    ReferenceReader references = new ReferenceReader(reference);
    Map<List<Object>, @Nullable Object[]> byValues = new HashMap<>();
    parents.forEach(parent -> byValues.put(references.ofParent(parent), parent));
    RowLocker locker = new RowLocker(context.transaction(), reference.child());
    for (var children = references.children(parents, reader(), guard); children.hasNext(); ) {
      Optional<@Nullable Object[]> parent =
          awaitRemoval(locker, children.next())
              .map(child -> byValues.get(references.ofChild(child)));
      if (parent.isPresent()) {
        // The child may be one that this transaction has removed, under a lock that was lost.
        context.transaction().stored().validateRemovals();
        throw Violations.stillReferenced(reference, parent.get(), context);
      }
    }
  }

  private Guard searchChildren(Reference reference, List<@Nullable Object[]> parents) {
    return new ChildSearch(context, reference).begin(parents);
  }

  /**
   * Waits for a transaction that is removing a child, and returns the child as it is afterwards. So
   * a child that is about to go does not make the parent's removal fail. If the store can't lock in
   * the mode {@code NONE}, which only waits, the child counts as it was found.
   */
  private Optional<@Nullable Object[]> awaitRemoval(RowLocker locker, @Nullable Object[] child) {
    if (!context.transaction().table(locker.table().spec()).canUnlock()) {
      return Optional.of(child);
    }
    Optional<@Nullable Object[]> now =
        reader().get(locker.table(), List.of(RowCodec.keyOf(child)), Guard.PRESENCE).get(0);
    // A child that differs may live on under another key.
    return Arrays.equals(child, now.orElse(null))
        ? now
        : locker
            .lockFound(Collections.singletonList(child), RowLockMode.NONE, LockWait.WAIT)
            .get(0);
  }

  /**
   * Computes the next version of a child for {@code ON UPDATE CASCADE}, {@code SET NULL} or {@code
   * SET DEFAULT}.
   */
  private @Nullable Object[] follow(Removal removal, @Nullable Object[] child, RowEdit cause) {
    Reference reference = removal.reference();
    Action action = removal.action();
    @Nullable Object[] parent = cause.after();

    @Nullable Object[] changed = child.clone();
    // Only an erasure deletes a parent with another action than the key's own. It clears just the
    // columns that can be null.
    boolean isErasure = parent == null && action != reference.key().onDelete();
    List<Integer> columns =
        (isErasure && !reference.isMandatory())
            ? reference.nullableColumns()
            : reference.childColumns();
    for (int i = 0; i < columns.size(); i++) {
      int at = columns.get(i);
      changed[at] =
          switch (action) {
            case CASCADE -> inherit(reference, i, requireNonNull(parent));
            case SET_DEFAULT -> defaults.of(reference.child(), at);
            default -> null;
          };
    }
    return changed;
  }

  private @Nullable Object inherit(Reference reference, int column, @Nullable Object[] parent) {
    int from = reference.parentColumns().get(column);
    Type source = reference.parent().columns().get(from).type();
    Type target = reference.child().columns().get(reference.childColumns().get(column)).type();
    Object value = parent[from];
    return value == null
        ? null
        : Casts.find(source, target, Casts.Use.ASSIGNMENT).orElseThrow().apply(value, context);
  }

  private TableReader reader() {
    return new TableReader(context.transaction(), context);
  }
}

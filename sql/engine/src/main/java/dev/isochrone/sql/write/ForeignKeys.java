package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Enforces foreign keys at the end of a statement. A new child locks the key of its parent, so the
 * removal of that parent waits, and then finds the child.
 */
final class ForeignKeys {
  /** So many new children are checked before the statement ends, to bound the memory of COPY. */
  private static final int CHILDREN_MAX = 5_000;

  private final Context context;
  private final Schema schema;
  private final Defaults defaults;
  private final RowWriter writer;
  private final Map<Reference, List<@Nullable Object[]>> newChildren = new LinkedHashMap<>();
  private final Map<Reference, List<RowEdit>> removedParents = new LinkedHashMap<>();

  ForeignKeys(Context context, Schema schema, Defaults defaults, RowWriter writer) {
    this.schema = schema;
    this.context = context;
    this.defaults = defaults;
    this.writer = writer;
  }

  void onChanges(Table table, List<RowEdit> changes) {
    for (Reference reference : schema.referencesTo(table)) {
      List<Integer> columns = reference.parentColumns();
      for (RowEdit change : changes) {
        if (change.before() != null
            && change.affects(columns)
            && !RowCodec.values(change.before(), columns).contains(null)) {
          removedParents.computeIfAbsent(reference, same -> new ArrayList<>()).add(change);
        }
      }
    }
    for (Reference reference : schema.referencesFrom(table)) {
      List<Integer> columns = reference.childColumns();
      List<@Nullable Object[]> children =
          newChildren.computeIfAbsent(reference, same -> new ArrayList<>());
      // During an upgrade, the removal of a parent may not learn that its child has another key.
      boolean checksMoved = !context.transaction().canUnlock(table.spec());
      for (RowEdit change : changes) {
        if (change.after() != null
            && (change.affects(columns) || (checksMoved && change.affectsKey()))) {
          children.add(change.after());
        }
      }
      boolean isInsert = changes.stream().allMatch(change -> change.before() == null);
      if (isInsert && children.size() >= CHILDREN_MAX && !reference.parent().equals(table)) {
        checkParents(reference, children);
        children.clear();
      }
    }
  }

  void finish() {
    while (!removedParents.isEmpty()) {
      Reference reference = removedParents.keySet().iterator().next();
      Map<Boolean, List<RowEdit>> byDeletion =
          requireNonNull(removedParents.remove(reference)).stream()
              .collect(Collectors.partitioningBy(change -> change.after() == null));
      act(reference, reference.key().onDelete(), byDeletion.getOrDefault(true, List.of()));
      act(reference, reference.key().onUpdate(), byDeletion.getOrDefault(false, List.of()));
    }
    newChildren.forEach(this::checkParents);
    newChildren.clear();
  }

  private void checkParents(Reference reference, List<@Nullable Object[]> children) {
    Optional<TableLoad> load = SessionTransaction.loadOf(context.transaction());
    if (load.isPresent()) {
      load.get().checkParents(reference, children, context);
      return;
    }
    ReferenceReader references = new ReferenceReader(reference);
    for (@Nullable Object[] orphan : references.orphans(children, reader(), Guard.PRESENCE)) {
      if (isStillThere(reference, references, orphan)) {
        throw Violations.noParent(reference, orphan, context);
      }
    }
  }

  /** A cascade may have changed or deleted the child since it was written. */
  private boolean isStillThere(
      Reference reference, ReferenceReader references, @Nullable Object[] child) {
    Optional<@Nullable Object[]> now =
        reader().get(reference.child(), List.of(RowCodec.keyOf(child)), Guard.NONE).get(0);
    return now.isPresent() && references.ofChild(now.get()).equals(references.ofChild(child));
  }

  private void act(Reference reference, Action action, List<RowEdit> changes) {
    if (changes.isEmpty()) {
      return;
    }
    ReferenceReader references = new ReferenceReader(reference);
    List<@Nullable Object[]> parents =
        changes.stream().map(change -> requireNonNull(change.before())).toList();
    Map<List<Object>, RowEdit> byValues = new HashMap<>();
    changes.forEach(
        change -> byValues.put(references.ofParent(requireNonNull(change.before())), change));
    Guard guard = searchChildren(reference, parents);
    RowLocker locker = new RowLocker(context.transaction(), reference.child());
    if (action != Action.NO_ACTION && action != Action.RESTRICT) {
      List<RowEdit> cascade = new ArrayList<>();
      RowLockMode mode =
          action == Action.CASCADE && changes.get(0).after() == null
              ? RowLockMode.KEY_WRITE
              : RowLockMode.WRITE;
      for (var locked :
          locker.lockFound(
              Lists.newArrayList(references.children(parents, reader(), guard)),
              mode,
              LockWait.WAIT)) {
        RowEdit cause = locked.map(child -> byValues.get(references.ofChild(child))).orElse(null);
        if (cause != null) {
          cascade.add(follow(reference, action, locked.orElseThrow(), cause));
        }
      }
      writer.apply(reference.child(), cascade);
    }
    if (action != Action.CASCADE && action != Action.SET_NULL) {
      // Another row may have taken the parent's values. A default may be the old value.
      Iterator<@Nullable Object[]> children =
          references.children(
              action == Action.RESTRICT ? parents : references.gone(parents, reader(), guard),
              reader(),
              guard);
      while (children.hasNext()) {
        RowEdit cause =
            awaitRemoval(locker, children.next())
                .map(child -> byValues.get(references.ofChild(child)))
                .orElse(null);
        if (cause != null) {
          throw Violations.stillReferenced(reference, requireNonNull(cause.before()), context);
        }
      }
    }
  }

  private Guard searchChildren(Reference reference, List<@Nullable Object[]> parents) {
    ReferenceReader references = new ReferenceReader(reference);
    TableReader reader = reader();
    List<@Nullable Object[]> kept = parents.stream().map(references::onlyReferenced).toList();
    return context
        .transaction()
        .searchChildren(
            reference.parent().spec(),
            parents.stream().map(RowCodec::keyOf).toList(),
            reference.child().spec(),
            guard ->
                references.children(references.gone(kept, reader, guard), reader, guard).hasNext());
  }

  /** Returns a child as it is once a transaction that is removing it has ended. */
  private Optional<@Nullable Object[]> awaitRemoval(RowLocker locker, @Nullable Object[] child) {
    if (!context.transaction().canUnlock(locker.table().spec())) {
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

  private RowEdit follow(
      Reference reference, Action action, @Nullable Object[] child, RowEdit cause) {
    @Nullable Object[] parent = cause.after();
    if (action == Action.CASCADE && parent == null) {
      return new RowEdit(child, null);
    }
    @Nullable Object[] changed = child.clone();
    List<Integer> columns = reference.childColumns();
    for (int i = 0; i < columns.size(); i++) {
      int at = columns.get(i);
      changed[at] =
          switch (action) {
            case CASCADE -> inherit(reference, i, requireNonNull(parent));
            case SET_DEFAULT -> defaults.of(reference.child(), at);
            default -> null;
          };
    }
    return writer.replace(reference.child(), child, changed);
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

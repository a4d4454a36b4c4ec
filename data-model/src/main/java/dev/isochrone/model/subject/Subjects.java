package dev.isochrone.model.subject;

import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All subjects of a cluster, with indexes for requests. Erased ones stay, so that their rows read
 * as absent and take no writes. Immutable.
 *
 * <p>A subject names its rows by <b>scopes</b>: whole tables, or key prefixes in them. Its <b>data
 * key</b> encrypts these rows, and is stored encrypted by a <b>wrapping key</b> outside the
 * cluster. Erasing a subject removes its data key.
 */
public final class Subjects {
  public static final Subjects NONE = new Subjects(List.of());

  /** Every node gets all subjects whenever one changes. */
  public static final int COUNT_MAX = 1_000;

  private static final int BYTES_MAX = 400 << 10;

  private static final Summary<TableSpec, SharedMap<Integer, Integer>> FIRST_IDS =
      Summary.byId(TableSpec::id, table -> Optional.of(table.firstId()));

  private final SortedMap<String, Subject> byName;
  private final Map<Long, Subject> byId;
  private final Map<SubjectScope, Subject> byScope;
  private final Set<Integer> tables;

  /**
   * The first ids of a directory's tables by their present ids; empty without a directory. A load
   * or rewrite gives a table a new id, and subjects name the table by the first one that it had.
   */
  private final Map<Integer, Integer> firstIds;

  Subjects(Collection<Subject> subjects) {
    byName = new TreeMap<>();
    byId = new HashMap<>();
    byScope = new HashMap<>();
    tables = new HashSet<>();
    firstIds = Map.of();
    for (Subject subject : subjects) {
      byName.put(subject.name(), subject);
      byId.put(subject.id(), subject);
      for (SubjectScope scope : subject.scopes()) {
        byScope.put(scope, subject);
        tables.add(scope.table());
      }
    }
  }

  private Subjects(Subjects same, Map<Integer, Integer> firstIds) {
    byName = same.byName;
    byId = same.byId;
    byScope = same.byScope;
    tables = same.tables;
    this.firstIds = firstIds;
  }

  /** The same subjects for the rows of these tables, whose ids loads may have changed. */
  public Subjects in(Collection<TableSpec> present) {
    return isEmpty() ? this : new Subjects(this, FIRST_IDS.of(present));
  }

  /**
   * Whether the table is not among those that were given to {@code in}, so that its first id, and
   * thus its subjects, are unknown. Always false before {@code in} has given any.
   */
  public boolean lacksTable(int id) {
    return !firstIds.isEmpty() && !firstIds.containsKey(id);
  }

  /** Ascending by name. */
  public Collection<Subject> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  public boolean isEmpty() {
    return byName.isEmpty();
  }

  public Optional<Subject> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<Subject> withId(long id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** Whether some rows of a table belong to a subject. */
  public boolean covers(TableSpec table) {
    return tables.contains(table.firstId());
  }

  /** The subject of a row. For a table without subjects, this takes two lookups. */
  public Optional<Subject> ofRow(StoredKey key) throws FormatException {
    if (isEmpty()) {
      return Optional.empty();
    }
    int table = firstIds.getOrDefault(key.tableId(), key.tableId());
    if (!tables.contains(table)) {
      return Optional.empty();
    }
    return SubjectScope.around(table, KeyTuple.decode(key.tuple()))
        .map(byScope::get)
        .filter(Objects::nonNull)
        .findFirst();
  }

  /** Adds a subject. A repetition changes nothing, although it has another data key. */
  public Outcome<Subjects> add(Subject subject) {
    Subject known = byName.get(subject.name());
    if (known != null) {
      boolean isRepeated =
          known.wrappingKey().equals(subject.wrappingKey())
              && Set.copyOf(known.scopes()).equals(Set.copyOf(subject.scopes()));
      if (known.isErased()) {
        return invalid("subject " + known.name() + " was erased, and its name can't be used again");
      }
      return isRepeated
          ? Outcome.done(this)
          : invalid("subject " + known.name() + " exists with other rows or another key");
    } else if (subject.isErased() || byId.containsKey(subject.id())) {
      return invalid("the subject has no data key, or the id of another one");
    }
    for (Subject other : byName.values()) {
      if (other.wrappingKey().equals(subject.wrappingKey())) {
        return invalid(
            "subject "
                + other.name()
                + " has this wrapping key; each subject needs its own, or it can't be erased alone");
      } else if (other.overlaps(subject)) {
        return invalid("some of these rows belong to subject " + other.name());
      }
    }
    Subjects next = with(subject);
    return next.byName.size() <= COUNT_MAX && SubjectCodec.encode(next).length() <= BYTES_MAX
        ? Outcome.done(next)
        : Outcome.refused(
            Refusal.of(
                RefusalCode.TOO_LARGE,
                "a cluster has at most %s subjects of %s KiB together, erased ones included"
                    .formatted(COUNT_MAX, BYTES_MAX >> 10)));
  }

  /** Removes a subject's data key. */
  public Outcome<Subjects> erase(String name) {
    Subject subject = byName.get(name);
    return subject == null
        ? invalid("there is no subject of this name; 'isochrone subject list' shows all")
        : Outcome.done(with(subject.withWrappedKey(Bytes.EMPTY)));
  }

  private Subjects with(Subject subject) {
    SortedMap<String, Subject> next = new TreeMap<>(byName);
    next.put(subject.name(), subject);
    return new Subjects(next.values());
  }

  private static Outcome<Subjects> invalid(String message) {
    return Outcome.refused(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Subjects subjects && byName.equals(subjects.byName);
  }

  @Override
  public int hashCode() {
    return byName.hashCode();
  }

  @Override
  public String toString() {
    return byName.size() + " subjects";
  }
}

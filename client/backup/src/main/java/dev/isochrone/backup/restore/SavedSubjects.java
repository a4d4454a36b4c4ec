package dev.isochrone.backup.restore;

import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.HomeKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The subjects of a backup. It tells which subject a saved row belongs to and whether that subject
 * is erased, and it creates the subjects in another cluster. Not thread-safe.
 *
 * <p>A subject names its rows by <b>scopes</b>: a whole table, or a digest of the table's id and a
 * key prefix. The id in a scope is the table's <b>first id</b>, which it had before any load gave
 * it another one. A restored table has a new id, so the digests must be computed again. The
 * prefixes are not saved, so {@code find} collects them from the rows.
 */
final class SavedSubjects {
  private final Subjects saved;
  private final Subjects present;
  private final Set<String> erased;

  /** The key prefixes of the rows that were found so far, by the name of their subject. */
  private final Map<String, Set<Key>> values = new HashMap<>();

  /** Caches the names of each table's homes, by the table's id. */
  private final Map<Integer, List<String>> homes = new HashMap<>();

  /**
   * Creates the subjects of a restore.
   *
   * @param present those of the cluster, which may have erased some since
   * @param erased the names of those that an operator declares erased
   */
  SavedSubjects(Subjects saved, Subjects present, Set<String> erased) {
    this.saved = saved;
    this.present = present;
    this.erased = erased;
  }

  /**
   * Returns the subject of a row, and remembers the prefixes by which a scope can name the row. The
   * stored key of a table without a locality is named by its first value. With a locality, a stored
   * key begins with a home, and a scope has a home and the next value. That can be any of the
   * table's homes, so the value is remembered with each of them. A subject that has the whole table
   * needs no prefixes.
   */
  Optional<Subject> find(TableSpec table, Key key, SavedRows.Row row) throws FormatException {
    Optional<Subject> subject = SubjectCipher.subjectOf(saved, table, row);
    if (subject.isPresent()
        && !subject.get().scopes().contains(SubjectScope.all(table.firstId()))) {
      Set<Key> own = values.computeIfAbsent(subject.get().name(), any -> new HashSet<>());
      own.add(key.prefix(1));
      homes
          .computeIfAbsent(table.id(), any -> HomeKeys.homesOf(table))
          .forEach(home -> own.add(HomeKeys.withHome(key.prefix(2), home)));
    }
    return subject;
  }

  /**
   * Whether a saved subject is erased: in the backup, by the operator's declaration, or since the
   * backup in the cluster. The cluster's subject counts as the same one only if it has the same
   * name and wrapping key.
   */
  boolean isErased(Subject subject) {
    return subject.isErased()
        || erased.contains(subject.name())
        || present
            .named(subject.name())
            .filter(same -> same.isErased() && same.wrappingKey().equals(subject.wrappingKey()))
            .isPresent();
  }

  boolean hasErasedRows(TableSpec table) {
    return saved.all().stream()
        .filter(this::isErased)
        .flatMap(subject -> subject.scopes().stream())
        .anyMatch(scope -> scope.table() == table.firstId());
  }

  /** Whether any saved subject, or any of the others, has rows in the table. */
  boolean concern(TableSpec table, Subjects others) {
    return Stream.concat(saved.all().stream(), others.all().stream())
        .flatMap(subject -> subject.scopes().stream())
        .anyMatch(scope -> scope.table() == table.firstId());
  }

  /**
   * Creates the subjects of restored tables, once all their rows were {@linkplain #find found}.
   * Each subject gets only its scopes in these tables. An erased subject is not created.
   *
   * @param newIds the first ids of these tables, by their first ids in the backup
   */
  void createIn(IsochroneClient client, Map<Integer, Integer> newIds, Consumer<String> notes)
      throws RefusedException, InterruptedException, BackupException {

    for (Subject subject : saved.all()) {
      List<SubjectScope> wanted =
          subject.scopes().stream()
              .filter(scope -> newIds.containsKey(scope.table()) && !isErased(subject))
              .toList();
      List<SubjectScope> scopes =
          wanted.stream()
              .flatMap(scope ->
                  translate(subject, scope, newIds.getOrDefault(scope.table(), 0)).stream())
              .toList();
      if (scopes.size() < wanted.size()) {
        notes.accept(
            "subject "
                + subject.name()
                + " does not cover those of its keys for which the backup has no rows");
      }
      if (!scopes.isEmpty()) {
        create(new SubjectAdmin(client), subject, scopes, present.named(subject.name()));
      }
    }
  }

  /** The scope for the table's new id; empty if no saved row has the prefix behind its digest. */
  private Optional<SubjectScope> translate(Subject subject, SubjectScope scope, int newId) {
    return scope.selector().isEmpty()
        ? Optional.of(SubjectScope.all(newId))
        : values.getOrDefault(subject.name(), Set.of()).stream()
            .filter(value -> SubjectScope.ofPrefix(scope.table(), value).equals(scope))
            .map(value -> SubjectScope.ofPrefix(newId, value))
            .findAny();
  }

  private static void create(
      SubjectAdmin admin, Subject subject, List<SubjectScope> scopes, Optional<Subject> existing)
      throws RefusedException, InterruptedException, BackupException {
    if (existing.isEmpty()) {
      admin.create(subject.name(), scopes, subject.wrappingKey());
    } else if (!existing.get().scopes().containsAll(scopes)) {
      throw new BackupException(
          "subject %s exists with other rows, and can't be extended; restore all its tables and domains in one command, into a cluster without it"
              .formatted(subject.name()));
    }
    // Waits until all nodes know the subject. A node that does not would store the subject's rows
    // without its key.
    SortedMap<NodeId, Outcome<List<SubjectAdmin.Status>>> answers =
        admin.await(subject.name(), any -> true);
    for (Map.Entry<NodeId, Outcome<List<SubjectAdmin.Status>>> answer : answers.entrySet()) {
      if (answer.getValue().orThrow().isEmpty()) {
        throw Refusal.later(
                RefusalCode.NOT_READY,
                answer.getKey() + " does not know subject " + subject.name() + " yet",
                Duration.ZERO)
            .asException();
      }
    }
  }
}

package dev.isochrone.client;

import dev.isochrone.api.v1.CreateSubjectRequest;
import dev.isochrone.api.v1.EraseSubjectRequest;
import dev.isochrone.api.v1.ListSubjectsAnswer;
import dev.isochrone.api.v1.ListSubjectsRequest;
import dev.isochrone.api.v1.SubjectStatus;
import dev.isochrone.api.v1.SubjectsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.ProtoBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Creates and erases subjects: sets of rows with their own encryption key, whose destruction erases
 * them. A subject's <b>data key</b> encrypts its rows. That key is stored encrypted by a
 * <b>wrapping key</b>, which is outside the cluster, in a file or a key service.
 *
 * <p>Each call but an erasure blocks for at most about the client's timeout. Thread-safe.
 */
public final class SubjectAdmin {
  private static final long POLL_MILLIS = 200;

  private final IsochroneClient client;

  public SubjectAdmin(IsochroneClient client) {
    this.client = client;
  }

  /** What a node knows about a subject's keys. */
  public enum KeyState {
    /** It has the data key. */
    LOADED,
    /** Its region may hold none of the rows, and it has found no key. */
    NOT_NEEDED,
    /** It has no data key or, after an erasure, can't tell whether the wrapping key exists. */
    UNAVAILABLE,
    /** After an erasure, it can still use the wrapping key. */
    EXISTS,
    /** After an erasure, the wrapping key does not exist for it. */
    GONE
  }

  /**
   * A subject as one node knows it.
   *
   * @param isErased whether the node has forgotten the data key
   * @param problem why a key is unavailable, or empty
   */
  public record Status(
      String name,
      List<SubjectScope> scopes,
      String wrappingKey,
      boolean isErased,
      KeyState key,
      String problem) {}

  /**
   * Creates a subject. Its rows may be written once {@link #await} has found it on all nodes.
   * Idempotent.
   */
  public void create(String name, List<SubjectScope> scopes, String wrappingKey)
      throws RefusedException {
    CreateSubjectRequest.Builder request =
        CreateSubjectRequest.newBuilder().setName(name).setWrappingKey(wrappingKey);
    scopes.forEach(scope ->
        request
            .addScopeBuilder()
            .setTableId(scope.table())
            .setSelector(ProtoBytes.toProto(scope.selector())));
    // Nodes outside the tables' residency domains need not reach the wrapping key.
    Directory directory = client.directory();
    List<TableSpec> tables =
        scopes.stream().flatMap(scope -> directory.table(scope.table()).stream()).toList();
    List<NodeEntry> holders =
        client.nodes(region ->
            tables.isEmpty()
                || tables.stream().anyMatch(table -> directory.mayHold(table, region)));
    var unused =
        client.ask(
            IsochroneClient.addresses(holders),
            SubjectsGrpc.getCreateSubjectMethod(),
            request.build(),
            Outcome::done);
  }

  /**
   * Erases what depends on the subject's rows, which may take up to an hour, and makes nodes forget
   * the data key. The erasure is complete once the wrapping key is destroyed. Idempotent.
   */
  public void erase(String name) throws RefusedException {
    var request = EraseSubjectRequest.newBuilder().setName(name).build();
    SqlTables tables = client.directory().sqlTables();
    // If any table has indexes, children or materialized views, the erasure may have to cascade to
    // them. That can take long, so the request goes to one node only, and with a longer timeout.
    var unused =
        tables.inUse().anyMatch(tables::hasDependents)
            ? client.askOneNode(
                SubjectsGrpc.getEraseSubjectMethod(), request, Outcome::done, Erasure.CASCADE_WAIT)
            : client.askAnyNode(SubjectsGrpc.getEraseSubjectMethod(), request, Outcome::done);
  }

  /**
   * Like {@code erase}, for rows that can't be read any more. It only makes nodes forget the data
   * key, so the rows' index entries, children and views stay.
   */
  public void eraseKeyOnly(String name) throws RefusedException {
    var request = EraseSubjectRequest.newBuilder().setName(name).setKeyOnly(true).build();
    var unused = client.askAnyNode(SubjectsGrpc.getEraseSubjectMethod(), request, Outcome::done);
  }

  /**
   * Asks all nodes in parallel.
   *
   * @param name of one subject; empty for all, without looking for wrapping keys
   */
  public SortedMap<NodeId, Outcome<List<Status>>> list(String name) {
    return ask(client.nodes(), name);
  }

  /**
   * Asks each node until its status of the subject is accepted or the timeout ends, and returns the
   * last answers.
   */
  public SortedMap<NodeId, Outcome<List<Status>>> await(String name, Predicate<Status> isAccepted)
      throws InterruptedException {
    TimeLimit deadline = client.newDeadline();
    SortedMap<NodeId, Outcome<List<Status>>> answers = new TreeMap<>();
    List<NodeEntry> missing = new ArrayList<>(client.nodes());
    while (true) {
      answers.putAll(ask(missing, name));
      missing.removeIf(node ->
          answers.get(node.id()) instanceof Outcome.Done<List<Status>> done
              && done.value().stream().anyMatch(isAccepted));
      if (missing.isEmpty() || deadline.isExpired()) {
        return answers;
      }
      IsochroneClient.pause(POLL_MILLIS);
    }
  }

  private SortedMap<NodeId, Outcome<List<Status>>> ask(List<NodeEntry> nodes, String name) {
    ListSubjectsRequest request = ListSubjectsRequest.newBuilder().setName(name).build();
    return client.askEach(
        nodes, SubjectsGrpc.getListSubjectsMethod(), request, SubjectAdmin::statuses);
  }

  private static Outcome<List<Status>> statuses(ListSubjectsAnswer answer) {
    try {
      return Outcome.done(answer.getSubjectList().stream().map(SubjectAdmin::status).toList());
    } catch (IllegalArgumentException e) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.NEWER_FORMAT, "the node's subjects can't be read: " + e.getMessage()));
    }
  }

  private static Status status(SubjectStatus status) {
    KeyState key =
        switch (status.getKeyState()) {
          case LOADED -> KeyState.LOADED;
          case NOT_NEEDED -> KeyState.NOT_NEEDED;
          case EXISTS -> KeyState.EXISTS;
          case GONE -> KeyState.GONE;
          case UNAVAILABLE, KEY_STATE_UNSPECIFIED, UNRECOGNIZED -> KeyState.UNAVAILABLE;
        };
    return new Status(
        status.getName(),
        status.getScopeList().stream()
            .map(scope ->
                new SubjectScope(scope.getTableId(), ProtoBytes.fromProto(scope.getSelector())))
            .toList(),
        status.getWrappingKey(),
        status.getErased(),
        key,
        status.getProblem());
  }
}

package dev.isochrone.server.access;

import com.google.common.collect.Sets;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.BuiltInRole;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.audit.AuditLevel;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one request needs from its caller, and how it appears in the audit log.
 *
 * @param actions all must be permitted on the target. Without any, the caller must be known, and
 *     must be allowed to see the target's table if it has one
 * @param level the lowest level of the audit log that records the request if it is permitted
 * @param keys given a number, encodes the keys of at most that many of the request's first rows;
 *     called only for the audit log
 * @param detail for the audit log, what the request concerns besides a table, such as a node or a
 *     grant; may be empty
 * @param session the id of the request's write session, which must be the caller's; 0 if it has
 *     none
 */
public record Demand(
    Set<Action> actions,
    Target target,
    AuditLevel level,
    IntFunction<List<Bytes>> keys,
    String detail,
    long session) {
  /** Any caller with valid credentials. */
  public static final Demand KNOWN_CALLER =
      new Demand(Set.of(), Target.CLUSTER, AuditLevel.ALL, max -> List.of(), "");

  /**
   * Adds the action {@code admin} in two cases. Only administrators may read dropped tables,
   * because erasures leave their rows in place. And only they may use a table with row security in
   * a way that applies no policy ({@code UNFILTERED}). Such a use is {@code schema}, or one of the
   * actions of the role {@code WRITER}: {@code read}, {@code write} and {@code delete}.
   */
  public Demand {
    if (target.isDropped() && actions.contains(Action.READ)) {
      actions = Set.of(Action.READ, Action.ADMIN);
    } else if (target.status() == Target.Status.UNFILTERED
        && actions.stream()
            .anyMatch(each -> each == Action.SCHEMA || BuiltInRole.WRITER.includes(each))) {
      actions = Sets.immutableEnumSet(Sets.union(actions, Set.of(Action.ADMIN)));
    }
  }

  /** A request without a write session. */
  public Demand(
      Set<Action> actions,
      Target target,
      AuditLevel level,
      IntFunction<List<Bytes>> keys,
      String detail) {
    this(actions, target, level, keys, detail, /* session= */ 0);
  }

  /** A request that shows only that a table exists, or its definition. */
  public static Demand toSee(Target table) {
    return KNOWN_CALLER.on(table);
  }

  /** A request that changes nothing. */
  public static Demand toInspect(Action action) {
    return new Demand(Set.of(action), Target.CLUSTER, AuditLevel.ALL, max -> List.of(), "");
  }

  /** A change of the cluster. The parts of the detail are joined by blanks. */
  public static Demand toChange(Action action, Object... detail) {
    return new Demand(
        Set.of(action),
        Target.CLUSTER,
        AuditLevel.ADMIN,
        max -> List.of(),
        Stream.of(detail)
            .map(Object::toString)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(" ")));
  }

  /** A copy of this demand for a table or some of its rows. */
  public Demand on(Target other) {
    return new Demand(actions, other, level, keys, detail, session);
  }

  /** The same with the keys of its rows. */
  public Demand withKeys(IntFunction<List<Bytes>> others) {
    return new Demand(actions, target, level, others, detail, session);
  }

  /** The same with another detail for the audit log. */
  public Demand withDetail(String other) {
    return new Demand(actions, target, level, keys, other, session);
  }

  /** The same in a write session; 0 for none. */
  public Demand inSession(long id) {
    return new Demand(actions, target, level, keys, detail, id);
  }

  boolean isMetBy(Rights rights) {
    for (Action action : actions) {
      if (!rights.permits(action, target)) {
        return false;
      }
    }
    return !actions.isEmpty() || target.table().isEmpty() || rights.maySee(target);
  }

  /**
   * Says which grant these rights lack, and which of their conditions fail. For a caller that may
   * not see a table, the text does not reveal whether the table exists, its name if the request has
   * only its id, or that it has row security.
   */
  String lack(String call, Rights rights) {
    // Don't name the table if the request has only its id, and the caller may not see it.
    Target shown = target.isById() && !rights.maySee(target) ? Target.CLUSTER : target;
    String table = shown.table().map(name -> " on the table " + name).orElse("");
    if (actions.isEmpty()) {
      return "no grant" + table + failed(rights.unmetConditions(Action.READ, shown));
    }
    List<Action> missing =
        actions.stream().filter(action -> !rights.permits(action, target)).sorted().toList();
    // Row security has added the action admin to the demand. A caller that may see the table is
    // told why. For any other caller, admin is left out of the list, because it would reveal the
    // row security. It stays if it is the only missing action, because the list would be empty.
    if (shown.status() == Target.Status.UNFILTERED
        && !rights.maySee(target)
        && missing.size() > 1) {
      missing = missing.stream().filter(action -> action != Action.ADMIN).toList();
    } else if (shown.status() == Target.Status.UNFILTERED && rights.maySee(target)) {
      table += " (it has row security, which only SQL applies)";
    }
    return "no grant of the action %s%s that covers this %s%s"
        .formatted(
            missing.stream().map(Action::toString).collect(Collectors.joining(" and ")),
            table,
            call,
            failed(missing.stream().flatMap(action -> rights.unmetConditions(action, shown))));
  }

  private static String failed(Stream<String> conditions) {
    return conditions
        .distinct()
        .map(condition -> "; the condition '" + condition + "' does not hold")
        .collect(Collectors.joining());
  }
}

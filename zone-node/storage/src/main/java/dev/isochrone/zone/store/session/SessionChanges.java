package dev.isochrone.zone.store.session;

import java.util.List;

/**
 * The client sessions of a partition that have changed since the last call of {@code
 * SessionTable.takeChanges}. A session remembers the results of a client's writes, so that a
 * repeated write is not applied twice. The store takes these changes when it flushes a memtable,
 * and saves them with the rows. No session is in both lists.
 *
 * @param changed the current state of sessions that were created or used
 * @param ended the ids of ended sessions; some may also have been created since the last call
 */
public record SessionChanges(List<SessionRecord> changed, List<Long> ended) {
  public static final SessionChanges NONE = new SessionChanges(List.of(), List.of());

  public SessionChanges {
    changed = List.copyOf(changed);
    ended = List.copyOf(ended);
  }
}

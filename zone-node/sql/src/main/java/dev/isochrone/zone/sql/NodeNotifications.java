package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.Notification;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Writes a caller's notifications ({@code NOTIFY}) as rows of a <b>queue</b>, so that they commit
 * with the caller's transaction. A queue is a table, and each residency domain has its own. {@link
 * NotificationFeeds} reads the rows, and delivers them. Calls block.
 *
 * <p>The notifications of a transaction are divided into <b>parts</b>, one for each row. A row's
 * key is its home, the node's name, the time of sending, the number of the part, and the count of
 * parts.
 */
record NodeNotifications(
    NodeStores stores, TableGrants grants, DirectoryChanges changes, Waiter waiter) {
  /** The most notifications in one row. Even with the largest payloads, they fit a document. */
  private static final int PER_ROW_MAX = 64;

  private static final int CREATIONS_MAX = 10;
  private static final String FIELD = "notifications";

  Listeners listen() {
    admit("Sql/Listen", AuditLevel.ALL);
    return stores.listeners();
  }

  /**
   * Writes notifications in a transaction, and returns their queue. The rows get the wanted home if
   * the queue may be there, and otherwise this region.
   */
  TableSpec write(
      NodeTransaction transaction,
      Optional<Region> wantedHome,
      Collection<Notification> notifications,
      Set<DomainName> domains) {
    admit("Sql/Notify", AuditLevel.WRITES);
    StoreContext context = stores.context();
    // A migration can refuse the creation of a queue, as a closed table refuses writes. `repeat`
    // then waits as for a lock, and tries again. There are no closed tables to wait for beforehand.
    TableSpec queue =
        transaction.closed.repeat(List::of, transaction.waiter, () -> queueOf(narrowest(domains)));
    Region home =
        wantedHome
            .filter(region -> context.directory().mayHold(queue, region))
            .orElse(context.gateway().localRegion());
    long sent = stores.nextSendTime();
    List<List<Notification>> parts = Lists.partition(List.copyOf(notifications), PER_ROW_MAX);
    for (int i = 0; i < parts.size(); i++) {
      Key key =
          Key.of(
              home.name(), context.node().self().id().name(), sent, (long) i, (long) parts.size());
      transaction.table(queue).write(List.of(new Write(key, Optional.of(encode(parts.get(i))))));
    }
    return queue;
  }

  private void admit(String call, AuditLevel level) {
    SqlErrors.throwIfRefused(
        grants
            .caller()
            .admit(
                call,
                new Demand(Set.of(), Target.CLUSTER, level, max -> List.of(), grants.detail())));
  }

  /**
   * The one of these domains that lies within all the others. The notifications must leave none of
   * the domains, and the queue of that one keeps them in all. Empty if there are no domains; throws
   * if none lies within the others.
   */
  private Optional<DomainName> narrowest(Set<DomainName> names) {
    var domains = Maps.filterKeys(stores.context().directory().domains(), names::contains).values();
    Optional<DomainName> found =
        domains.stream()
            .filter(inner ->
                domains.stream().allMatch(outer -> outer.regions().containsAll(inner.regions())))
            .map(ResidencyDomain::name)
            .findFirst();
    if (found.isEmpty() && !names.isEmpty()) {
      throw SqlException.notSupported(
          "NOTIFY in a transaction with rows of the residency domains " + names);
    }
    return found;
  }

  /**
   * Finds or creates the queue of a domain. Two nodes may both find none, and both create one. But
   * a creation fails if any table has changed since {@code tables} was read, so only the first
   * succeeds. The other node finds that queue in its next attempt, and no domain gets two.
   */
  private TableSpec queueOf(Optional<DomainName> domain) {
    String obstacle = "";
    for (int attemptsLeft = CREATIONS_MAX; ; attemptsLeft--) {
      StoredTables tables = stores.tables();
      for (TableSpec queue : NotificationRows.queuesIn(new SqlTables(tables.all()))) {
        if (queue.placement().residency().equals(domain)) {
          return queue;
        }
      }
      if (attemptsLeft <= 0) {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
            "the first NOTIFY can't create its queue: %s", obstacle);
      }
      try {
        TableSpec queue = NotificationRows.define(domain, stores.context().node().clock().now());
        changes.change(new TableChange(tables, List.of(queue), List.of(), List.of()), waiter);
      } catch (SqlException e) {
        if (e.refusal().filter(Refusals::isClosed).isPresent()) {
          throw e;
        }
        obstacle = String.valueOf(e.getMessage());
        // Try again only if the tables have changed meanwhile. After any other failure, look for
        // the queue once more, and then give up.
        attemptsLeft =
            SqlErrors.toRefusal(e).code() == RefusalCode.CONDITION_FAILED ? attemptsLeft : 0;
      }
    }
  }

  private static Document encode(List<Notification> notifications) {
    ByteWriter out = new ByteWriter().varint(notifications.size());
    notifications.forEach(each ->
        out.u32(each.database()).u32(each.pid()).string(each.channel()).string(each.payload()));
    return Document.of(Map.of(FIELD, new Value.Binary(out.toBytes())));
  }

  /** Returns none for a row that a user has put into the table. */
  static List<Notification> decode(Document row) {
    try {
      return new ByteReader(
              row.fields().get(FIELD) instanceof Value.Binary bytes ? bytes.value() : Bytes.EMPTY)
          .list(1, in -> new Notification(in.u32(), in.u32(), in.string(), in.string()));
    } catch (FormatException e) {
      return List.of();
    }
  }
}

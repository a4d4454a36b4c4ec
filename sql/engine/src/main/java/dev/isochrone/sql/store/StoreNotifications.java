package dev.isochrone.sql.store;

import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.Notification;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Carries notifications between the nodes, for one caller. */
public interface StoreNotifications {
  /** Checks and audits a {@code LISTEN}, and returns the listeners of this node. */
  Listeners listen();

  /**
   * Lets a transaction send notifications if it commits.
   *
   * @param domains those that the notifications must not leave
   * @return the table to which it has written them
   */
  Optional<TableSpec> write(
      StoreTransaction transaction,
      Collection<Notification> notifications,
      Set<DomainName> domains);
}

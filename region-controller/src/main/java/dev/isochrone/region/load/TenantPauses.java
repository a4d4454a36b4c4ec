package dev.isochrone.region.load;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.traffic.NodeWriters;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How long the next moves of tenants must wait, in tables whose rows follow their users: the
 * controller moves a tenant to the region that writes it most. Each tenant has a cool-down after
 * its move, and each table a limit of moves per hour, over which its moves are spread evenly. The
 * directory has no record of the moves of tenants, so the controller keeps these times in memory.
 * Not thread-safe.
 */
final class TenantPauses {
  // When the pauses end, in the callers' nanoseconds, by the ids of tables and by the tokens of
  // tenants. A token is a hash of the tenant's key.
  private final Map<Integer, Long> tables = new HashMap<>();
  private final Map<Bytes, Long> tenants = new HashMap<>();

  void onMoved(FollowPolicy.Move move, long nanos) {
    tables.values().removeIf(end -> end - nanos <= 0);
    tenants.values().removeIf(end -> end - nanos <= 0);
    FollowUsers settings = move.table().placement().followUsers();
    tables.put(
        move.table().id(), nanos + Duration.ofHours(1).toNanos() / settings.movesPerHourMax());
    tenants.put(move.rows().path().scope().token(), nanos + settings.coolDown().toNanos());
  }

  Optional<Duration> ofTable(TableSpec table, long nanos) {
    return ifPositive(tables.getOrDefault(table.id(), nanos) - nanos);
  }

  Optional<Duration> ofTenant(NodeWriters.Rows tenant, long nanos) {
    return ifPositive(tenants.getOrDefault(tenant.path().scope().token(), nanos) - nanos);
  }

  private static Optional<Duration> ifPositive(long nanos) {
    return nanos > 0 ? Optional.of(Duration.ofNanos(nanos)) : Optional.empty();
  }
}

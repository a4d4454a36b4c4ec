package dev.isochrone.server.access;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Rights;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.access.Losses;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Remembers who did what while access control is off, so that an operator sees who would lose what
 * before turning it on. Only in memory. Thread-safe.
 */
public final class Usage {
  private static final int USES_MAX = 10_000;

  private final Set<Use> uses = ConcurrentHashMap.newKeySet();
  private final Ticker ticker;
  private final long startNanos;
  private volatile boolean isIncomplete;

  private record Use(Optional<Identity> caller, Action action, Optional<TableName> table) {}

  Usage(Ticker ticker) {
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
  }

  void add(Optional<Identity> caller, Demand demand) {
    for (Action action : demand.actions()) {
      Use use = new Use(caller, action, demand.target().table());
      if (uses.contains(use)) {
        continue;
      }
      if (uses.size() < USES_MAX) {
        uses.add(use);
      } else {
        isIncomplete = true;
      }
    }
  }

  /**
   * Returns the uses that the policy would not permit.
   *
   * @param tables gives the target that stands for all rows of a table; empty if the table does not
   *     exist
   */
  public Losses losses(AccessPolicy policy, Function<TableName, Optional<Target>> tables) {
    Map<Identity, Rights> rightsByCaller = new HashMap<>();
    SortedSet<Losses.Loss> losses = new TreeSet<>();
    for (Use use : uses) {
      Optional<Target> target =
          use.table().isPresent() ? tables.apply(use.table().get()) : Optional.of(Target.CLUSTER);
      Optional<Rights> rights =
          use.caller().map(caller -> rightsByCaller.computeIfAbsent(caller, policy::rightsOf));
      if (target.isPresent()
          && rights.stream().noneMatch(held -> held.permits(use.action(), target.get()))) {
        losses.add(
            new Losses.Loss(
                use.caller().map(caller -> caller.principal().toString()).orElse(""),
                use.action().toString(),
                use.table().map(TableName::toString).orElse(""),
                rights.stream().anyMatch(held -> held.permitsPartly(use.action(), target.get()))));
      }
    }
    return new Losses(losses, Duration.ofNanos(ticker.nanos() - startNanos), isIncomplete);
  }
}

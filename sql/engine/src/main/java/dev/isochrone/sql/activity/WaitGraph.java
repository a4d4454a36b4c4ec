package dev.isochrone.sql.activity;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.isochrone.model.row.TransactionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Who waits for whom among some backends. A lock holder that is not among them counts as ended. */
public final class WaitGraph {
  private final List<Backend> backends;
  private final SetMultimap<Integer, Integer> blockers = LinkedHashMultimap.create();
  private final Set<Integer> blocking;

  public WaitGraph(List<Backend> backends) {
    this.backends = backends;
    Map<TransactionId, Integer> pids = new HashMap<>();
    backends.forEach(each -> each.locks().owners().forEach(id -> pids.put(id, each.pid())));
    for (Backend waiter : backends) {
      for (TransactionId holder : waiter.locks().blockers()) {
        Integer pid = pids.get(holder);
        if (pid != null) {
          blockers.put(waiter.pid(), pid);
        }
      }
    }
    this.blocking = Set.copyOf(blockers.values());
  }

  public List<Backend> backends() {
    return backends;
  }

  public Set<Integer> blockersOf(int pid) {
    return blockers.get(pid);
  }

  public boolean waitsOrBlocks(int pid) {
    return blockers.containsKey(pid) || blocking.contains(pid);
  }
}

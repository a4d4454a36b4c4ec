package dev.isochrone.zone.partition;

import com.google.common.util.concurrent.MoreExecutors;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.replication.driver.RegionInbox;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Runs an inbox on its callers' threads, without pauses. */
public final class DirectInbox implements LinkLoop {
  private final Executor tasks = MoreExecutors.newSequentialExecutor(Runnable::run);

  private DirectInbox() {}

  public static Inbox open(OriginPartition sender, Layout layout, PartitionDelivery delivery) {
    return new RegionInbox(() -> new RegionInbox.Route(layout, delivery), new DirectInbox())
        .open(sender);
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public void executeAfter(Duration delay, Runnable task) {
    execute(task);
  }
}

package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.util.DataQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's entries to one follower, and continues after an error. Errors are normal,
 * because a purge can remove the entries that this thread is reading.
 *
 * <p>Ratis 3.3.1 would replace the appender together with its record of the follower, and take the
 * follower for a joining member. A change of members could then hang while this member leads.
 */
class RecoveringAppender extends GrpcLogAppender {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveringAppender.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private static final Field UNSENT_ENTRIES = RatisInternals.field(LogAppenderBase.class, "buffer");

  /**
   * Ratis' method that sets the next index to send. It also forgets the requests that await an
   * answer.
   */
  private static final Method SEND_FROM =
      RatisInternals.method(GrpcLogAppender.class, "updateNextIndex", long.class);

  RecoveringAppender(RaftServer.Division member, LeaderState leader, FollowerInfo follower) {
    super(member, leader, follower);
  }

  @Override
  public void run() throws IOException {
    String lastError = "";
    while (true) {
      try {
        super.run();
        return;
      } catch (IOException | RuntimeException | Error e) {
        if (!isRunning() || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        if (!lastError.equals(e.toString())) {
          lastError = e.toString();
          LOG.warn("{}: sending failed, and is repeated: {}", this, lastError);
        }
        rewind();
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }

  /** Goes back to the first entry that the follower has not acknowledged. */
  private void rewind() {
    try {
      ((DataQueue<?>) UNSENT_ENTRIES.get(this)).clear();
      SEND_FROM.invoke(this, getFollower().getMatchIndex() + 1);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis can't rewind an appender", e);
    }
  }
}

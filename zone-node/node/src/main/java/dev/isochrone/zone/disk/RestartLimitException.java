package dev.isochrone.zone.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The node refuses to start for a while, because its watchdog, which ends a node that hangs, has
 * ended it too often. It starts again after a pause.
 */
public final class RestartLimitException extends IOException {
  private static final long serialVersionUID = 1;

  RestartLimitException(Path file, WatchdogExits.Limits limits, String last) {
    super(
        "the watchdog has ended this node "
            + limits.exitsMax()
            + " times within "
            + limits.within().toMinutes()
            + " minutes, so it does not start for "
            + limits.pause().toSeconds()
            + " s after the last exit: "
            + last
            + ". Find the cause in the thread dumps of the node's log (for example a hanging disk)."
            + " To start the node at once, delete "
            + file);
  }
}

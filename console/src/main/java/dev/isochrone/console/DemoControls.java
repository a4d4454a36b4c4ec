package dev.isochrone.console;

import dev.isochrone.model.Region;
import java.io.IOException;

/** Stops and starts the regions of the demo. The calls block, and are idempotent. */
public interface DemoControls {
  /** Stops the region's servers as a crash would. */
  void stop(Region region);

  void start(Region region) throws IOException, InterruptedException;
}

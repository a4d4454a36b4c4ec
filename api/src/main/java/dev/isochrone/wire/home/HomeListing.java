package dev.isochrone.wire.home;

import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MovedScope;
import java.util.List;

/**
 * Moved homes, and the last changes.
 *
 * @param history oldest first
 */
public record HomeListing(List<MovedScope> homes, List<HomeChange> history) {
  public HomeListing {
    homes = List.copyOf(homes);
    history = List.copyOf(history);
  }
}

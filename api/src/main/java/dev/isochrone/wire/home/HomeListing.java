package dev.isochrone.wire.home;

import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MovedScope;
import java.util.List;

/**
 * The answer to a request for the moved homes: the sets of rows that have got another home than
 * their table's rule gave them, and the last changes of homes.
 *
 * @param history oldest first
 */
public record HomeListing(List<MovedScope> homes, List<HomeChange> history) {
  public HomeListing {
    homes = List.copyOf(homes);
    history = List.copyOf(history);
  }
}

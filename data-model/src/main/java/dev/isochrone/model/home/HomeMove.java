package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;

/**
 * The result of a request to move some rows to another home: what it did, or would do.
 *
 * @param scope names the rows, such as those of one partition key
 * @param homeVersion the version that the move created; the present one if nothing has changed
 */
public record HomeMove(TableName table, ScopeId scope, Region from, Region to, int homeVersion) {
  /** Whether the rows had this home before. */
  public boolean isUnchanged() {
    return from.equals(to);
  }
}

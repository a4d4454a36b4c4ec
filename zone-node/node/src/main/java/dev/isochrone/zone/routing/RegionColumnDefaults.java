package dev.isochrone.zone.routing;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Fills in the region column of keys when the client left it empty. In a table with such a column,
 * that part of the key names the row's home, and an empty text stands for the caller's region. The
 * node that the client has called fills it in, so that no node to which the request is forwarded
 * can choose another region. Requests that do not match their table remain unchanged and are
 * refused later.
 */
public final class RegionColumnDefaults {
  private RegionColumnDefaults() {}

  /**
   * The write with complete keys; empty if all keys are complete already.
   *
   * @param region the assumed region of a caller that does not name its own
   */
  public static Optional<WriteRequest> fill(
      Directory directory, WriteRequest request, Region region) {
    Optional<TableSpec> table = tableWithRegionColumn(directory, request.table());
    if (table.isEmpty()) {
      return Optional.empty();
    }
    Region caller = callerRegion(request.header(), region);
    List<KeyForm> keys = new ArrayList<>(request.rows().size());
    boolean isAnyFilled = false;
    for (RowWrite row : request.rows()) {
      if (!(row.key().in(table.get()) instanceof Outcome.Done<Key> done)) {
        return Optional.empty();
      }
      Optional<Key> filled = Placement.fillRegion(table.get(), done.value(), caller);
      isAnyFilled |= filled.isPresent();
      keys.add(new KeyForm.Typed(filled.orElse(done.value())));
    }
    return isAnyFilled ? Optional.of(request.of(keys)) : Optional.empty();
  }

  /** The read with a complete key; empty if its table has no region column. */
  public static Optional<ReadRequest> fill(
      Directory directory, ReadRequest request, Region region) {
    return tableWithRegionColumn(directory, request.table())
        .map(table ->
            request.of(complete(table, request.key(), callerRegion(request.header(), region))));
  }

  /** The key with its region column filled in. */
  public static KeyForm fill(Directory directory, TableName table, KeyForm key, Region caller) {
    return tableWithRegionColumn(directory, table)
        .map(spec -> complete(spec, key, caller))
        .orElse(key);
  }

  /**
   * Adds the completed key of the first row to the answer of a write, which has room for one key.
   *
   * @param writeRequest a result of {@code fill}
   */
  public static CompletableFuture<Outcome<WriteAnswer>> withCompleteKey(
      WriteRequest writeRequest, CompletableFuture<Outcome<WriteAnswer>> answer) {
    Key first = ((KeyForm.Typed) writeRequest.rows().get(0).key()).key();
    return answer.thenApply(outcome -> outcome.map(written -> written.withKey(first)));
  }

  public static Region callerRegion(RequestHeader header, Region region) {
    return header.callerRegion().orElse(region);
  }

  /** The table, if its keys have a region column that may be empty. */
  private static Optional<TableSpec> tableWithRegionColumn(Directory directory, TableName name) {
    return directory
        .table(name)
        .filter(table -> table.placement().rule() instanceof HomeRule.ByRegionColumn);
  }

  private static KeyForm complete(TableSpec table, KeyForm form, Region caller) {
    return form.in(table) instanceof Outcome.Done<Key> done
        ? Placement.fillRegion(table, done.value(), caller)
            .<KeyForm>map(KeyForm.Typed::new)
            .orElse(form)
        : form;
  }
}

package shop;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadLevel;
import java.time.Duration;

/**
 * Carts that every region writes by itself. Their items are a set, so concurrent additions merge.
 */
record Carts(IsochroneClient client) {
  String add(String cart, String item) throws RefusedException {
    var written = client.table("carts").patch(cart, Patch.EMPTY.add("items", item));
    return "added " + item + " in " + written.header().served().region();
  }

  /** Reads the local copy, which may be at most half a second behind the other regions. */
  String describe(String cart) throws RefusedException {
    return client
        .table("carts")
        .get(cart, ReadLevel.within(Duration.ofMillis(500)))
        .document()
        .map(row -> "the cart has " + row.getList("items", String.class))
        .orElse("the cart is empty");
  }
}

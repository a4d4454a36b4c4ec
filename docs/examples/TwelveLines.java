// Start a cluster and load its env file. Then run this from the root of a release or checkout:
//   java -cp 'target/launcher/*:target/launcher/lib/*' docs/examples/TwelveLines.java

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Uses the Java client with the tables of docs/examples/tables.yaml. */
public final class TwelveLines {
  private static final KeyForm LYON = KeyForm.of("FR", 2996944);
  private static final KeyForm BRON = KeyForm.of("FR", 3029706);
  private static final Document LYONS = document("name", "Lyon");
  private static final Document BRONS = document("name", "Bron");

  public static void main(String[] arguments) throws Exception {
    String[] endpoints = System.getenv("ISOCHRONE_ENDPOINTS").split(",");
    ClientConfig config = ClientConfig.forEndpoints(endpoints).withRegion(new Region("ap-south"));  // some nodes, and where we are
    try (IsochroneClient client = IsochroneClient.connect(config.withTimeout(Duration.ofMinutes(1)))) {  // new servers on one machine are slow
      Table cities = client.table("cities");
      WriteAnswer put = cities.put(LYON, LYONS);                                    // at its home, eu-west
      ReadAnswer strong = cities.get(LYON);                                         // from there, confirmed by a majority
      ReadAnswer nearby = cities.get(LYON, Consistency.EVENTUAL);                   // from ap-south, and says how old it is
      cities.put(LYON, LYONS, Condition.on(put.header().version()));                // only if it has not changed since
      cities.write(List.of(RowWrite.put(LYON, LYONS), RowWrite.put(BRON, BRONS)));  // both or none: one partition key

      Table carts = client.table("carts");                                          // written in every region
      ReadAnswer cart = carts.get("17");                                            // two devices see the same cart
      carts.put("17", document("tea", "green"), cart.context().orElseThrow());      // each replaces only what it has seen,
      carts.put("17", document("milk", "oat"), cart.context().orElseThrow());       // so both versions stay, as siblings
      carts.update("17", TwelveLines::merged);                                      // reads them all, and writes one

      System.out.println("the cart has " + carts.get("17").document().orElseThrow().fields().keySet());
      System.out.println("strong from " + strong.header().served().region() + ", nearby from " + nearby.header().served().region());
    }
  }

  /** A cart has a field for each item. The merged cart has the items of all siblings. */
  private static Document merged(List<Document> siblings) {
    return siblings.stream().reduce(Document.EMPTY, Document::with);
  }

  private static Document document(String field, String text) {
    return Document.of(Map.of(field, text));
  }
}

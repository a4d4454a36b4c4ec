package shop;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.List;

/**
 * The shop's command line. Each command stands for one request to an application server in a
 * region.
 */
public final class Shop {
  private static final String USAGE =
      """
      Usage: shop REGION register EMAIL NAME
             shop REGION find     EMAIL
             shop REGION order    EMAIL ITEM QUANTITY
             shop REGION cart     CART [ITEM]
             shop REGION mail""";

  private Shop() {}

  public static void main(String[] arguments) throws InterruptedException {
    try {
      System.out.println(run(List.of(arguments)));
    } catch (SQLException | RefusedException | IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private static String run(List<String> words)
      throws SQLException, RefusedException, InterruptedException {
    if (words.size() < 2) {
      throw new IllegalArgumentException(USAGE);
    }
    List<String> rest = words.subList(2, words.size());
    try (IsochroneClient client = Database.connect(new Region(words.get(0)))) {
      Database database = new Database(client);
      return switch (words.get(1) + "/" + rest.size()) {
        case "register/2" -> new Customers(database).register(rest.get(0), rest.get(1));
        case "find/1" -> new Customers(database).describe(rest.get(0));
        case "order/3" ->
            new Orders(database).place(rest.get(0), rest.get(1), Integer.parseInt(rest.get(2)));
        case "cart/1" -> new Carts(client).describe(rest.get(0));
        case "cart/2" -> new Carts(client).add(rest.get(0), rest.get(1));
        case "mail/0" -> new Mailer(client).confirmOrders();
        default -> throw new IllegalArgumentException(USAGE);
      };
    }
  }
}

package shop;

import dev.isochrone.client.GroupMember;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Follows the feed of orders, and writes one confirmation for each. */
record Mailer(IsochroneClient client) {
  record Order(String region, UUID customer, UUID id, String item, long quantity) {}

  record Mail(String region, UUID id, String text) {}

  /** Handles the orders up to now. A real mailer would go on for ever. */
  String confirmOrders() throws RefusedException, InterruptedException {
    long now = Instant.now().toEpochMilli();
    TypedTable<Order> orders = client.table("orders", Order.class);
    TypedTable<Mail> mails = client.table("mails", Mail.class);
    List<String> written = new ArrayList<>();
    try (GroupMember member = client.feedGroups().join("mailer")) {
      while (true) {
        Optional<GroupMember.Batch> batch = member.poll();
        if (batch.isEmpty()) {
          continue;
        }
        List<Mail> confirmations =
            batch.get().page().changes().stream()
                .filter(change -> change.before().isEmpty())
                .flatMap(
                    change ->
                        change
                            .after()
                            .map(row -> confirm(orders.toRow(change.key(), row)))
                            .stream())
                .toList();
        // The mails and the group's position are one transaction, so a crash repeats no mail.
        if (batch.get().commit(transaction -> putAll(transaction, mails, confirmations))) {
          confirmations.forEach(mail -> written.add(mail.text()));
          if (batch.get().page().upTo().millis() > now) {
            return written.isEmpty() ? "no new orders" : String.join("\n", written);
          }
        }
      }
    }
  }

  private static Mail confirm(Order order) {
    return new Mail(
        order.region(),
        order.id(),
        "Thank you for ordering " + order.quantity() + " " + order.item() + ".");
  }

  private static void putAll(Transaction transaction, TypedTable<Mail> table, List<Mail> mails)
      throws RefusedException {
    for (Mail mail : mails) {
      transaction.put(table, mail);
    }
  }
}

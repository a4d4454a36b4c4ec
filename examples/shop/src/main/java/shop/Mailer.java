package shop;

import dev.isochrone.client.GroupMember;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Transaction;
import dev.isochrone.client.TypedTable;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Follows the feed of orders, and writes one confirmation for each. */
record Mailer(IsochroneClient client) {
  private static final String GROUP = "mailer";

  /** Outside SQL, a row's key begins with its home. */
  record Order(String sql_home, long id, String item, long quantity) {}

  record Mail(String sql_home, long id, String text) {}

  /** Confirms the orders that exist now, and returns. A real mailer keeps polling. */
  String confirmOrders() throws RefusedException, InterruptedException {
    long now = Instant.now().toEpochMilli();
    List<String> written = new ArrayList<>();
    try (GroupMember member = client.feedGroups().join(GROUP)) {
      while (positionMillis() <= now) {
        Optional<GroupMember.Batch> batch = member.poll();
        if (batch.isPresent()) {
          handle(batch.get()).forEach(mail -> written.add(mail.text()));
        }
      }
    }
    return written.isEmpty() ? "no new orders" : String.join("\n", written);
  }

  /**
   * Writes a mail for each inserted order of the batch. The mails and the group's position in the
   * feed commit in one transaction, so a crash repeats no mail.
   */
  private List<Mail> handle(GroupMember.Batch batch) throws RefusedException {
    TypedTable<Order> orders = client.table("orders", Order.class);
    TypedTable<Mail> outbox = client.table("mails", Mail.class);
    List<Mail> mails =
        batch.page().changes().stream()
            .filter(change -> change.before().isEmpty())
            .flatMap(
                change ->
                    change.after().map(row -> confirm(orders.toRow(change.key(), row))).stream())
            .toList();
    return batch.commit(transaction -> putAll(transaction, outbox, mails)) ? mails : List.of();
  }

  private long positionMillis() throws RefusedException {
    return Objects.requireNonNull(client.feedGroups().list().get(GROUP)).orThrow().upTo().millis();
  }

  private static Mail confirm(Order order) {
    return new Mail(
        order.sql_home(),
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

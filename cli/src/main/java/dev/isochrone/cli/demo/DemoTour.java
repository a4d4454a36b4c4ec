package dev.isochrone.cli.demo;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;

import dev.isochrone.cli.output.Terminal;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.wire.failover.LeaseState;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import me.tongfei.progressbar.ProgressBar;

/** The demo's story: a shop goes from one region to three. It needs a cluster without tables. */
final class DemoTour {
  /** Number of puts in flight: enough for the leaders to commit in groups. */
  static final int IN_FLIGHT = 512;

  private static final String SHOP =
      """
      CREATE TABLE products (id serial PRIMARY KEY, name text, price numeric(8,2));
      CREATE TABLE customers (id serial PRIMARY KEY, name text, city text);
      CREATE TABLE orders (id serial PRIMARY KEY, product_id int REFERENCES products,
        customer_id int NOT NULL REFERENCES customers);
      INSERT INTO products (name, price) VALUES ('tea', 4.50), ('teapot', 29)\
      """;
  private static final String PAYMENTS =
      """
      CREATE TABLE payments (id serial PRIMARY KEY, amount numeric(8,2),
        customer_id int NOT NULL REFERENCES customers)
        WITH (home_of = 'customer_id', survive = 'region')\
      """;

  private static final String PRICE = "SELECT price FROM products WHERE id = 1";

  private record Customer(DemoSession session, String id) {
    static Customer signUp(DemoSession session, String name, String city, String returned)
        throws SQLException {
      String insert = "INSERT INTO customers (name, city) VALUES ('%s', '%s') RETURNING %s";
      return new Customer(session, session.show(insert.formatted(name, city, returned)).get(0));
    }

    void order() throws SQLException {
      session.show(
          "INSERT INTO orders (customer_id, product_id) VALUES (%s, 1) RETURNING id, sql_home"
              .formatted(id));
    }

    String ordersQuery() {
      return "SELECT id FROM orders WHERE customer_id = " + id + " ORDER BY id";
    }
  }

  private final DemoOutput output;
  private final InProcessCluster cluster;
  private final IsochroneClient client;

  DemoTour(DemoOutput output, InProcessCluster cluster, IsochroneClient client) {
    this.output = output;
    this.cluster = cluster;
    this.client = client;
  }

  void run(List<City> cities, boolean isShort)
      throws IOException, SQLException, RefusedException, InterruptedException {
    try (DemoSession europe = new DemoSession(output, cluster, EU_WEST);
        DemoSession america = new DemoSession(output, cluster, US_EAST);
        DemoSession asia = new DemoSession(output, cluster, AP_SOUTH)) {
      output.chapter("A shop with ordinary tables, which live in the region that creates them");
      europe.show(SHOP);
      Customer ada = Customer.signUp(europe, "Ada", "Lyon", "id");
      america.explain(PRICE, "Ran");

      followAdvice(europe);

      output.chapter(
          "The same statements are local in every region; a hidden column has each row's home");
      america.explain(PRICE, "Ran");
      Customer bob = Customer.signUp(america, "Bob", "Boston", "id, sql_home");
      Customer mira = Customer.signUp(asia, "Mira", "Mumbai", "id, sql_home");
      europe.awaitCopies("SELECT id FROM customers WHERE id = " + mira.id());

      cutLinks(ada, bob, mira);
      if (!isShort) {
        // Either region can be the heir, which must lack only Bob's next order.
        europe.awaitCopies(bob.ordersQuery());
        asia.awaitCopies(bob.ordersQuery());
        failOver(bob, europe);
        erase(ada);
      }
      load(cities, europe);
    }
  }

  private void followAdvice(DemoSession session) throws SQLException {
    output.chapter("Spread the shop over all regions, as 'isochrone locality advise' proposes");
    List<String> advice =
        session.show("SELECT statement, reason FROM isochrone_locality_advice ORDER BY step");
    session.show(String.join("\n", advice));
  }

  private void cutLinks(Customer ada, Customer bob, Customer mira)
      throws SQLException, RefusedException, InterruptedException {
    DemoSession europe = ada.session();
    DemoSession america = bob.session();
    output.chapter("The links of us-east are cut, and every region goes on");
    output.line("first, a table without homes: every region writes it, and the last write wins");
    europe.show("CREATE TABLE banners (id int PRIMARY KEY, text text) WITH (policy = 'lww')");
    setPaused(/* isPaused= */ true);
    output.line("with this setting, a statement fails if it needs another region");
    for (Customer customer : List.of(ada, bob, mira)) {
      customer.session().show("SET isochrone.regions = 'local'");
      customer.order();
    }
    output.line("a copy answers for the other side, and states its age");
    europe.show("SET isochrone.consistency = 'snapshot'");
    europe.explain("SELECT count(*) FROM orders", "Age");
    europe.show("RESET ALL");

    output.chapter("Both sides write the same banner; the write that loses is kept");
    europe.show("INSERT INTO banners VALUES (1, 'Tea week')");
    america.show("INSERT INTO banners VALUES (1, 'Free shipping')");
    setPaused(/* isPaused= */ false);
    europe.showWhenFound("SELECT value, region FROM isochrone_conflicts('banners')");
    europe.show("SELECT text FROM banners");
  }

  private void failOver(Customer bob, DemoSession europe)
      throws IOException, SQLException, RefusedException, InterruptedException {
    output.chapter("us-east crashes, and nobody has to get up");
    output.command("region leases --failover automatic");
    LeaseState unusedLeases = client.failovers().setLeases(LeasePolicy.Settings.AUTOMATIC);
    output.line("a commit of this table waits for a second region; an order does not");
    bob.session().show("RESET ALL");
    bob.session().show(PAYMENTS);
    bob.session()
        .show("INSERT INTO payments (customer_id, amount) VALUES (%s, 4.50)".formatted(bob.id()));
    setPaused(/* isPaused= */ true);
    bob.order();
    cluster.kill(US_EAST);
    output.line("us-east is down; the controllers fail it over after 16 s");
    DemoWait.until("us-east was not failed over", this::isAmericaFailedOver);
    client
        .failovers()
        .awaitCut(US_EAST, Duration.ofMinutes(1), output::result)
        .ifPresent(output::result);
    europe.show(
        "SELECT name, home_region('customers', sql_home) FROM customers WHERE id = " + bob.id());
    europe.show("SELECT amount FROM payments WHERE customer_id = " + bob.id());
    output.line("Bob orders again; ids jump after a failover, so that none repeats");
    new Customer(europe, bob.id()).order();
    europe.show(bob.ordersQuery());

    output.chapter("us-east returns with the missing order");
    cluster.start(List.of(US_EAST));
    setPaused(/* isPaused= */ false);
    output.command("region failback us-east");
    List<TableName> unusedTables = client.failovers().failBack(US_EAST);
    unusedLeases = client.failovers().setLeases(LeasePolicy.Settings.OFF);
    output.command("lost replay --all");
    LostTransaction.Settled replayed =
        client.lostTransactions().settleAll(Settlement.REPLAY, /* isPartial= */ false);
    output.result("replayed transactions: " + replayed.count());
    replayed.skipped().values().forEach(output::result);
    europe.show(bob.ordersQuery());
  }

  private boolean isAmericaFailedOver() throws RefusedException, InterruptedException {
    var _ = client.failovers().leases(); // It fetches the directory.
    return client.directory().overrides().versions().isFailedOver(US_EAST);
  }

  private void erase(Customer ada) throws SQLException {
    output.chapter("Ada is erased in all regions, with her orders and their history");
    ada.session().show("SELECT * FROM erase('customers', %s)".formatted(ada.id()));
    ada.session().show("SELECT name, sql_home FROM customers ORDER BY name");
  }

  private void load(List<City> cities, DemoSession session)
      throws SQLException, RefusedException, InterruptedException {
    output.chapter(
        "More rows to try: cities (GeoNames, CC BY 4.0), whose countries select their homes");
    TableName name = client.schema().createTable(DemoTable.cities()).name();
    Set<NodeId> _ =
        client.schema().awaitPropagation(directory -> directory.tables().containsKey(name));
    Table table = client.table(name.toString());
    try (ProgressBar bar = Terminal.progressBar("   cities", cities.size()).showSpeed().build()) {
      PutWindow.putAll(
          cities.size(),
          IN_FLIGHT,
          i -> put(table, cities.get(i)).whenComplete((answer, failure) -> bar.step()));
    }
    session.show("SELECT count(*), sum(population) FROM cities WHERE country = 'IN'");
  }

  private static CompletableFuture<WriteAnswer> put(Table table, City city) {
    return table.putAsync(new KeyForm.Typed(city.key()), city.document(), Condition.None.NONE);
  }

  /** Pauses or resumes the replication from and to us-east. */
  private void setPaused(boolean isPaused) throws RefusedException, InterruptedException {
    for (Region other : List.of(EU_WEST, AP_SOUTH)) {
      for (LinkOrder order :
          List.of(
              new LinkOrder(US_EAST, other, isPaused), new LinkOrder(other, US_EAST, isPaused))) {
        DemoWait.until(
            order.from() + " elected no leader", () -> !client.setLinkPaused(order).isEmpty());
      }
    }
    output.line("replication from and to us-east is " + (isPaused ? "paused" : "resumed"));
  }
}

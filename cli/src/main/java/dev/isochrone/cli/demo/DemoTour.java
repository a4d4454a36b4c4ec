package dev.isochrone.cli.demo;

import dev.isochrone.cli.demo.DemoCommand.Clients;
import dev.isochrone.cli.output.Terminal;
import dev.isochrone.cli.row.RowPrinter;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.cluster.Whereabouts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import me.tongfei.progressbar.ProgressBar;

/** The steps of the guided demo. It prints only data that it has just read. */
final class DemoTour {
  /** Number of puts in flight: enough for the leaders to commit in groups. */
  static final int IN_FLIGHT = 512;

  private static final String TABLE = "cities";
  private static final int LATER_MILLIS = 1_000;

  private final DemoOutput output;
  private final Clients clients;

  DemoTour(DemoOutput output, Clients clients) {
    this.output = output;
    this.clients = clients;
  }

  /** Returns whether the cities include the one that the tour needs. */
  static boolean canShow(List<City> cities) {
    return lyon(cities).isPresent();
  }

  private static Optional<City> lyon(List<City> cities) {
    return cities.stream()
        .filter(city -> city.name().equals("Lyon") && city.country().equals("FR"))
        .findAny();
  }

  /**
   * Shows all chapters.
   *
   * @param cluster empty to leave out those that need controllers
   */
  void run(List<City> cities, Optional<InProcessCluster> cluster)
      throws IOException, RefusedException, InterruptedException {
    load(cities);
    City lyon = lyon(cities).orElseThrow();
    String key = KeyText.format(lyon.key());
    showLocation(key);
    readAtHome(key);
    readNearby(key);
    writeFromAsia(key, lyon);
    new ConflictDemo(output, clients).run();
    if (cluster.isPresent()) {
      new ConflictDemo(output, clients).showCart();
      new TransferDemo(output, clients.europe()).run();
      new FollowDemo(output, clients).run();
      new FailoverDemo(output, clients, cluster.get()).run();
    }
  }

  private void load(List<City> cities) throws RefusedException, InterruptedException {
    Table table = clients.europe().table(TABLE);
    output.chapter(
        String.format(
            Locale.ROOT,
            "Loading %,d cities (GeoNames, CC BY 4.0) into %s(country, id); the country selects"
                + " the home region",
            cities.size(),
            table.name()));
    try (ProgressBar bar = Terminal.progressBar("   cities", cities.size()).showSpeed().build()) {
      PutWindow.putAll(
          cities.size(),
          IN_FLIGHT,
          i -> put(table, cities.get(i)).whenComplete((answer, failure) -> bar.step()));
    }
    output.line(
        "each row is stored on disk by a majority of its home region's zones; other regions"
            + " receive copies");
    Map<Region, SortedMap<Region, Long>> copies = awaitCopies(cities.size());
    List<String> columns = new ArrayList<>(List.of("copy in"));
    copies.keySet().forEach(home -> columns.add("home " + home));
    columns.add("rows");
    output.table(columns, rows(copies));
  }

  private static CompletableFuture<WriteAnswer> put(Table table, City city) {
    return table.putAsync(new KeyForm.Typed(city.key()), city.document(), Condition.None.NONE);
  }

  private static List<List<String>> rows(Map<Region, SortedMap<Region, Long>> copies) {
    List<List<String>> rows = new ArrayList<>();
    copies.forEach(
        (region, byHome) -> {
          List<String> row = new ArrayList<>(List.of(region.name()));
          copies
              .keySet()
              .forEach(
                  home ->
                      row.add(String.format(Locale.ROOT, "%,d", byHome.getOrDefault(home, 0L))));
          row.add(String.format(Locale.ROOT, "%,d", total(byHome)));
          rows.add(row);
        });
    return rows;
  }

  /** Waits until the copies in all regions have all rows. */
  private Map<Region, SortedMap<Region, Long>> awaitCopies(long expected)
      throws InterruptedException {
    return DemoWait.until(
        "not all regions received all rows",
        () -> {
          Map<Region, SortedMap<Region, Long>> copies = copies(clients.europe());
          boolean isComplete =
              copies.size() == DemoTable.regions().size()
                  && copies.values().stream().allMatch(byHome -> total(byHome) == expected);
          return isComplete ? Optional.of(copies) : Optional.empty();
        });
  }

  /** Returns the live rows by home region of each region's copy, as counted by its leaders. */
  private static Map<Region, SortedMap<Region, Long>> copies(IsochroneClient client) {
    TableName table = DemoTable.cities().name();
    SortedMap<Region, SortedMap<Region, Long>> copies = new TreeMap<>();
    for (ReplicaReport leader : StatusResponses.requestIfPermitted(client).leaders()) {
      SortedMap<Region, Long> byHome =
          copies.computeIfAbsent(leader.node().region(), region -> new TreeMap<>());
      leader.replica().rows().stream()
          .filter(count -> count.table().equals(table))
          .forEach(count -> byHome.merge(count.origin(), count.live(), Long::sum));
    }
    return copies;
  }

  private static long total(SortedMap<Region, Long> byHome) {
    return byHome.values().stream().mapToLong(Long::longValue).sum();
  }

  private void showLocation(String key) throws RefusedException {
    output.chapter("Where is Lyon stored?  isochrone where cities " + key);
    Whereabouts lyon = clients.europe().table(TABLE).locate(key);
    output.line("home       " + lyon.home().region() + ", epoch " + lyon.home().epoch());
    output.line("partition  " + lyon.partition() + ", slot " + lyon.slot().number());
    output.line(
        "leader     "
            + lyon.leader().map(Endpoint::node).map(Object::toString).orElse("not known"));
    output.line(
        "copies in  "
            + lyon.copies().stream()
                .map(copy -> copy.region().name())
                .collect(Collectors.joining(", ")));
  }

  private void readAtHome(String key) throws RefusedException {
    output.chapter(
        "Strong read from the home region: a majority of eu-west first confirms the leader");
    print(clients.europe().table(TABLE).get(key, Consistency.STRONG));
  }

  private void readNearby(String key) throws RefusedException, InterruptedException {
    output.chapter("Eventual read in Asia: the copy in ap-south answers and reports its staleness");
    print(clients.asia().table(TABLE).get(key, Consistency.EVENTUAL));
    DemoWait.pause(LATER_MILLIS);
    output.line("a second later, without a write: idle notices keep the copy fresh");
    print(clients.asia().table(TABLE).get(key, Consistency.EVENTUAL));
  }

  private void writeFromAsia(String key, City lyon) throws RefusedException {
    output.chapter("Write from Asia: any node forwards the write to the row's home region");
    WriteAnswer written = clients.asia().table(TABLE).put(key, lyon.document());
    output.line(DemoOutput.written(written));
    output.line("acknowledged after a majority of its zones had stored it on disk");
  }

  private void print(ReadAnswer answer) {
    AnswerHeader header = answer.header();
    output.line(answer.document().map(DocumentJson::text).orElse("no such row"));
    output.line(
        "served by  "
            + RowPrinter.servedBy(header.served())
            + "; version "
            + header.version().map(Object::toString).orElse("none")
            + "; staleness "
            + header.staleness().map(age -> age.toMillis() + " ms").orElse("unknown"));
  }
}

package dev.isochrone.chaos.upgrade;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadAnswer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A program that puts and gets rows. It uses only what the client of 0.1.0 has, so it runs with the
 * jars of every release and with those of this build.
 *
 * <p>After a line on standard input, it finishes its requests and prints a line. After another
 * line, it reads all rows once and ends. It ends at once if standard input does. It appends every
 * operation to a history file.
 */
@SuppressWarnings("deprecation") // 0.1.0 has only these names.
final class ReleasedApiClient {
  /** Rows have a home. Every client writes all of them. */
  static final String HOMED = "orders";

  /** Rows of a multi-master table. Each is written in one region only, so no write can be lost. */
  static final String MULTI_MASTER = "carts";

  static final List<String> REGIONS = List.of("eu-west", "us-east");

  private static final int ROWS = 10;
  private static final int WORKERS = 2;
  private static final long INTERVAL_MILLIS = 100;
  private static final int OPERATIONS_MAX = 10_000_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final IsochroneClient client;
  private final String region;
  private final int process;
  private final Writer history;
  private final AtomicInteger operations = new AtomicInteger();

  private ReleasedApiClient(IsochroneClient client, String region, int process, Writer history) {
    this.client = client;
    this.region = region;
    this.process = process;
    this.history = history;
  }

  /**
   * Runs the program.
   *
   * @param arguments endpoints, region, a number that no other client has, and the history file
   */
  public static void main(String... arguments) throws Exception {
    ClientConfig config =
        ClientConfig.to(arguments[0].split(",", -1)).from(new Region(arguments[1])).within(TIMEOUT);
    try (IsochroneClient client = IsochroneClient.connect(config);
        Writer history = Files.newBufferedWriter(Path.of(arguments[3]), StandardCharsets.UTF_8)) {
      new ReleasedApiClient(client, arguments[1], Integer.parseInt(arguments[2]), history).run();
    }
  }

  private void run() throws Exception {
    record("{\"type\":\"history\",\"format\":1,\"drill\":\"upgrade\",\"seed\":0,\"build\":\"\"}");
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    ScheduledExecutorService workers = Executors.newScheduledThreadPool(WORKERS);
    List<Future<?>> futures = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      int worker = process * WORKERS + i;
      futures.add(
          workers.scheduleWithFixedDelay(
              () -> putOrGet(worker), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
    }
    boolean isStopped = input.readLine() != null;
    workers.shutdown();
    boolean ended = workers.awaitTermination(TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS);
    for (Future<?> future : futures) {
      if (!future.isCancelled()) {
        future.get(); // Throws the exception that ended this worker.
      }
    }
    System.out.println(ended ? "stopped" : "requests take too long");
    if (isStopped && input.readLine() != null) {
      readAll();
    }
  }

  private void readAll() {
    for (String home : REGIONS) {
      for (int row = 0; row < ROWS; row++) {
        get(process * WORKERS, HOMED, home + "/" + row);
        get(process * WORKERS, MULTI_MASTER, home + "/" + row);
      }
    }
  }

  private void putOrGet(int worker) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    String table = random.nextBoolean() ? HOMED : MULTI_MASTER;
    String home = table.equals(HOMED) ? REGIONS.get(random.nextInt(REGIONS.size())) : region;
    String key = home + "/" + random.nextInt(ROWS);
    if (random.nextBoolean()) {
      put(worker, table, key);
    } else {
      get(worker, table, key);
    }
  }

  private void put(int worker, String table, String key) {
    int id = nextId();
    invoke(id, worker, table, key, "\"f\":\"write\",\"v\":\"" + id + "\"");
    Document document = Document.of(Map.of("value", new Value.Text(Integer.toString(id))));
    try {
      var version = client.table(table).put(key, document).header().version().orElseThrow();
      end("ok", id, "\"version\":\"" + version + "\"");
    } catch (RefusedException e) {
      end(e, id);
    }
  }

  /** Reads a row with the strongest consistency that its table has, which is the default. */
  private void get(int worker, String table, String key) {
    int id = nextId();
    String level = table.equals(HOMED) ? "strong" : "region_strong";
    invoke(id, worker, table, key, "\"f\":\"read\",\"level\":\"" + level + "\"");
    try {
      end("ok", id, "\"cells\":[" + cell(client.table(table).get(key)) + "]");
    } catch (RefusedException e) {
      end(e, id);
    }
  }

  private static String cell(ReadAnswer answer) {
    if (answer.header().version().isEmpty()) {
      return ""; // The row was never written.
    }
    List<String> values = new ArrayList<>();
    for (Document document : answer.documents()) {
      values.add(document.fields().get("value") instanceof Value.Text text ? text.value() : "?");
    }
    // Several siblings become a value that no client wrote.
    return "{\"version\":\"%s\",\"v\":\"%s\"}"
        .formatted(answer.header().version().get(), String.join("+", values));
  }

  private int nextId() {
    return process * OPERATIONS_MAX + operations.incrementAndGet();
  }

  /** Records a request. The time is that of the machine's monotonic clock, as in all processes. */
  private void invoke(int id, int worker, String table, String key, String action) {
    record(
        "{\"type\":\"invoke\",\"i\":%s,\"t_ns\":%s,\"proc\":%s,\"session\":\"\",\"region\":\"%s\",\"k\":\"%s/%s\",%s}"
            .formatted(id, System.nanoTime(), worker, region, table, key, action));
  }

  private void end(RefusedException e, int id) {
    boolean isUnknown = e.refusal().kind() == RefusalKind.UNKNOWN;
    String code = e.refusal().code() + ": " + e.refusal().message().replaceAll("[\"\\\\\n]", "'");
    end(isUnknown ? "unknown" : "fail", id, "\"code\":\"" + code + "\"");
  }

  private void end(String type, int id, String outcome) {
    record(
        "{\"type\":\"%s\",\"i\":%s,\"t_ns\":%s,%s}"
            .formatted(type, id, System.nanoTime(), outcome));
  }

  private synchronized void record(String line) {
    try {
      history.write(line + "\n");
      history.flush();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}

package dev.isochrone.cli.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.PutWindow;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Measures etcd or NATS with the loop, the keys and the values of {@code isochrone bench}. Like
 * that command, it talks to the leader. It prints lines of operation, requests in flight, rate, and
 * p50 in ms.
 *
 * <p>Arguments: {@code etcd|nats SERVER,... ROWS IN_FLIGHT WARM_SECONDS SECONDS}. With one request
 * in flight, it also measures gets.
 */
record PeerBench(int rows, int outstanding, Duration warm, Duration each) {
  private static final int VALUE_BYTES = 100;
  private static final String KEY_ZERO = "key-000000000000";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final byte[][] VALUES = new byte[1_024][VALUE_BYTES];

  public static void main(String[] arguments) throws Exception {
    Random random = new Random(1);
    for (byte[] value : VALUES) {
      random.nextBytes(value);
    }
    Map<Workload, RequestFactory.Sending> requests =
        arguments[0].equals("etcd") ? etcd(arguments[1]) : nats(arguments[1]);
    PeerBench bench =
        new PeerBench(
            Integer.parseInt(arguments[2]),
            Integer.parseInt(arguments[3]),
            Duration.ofSeconds(Long.parseLong(arguments[4])),
            Duration.ofSeconds(Long.parseLong(arguments[5])));

    PutWindow.putAll(bench.rows, 256, requests.get(Workload.PUT)::send);
    bench.measure(Workload.PUT, requests.get(Workload.PUT));
    if (bench.outstanding == 1) {
      bench.measure(Workload.GET, requests.get(Workload.GET));
    }
    System.exit(0); // The clients' threads are no daemons.
  }

  private void measure(Workload workload, RequestFactory.Sending sending)
      throws InterruptedException {
    run(sending, 256, warm);
    run(sending, outstanding, BenchPlan.SETTLE);
    List<RunResult> runs = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      runs.add(run(sending, outstanding, each));
    }
    RunResult median = new WorkloadResult(workload, outstanding, runs).median();
    System.out.printf(
        Locale.ROOT, "%s %d %.0f %.2f%n", workload, outstanding, median.rate(), median.millisAt(50));
  }

  private RunResult run(RequestFactory.Sending sending, int outstanding, Duration time)
      throws InterruptedException {
    return new ClosedLoop(Ticker.system(), new Random(), rows, TIMEOUT)
        .run(sending, new ClosedLoop.Run(outstanding, time, RequestRate.AT_ONCE), elapsed -> {});
  }

  /** Gets are linearizable by default. */
  private static Map<Workload, RequestFactory.Sending> etcd(String servers) {
    KV store =
        Client.builder()
            .endpoints(
                Stream.of(servers.split(",")).filter(PeerBench::leadsEtcd).findAny().orElseThrow())
            .build()
            .getKVClient();
    return Map.of(
        Workload.PUT,
        row -> store.put(ByteSequence.from(key(row), US_ASCII), ByteSequence.from(value(row))),
        Workload.GET,
        row -> store.get(ByteSequence.from(key(row), US_ASCII)));
  }

  private static boolean leadsEtcd(String server) {
    try (Client client = Client.builder().endpoints(server).build()) {
      StatusResponse status = client.getMaintenanceClient().statusMember(server).join();
      return status.getLeader() == status.getHeader().getMemberId();
    }
  }

  /**
   * The client's key-value API blocks, so this sends its requests. The stream's leader answers the
   * gets.
   */
  private static Map<Workload, RequestFactory.Sending> nats(String servers) throws Exception {
    Connection any = Nats.connect(servers);
    KeyValueConfiguration bucket =
        KeyValueConfiguration.builder()
            .name("bench")
            .storageType(StorageType.File)
            .replicas(3)
            .build();
    String leader =
        any.keyValueManagement().create(bucket).getBackingStreamInfo().getClusterInfo().getLeader();
    any.close();
    // The servers are n1 to n3, in the order of the argument.
    Connection connection =
        Nats.connect(servers.split(",")[Integer.parseInt(leader.substring(1)) - 1]);
    JetStream stream = connection.jetStream();
    return Map.of(
        Workload.PUT,
        row -> stream.publishAsync("$KV.bench." + key(row), value(row)),
        Workload.GET,
        row ->
            connection.requestWithTimeout(
                "$JS.API.STREAM.MSG.GET.KV_bench",
                ("{\"last_by_subj\":\"$KV.bench." + key(row) + "\"}").getBytes(US_ASCII),
                TIMEOUT));
  }

  private static String key(int row) {
    String digits = Integer.toString(row);
    return KEY_ZERO.substring(0, KEY_ZERO.length() - digits.length()) + digits;
  }

  private static byte[] value(int row) {
    return VALUES[row % VALUES.length];
  }
}

package dev.isochrone.cli.bench;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.PutWindow;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.Random;

/**
 * Sends puts to NATS with the loop, the keys and the values of {@code isochrone bench}. Like that
 * command, it talks to the leader.
 *
 * <p>The arguments {@code SERVER,... ROWS} write each row once. {@code SERVER,... ROWS WARM_SECONDS
 * SECONDS} overwrite random rows, and print the rate of 256 puts at a time, and then the median
 * milliseconds of one put at a time.
 */
record NatsBench(JetStream stream, int rows, byte[][] values) {
  private static final String KEY_ZERO = "key-000000000000";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  public static void main(String[] arguments) throws Exception {
    byte[][] values = new byte[1_024][100];
    Random random = new Random(1);
    for (byte[] value : values) {
      random.nextBytes(value);
    }
    try (Connection leader = connectToLeader(arguments[0].split(","))) {
      var bench = new NatsBench(leader.jetStream(), Integer.parseInt(arguments[1]), values);
      if (arguments.length == 2) {
        PutWindow.putAll(bench.rows, 256, bench.puts()::send);
        return;
      }
      Duration each = Duration.ofSeconds(Long.parseLong(arguments[3]));
      bench.run(256, Duration.ofSeconds(Long.parseLong(arguments[2])));
      bench.run(256, BenchPlan.SETTLE);
      System.out.println(bench.run(256, each).rate());
      bench.run(1, BenchPlan.SETTLE);
      System.out.println(bench.run(1, each).millisAt(50));
    }
  }

  /** Creates the bucket unless it exists. The servers are named n0 to n2, in the given order. */
  private static Connection connectToLeader(String[] servers) throws Exception {
    var bucket =
        KeyValueConfiguration.builder().name("bench").storageType(StorageType.File).replicas(3);
    try (Connection any = Nats.connect(servers[0])) {
      var stream = any.keyValueManagement().create(bucket.build()).getBackingStreamInfo();
      return Nats.connect(servers[Integer.parseInt(stream.getClusterInfo().getLeader().substring(1))]);
    }
  }

  private RunResult run(int outstanding, Duration time) throws InterruptedException {
    return new ClosedLoop(Ticker.system(), new Random(), rows, TIMEOUT)
        .run(puts(), new ClosedLoop.Run(outstanding, time, RequestRate.AT_ONCE), elapsed -> {});
  }

  /** The client's key-value API blocks, so this publishes the messages of that API itself. */
  private RequestFactory.Sending puts() {
    return row -> {
      String digits = Integer.toString(row);
      String key = KEY_ZERO.substring(0, KEY_ZERO.length() - digits.length()) + digits;
      return stream.publishAsync("$KV.bench." + key, values[row % values.length]);
    };
  }
}

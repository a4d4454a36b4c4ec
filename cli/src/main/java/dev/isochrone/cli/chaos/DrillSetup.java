package dev.isochrone.cli.chaos;

import com.google.common.base.Splitter;
import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.isochrone.chaos.report.ResultFile;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Identifies the program that runs drills by a checksum, so that stored results count only for the
 * same program. The version would not do, because all snapshots share one.
 */
final class DrillSetup {
  private static final int CHECKSUM_LENGTH = 12;

  private DrillSetup() {}

  static ResultFile.Setup ofThisProcess() throws IOException {
    List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
    boolean hasProxies = ToxiproxyProgram.find(System.getenv()).isPresent();
    return new ResultFile.Setup(
        checksum(System.getProperty("java.class.path"), options + " " + hasProxies),
        "Java %s on %s cores"
            .formatted(
                System.getProperty("java.version"), Runtime.getRuntime().availableProcessors()));
  }

  /** Returns a checksum of the options, and of the content of all jars and directories. */
  static String checksum(String classPath, String options) throws IOException {
    Hasher hasher = Hashing.murmur3_128().newHasher().putUnencodedChars(options);
    List<Path> entries =
        Splitter.on(File.pathSeparatorChar)
            .omitEmptyStrings()
            .splitToStream(classPath)
            .map(Path::of)
            .filter(Files::exists)
            .toList();
    for (Path entry : entries) {
      try (Stream<Path> files = Files.walk(entry.toRealPath())) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          Files.copy(file, Funnels.asOutputStream(hasher));
        }
      }
    }
    return hasher.hash().toString().substring(0, CHECKSUM_LENGTH);
  }
}

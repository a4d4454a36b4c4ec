package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import dev.isochrone.chaos.world.jvm.Environment;
import dev.isochrone.chaos.world.jvm.RareState;
import java.lang.reflect.Executable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Servers reach the outside world only in the ways that the simulator's {@link Environment}
 * replaces. {@code ForbiddenApiTest} covers clocks and randomness.
 */
@Tag("ci")
class EnvironmentTest {
  private static final Pattern SERVERS =
      Pattern.compile("dev\\.isochrone\\.(server|zone|region|sql|replicator|consensus|wire)\\..*");

  /** Members that wait, start threads, use the network, or bypass the paths of a disk. */
  private static final Pattern OUTSIDE =
      Pattern.compile(
          String.join(
              "|",
              "java.lang.Thread.(<init>|sleep|join|yield|isAlive|getState)",
              "java.lang.Object.(wait|notify.*)",
              "java.lang.(Process.*|management..*|ref.(WeakReference|SoftReference|Cleaner).(<init>|create))",
              "java.util.Timer..*",
              "java.util.concurrent.(ForkJoin.*|locks.LockSupport..*|TimeUnit.(sleep|timed.*))",
              "java.util.concurrent.CompletableFuture.(.*Timeout|delayedExecutor)",
              "java.io.(File.<init>|(File(Input|Output)Stream|File(Reader|Writer)|RandomAccessFile)..*)",
              "java.nio.channels.(.*Socket.*|Selector..*|Asynchronous.*|FileChannel.(open|force|map))",
              "java.nio.file.(Path.toFile|Files.getFileStore)",
              "java.net.((Server|Datagram)Socket..*|Socket.<init>|http..*)",
              "io.grpc.netty..*",
              "org.apache.ratis..*",
              "jetbrains.exodus..*"));

  /** Members of that kind whose results don't differ between two runs of a seed. */
  private static final Set<String> HARMLESS =
      Set.of(
          "java.lang.management.ManagementFactory.getThreadMXBean",
          "java.lang.management.ManagementFactory.getOperatingSystemMXBean",
          "java.lang.ProcessHandle.current",
          "java.lang.ProcessHandle.info",
          // The heap of a simulation never gets so full that the collector clears one.
          "java.lang.ref.SoftReference.<init>",
          // Without Netty's loops, it finds none.
          "io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap.currentExecutor");

  /** Classes that the simulator leaves out. Add one only with its reason. */
  private static final Pattern NOT_SIMULATED =
      Pattern.compile(
          String.join(
              "|",
              // The helpers of replaced classes.
              ".*\\.(consensus.ratis|store.xodus)\\..*",
              ".*\\.(LimitedSockets|TlsServerSockets|RevocationGuard|TcpTable)\\b.*",
              // TLS, the HTTP port, key services and identity providers are off.
              ".*\\.(TlsContexts|HttpEndpoint|(AwsKms|Vault)WrappingKey|ProviderKeys)\\b.*",
              // Commands for stopped servers, and reports on the JVM.
              ".*\\.(zone.offline|server.diagnostics)\\..*"));

  @Test
  void servers_reachTheOutside_onlyThroughTheEnvironment() {
    assertThat(
            accesses()
                .filter(access ->
                    OUTSIDE.matcher(member(access)).matches()
                        && !isReplaced(access)
                        && !HARMLESS.contains(member(access)))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  @Test
  void standIns_haveWhatServersCall() {
    assertThat(
            accesses()
                .filter(access -> isReplaced(access) && !hasStandIn(access))
                .map(JavaAccess::getDescription))
        .isEmpty();
  }

  /** After a rename, the simulator would silently run the product's method, or miss a state. */
  @Test
  void replacedAndProbedMethods_exist() {
    List<String> methods =
        ProductClasses.ALL.stream()
            .flatMap(type -> type.getMethods().stream())
            .map(method -> method.getOwner().getName().replace('.', '/') + "." + method.getName())
            .toList();
    Stream<String> named =
        Stream.concat(
            Environment.METHODS.keySet().stream(),
            Stream.of(RareState.values()).map(RareState::method));

    assertThat(
            named.filter(method ->
                method.matches("dev/isochrone/(?!chaos/world/).*") && !methods.contains(method)))
        .isEmpty();
  }

  /** Caffeine would clean up in the common pool, whose threads are not simulated. */
  @Test
  void caches_nameTheirExecutor() {
    assertThat(callersOf("Caffeine.executor")).containsAll(callersOf("Caffeine.newBuilder"));
  }

  private static List<String> callersOf(String member) {
    return accesses()
        .filter(access -> member(access).endsWith(member))
        .map(access -> access.getOrigin().getFullName())
        .toList();
  }

  private static Stream<JavaCodeUnitAccess<?>> accesses() {
    return ProductClasses.ALL.stream()
        .filter(type ->
            SERVERS.matcher(type.getName()).matches()
                && !NOT_SIMULATED.matcher(type.getName()).matches())
        .filter(type -> !Environment.CLASSES.containsKey(type.getName().replace('.', '/')))
        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream());
  }

  private static boolean isReplaced(JavaCodeUnitAccess<?> access) {
    return standInOf(access).isPresent();
  }

  /** The class and method that the simulator calls instead. */
  private static Optional<String> standInOf(JavaCodeUnitAccess<?> access) {
    String owner = access.getTargetOwner().getName().replace('.', '/');
    String called = owner + "." + access.getName();
    Map<String, String> classes =
        access.getName().equals("<init>") && Environment.SUBCLASSES.containsKey(owner)
            ? Environment.SUBCLASSES
            : Environment.CLASSES;
    return Optional.ofNullable(
            Environment.EVERYWHERE.getOrDefault(called, Environment.METHODS.get(called)))
        .or(() ->
            Optional.ofNullable(classes.get(owner)).map(type -> type + "." + access.getName()));
  }

  /** A stand-in for an instance method can have the receiver as a further parameter. */
  private static boolean hasStandIn(JavaCodeUnitAccess<?> access) {
    List<String> standIn = Splitter.on('.').splitToList(standInOf(access).orElseThrow());
    List<String> given =
        access.getTarget().getRawParameterTypes().stream().map(JavaClass::getName).toList();
    List<String> withReceiver =
        Stream.concat(Stream.of(access.getTargetOwner().getName()), given.stream()).toList();
    return candidates(standIn.get(0).replace('/', '.'), standIn.get(1))
        .map(method -> Stream.of(method.getParameterTypes()).map(Class::getName).toList())
        .anyMatch(taken -> taken.equals(given) || taken.equals(withReceiver));
  }

  private static Stream<Executable> candidates(String className, String name) {
    try {
      Class<?> type = Class.forName(className);
      return name.equals("<init>")
          ? Stream.of(type.getConstructors())
          : Stream.<Executable>of(type.getMethods())
              .filter(method -> method.getName().equals(name));
    } catch (ClassNotFoundException e) {
      return Stream.empty();
    }
  }

  private static String member(JavaAccess<?> access) {
    return access.getTargetOwner().getName() + "." + access.getName();
  }
}

package dev.isochrone.chaos.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * JDK methods that only listed classes may call. Time and randomness are passed in, so that the
 * simulator controls them. Calls and method references count alike.
 */
@Tag("ci")
class ForbiddenApiTest {
  /** Exceptions, as {@code class -> member}. Add one only with its reason in the commit. */
  private static final Set<String> ALLOWED =
      Set.of(
          "dev.isochrone.hlc.PhysicalClock -> java.lang.System.currentTimeMillis",
          "dev.isochrone.hlc.Ticker -> java.lang.System.nanoTime",
          // Identities are drawn once, before there is anything to replay.
          "dev.isochrone.server.disk.IdentityFile -> java.security.SecureRandom.<init>",
          "dev.isochrone.region.RegionController -> java.security.SecureRandom.<init>",
          // Session names are stored in the log, so replay does not draw them again.
          "dev.isochrone.zone.boot.ZoneNode -> java.security.SecureRandom.<init>",
          "dev.isochrone.local.InProcessCluster -> java.security.SecureRandom.<init>",
          "dev.isochrone.client.Dispatcher$RequestIds -> java.util.UUID.randomUUID",
          // The key of a hash table's function, which changes no result.
          "dev.isochrone.zone.store.memory.HashIndex -> java.security.SecureRandom.<init>",
          // Two processes that write one backup must differ in their ids.
          "dev.isochrone.cli.backup.RunCommand -> java.security.SecureRandom.<init>",
          // A password must be unpredictable.
          "dev.isochrone.cli.server.DevUser -> java.security.SecureRandom.<init>",
          // Jitter of retries. RetryState receives it as an argument.
          "dev.isochrone.client.Dispatcher -> java.util.concurrent.ThreadLocalRandom.current",
          // A server that has lost its heap or a vital thread can't stop in order.
          "dev.isochrone.cli.Main -> java.lang.Runtime.halt",
          "dev.isochrone.cli.Main -> java.lang.System.exit");

  private static final Set<String> TIME =
      Set.of(
          "java.lang.System.currentTimeMillis",
          "java.lang.System.nanoTime",
          "java.lang.Thread.sleep",
          "java.util.Calendar.getInstance",
          "java.util.concurrent.TimeUnit.sleep");

  private static final Set<String> RANDOMNESS =
      Set.of(
          "java.lang.Math.random",
          "java.lang.System.identityHashCode",
          "java.security.SecureRandom.<init>",
          "java.util.Random.<init>",
          "java.util.SplittableRandom.<init>",
          "java.util.UUID.randomUUID",
          "java.util.concurrent.ThreadLocalRandom.current");

  private static final Set<String> PROCESS_END =
      Set.of("java.lang.System.exit", "java.lang.Runtime.exit", "java.lang.Runtime.halt");

  private static final Set<String> UNBOUNDED_QUEUES =
      Set.of(
          "java.util.concurrent.LinkedBlockingQueue.<init>",
          "java.util.concurrent.LinkedBlockingDeque.<init>");

  /** Error Prone finds the calls that use these defaults without naming them. */
  private static final Set<String> MACHINE_DEFAULTS =
      Set.of(
          "java.nio.charset.Charset.defaultCharset",
          "java.time.ZoneId.systemDefault",
          "java.util.Locale.getDefault",
          "java.util.TimeZone.getDefault");

  @Test
  void localeCharsetAndTimeZone_areNamed() {
    noClassAccesses("a default of the machine", access -> MACHINE_DEFAULTS.contains(member(access)))
        .check(ProductClasses.ALL);
  }

  @Test
  void time_isPassedIn() {
    noClassAccesses(
            "the current time",
            access ->
                TIME.contains(member(access))
                    || (owner(access).getPackageName().startsWith("java.time")
                        && Set.of("now", "systemUTC", "systemDefaultZone", "system")
                            .contains(access.getName()))
                    || (member(access).equals("java.util.Date.<init>")
                        && parameters(access).isEmpty()))
        .check(ProductClasses.ALL);
  }

  @Test
  void randomness_isPassedIn() {
    noClassAccesses(
            "randomness",
            access ->
                RANDOMNESS.contains(member(access)) || access.getName().equals("parallelStream"))
        .check(ProductClasses.ALL);
  }

  @Test
  void onlyMain_endsTheProcess() {
    noClassAccesses("the end of the process", access -> PROCESS_END.contains(member(access)))
        .check(ProductClasses.ALL);
  }

  @Test
  void asynchronousStages_nameTheirExecutor() {
    noClassAccesses(
            "the common pool",
            access ->
                member(access).equals("java.util.concurrent.ForkJoinPool.commonPool")
                    || (access.getName().endsWith("Async")
                        && owner(access).isAssignableTo(CompletionStage.class)
                        && parameters(access).stream()
                            .noneMatch(type -> type.isAssignableTo(Executor.class))))
        .check(ProductClasses.ALL);
  }

  @Test
  void poolsAndQueues_areBounded() {
    noClassAccesses(
            "an unbounded pool or queue",
            access ->
                member(access).equals("java.util.concurrent.Executors.newCachedThreadPool")
                    || (UNBOUNDED_QUEUES.contains(member(access)) && parameters(access).isEmpty()))
        .check(ProductClasses.ALL);
  }

  @Test
  void staticFields_areFinal() {
    fields()
        .that()
        .areStatic()
        .and()
        .areDeclaredInClassesThat()
        .resideOutsideOfPackage("dev.isochrone.api..")
        .should()
        .beFinal()
        .check(ProductClasses.ALL);
  }

  @Test
  void onlyTheCommand_prints() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.isochrone.cli..")
        .should()
        .accessField(System.class, "out")
        .orShould()
        .accessField(System.class, "err")
        .check(ProductClasses.ALL);
  }

  private static ArchRule noClassAccesses(String what, Predicate<JavaAccess<?>> forbidden) {
    return noClasses()
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                what,
                access ->
                    forbidden.test(access)
                        && !ALLOWED.contains(
                            access.getOriginOwner().getFullName() + " -> " + member(access))));
  }

  private static String member(JavaAccess<?> access) {
    return owner(access).getFullName() + "." + access.getName();
  }

  private static JavaClass owner(JavaAccess<?> access) {
    return access.getTargetOwner();
  }

  private static List<JavaClass> parameters(JavaAccess<?> access) {
    return access.getTarget() instanceof CodeUnitAccessTarget target
        ? target.getRawParameterTypes()
        : List.of();
  }
}

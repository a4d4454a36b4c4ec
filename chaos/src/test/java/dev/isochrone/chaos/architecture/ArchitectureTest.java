package dev.isochrone.chaos.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import java.io.File;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Timer;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which packages may depend on which. Maven already checks the order of the modules. */
@Tag("ci")
class ArchitectureTest {
  /** Packages of functions and state machines: the same input gives the same output. */
  private static final String[] PURE = {
    "dev.isochrone.hlc..",
    "dev.isochrone.model..",
    "dev.isochrone.placement..",
    "dev.isochrone.conflict..",
    "dev.isochrone.replication",
    "dev.isochrone.region.directory..",
    "dev.isochrone.region.format..",
    "dev.isochrone.region.access",
    "dev.isochrone.region.departures",
    "dev.isochrone.region.homes",
    "dev.isochrone.region.load",
    "dev.isochrone.region.nodes",
    "dev.isochrone.region.tables",
    "dev.isochrone.region.votes",
    "dev.isochrone.zone.gossip",
    "dev.isochrone.client.retry..",
    "dev.isochrone.client.routing..",
    "dev.isochrone.chaos.history..",
    "dev.isochrone.chaos.check.."
  };

  /** The classes in the controller's features that log or use a thread. All others are pure. */
  private static final String DRIVERS =
      ".*\\.region\\.\\w+\\.(\\w+Driver|FailoverEnder|LeaderRounds|RegionFailovers|RegionRemover)(\\$.*)?";

  /** Packages that translate between protobuf messages and values. */
  private static final String[] EDGES = {
    "dev.isochrone.api..",
    "dev.isochrone.wire..",
    "dev.isochrone.replication.grpc..",
    "dev.isochrone.zone..grpc..",
    "dev.isochrone.region..grpc..",
    "dev.isochrone.server..",
    "dev.isochrone.client",
    "dev.isochrone.chaos.grpc.."
  };

  @Test
  void packages_haveNoCycles() {
    slices()
        .matching("dev.isochrone.(**)")
        .should()
        .beFreeOfCycles()
        // Keys and requests depend on tables. Released signatures force these two ways back.
        .ignoreDependency(TableSpec.Placement.class, ReadLevel.class)
        .ignoreDependency(HomeRule.ByRange.Span.class, KeyPart.class)
        .check(ProductClasses.ALL);
  }

  /** Subpackages count, so that no feature closes a cycle through its package {@code grpc}. */
  @ParameterizedTest
  @ValueSource(strings = {"dev.isochrone.zone", "dev.isochrone.region"})
  void featuresOfAServer_haveNoCycles(String server) {
    slices().matching(server + ".(*)..").should().beFreeOfCycles().check(ProductClasses.ALL);
  }

  @Test
  void node_knowsNothingOfSql() {
    noClasses()
        .that()
        .resideInAPackage("dev.isochrone.zone..")
        .and()
        .resideOutsideOfPackage("dev.isochrone.zone.sql..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.isochrone.sql..", "dev.isochrone.zone.sql..")
        .check(ProductClasses.ALL);
  }

  @Test
  void sqlAndTransactions_lieAboveTheOtherFeatures() {
    String sql = "dev.isochrone.zone.sql..";
    String boot = "dev.isochrone.zone.boot..";
    String transactions = "dev.isochrone.zone.transaction..";
    noClasses()
        .that()
        .resideOutsideOfPackages(sql, boot, transactions)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(transactions)
        .check(ProductClasses.ALL);
  }

  /** A coordinator and the leaders are on different nodes, so they share only the protocol. */
  @Test
  void rolesOfTransactions_keepTheirBorders() {
    String root = "dev.isochrone.zone.transaction";
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("assembly")
        .definedBy(root, root + ".grpc..")
        .layer("coordinator")
        .definedBy(root + ".coordinator..")
        .layer("recovery")
        .definedBy(root + ".recovery..")
        .layer("participant")
        .definedBy(root + ".participant..")
        .layer("protocol")
        .definedBy(root + ".protocol..")
        .whereLayer("assembly")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("coordinator")
        .mayOnlyBeAccessedByLayers("assembly")
        .whereLayer("recovery")
        .mayOnlyBeAccessedByLayers("assembly")
        .whereLayer("participant")
        .mayOnlyBeAccessedByLayers("assembly", "recovery")
        .check(ProductClasses.ALL);
  }

  @Test
  void ratis_staysInConsensus() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.isochrone.consensus.ratis..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(ProductClasses.ALL);
  }

  @Test
  void xodus_staysInItsStore() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.isochrone.zone.store.xodus..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("jetbrains.exodus..")
        .check(ProductClasses.ALL);
  }

  @Test
  void grpcAndMessages_stayAtTheEdges() {
    noClasses()
        .that()
        .resideOutsideOfPackages(EDGES)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc..", "dev.isochrone.api..", "com.google.protobuf..")
        .check(ProductClasses.ALL);
  }

  /** Libraries of hashes are the exception: the JDK has no murmur3. */
  @Test
  void purePackages_useOnlyTheJdk() {
    classes()
        .that()
        .resideInAnyPackage(PURE)
        .and()
        .haveNameNotMatching(DRIVERS)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "dev.isochrone..",
            "org.jspecify.annotations..",
            "com.google.errorprone.annotations..",
            "com.google.common.hash..",
            "com.dynatrace.hash4j.hashing..")
        .check(ProductClasses.ALL);
  }

  @Test
  void purePackages_haveNoThreadsFilesOrSockets() {
    noClasses()
        .that()
        .resideInAnyPackage(PURE)
        .and()
        .haveNameNotMatching(DRIVERS)
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.net.http..",
                    "java.util.logging..",
                    "java.util.concurrent.locks..")
                .or(assignableTo(Thread.class))
                .or(assignableTo(Executor.class))
                .or(assignableTo(Timer.class))
                .or(assignableTo(File.class))
                .or(assignableTo(Socket.class))
                .or(assignableTo(ServerSocket.class))
                .as("are threads, executors, locks, files, sockets or loggers"))
        .check(ProductClasses.ALL);
  }
}

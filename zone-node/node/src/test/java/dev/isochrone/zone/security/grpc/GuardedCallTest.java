package dev.isochrone.zone.security.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.v1.DropDomainAnswer;
import dev.isochrone.api.v1.DropDomainRequest;
import dev.isochrone.api.v1.LeadersGrpc;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.api.v1.TransferAnswer;
import dev.isochrone.api.v1.TransferRequest;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Connections;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.server.subject.SubjectKeys;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.admin.LeaderTransferHandler;
import dev.isochrone.zone.admin.grpc.LeadersFeature;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.disk.DiskUsageMonitor;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.routing.HomeFence;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.RowSealer;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes at a node whose audit log is slow or broken. */
class GuardedCallTest implements AuditTrail {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  private final List<String> happened = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();
  private final AccessControl control;
  private final RpcServer server;
  private final Channels channels =
      Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());

  GuardedCallTest(@TempDir Path dir) throws IOException {
    Directory directory =
        new Directory(
            1,
            new Directory.Cluster(new ClusterId("1".repeat(32)), "test"),
            new TreeMap<>(),
            new TreeMap<>());
    control =
        AccessControl.open(
            new AccessControl.Context(
                directory.cluster().id(),
                () -> AccessPolicy.NONE,
                () -> FormatLevel.NEWEST,
                this,
                PhysicalClock.system(),
                Ticker.system()),
            Optional.empty(),
            dir);
    BindableService tables =
        new TablesGrpc.TablesImplBase() {
          @Override
          public void dropDomain(
              DropDomainRequest request, StreamObserver<DropDomainAnswer> observer) {
            serve(observer, DropDomainAnswer.getDefaultInstance());
          }
        };
    BindableService leaders =
        new LeadersGrpc.LeadersImplBase() {
          @Override
          public void transfer(TransferRequest request, StreamObserver<TransferAnswer> observer) {
            serve(observer, TransferAnswer.getDefaultInstance());
          }
        };
    server =
        RpcServer.listen(
            ListenConfig.loopback(0),
            List.of(tables, leaders),
            Optional.of(new AccessInterceptor(control, permissions(dir), () -> directory)),
            Connections.ofProcess().internal());
  }

  /** Only the transfer is declared, so dropping a domain counts as a change by an administrator. */
  private static Permissions permissions(Path dir) throws IOException {
    RegionEntry region =
        TwoRegions.directory(TwoRegions.cities("FR")).region(TwoRegions.EU).orElseThrow();
    RegionDisks disks =
        new RegionDisks(
            new DiskUsageMonitor(DiskSpace.of(dir), DiskWatermarks.DEFAULT, Ticker.system()));
    Permissions permissions = new Permissions();
    new LeadersFeature(
            new LeaderTransferHandler(
                new LocalNode(
                    TwoRegions.SELF,
                    () -> region,
                    HomeFence.NONE,
                    new RowSealer(SubjectKeys.NONE),
                    () -> FormatLevel.FIRST),
                partition -> Optional.empty(),
                disks))
        .declare(permissions);
    return permissions;
  }

  @AfterEach
  void close() {
    channels.close();
    server.close();
    control.close();
  }

  @Test
  void change_startsOnlyOnceItsRecordIsOnTheDisk() {
    Future<?> answer = dropDomain();
    await().atMost(DEADLINE).until(() -> happened.contains("started"));
    happened.add("synced");

    disk.complete(true);

    assertThat(answer).succeedsWithin(DEADLINE);
    assertThat(happened).containsExactly("started", "synced", "served", "done");
  }

  @Test
  void change_recordCannotBeWritten_isRefused() {
    disk.complete(false);

    assertThat(dropDomain())
        .failsWithin(DEADLINE)
        .withThrowableThat()
        .withMessageContaining("audit log");
    assertThat(happened).containsExactly("started");
  }

  @Test
  void transfer_diskHangs_isServed() {
    Future<?> answer =
        LeadersGrpc.newFutureStub(channel()).transfer(TransferRequest.getDefaultInstance());

    assertThat(answer).succeedsWithin(DEADLINE);
  }

  private Future<?> dropDomain() {
    return TablesGrpc.newFutureStub(channel()).dropDomain(DropDomainRequest.getDefaultInstance());
  }

  private ManagedChannel channel() {
    return channels.to(new Address("127.0.0.1", server.port()));
  }

  private <A> void serve(StreamObserver<A> observer, A answer) {
    happened.add("served");
    observer.onNext(answer);
    observer.onCompleted();
  }

  @Override
  public CompletableFuture<Boolean> appendDurably(AuditEvent event) {
    happened.add(event.result());
    return disk;
  }

  @Override
  public boolean records(AuditLevel level) {
    return level == AuditLevel.ADMIN;
  }

  @Override
  public boolean tryAppend(AuditEvent event) {
    throw new AssertionError(event);
  }

  @Override
  public void appendRefusal(AuditEvent event) {
    throw new AssertionError(event);
  }
}

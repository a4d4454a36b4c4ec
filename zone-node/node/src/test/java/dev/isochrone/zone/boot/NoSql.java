package dev.isochrone.zone.boot;

import com.google.common.reflect.Reflection;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.zone.admin.LoadSamples;
import dev.isochrone.zone.admin.grpc.DefinedUndrops;
import dev.isochrone.zone.conflicts.grpc.DefinedReplays;
import dev.isochrone.zone.data.grpc.DefinedWrites;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.transaction.grpc.DefinedStatements;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;

/** Lets a node start without the module of SQL. Its tests must use no table that SQL defines. */
final class NoSql implements SqlLayer, NodeFeature {
  @Override
  public NodeFeature engine() {
    return this;
  }

  @Override
  public NodeFeature connections() {
    return this;
  }

  @Override
  public DefinedWrites writes() {
    return failing(DefinedWrites.class);
  }

  @Override
  public DefinedStatements statements() {
    return failing(DefinedStatements.class);
  }

  @Override
  public Optional<Refusal> checkDomainExit(TableName table) {
    return Optional.empty();
  }

  @Override
  public boolean wouldInheritRights(String name) {
    return false;
  }

  @Override
  public DefinedReplays replays() {
    return caller ->
        (id, committedAt, how) -> {
          throw new UnsupportedOperationException();
        };
  }

  @Override
  public DefinedUndrops undrops() {
    return failing(DefinedUndrops.class);
  }

  @Override
  public LoadSamples.Requests requests() {
    return new LoadSamples.Requests(0, 0, NodeSample.Statements.NONE);
  }

  @Override
  public void listen(MeterRegistry registry) {}

  @Override
  public void cancelAll() {}

  private static <T> T failing(Class<T> type) {
    return Reflection.newProxy(
        type,
        (proxy, method, arguments) -> {
          throw new AssertionError(method + " needs SQL");
        });
  }
}

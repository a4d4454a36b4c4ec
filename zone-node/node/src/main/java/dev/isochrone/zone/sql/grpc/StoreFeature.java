package dev.isochrone.zone.sql.grpc;

import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.store.Store;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.gateway.grpc.DataFeature;
import dev.isochrone.zone.security.grpc.SecurityFeature;
import dev.isochrone.zone.transaction.Transactions;

/** Gives each SQL connection its store. */
public final class StoreFeature implements NodeFeature {
  public StoreFeature(
      NodeParts node,
      Gateway gateway,
      Transactions transactions,
      DataFeature data,
      SecurityFeature security) {}

  /** The store of one connection. */
  public Store storeOf(Caller caller) {
    throw new UnsupportedOperationException();
  }
}

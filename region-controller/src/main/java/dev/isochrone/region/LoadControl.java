package dev.isochrone.region;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.region.control.BalanceDriver;
import dev.isochrone.region.control.ControlPlane;
import dev.isochrone.region.control.FollowDriver;
import dev.isochrone.region.control.FollowRequests;
import dev.isochrone.region.control.LoadCalls;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.grpc.FollowDirectoryService;
import dev.isochrone.region.grpc.GrpcLoadCalls;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.wire.grpc.Channels;

/** The parts of a controller that answer the requests which nodes observe: docs/adr/0039. */
record LoadControl(FollowDriver follow, BalanceDriver balance, FollowDirectoryService service) {
  static LoadControl of(
      ControlPlane controlPlane,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory,
      BalanceConfig config,
      Channels channels,
      Ticker ticker) {
    LoadCalls calls = new GrpcLoadCalls(channels);
    FollowDriver follow = new FollowDriver(controlPlane, calls, ticker, PhysicalClock.system());
    return new LoadControl(
        follow,
        new BalanceDriver(controlPlane, regionDirectory, calls, config, ticker),
        new FollowDirectoryService(new FollowRequests(controlPlane, follow::candidates)));
  }

  void advance() {
    follow.advance();
    balance.advance();
  }
}

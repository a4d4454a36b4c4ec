<?xml version="1.0" encoding="UTF-8"?>
<!-- The clients that PeerBench needs. Not a module: their versions of gRPC and Netty differ from ours. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.isochrone</groupId>
  <artifactId>isochrone-peers</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.7</version>
    </dependency>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
      <version>2.27.0</version>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.isochrone</groupId>
    <artifactId>isochrone</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>isochrone-chaos-drills</artifactId>
  <name>isochrone-chaos-drills</name>
  <description>Drills: faults and workloads for a local cluster, with checks and reports.</description>

  <dependencies>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-chaos-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-local-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-diagnosis</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-hlc</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

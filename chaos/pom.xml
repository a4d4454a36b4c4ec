<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.isochrone</groupId>
    <artifactId>isochrone</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>

  <artifactId>isochrone-chaos</artifactId>
  <name>isochrone-chaos</name>
  <description>Architecture tests, end-to-end tests and the deterministic simulator.</description>

  <dependencies>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-chaos-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-chaos-drills</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-local-cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-region-controller</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-client</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-hlc</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-consensus</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-sql-language</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-sql-engine</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.isochrone</groupId>
      <artifactId>isochrone-sql-pgwire</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>${tests.excluded} | processes</excludedGroups>
              <!-- With -Pci, this JVM lives long enough for the second compiler, which inlines as little as in a server (ADR 0042). -->
              <argLine>${tests.jvm.flags} -XX:TieredStopAtLevel=${tests.chaos.tier} -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700 -XX:LoopOptsCount=8</argLine>
            </configuration>
          </execution>
          <!--
            A cluster of processes runs alone. Each server has its own session, and Linux divides the processors equally among
            sessions (autogroup): beside twelve busy servers, all other tests together would get a thirteenth.
          -->
          <execution>
            <id>clusters-of-processes</id>
            <goals>
              <goal>test</goal>
            </goals>
            <phase>${tests.processes.phase}</phase>
            <configuration>
              <groups>processes</groups>
              <systemPropertyVariables>
                <junit.jupiter.execution.parallel.enabled>false</junit.jupiter.execution.parallel.enabled>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.isochrone</groupId>
    <artifactId>isochrone</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>isochrone-limits</artifactId>
  <packaging>pom</packaging>
  <name>isochrone-limits</name>
  <description>Runs Checkstyle on the sources of all modules.</description>

  <properties>
    <!-- The modules to check, as a pattern of their directories. -->
    <lint.modules>**</lint.modules>
    <lint.root>${project.basedir}/../..</lint.root>
    <lint.files>${lint.modules}/src/*/java/**/*.java</lint.files>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>3.6.0</version>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>14.6.0</version>
          </dependency>
        </dependencies>
        <configuration>
          <configLocation>${lint.root}/chaos/checkstyle.xml</configLocation>
          <sourceDirectories>
            <sourceDirectory>${lint.root}</sourceDirectory>
          </sourceDirectories>
          <includes>${lint.files}</includes>
          <excludes>**/target/**</excludes>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>check</goal>
            </goals>
            <phase>verify</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenure</groupId>
    <artifactId>tenure-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>tenure-simulation</artifactId>

  <name>Tenure :: Simulation</name>
  <description>Tests your own code under crashes, pauses and partitions, in one thread with a virtual clock.</description>

  <properties>
    <module.name>io.tenure.testkit.sim</module.name>
  </properties>

  <dependencies>
    <!-- The simulated stores are built on the model of the in-memory store. -->
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>tenure-backend-inmemory</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>tenure-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
    </dependency>
  </dependencies>
</project>

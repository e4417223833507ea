<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.registry</groupId>
    <artifactId>registry</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>registry-client</artifactId>
  <name>registry-client</name>
  <description>A Java client for service discovery and configuration, for Registry and Nacos</description>

  <properties>
    <string.concatenation>inline</string.concatenation>
    <forkCount>${client.forks}</forkCount>
    <!-- Starts the longest classes early, so that the forks end together. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <!-- For applications that have it; only what shows the client's figures to it needs it. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>

    <dependency>
      <!-- Virtual time, in which clients are simulated. -->
      <groupId>io.registry</groupId>
      <artifactId>registry-distro</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-distro</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Tests read what is told to native images. -->
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <!-- The other packages are internal, and only on the source path. -->
            <sourceFileIncludes>
              <include>io/registry/client/*.java</include>
              <include>io/registry/client/metrics/*.java</include>
            </sourceFileIncludes>
            <additionalOptions>-sourcepath "${project.build.sourceDirectory}${path.separator}${project.build.directory}/generated-sources/java-templates"</additionalOptions>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Tests need names with several addresses. -->
          <argLine>${test.jvm-options} ${test.jit} ${test.soak} -Djdk.net.hosts.file=src/test/resources/hosts</argLine>
        </configuration>
      </plugin>
      <plugin>
        <!-- Writes the version into src/main/java-templates. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>templating-maven-plugin</artifactId>
        <version>${templating-plugin.version}</version>
        <executions>
          <execution>
            <id>version</id>
            <goals>
              <goal>filter-sources</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The simulations run long enough to gain from the optimizing compiler. -->
      <id>long</id>
      <properties>
        <test.jit/>
      </properties>
    </profile>
  </profiles>
</project>

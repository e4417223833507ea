<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.registry</groupId>
    <artifactId>registry</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>registry-junit</artifactId>
  <name>registry-junit</name>
  <description>A JUnit extension that starts a Registry server for an application's tests, and injects faults</description>

  <dependencies>
    <dependency>
      <!-- Of the version that the application's tests have. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-client</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>server-as-resource</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="${io.registry:registry-server:jar}"
                      tofile="${project.build.outputDirectory}/io/registry/junit/registry-server.jar"
                      preservelastmodified="true"/>
                <unzip src="${io.registry:registry-server:jar}" dest="${project.build.outputDirectory}">
                  <patternset includes="META-INF/THIRD-PARTY-NOTICES.txt"/>
                </unzip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- As applications have it. -->
          <classpathDependencyExcludes>io.registry:registry-server</classpathDependencyExcludes>
          <!-- Most of these tests wait, for a server's start or for a fault to be noticed. -->
          <forkCount>3</forkCount>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Only packaging needs the server. With -Dunpackaged, this module and its dependents do not wait for it. -->
      <id>packaged</id>
      <activation>
        <property>
          <name>!unpackaged</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <!-- The executable jar, which becomes a resource of this one: nothing of it is for the class path of others. -->
          <groupId>io.registry</groupId>
          <artifactId>registry-server</artifactId>
          <version>${project.version}</version>
          <scope>provided</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

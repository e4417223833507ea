<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.registry</groupId>
    <artifactId>registry</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>registry-grpc-resolver</artifactId>
  <name>registry-grpc-resolver</name>
  <description>A gRPC name resolver that finds services in Registry</description>

  <dependencies>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
    </dependency>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-junit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Tests move hosts by rewriting this file. -->
          <argLine>${test.jvm-options} ${test.jit} -Djdk.net.hosts.file=target/hosts -Djava.security.properties=src/test/resources/no-dns-cache.properties</argLine>
          <systemPropertyVariables>
            <tests.grpc.version>${grpc.version}</tests.grpc.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>oldest-grpc</id>
            <phase>${repeated-tests.phase}</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <classpathDependencyExcludes>io.grpc:*</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>io.grpc</groupId>
                  <artifactId>grpc-netty-shaded</artifactId>
                  <version>${grpc.oldest-version}</version>
                  <!-- The class path has these already, and Maven would warn of each. -->
                  <exclusions>
                    <exclusion>
                      <groupId>com.google.code.gson</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                      <groupId>com.google.errorprone</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                      <groupId>com.google.guava</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                      <groupId>io.perfmark</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                    <exclusion>
                      <groupId>org.codehaus.mojo</groupId>
                      <artifactId>*</artifactId>
                    </exclusion>
                  </exclusions>
                </dependency>
              </additionalClasspathDependencies>
              <systemPropertyVariables>
                <tests.grpc.version>${grpc.oldest-version}</tests.grpc.version>
                <tests.report-suffix>-grpc-${grpc.oldest-version}</tests.report-suffix>
              </systemPropertyVariables>
              <reportNameSuffix>grpc-${grpc.oldest-version}</reportNameSuffix>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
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
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.registry</groupId>
    <artifactId>registry</artifactId>
    <version>${revision}</version>
  </parent>

  <!-- It has no sources, so only packaging does any work. ShadedClientIT in registry-example tests it. -->
  <artifactId>registry-client-shaded</artifactId>
  <name>registry-client-shaded</name>
  <description>The Java client for Registry and Nacos, with relocated copies of gRPC, Guava and Jackson</description>

  <properties>
    <module.name>registry.client.shaded</module.name>
    <client.files>${project.basedir}/../registry-client/target/registry-client-${project.version}</client.files>
    <release.files>${project.basedir}/../registry-server/src/release</release.files>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <!-- What goes into the jar. Applications do not inherit an optional dependency, so this pom needs no rewriting. -->
      <groupId>io.registry</groupId>
      <artifactId>registry-client</artifactId>
      <optional>true</optional>
      <!-- These have only annotations, or nothing. -->
      <exclusions>
        <exclusion>
          <groupId>com.google.android</groupId>
          <artifactId>annotations</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.code.findbugs</groupId>
          <artifactId>jsr305</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotations</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.guava</groupId>
          <artifactId>listenablefuture</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.j2objc</groupId>
          <artifactId>j2objc-annotations</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>animal-sniffer-annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>notices</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.outputDirectory}/META-INF"/>
                <path id="bundled">
                  <restrict>
                    <path refid="maven.runtime.classpath"/>
                    <name regex="(^|/)(?!registry-|slf4j-|jspecify-)[^/]+\.jar$" handledirsep="true"/>
                  </restrict>
                </path>
                <java sourcefile="${release.files}/ThirdPartyNotices.java" fork="true" failonerror="true">
                  <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
                  <arg value="This jar contains these libraries, relocated to io.registry.shaded, and without their native parts."/>
                  <arg pathref="bundled"/>
                  <arg file="${release.files}/licences"/>
                  <arg file="${project.build.outputDirectory}/META-INF/THIRD-PARTY-NOTICES.txt"/>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- A second build would otherwise start from the jar that the first has shaded. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <excludes>
              <exclude>io.registry:registry-api</exclude>
              <exclude>org.jspecify:*</exclude>
              <exclude>org.slf4j:*</exclude>
            </excludes>
          </artifactSet>
          <relocations>
            <relocation>
              <pattern>com.google.</pattern>
              <shadedPattern>io.registry.shaded.com.google.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.grpc.</pattern>
              <shadedPattern>io.registry.shaded.io.grpc.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>io.perfmark.</pattern>
              <shadedPattern>io.registry.shaded.io.perfmark.</shadedPattern>
            </relocation>
            <relocation>
              <pattern>tools.jackson.</pattern>
              <shadedPattern>io.registry.shaded.tools.jackson.</shadedPattern>
            </relocation>
            <relocation>
              <!-- If an application has both clients, the first on its class path so uses no class of the other. -->
              <pattern>io.registry.proto.</pattern>
              <shadedPattern>io.registry.shaded.proto.</shadedPattern>
            </relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <!-- Without these, Netty looks for no native library, and uses the sockets and the TLS of the JDK. -->
                <exclude>META-INF/native/**</exclude>
                <exclude>**/netty/channel/epoll/**</exclude>
                <exclude>**/netty/internal/tcnative/**</exclude>
                <!-- These describe the libraries under their old names. -->
                <exclude>%regex[META-INF/(maven|native-image|proguard|versions)/.*]</exclude>
                <exclude>META-INF/*.properties</exclude>
                <exclude>META-INF/MANIFEST.MF</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
                <exclude>module-info.class</exclude>
                <!-- The notices quote these. -->
                <exclude>%regex[META-INF/(?!THIRD-PARTY-NOTICES).*(LICENSE|NOTICE).*]</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                <Implementation-Title>${project.name}</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
              <resource>META-INF/LICENSE</resource>
              <file>${project.basedir}/../LICENSE</file>
            </transformer>
          </transformers>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper-plugin.version}</version>
        <executions>
          <execution>
            <!-- Those of the client, which has made them whenever this module is installed or signed. -->
            <id>sources-and-javadoc</id>
            <goals>
              <goal>attach-artifact</goal>
            </goals>
            <configuration>
              <skipAttach>${maven.javadoc.skip}</skipAttach>
              <artifacts>
                <artifact>
                  <file>${client.files}-sources.jar</file>
                  <classifier>sources</classifier>
                </artifact>
                <artifact>
                  <file>${client.files}-javadoc.jar</file>
                  <classifier>javadoc</classifier>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>${install-plugin.version}</version>
      </plugin>
    </plugins>
  </build>
</project>

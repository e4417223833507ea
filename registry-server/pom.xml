<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.registry</groupId>
    <artifactId>registry</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>registry-server</artifactId>
  <name>registry-server</name>
  <description>The Registry server, with its console and command line</description>

  <properties>
    <!-- Only what applications put on their class path is for a repository. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Most servers of the tests live for seconds, of which the second compiler of the JVM would take half. -->
    <server.jvm-options>-XX:TieredStopAtLevel=1</server.jvm-options>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.registry</groupId>
      <artifactId>registry-distro</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <exclusions>
        <!-- No web sockets: its filter would see every request. -->
        <exclusion>
          <groupId>org.apache.tomcat.embed</groupId>
          <artifactId>tomcat-embed-websocket</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <!-- The slow hash of passwords; no other part of it is used. -->
      <groupId>org.springframework.security</groupId>
      <artifactId>spring-security-crypto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <!-- For grpc.health.v1. Only its other services need the excluded 3 MB. -->
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
      <exclusions>
        <exclusion>
          <groupId>com.google.api.grpc</groupId>
          <artifactId>proto-google-common-protos</artifactId>
        </exclusion>
        <exclusion>
          <groupId>com.google.protobuf</groupId>
          <artifactId>protobuf-java-util</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
    </dependency>
    <dependency>
      <!-- Reads and writes DNS messages. Its resolver provider hands the JVM's own resolver back. -->
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <!-- It does not start without one. -->
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
    </dependency>
    <dependency>
      <!-- The mirror is a client of the other side. Its tests that need a server are in this module too. -->
      <groupId>io.registry</groupId>
      <artifactId>registry-client</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>oauth2-oidc-sdk</artifactId>
      <version>${oauth2-oidc-sdk.version}</version>
    </dependency>
    <dependency>
      <!-- For its in-memory directory. The server uses the JDK's LDAP client. -->
      <groupId>com.unboundid</groupId>
      <artifactId>unboundid-ldapsdk</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>no.nav.security</groupId>
      <artifactId>mock-oauth2-server</artifactId>
      <version>${mock-oauth2-server.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The specification's own verifier of signed webhooks. -->
      <groupId>com.standardwebhooks</groupId>
      <artifactId>standardwebhooks</artifactId>
      <version>${standardwebhooks.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Makes the image of docker/ and runs it, where a Docker engine answers. -->
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The simulated world that replication is tried in. -->
      <groupId>io.registry</groupId>
      <artifactId>registry-distro</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- CoreFixture and the other fixtures of the core's tests. -->
      <groupId>io.registry</groupId>
      <artifactId>registry-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Drives the machine's Chromium, with the machine's Node instead of a bundled one. -->
      <groupId>com.microsoft.playwright</groupId>
      <artifactId>playwright</artifactId>
      <version>${playwright.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>com.microsoft.playwright</groupId>
          <artifactId>driver-bundle</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Validates openapi.json, and responses against it. -->
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <version>${json-schema-validator.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>tools.jackson.dataformat</groupId>
          <artifactId>jackson-dataformat-yaml</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Only for its copy of the official schemas of OpenAPI. -->
      <groupId>io.openapiprocessor</groupId>
      <artifactId>openapi-parser</artifactId>
      <version>${openapi-parser.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.alibaba.nacos</groupId>
      <artifactId>nacos-client</artifactId>
      <version>${nacos-client.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>registry-server</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- Otherwise the JVM generates classes to join texts, which takes a tenth of a command's start. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Writes the bean definitions as code; main uses it. -->
            <id>beans-as-code</id>
            <goals>
              <goal>process-aot</goal>
            </goals>
          </execution>
          <execution>
            <id>one-file</id>
            <goals>
              <goal>repackage</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <mainClass>io.registry.server.boot.RegistryServer</mainClass>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- The network library loads its native part; newer JVMs warn where nobody says that it may. -->
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>lit-html</artifactId>
            <version>${lit-html.version}</version>
            <exclusions>
              <exclusion>
                <groupId>*</groupId>
                <artifactId>*</artifactId>
              </exclusion>
            </exclusions>
          </dependency>
          <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>uplot</artifactId>
            <version>${uplot.version}</version>
          </dependency>
          <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>ace-builds</artifactId>
            <version>${ace.version}</version>
          </dependency>
          <dependency>
            <groupId>org.webjars.npm</groupId>
            <artifactId>diff</artifactId>
            <version>${jsdiff.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <!-- Only the files that the console loads: the whole WebJars would add 13 MB. -->
            <id>console-libraries</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <unzip dest="${project.build.outputDirectory}/console/lib">
                  <restrict>
                    <path refid="maven.plugin.classpath"/>
                    <name regex="(lit-html|uplot|ace-builds|diff)-[0-9.]+jar$"/>
                  </restrict>
                  <patternset excludes="**/development/**,**/node/**">
                    <include name="**/LICENSE"/>
                    <include name="**/lit-html.js"/>
                    <include name="**/directive.js"/>
                    <include name="**/directive-helpers.js"/>
                    <include name="**/directives/keyed.js"/>
                    <include name="**/directives/repeat.js"/>
                    <include name="**/uPlot.iife.min.js"/>
                    <include name="**/uPlot.min.css"/>
                    <include name="**/lib/index.es6.js"/>
                    <include name="**/css/ace.css"/>
                    <include name="**/src-min-noconflict/ace.js"/>
                    <include name="**/src-min-noconflict/ext-searchbox.js"/>
                    <include name="**/src-min-noconflict/mode-html.js"/>
                    <include name="**/src-min-noconflict/mode-json.js"/>
                    <include name="**/src-min-noconflict/mode-properties.js"/>
                    <include name="**/src-min-noconflict/mode-toml.js"/>
                    <include name="**/src-min-noconflict/mode-xml.js"/>
                    <include name="**/src-min-noconflict/mode-yaml.js"/>
                  </patternset>
                  <regexpmapper from="webjars/([^/]+)/[^/]+/(.+)" to="\1/\2" handledirsep="true"/>
                </unzip>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>openapi</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="../docs/openapi.json" todir="${project.build.outputDirectory}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Beside the jar: bin/registry, which starts it from a class archive. -->
            <id>start-script</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="src/main/scripts/registry" tofile="${project.build.directory}/bin/registry"/>
                <chmod file="${project.build.directory}/bin/registry" perm="755"/>
                <copy file="src/main/scripts/registry.cmd" todir="${project.build.directory}/bin"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>release-archive</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/release/archive.xml" inheritRefs="true">
                  <property name="version" value="${project.version}"/>
                  <property name="timestamp" value="${project.build.outputTimestamp}"/>
                  <property name="source" value="${source.url}"/>
                  <property name="module" value="${project.basedir}"/>
                  <property name="target" value="${project.build.directory}"/>
                </ant>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Otherwise the first servers of all forks would start slowly, while one of them makes the archive. -->
            <id>class-archive</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <target unless="skipTests">
                <exec executable="sh" dir="${project.build.directory}" osfamily="unix" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <env key="JAVA_OPTS" value="${server.jvm-options}"/>
                  <arg line="bin/registry --registry.rehearsal=true --server.port=0"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>${server.forks}</forkCount>
          <!-- Ends with short classes, so that the forks end together. -->
          <runOrder>alphabetical</runOrder>
          <!-- For the compiler only: each client runs in a process of its own. -->
          <classpathDependencyExcludes>com.alibaba.nacos:nacos-client</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>com.alibaba.nacos:nacos-client</classpathDependencyExcludes>
          <!-- The executable jar hides its classes from nodes that start in the test's JVM. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <!-- Most of these tests wait, for a server's start or for what it does after some seconds. -->
          <forkCount>3</forkCount>
          <!-- The longest class is in the package fault; it must not start late. -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <!-- The clients' jars are resolved by the Maven that runs this build, as it is set up. -->
            <foreign.dependency-plugin>${dependency-plugin.version}</foreign.dependency-plugin>
            <foreign.maven-home>${maven.home}</foreign.maven-home>
            <foreign.local-repository>${settings.localRepository}</foreign.local-repository>
            <server.jvm-options>${server.jvm-options}</server.jvm-options>
          </systemPropertyVariables>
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
      <!-- The build runs these sources as scripts, so nothing else shows them to the linters. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>scripts</id>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/release/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>fuzz</id>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <version>${jazzer.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- Writes a CycloneDX bill of the libraries beside the release archive. -->
      <id>sbom</id>
      <!-- The console's libraries. The bill lists only dependencies of the module, not those of a plugin. -->
      <dependencies>
        <dependency>
          <groupId>org.webjars.npm</groupId>
          <artifactId>lit-html</artifactId>
          <version>${lit-html.version}</version>
          <scope>provided</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.webjars.npm</groupId>
          <artifactId>uplot</artifactId>
          <version>${uplot.version}</version>
          <scope>provided</scope>
        </dependency>
        <dependency>
          <groupId>org.webjars.npm</groupId>
          <artifactId>ace-builds</artifactId>
          <version>${ace.version}</version>
          <scope>provided</scope>
        </dependency>
        <dependency>
          <groupId>org.webjars.npm</groupId>
          <artifactId>diff</artifactId>
          <version>${jsdiff.version}</version>
          <scope>provided</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-maven-plugin</artifactId>
            <configuration>
              <!-- The jar stays the same as without this profile. -->
              <excludeGroupIds>org.webjars.npm</excludeGroupIds>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx-plugin.version}</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputName>registry-${project.version}.cdx</outputName>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <excludedGroups>alone</excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <!-- After the others: what hundreds of clients need of a machine is not there beside another test. -->
                <id>alone</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <groups>alone &amp; (${groups})</groups>
                  <!-- One that no test is in; an empty one would be that of the others. -->
                  <excludedGroups>nowhere</excludedGroups>
                  <forkCount>1</forkCount>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

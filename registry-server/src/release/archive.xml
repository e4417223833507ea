<?xml version="1.0" encoding="UTF-8"?>
<!--
  Finishes the jar, and makes the release archives and their checksums. The pom sets version, timestamp, module, target, and
  source, which is the repository's web address or empty.
-->
<project default="archive" xmlns:unless="ant:unless">
  <target name="archive">
    <property name="name" value="registry-${version}"/>
    <property name="archive" value="${target}/${name}.tar.gz"/>
    <property name="zip" value="${target}/${name}.zip"/>
    <property name="root" value="${target}/release"/>
    <property name="stage" value="${root}/${name}"/>
    <delete dir="${root}"/>
    <!-- Ant would keep one that is newer than the fixed time of its files. -->
    <delete file="${archive}"/>
    <delete file="${zip}"/>

    <mkdir dir="${stage}"/>
    <java sourcefile="${module}/src/release/ThirdPartyNotices.java" fork="true" failonerror="true">
      <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
      <arg value="registry-server.jar contains these libraries. They are unchanged, except that ratis-thirdparty-misc lacks its gRPC, its native libraries and most of its Netty."/>
      <arg pathref="maven.runtime.classpath"/>
      <arg file="${module}/src/release/licences"/>
      <arg file="${stage}/THIRD-PARTY-NOTICES.txt"/>
      <arg file="${target}/registry-server.jar"/>
    </java>
    <java sourcefile="${module}/src/release/FinishJar.java" fork="true" failonerror="true">
      <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.timezone=UTC"/>
      <arg file="${target}/registry-server.jar"/>
      <arg file="${stage}/THIRD-PARTY-NOTICES.txt"/>
    </java>

    <copy file="${target}/registry-server.jar" todir="${stage}"/>
    <copy file="${target}/bin/registry" todir="${stage}/bin"/>
    <copy file="${module}/src/release/application.properties" todir="${stage}/config"/>
    <copy file="${module}/src/release/registry.service" todir="${stage}/systemd"/>
    <copy file="${module}/../docs/alerts.yml" todir="${stage}/monitoring"/>
    <copy file="${module}/../docs/dashboard.json" todir="${stage}/monitoring"/>
    <copy file="${module}/../LICENSE" todir="${stage}"/>
    <!-- The help text, error messages and the sample settings name pages of the manual. -->
    <copy todir="${stage}">
      <fileset dir="${module}/.." includes="README*.md CHANGELOG.md docs/**"/>
    </copy>
    <java sourcefile="${module}/src/release/java/io/registry/release/LinkToSource.java" fork="true" failonerror="true">
      <classpath refid="maven.runtime.classpath"/>
      <jvmarg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
      <arg file="${stage}"/>
      <arg file="${module}/.."/>
      <arg value="${source}" unless:blank="${source}"/>
      <arg value="v${version}" unless:blank="${source}"/>
    </java>
    <!-- A checkout on Windows may have other line ends. -->
    <fixcrlf srcdir="${stage}" excludes="*.jar *.txt **/*.png" eol="lf" encoding="UTF-8"/>
    <fixcrlf srcdir="${target}/bin" destdir="${stage}/bin" includes="registry.cmd" eol="crlf"/>

    <!-- Fixed times, modes and owners: the same sources give the same bytes. -->
    <touch datetime="${timestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX">
      <fileset dir="${root}"/>
    </touch>
    <!-- Every directory has an entry, or it would get its mode from the umask of whoever unpacks it. -->
    <tar destfile="${archive}" compression="gzip">
      <tarfileset dir="${root}" excludes="*/bin/*" filemode="644"/>
      <tarfileset dir="${root}" includes="*/bin/registry" filemode="755"/>
    </tar>
    <checksum file="${archive}" algorithm="SHA-256" property="sha256"/>
    <echo file="${archive}.sha256" message="${sha256}  ${name}.tar.gz&#10;"/>
    <zip destfile="${zip}">
      <zipfileset dir="${root}" excludes="*/bin/registry */systemd/**"/>
      <zipfileset dir="${root}" includes="*/bin/registry" filemode="755"/>
    </zip>
    <checksum file="${zip}" algorithm="SHA-256" property="zip.sha256"/>
    <echo file="${zip}.sha256" message="${zip.sha256}  ${name}.zip&#10;"/>
    <delete dir="${root}"/>
  </target>
</project>

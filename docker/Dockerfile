# An image of the server, from the jar that the build made:
#   mvn -ntp -pl registry-server -am -Dmaven.test.skip=true package
#   docker build -f docker/Dockerfile -t registry.invalid/registry-server .
ARG JDK=eclipse-temurin:25-jdk
ARG BASE=debian:bookworm-slim

FROM $JDK AS runtime
# Java SE, what the server uses of the JDK, and what operators and their monitoring agents need.
RUN jlink --output /runtime --no-header-files --no-man-pages --strip-java-debug-attributes \
    --add-modules java.se,jdk.charsets,jdk.management,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.unsupported,jdk.zipfs \
    --add-modules jdk.httpserver,jdk.jcmd,jdk.jdwp.agent,jdk.jfr,jdk.management.agent,jdk.management.jfr \
 && /runtime/bin/java -Xshare:dump

FROM $JDK AS application
WORKDIR /build
COPY registry-server/target/registry-server.jar .
# Unpacked, as the class archive needs it.
RUN java -Djarmode=tools -jar registry-server.jar extract --destination app \
 && jar -xf registry-server.jar META-INF/LICENSE META-INF/THIRD-PARTY-NOTICES.txt \
 && mv META-INF/* app
WORKDIR /build/netty
# Of Netty's native libraries, those of this platform are installed. Otherwise it would load them from a temporary
# directory, which a tmpfs usually forbids.
RUN netty=$(ls ../app/lib/grpc-netty-shaded-*.jar) \
 && jar -xf "$netty" \
 && mkdir ../native \
 && find META-INF/native -name "*_$(uname -m | sed s/aarch64/aarch_64/).so" -exec mv {} ../native \; \
 && rm -r META-INF/native \
 && jar --create --no-manifest --no-compress --file "$netty" .
WORKDIR /build/library
# A layer is compressed as a whole, which shrinks the many small classes of a jar more than its own compression does.
RUN for library in $(find ../app/lib -size +200k ! -name 'grpc-netty-shaded-*'); do \
      jar -xf "$library" && jar --create --no-manifest --no-compress --file "$library" . && rm -r ./* || exit; \
    done

FROM $BASE
# The operator of Nacos waits for the members with ping. Health checks of its compose files use curl.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates curl iputils-ping \
 && apt-get clean \
 && rm -r /var/lib/apt/lists/*

# Deployments that were made for Nacos mount volumes under /home/nacos, and its operator runs bin/docker-startup.sh.
RUN groupadd --gid 10001 registry \
 && useradd --no-log-init --uid 10001 --gid registry --home-dir /opt/registry registry \
 && install --directory --owner=registry --group=registry /opt/registry /opt/registry/bin /data \
    /home/nacos /home/nacos/bin /home/nacos/conf /home/nacos/data \
 && ln -s registry /opt/registry/bin/docker-startup.sh \
 && ln -s /opt/registry/bin/registry /home/nacos/bin/docker-startup.sh

COPY --from=runtime /runtime /opt/java/openjdk
COPY --from=application /build/native /usr/java/packages/lib
COPY --from=application --chown=registry:registry /build/app /opt/registry
COPY --chown=registry:registry registry-server/target/bin/registry docker/ready /opt/registry/bin/

USER 10001:10001
WORKDIR /opt/registry

# The start script makes its class archives now, so that containers and commands start faster. The JVM would refuse an archive with
# linked classes beside an agent.
RUN JAVA_HOME=/opt/java/openjdk LANG=C.UTF-8 \
    JDK_AOT_VM_OPTIONS=-XX:-AOTClassLinking \
    JAVA_OPTS=-XX:AOTMode=on \
    bin/registry --registry.rehearsal=true --server.port=0 --registry.data-dir=/tmp/rehearsal --logging.level.root=WARN \
 && ls bin/cache-*/classes.aot bin/commands-*/classes.aot \
 && rm -r /tmp/*

# By BASE_DIR, the script and the server know that variables such as MODE are meant for them.
# With a fixed threshold, the C library returns large blocks to the system. Otherwise it would keep freed network buffers.
ENV JAVA_HOME=/opt/java/openjdk \
    PATH=/opt/java/openjdk/bin:$PATH \
    LANG=C.UTF-8 \
    SERVER_ADDRESS=0.0.0.0 \
    BASE_DIR=/home/nacos \
    REGISTRY_DATA_DIR=/data \
    REGISTRY_PROBES_READY_FILE=/dev/shm/registry-ready \
    MALLOC_MMAP_THRESHOLD_=131072 \
    JAVA_OPTS="-XX:MaxRAMPercentage=60"

LABEL org.opencontainers.image.title=registry-server org.opencontainers.image.licenses=Apache-2.0
# HTTP, gRPC for clients; between members the log and what is replicated without it.
EXPOSE 8848 9848 7848 9849
VOLUME /data
# A busy host can take minutes to start several members. The start period delays no container that is ready sooner.
HEALTHCHECK --interval=5s --timeout=3s --start-period=5m --retries=3 CMD ["bin/ready"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["bin/registry"]

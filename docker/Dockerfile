# An image of the server, from the jar that the build made:
#   mvn -ntp -pl registry-server -am -Dmaven.test.skip=true package
#   docker build -f docker/Dockerfile -t registry.invalid/registry-server .
FROM eclipse-temurin:25-jre

# The operator of Nacos waits for the members with ping. Health checks of its compose files, and bin/resize, use curl.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends curl iputils-ping \
 && rm -r /var/lib/apt/lists/*

# Deployments that were made for Nacos mount volumes under /home/nacos, and its operator runs bin/docker-startup.sh.
RUN groupadd --system --gid 10001 registry \
 && useradd --system --uid 10001 --gid registry --home-dir /opt/registry registry \
 && install --directory --owner=registry --group=registry /opt/registry /opt/registry/bin /data \
    /home/nacos /home/nacos/bin /home/nacos/conf /home/nacos/data \
 && ln -s registry /opt/registry/bin/docker-startup.sh \
 && ln -s /opt/registry/bin/registry /home/nacos/bin/docker-startup.sh

COPY --chown=registry:registry registry-server/target/registry-server.jar /opt/registry/
COPY --chown=registry:registry registry-server/target/bin/registry /opt/registry/bin/
COPY --chown=registry:registry docker/ready /opt/registry/bin/
COPY --chown=registry:registry docker/resize /opt/registry/bin/

USER 10001:10001
WORKDIR /opt/registry

# The start script makes its class archive now, so that containers start in a third of the time.
RUN bin/registry --registry.rehearsal=true --server.port=0 --registry.data-dir=/opt/registry/rehearsal \
 && rm -r rehearsal

# By BASE_DIR, the script and the server know that variables such as MODE are meant for them.
ENV SERVER_ADDRESS=0.0.0.0 \
    BASE_DIR=/home/nacos \
    REGISTRY_DATA_DIR=/data \
    JAVA_OPTS="-XX:MaxRAMPercentage=60"

# HTTP, gRPC for clients; between members the log and what is replicated without it.
EXPOSE 8848 9848 7848 9849
VOLUME /data
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["bin/ready"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["bin/registry"]

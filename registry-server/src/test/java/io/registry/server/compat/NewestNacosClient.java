package io.registry.server.compat;

import java.io.File;

/** The newest released nacos-client, for the programs of other packages. */
public final class NewestNacosClient {

    private static final String LOGGER = """
              <dependencies>
                <dependency>
                  <groupId>org.slf4j</groupId>
                  <artifactId>slf4j-simple</artifactId>
                  <version>1.7.36</version>
                </dependency>
              </dependencies>
            """;

    private NewestNacosClient() {}

    /** Returns a class path with the tests' own classes, the client's jars, and a logger that writes to stderr. */
    public static String classPath() {
        return String.join(
                File.pathSeparator,
                NacosClient.ownClasses(),
                NacosClient.classPath(ClientVersion.V3_2),
                MavenArtifacts.classPath("slf4j-simple", LOGGER));
    }
}

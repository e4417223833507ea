package io.registry.server.compat;

/** A release of Dubbo, with the client that its registry module asks for. */
record DubboRelease(String dubbo, String client) {

    @SuppressWarnings("InlineFormatString")
    private static final String DEPENDENCIES = """
              <dependencies>
                <dependency>
                  <groupId>org.apache.dubbo</groupId>
                  <artifactId>dubbo</artifactId>
                  <version>%s</version>
                </dependency>
                <dependency>
                  <groupId>com.alibaba.nacos</groupId>
                  <artifactId>nacos-client</artifactId>
                  <version>%s</version>
                </dependency>
                <dependency>
                  <!-- On JDK 25 Dubbo does not start without each JSON library that it could use. -->
                  <groupId>com.alibaba</groupId>
                  <artifactId>fastjson</artifactId>
                  <version>1.2.83</version>
                </dependency>
                <dependency>
                  <groupId>com.google.code.gson</groupId>
                  <artifactId>gson</artifactId>
                  <version>2.13.2</version>
                </dependency>
                <dependency>
                  <groupId>com.fasterxml.jackson.datatype</groupId>
                  <artifactId>jackson-datatype-jsr310</artifactId>
                  <version>2.13.5</version>
                </dependency>
                <dependency>
                  <!-- Both leave the logging to the application. -->
                  <groupId>org.slf4j</groupId>
                  <artifactId>slf4j-simple</artifactId>
                  <version>1.7.36</version>
                </dependency>
              </dependencies>
            """;

    ForeignApplication compile() {
        return compile("dubbo");
    }

    ForeignApplication compile(String sources) {
        return ForeignApplication.compile(sources, dubbo, DEPENDENCIES.formatted(dubbo, client));
    }
}

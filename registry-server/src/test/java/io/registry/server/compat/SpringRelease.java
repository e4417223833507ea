package io.registry.server.compat;

import java.nio.file.Path;

/** A release of Spring Cloud Alibaba, with the Spring Boot and Spring Cloud that it was built for. */
record SpringRelease(String boot, String cloud, String alibaba) {

    /** Compiles a web application that has a load balancer, Nacos's discovery and one more {@code group:starter}. */
    ForeignApplication compile(String sources, String starter) {
        return compileWith(sources, dependency(starter, ""));
    }

    /** The same with a release of Dubbo's starter, and the module with which Spring Boot 3 serves Triple. */
    ForeignApplication compileWithDubbo(String sources, String dubbo) {
        String version = "<version>" + dubbo + "</version>";
        return compileWith(
                sources,
                dependency("org.apache.dubbo:dubbo-spring-boot-starter", version)
                        + dependency("org.apache.dubbo:dubbo-spring-boot-3-autoconfigure", version));
    }

    private ForeignApplication compileWith(String sources, String more) {
        return ForeignApplication.compile(
                sources,
                alibaba,
                "<dependencyManagement><dependencies>\n"
                        + bom("org.springframework.boot:spring-boot-dependencies", boot)
                        + bom("org.springframework.cloud:spring-cloud-dependencies", cloud)
                        + bom("com.alibaba.cloud:spring-cloud-alibaba-dependencies", alibaba)
                        + "</dependencies></dependencyManagement><dependencies>\n"
                        + dependency("org.springframework.boot:spring-boot-starter-web", "")
                        + dependency("org.springframework.cloud:spring-cloud-starter-loadbalancer", "")
                        + dependency("com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-discovery", "")
                        + more
                        + "</dependencies>");
    }

    /** Compiles a web application that validates what it gets from Nacos, by imports or by a bootstrap file. */
    ForeignApplication compileValidating(String sources, boolean bootstrap) {
        return ForeignApplication.compile(
                sources,
                alibaba,
                "<dependencyManagement><dependencies>\n"
                        + bom("org.springframework.boot:spring-boot-dependencies", boot)
                        + bom("org.springframework.cloud:spring-cloud-dependencies", cloud)
                        + bom("com.alibaba.cloud:spring-cloud-alibaba-dependencies", alibaba)
                        + "</dependencies></dependencyManagement><dependencies>\n"
                        + dependency("org.springframework.boot:spring-boot-starter-web", "")
                        + dependency("org.springframework.boot:spring-boot-starter-validation", "")
                        + dependency("com.alibaba.cloud:spring-cloud-starter-alibaba-nacos-config", "")
                        + (bootstrap ? dependency("org.springframework.cloud:spring-cloud-starter-bootstrap", "") : "")
                        + "</dependencies>");
    }

    /** Compiles such an application with our starter in place of Alibaba's, which goes into {@code classes}. */
    ForeignApplication compileValidatingWithStarter(String sources, Path classes) {
        String start = "<dependencyManagement><dependencies>\n"
                + bom("org.springframework.boot:spring-boot-dependencies", boot)
                + bom("org.springframework.cloud:spring-cloud-dependencies", cloud)
                + "</dependencies></dependencyManagement><dependencies>\n";
        String optional = MavenArtifacts.classPath(
                "starter-optional-" + boot,
                start
                        + dependency("org.springframework.cloud:spring-cloud-starter-gateway-server-webflux", "")
                        + dependency("org.springframework.cloud:spring-cloud-starter-openfeign", "")
                        + "</dependencies>");
        return ForeignApplication.compile(
                        sources,
                        "starter-" + boot,
                        start
                                + dependency("org.springframework.boot:spring-boot-starter-web", "")
                                + dependency("org.springframework.boot:spring-boot-starter-validation", "")
                                + dependency("org.springframework.boot:spring-boot-starter-actuator", "")
                                + dependency("org.springframework.cloud:spring-cloud-starter-loadbalancer", "")
                                + "</dependencies>")
                .withStarter(classes, optional);
    }

    /** Compiles Eureka's own server. */
    ForeignApplication compileEurekaServer() {
        return ForeignApplication.compile(
                "eureka-server",
                cloud,
                "<dependencyManagement><dependencies>\n"
                        + bom("org.springframework.boot:spring-boot-dependencies", boot)
                        + bom("org.springframework.cloud:spring-cloud-dependencies", cloud)
                        + "</dependencies></dependencyManagement><dependencies>\n"
                        + dependency("org.springframework.cloud:spring-cloud-starter-netflix-eureka-server", "")
                        + "</dependencies>");
    }

    private static String bom(String name, String version) {
        return dependency(name, "<version>" + version + "</version><type>pom</type><scope>import</scope>");
    }

    private static String dependency(String name, String more) {
        String[] parts = name.split(":", 2);
        return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId>%s</dependency>\n"
                .formatted(parts[0], parts[1], more);
    }
}

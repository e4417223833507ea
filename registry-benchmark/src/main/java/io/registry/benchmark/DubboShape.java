package io.registry.benchmark;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The applications of the scenario {@code dubbo}, what they export and call, and the names of all that.
 *
 * @param prefix begins every name, in a form that is valid for a Java package
 * @param replicas processes of each application
 * @param interfaces those that each application alone exports
 * @param references interfaces of other applications that each application calls
 */
record DubboShape(String prefix, int apps, int replicas, int interfaces, int references) {

    /** So many applications also export one interface together, and compete for its mapping. */
    private static final int SHARING = 4;

    private static final int CALLED_APPS = 4;

    /** An interface that an application calls, and the application that exports it. */
    record Reference(String name, String provider) {}

    /** Returns among how many others the references of an application are spread. */
    static int calledApps(int apps) {
        return Math.min(CALLED_APPS, apps - 1);
    }

    /** Returns the service that lists the providers of an interface without version and group. */
    static String providers(String name) {
        return "providers:" + name + "::";
    }

    int processes() {
        return apps * replicas;
    }

    /** Neighbouring processes belong to different applications. */
    int app(int process) {
        return process % apps;
    }

    /** The generations of a process take two addresses in turn. */
    int instance(int process, int generation) {
        return generation % 2 * processes() + process;
    }

    String application(int app) {
        return prefix + "app" + app;
    }

    List<String> exports(int app) {
        return IntStream.rangeClosed(0, interfaces)
                .mapToObj(i -> i < interfaces ? own(app, i) : prefix + ".team" + app / SHARING + ".api.StatusService")
                .toList();
    }

    List<Reference> referencesOf(int app) {
        int called = calledApps(apps);
        return IntStream.range(0, references)
                .mapToObj(i -> {
                    int provider = (app + 1 + i % called) % apps;
                    return new Reference(own(provider, i / called), application(provider));
                })
                .toList();
    }

    private String own(int app, int number) {
        return prefix + ".app" + app + ".api.Order" + number + "Service";
    }
}

package io.registry.server.testkit.nacos;

/** The identity of a service. */
record Service(String namespace, String group, String name) {

    Service {
        namespace = namespace.isEmpty() ? "public" : namespace;
        group = group.isEmpty() ? "DEFAULT_GROUP" : group;
    }

    String grouped() {
        return group + "@@" + name;
    }
}

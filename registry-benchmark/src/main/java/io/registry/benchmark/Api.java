package io.registry.benchmark;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** A version of the HTTP API for clients. Nacos has v3 from 3.0, and v1 up to 3.1. */
enum Api {
    V1("/v1/auth/users/login", "/v1/ns/instance"),
    V3("/v3/auth/user/login", "/v3/client/ns/instance");

    final String loginPath;
    final String instancePath;

    Api(String loginPath, String instancePath) {
        this.loginPath = loginPath;
        this.instancePath = instancePath;
    }

    /**
     * Prefers an API that all servers have, so that their figures can be compared. A server that has shown none does
     * not count, and fails at its first call.
     */
    static Api choose(Set<Api> own, Collection<Set<Api>> ofAll) {
        List<Api> all = List.of(values());
        Stream<Api> common =
                all.stream().filter(api -> ofAll.stream().allMatch(each -> each.isEmpty() || each.contains(api)));
        return Stream.concat(common, all.stream().filter(own::contains))
                .findFirst()
                .orElse(V1);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.registry.server.e2e.writes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The cases of each route, which is named as in {@code access/mappings.txt}. */
final class Cases {

    /** The target tells in which state the write finds its object. */
    record Case(String target, Consumer<Trial> steps) {}

    /** Routes that share their cases. */
    final class Group {

        private final List<String> routes;

        private Group(List<String> routes) {
            this.routes = routes;
        }

        Group on(String target, Consumer<Trial> steps) {
            for (String route : routes) {
                byRoute.computeIfAbsent(route, any -> new ArrayList<>()).add(new Case(target, steps));
            }
            return this;
        }
    }

    private final Map<String, List<Case>> byRoute = new TreeMap<>();

    Group of(String method, String... paths) {
        return of(method, List.of(paths));
    }

    Group of(String method, List<String> paths) {
        return new Group(paths.stream().map(path -> method + " " + path).toList());
    }

    Set<String> routes() {
        return byRoute.keySet();
    }

    List<Case> at(String route) {
        return byRoute.getOrDefault(route, List.of());
    }
}

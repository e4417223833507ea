package io.registry.server.boot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A table of what calls require of their callers, and the expected result for each caller. A line is
 * {@code name | need verb scope}, optionally followed by more words: another scope is that of a call which names
 * nothing, and a number is the exact status, or over gRPC the error, that an admitted caller receives.
 */
final class AccessTable {

    /** The message for an authenticated caller that lacks the permission. */
    static final String DENIED = "authorization failed!";

    private static final String ANY = "*";

    private AccessTable() {}

    /**
     * Services, each part by its name or {@code *}: what a call is about, and what a user has been granted.
     *
     * @param service the bare name
     */
    record Services(String namespace, String group, String service) {

        /** Returns whether all of these are among others. Part by part: here, a pattern is a name or stands for all. */
        boolean among(Services others) {
            return fits(others.namespace, namespace) && fits(others.group, group) && fits(others.service, service);
        }

        /** Returns whether a permission on others covers some entries of this namespace and group. */
        boolean sharesEntries(Services others) {
            return fits(others.namespace, namespace)
                    && (group.equals(ANY) || fits(others.group, group))
                    && others.service.equals(ANY);
        }

        private static boolean fits(String pattern, String name) {
            return pattern.equals(ANY) || pattern.equals(name);
        }

        /** Returns these as the resource of a permission. */
        String resource() {
            return namespace + ":" + group + ":" + (service.equals(ANY) ? ANY : "naming/" + service);
        }
    }

    /** Who has to log in, as the settings of a server say. */
    enum Mode {
        /** Everybody. */
        REQUIRED("--registry.access.mode=required", "open"),
        /** All but clients and readers of metrics. */
        CLIENTS_OPEN("--registry.access.clients=open", "open client login"),
        /** Those alone who look after accounts, members and the node. */
        OPEN("--registry.access.mode=open", "open client login operator user caretaker");

        private final String setting;
        private final String free;

        Mode(String setting, String free) {
            this.setting = setting;
            this.free = free;
        }

        String setting() {
            return setting;
        }

        private boolean asksNothing(String need) {
            return List.of(free.split(" ", -1)).contains(need);
        }
    }

    /** One permission: verbs over services. */
    record Grant(Services services, Set<String> verbs) {}

    /**
     * Someone who calls.
     *
     * @param token null for none
     * @param refusal the message wherever a login is required; null for an authenticated caller
     * @param grant null for who has none
     */
    record Caller(
            String name,
            @Nullable String token,
            @Nullable String refusal,
            @Nullable Grant grant,
            boolean administrator) {

        boolean isKnown() {
            return refusal == null;
        }

        private boolean may(String verb, Services services) {
            if (verb.equals("browse") || verb.equals("import")) {
                return grant != null
                        && grant.verbs().contains(verb.equals("browse") ? "discover" : "operate")
                        && services.sharesEntries(grant.services());
            }
            return grant != null && grant.verbs().contains(verb) && services.among(grant.services());
        }
    }

    /** The ways to say what a call is about. Where a group is named twice, the one in the service's name counts for it. */
    enum Addressing {
        /** The group before the name of the service, and another one by itself. */
        GROUPED(
                "dev",
                "G1",
                "G2",
                "namespaceId=dev&groupName=G2&serviceName=G1%40%40svc&key=dev%23%23G1%40%40svc",
                "dev%23%23G1%40%40svc"),
        /** Each by itself; over HTTP in a form. */
        APART("dev", "G1", "G1", "namespaceId=dev&groupName=G1&serviceName=svc&key=G1%40%40svc", "G1%40%40svc"),
        /** No namespace, which is {@code public} then. */
        UNSPACED("public", "G1", "G1", "groupName=G1&serviceName=svc&key=G1%40%40svc", "G1%40%40svc"),
        /** Nothing at all. */
        NOTHING("public", "DEFAULT_GROUP", "DEFAULT_GROUP", "", "svc");

        private final String namespace;
        private final String group;
        private final String groupName;
        private final String parameters;
        private final String statusKey;

        Addressing(String namespace, String group, String groupName, String parameters, String statusKey) {
            this.namespace = namespace;
            this.group = group;
            this.groupName = groupName;
            this.parameters = parameters;
            this.statusKey = statusKey;
        }

        private boolean namesNamespace() {
            return this == GROUPED || this == APART;
        }

        String query() {
            return this == APART ? "" : instance();
        }

        String form() {
            return this == APART ? instance() : "";
        }

        private String instance() {
            return this == NOTHING ? "" : parameters + "&ip=10.0.0.1&port=80";
        }

        /** Returns a path with its free segments filled in for this addressing. */
        String path(String pattern) {
            return pattern.endsWith("{**}")
                    ? pattern.replace("{**}", "capacity")
                    : pattern.contains("statuses")
                            ? pattern.replace("{}", statusKey)
                            : pattern.replaceFirst("\\{}", namespace).replace("{}", "svc");
        }

        /** Returns the body of a request over gRPC. */
        String body(String type) {
            if (type.startsWith("Config") && !type.contains("FuzzyWatch")) {
                // Always a valid key: an invalid one is rejected before authorization. No query finds an entry.
                String entry = "\"tenant\":\"%s\",\"group\":\"%s\",\"dataId\":\"%s\""
                        .formatted(namesNamespace() ? namespace : "", group, type);
                return "{" + entry + ",\"content\":\"text\",\"configListenContexts\":[{" + entry + "}]}";
            }
            String pattern =
                    "\"groupKeyPattern\":\"" + (this == NOTHING ? "" : namespace + ">>" + group + ">>*") + "\",";
            String named = (namesNamespace() ? "\"namespace\":\"" + namespace + "\"," : "")
                    + (this == NOTHING ? "" : "\"groupName\":\"" + group + "\",\"serviceName\":\"svc\",");
            String operation = type.startsWith("Batch") ? "batchRegisterInstance" : "deregisterInstance";
            // At an address of its own, where nothing of the other kind is.
            String ip = type.startsWith("Persistent") ? "10.0.0.2" : "10.0.0.1";
            String instance = "{\"ip\":\"" + ip + "\",\"port\":80}";
            return "{\"headers\":{}," + named + pattern + "\"watchType\":\"CANCEL_WATCH\",\"type\":\"" + operation
                    + "\",\"instance\":" + instance + ",\"instances\":[" + instance
                    + "],\"pageNo\":1,\"pageSize\":10,\"module\":\"naming\"}";
        }
    }

    /**
     * What a call asks.
     *
     * @param need open, client, login (a client's, whatever it may do), operator, checker, user, caretaker, account or administrator
     * @param verb register, discover, operate, browse or import (discover or operate on some of the entries), or - for none
     * @param scope what a call is about: service, name (in whatever group), group, namespace, named (the namespace where one
     *     is named, and all where none is) or all, or - for nothing
     * @param bareScope the same of a call that names nothing
     * @param status of the answer to an admitted caller; 0 for any that is no failure of the server
     */
    record Row(String need, String verb, String scope, String bareScope, int status) {

        static Row of(String... words) {
            String bare = words[2].equals("service") ? "namespace" : words[2];
            int status = 0;
            for (int i = 3; i < words.length; i++) {
                if (Character.isDigit(words[i].charAt(0))) {
                    status = Integer.parseInt(words[i]);
                } else {
                    bare = words[i];
                }
            }
            return new Row(words[0], words[1], words[2], bare, status);
        }

        /**
         * Returns the ways to say it that make a difference. What a call is about is read in the same way whether clients have
         * to log in or not.
         */
        List<Addressing> ways(Mode mode) {
            return mode != Mode.REQUIRED || verb.equals("-")
                    ? List.of(Addressing.UNSPACED)
                    : List.of(Addressing.values());
        }

        /**
         * Returns why a call is refused; null where it is not.
         */
        @Nullable
        String refusal(Caller caller, Addressing addressing, Mode mode) {
            if (mode.asksNothing(need)) {
                return null;
            }
            if (!caller.isKnown()) {
                return caller.refusal();
            }
            boolean may = switch (need) {
                case "user", "account", "login" -> true;
                case "administrator", "caretaker" -> caller.administrator();
                default -> caller.administrator() || caller.may(verb, services(addressing));
            };
            return may ? null : DENIED;
        }

        private Services services(Addressing addressing) {
            return switch (addressing == Addressing.NOTHING ? bareScope : scope) {
                case "service" -> new Services(addressing.namespace, addressing.group, "svc");
                case "name" -> new Services(addressing.namespace, ANY, "svc");
                case "group" -> new Services(addressing.namespace, addressing.groupName, ANY);
                case "namespace" -> new Services(addressing.namespace, ANY, ANY);
                case "named" ->
                    addressing.namesNamespace()
                            ? new Services(addressing.namespace, ANY, ANY)
                            : new Services(ANY, ANY, ANY);
                case "all" -> new Services(ANY, ANY, ANY);
                default -> throw new IllegalStateException("scope: " + scope);
            };
        }
    }

    /** Reads a table, by the names of its lines. */
    static Map<String, Row> read(String resource) throws IOException {
        Map<String, Row> rows = new LinkedHashMap<>();
        try (InputStream in =
                Objects.requireNonNull(AccessTable.class.getClassLoader().getResourceAsStream(resource))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                String[] cells = line.split("\\|", -1);
                if (cells.length == 2) {
                    rows.put(
                            cells[0].strip().replaceAll(" +", " "),
                            Row.of(cells[1].strip().split(" +", -1)));
                }
            }
        }
        return rows;
    }
}

package io.registry.server.fault;

import io.registry.server.core.config.WriteChecks;
import io.registry.server.fault.Linearizability.Effect;
import io.registry.server.fault.NodeCalls.Answer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;
import tools.jackson.databind.JsonNode;

/**
 * The kinds of objects in the persistent state: how each is written and read over HTTP, and what a write must do to it.
 * An object is known by a number, and its state is a short text.
 */
enum Stored {

    /** The state is the MD5 of the text. */
    CONFIGURATION("/v3/admin/cs/config", Pattern.quote(WriteChecks.CAS_FAILED)) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return random.nextInt(6) == 0
                    ? new Write("delete", request("DELETE", object), state -> done(ABSENT))
                    : publish(object, "text " + value, random.nextInt(3) == 0 ? ABSENT : presumed);
        }

        @Override
        List<Object> key(int object) {
            return List.of("groupName", "G", "dataId", "entry-" + object);
        }

        @Override
        String state(JsonNode data) {
            return md5(data.required("content").asString());
        }
    },

    /** An entry with one gray release; the state is {@link Texts}. */
    GRAY_RELEASE("/v3/admin/cs/config/gray", "a gray release of|resource conflict") {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            String text = "text " + value;
            String md5 = md5(text);
            String percent = "" + (1 + value % 100);
            Texts known = Texts.of(presumed);
            return switch (known.hasRelease() || random.nextInt(5) == 0 ? random.nextInt(8) : 0) {
                case 0 ->
                    new Write(
                            "release " + md5 + " to " + percent,
                            request("PUT", object, "content", text, "percent", percent),
                            state -> done(new Texts(Texts.of(state).plain(), md5, percent).state()));
                case 1 ->
                    new Write(
                            "widen to " + percent,
                            request("PUT", object, "percent", percent),
                            ifReleased(texts -> new Texts(texts.plain(), texts.gray(), percent)));
                case 2, 3 ->
                    new Write("stop", request("DELETE", object), ifReleased(texts -> Texts.only(texts.plain())));
                case 4 ->
                    new Write(
                            "publish " + md5,
                            CONFIGURATION.request("POST", object, "content", text),
                            state -> done(new Texts(
                                            md5,
                                            Texts.of(state).gray(),
                                            Texts.of(state).percent())
                                    .state()));
                case 5 -> new Write("delete", CONFIGURATION.request("DELETE", object), state -> done(ABSENT));
                default -> promote(object, known.hasRelease() ? known.gray() : md5, known.plain());
            };
        }

        /** A repetition succeeds too. */
        private Write promote(int object, String md5, String plain) {
            String promoted = Texts.only(md5).state();
            return new Write(
                    "promote " + md5 + " over " + plain,
                    new Request(
                            "POST",
                            "/v3/admin/cs/config/gray/promote",
                            request("POST", object, "grayMd5", md5, "casMd5", plain.equals(ABSENT) ? "" : plain)
                                    .parameters()),
                    state -> (Texts.of(state).gray().equals(md5)
                                            && Texts.of(state).plain().equals(plain))
                                    || state.equals(promoted)
                            ? done(promoted)
                            : declined(state));
        }

        private Function<String, Effect> ifReleased(UnaryOperator<Texts> change) {
            return state -> Texts.of(state).hasRelease()
                    ? done(change.apply(Texts.of(state)).state())
                    : declined(state);
        }

        @Override
        List<Object> key(int object) {
            return Stream.concat(CONFIGURATION.key(object).stream(), Stream.of("grayName", "some"))
                    .toList();
        }

        @Override
        @Nullable
        String shown(Function<Request, Answer> member, int object) {
            String plain = CONFIGURATION.shown(member, object);
            Answer releases = member.apply(read(object));
            boolean absent = releases.status() == 404;
            if (plain == null || !absent && releases.status() != 200) {
                return null;
            }
            // A member of 2.0.0 answers with a list.
            JsonNode release = releases.data().isArray() ? releases.data().path(0) : releases.data();
            return (absent || release.isMissingNode()
                            ? Texts.only(plain)
                            : new Texts(
                                    plain,
                                    CONFIGURATION.state(release),
                                    release.required("percent").asString()))
                    .state();
        }
    },

    /** The versions of an entry; the state is their messages, sorted. Its namespace keeps large texts from displacing them. */
    VERSIONS(Stored.HISTORY, Stored.NEVER) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            if (random.nextInt(8) == 0) {
                return new Write("purge", request("DELETE", object), state -> done(ABSENT));
            }
            String message = "m" + value;
            Request named = request("POST", object, "content", "text " + value, "message", message);
            return new Write(
                    "publish with " + message,
                    new Request("POST", "/v3/admin/cs/config", named.parameters()),
                    state -> done(
                            state.equals(ABSENT) ? message : sorted(Stream.of((state + " " + message).split(" ")))));
        }

        @Override
        List<Object> key(int object) {
            return List.of("namespaceId", "purged", "groupName", "G", "dataId", "entry-" + object);
        }

        @Override
        Request read(int object) {
            return new Request("GET", HISTORY + "/list", key(object));
        }

        @Override
        String state(JsonNode data) {
            JsonNode items = data.required("pageItems");
            return items.isEmpty()
                    ? ABSENT
                    : sorted(items.valueStream()
                            .map(item -> item.required("message").asString()));
        }

        private String sorted(Stream<String> messages) {
            return String.join(" ", messages.sorted().toList());
        }
    },

    /** A persistent instance; the state is its weight. */
    INSTANCE("/v3/admin/ns/instance", Stored.NEVER) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return removes(presumed, random)
                    ? new Write("deregister", request("DELETE", object), state -> done(ABSENT))
                    : new Write(
                            "register " + value, request("POST", object, "weight", value), state -> done("" + value));
        }

        @Override
        List<Object> key(int object) {
            return instance(object);
        }

        @Override
        String state(JsonNode data) {
            return "" + data.required("weight").asInt();
        }
    },

    /** A persistent instance that is disabled and enabled again; the state is its {@code enabled}. */
    ENABLED("/v3/admin/ns/instance", Stored.NOT_FOUND) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            if (presumed.equals(ABSENT)) {
                return new Write(
                        "register", request("POST", object), state -> done(state.equals(ABSENT) ? "true" : state));
            }
            String enabled = "" + presumed.equals("false");
            return new Write(
                    "update enabled=" + enabled,
                    request("PUT", object, "enabled", enabled),
                    state -> state.equals(ABSENT) ? declined(state) : done(enabled));
        }

        @Override
        List<Object> key(int object) {
            return instance(object);
        }

        @Override
        String state(JsonNode data) {
            return data.required("enabled").asString();
        }
    },

    /** The state is the weight that it sets. */
    OVERRIDE("/v3/admin/ns/override", Stored.FALSE) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return removes(presumed, random)
                    ? new Write("delete", request("DELETE", object), Stored::removeIfPresent)
                    : new Write("set " + value, request("PUT", object, "weight", value), state -> done("" + value));
        }

        @Override
        List<Object> key(int object) {
            return List.of("serviceName", "service-" + object, "scope", "service");
        }

        @Override
        Request read(int object) {
            return list(object);
        }

        @Override
        String state(JsonNode data) {
            JsonNode items = data.required("pageItems");
            return items.isEmpty()
                    ? ABSENT
                    : "" + items.required(0).required("weight").asInt();
        }
    },

    DRAIN("/v3/admin/ns/drain", Stored.FALSE) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return removes(presumed, random)
                    ? new Write("end", request("DELETE", object), Stored::removeIfPresent)
                    : new Write("start", request("PUT", object), state -> done(PRESENT));
        }

        @Override
        List<Object> key(int object) {
            return List.of("ip", "127.8." + object / 256 + "." + object % 256);
        }

        @Override
        Request read(int object) {
            return list(object);
        }
    },

    /** The state is its name. */
    NAMESPACE("/v3/admin/core/namespace", Stored.EXISTS) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            String name = "name" + value;
            if (random.nextInt(4) == 0) {
                return new Write(
                        "rename to " + name,
                        request("PUT", object, "namespaceName", name),
                        state -> done(state.equals(ABSENT) ? ABSENT : name));
            }
            return removes(presumed, random)
                    ? new Write("delete", request("DELETE", object), state -> done(ABSENT))
                    : new Write(
                            "create " + name,
                            request("POST", object, "namespaceName", name),
                            state -> create(state, name));
        }

        @Override
        List<Object> key(int object) {
            return List.of("namespaceId", "namespace-" + object);
        }

        @Override
        String state(JsonNode data) {
            return data.required("namespaceShowName").asString();
        }
    },

    /** The state is its expiry. All are the administrator's. */
    TOKEN("/v3/auth/token", "no other token|one that is listed") {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            long expiry = TOKEN_EXPIRY_MILLIS + value;
            return removes(presumed, random)
                    ? new Write("revoke", request("DELETE", object), Stored::removeIfPresent)
                    : new Write(
                            "create " + expiry,
                            request("POST", object, "expiresAtMillis", expiry),
                            state -> create(state, "" + expiry));
        }

        @Override
        List<Object> key(int object) {
            return List.of("name", "token-" + object);
        }

        @Override
        Request read(int object) {
            return new Request("GET", "/v3/auth/token/list", WHOLE_PAGE);
        }

        @Override
        String state(JsonNode data, int object) {
            return field(data, "name", "token-" + object, "expiresAtMillis");
        }
    },

    /** A role without users. */
    ROLE("/v3/auth/role/definition", "not found!") {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return removes(presumed, random)
                    ? new Write("delete", request("DELETE", object), Stored::removeIfPresent)
                    : new Write("define", request("POST", object), state -> done(PRESENT));
        }

        @Override
        List<Object> key(int object) {
            return List.of("role", "role-" + object + "-");
        }

        @Override
        Request read(int object) {
            return new Request("GET", "/v3/auth/role/definition/list", List.of("search", "role-" + object + "-"));
        }
    },

    /** The state is whether it is an administrator. */
    EXTERNAL_USER("/v3/auth/role", "already bound|not found!|one that .* has|nothing was removed") {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            if (!removes(presumed, random)) {
                return new Write(
                        "create",
                        new Request("POST", "/v3/auth/account", List.of("source", "ldap", "username", object + "-")),
                        state -> done(state.equals(ABSENT) ? "false" : state));
            }
            return switch (random.nextInt(3)) {
                case 0 ->
                    new Write("delete", new Request("DELETE", "/v3/auth/user", key(object)), state -> done(ABSENT));
                case 1 ->
                    new Write(
                            "promote",
                            request("POST", object, "role", "ROLE_ADMIN"),
                            state -> state.equals("false") ? done("true") : declined(state));
                default ->
                    new Write(
                            "demote",
                            request("DELETE", object, "role", "ROLE_ADMIN"),
                            state -> state.equals("true") ? done("false") : declined(state));
            };
        }

        @Override
        List<Object> key(int object) {
            return List.of("username", "ldap/" + object + "-");
        }

        @Override
        Request read(int object) {
            return new Request("GET", "/v3/auth/account/list", List.of("search", "ldap/" + object + "-"));
        }

        @Override
        String state(JsonNode data, int object) {
            return field(data, "source", "ldap", "administrator");
        }
    },

    /** The state is its fingerprint. */
    IMPORT_MARK(Stored.MARKS, Stored.NEVER) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            String print = removes(presumed, random) ? "" : "f" + value;
            String json = "{\"marks\":[{\"item\":\"user " + object + "\",\"remote\":\"r\",\"fingerprint\":\"" + print
                    + "\"}]}";
            return new Write(
                    "set " + print,
                    new Request("PUT", MARKS, List.of(json)),
                    state -> done(print.isEmpty() ? ABSENT : print));
        }

        @Override
        List<Object> key(int object) {
            return WHOLE_PAGE;
        }

        @Override
        String state(JsonNode data, int object) {
            return field(data, "item", "user " + object, "fingerprint");
        }
    },

    USER("/v3/auth/user", Stored.EXISTS) {
        @Override
        Write write(int object, int value, String presumed, Random random) {
            return removes(presumed, random)
                    ? new Write("delete", request("DELETE", object), state -> done(ABSENT))
                    : new Write(
                            "create",
                            request("POST", object, "password", "password " + value),
                            state -> create(state, PRESENT));
        }

        @Override
        List<Object> key(int object) {
            return List.of("username", "user-" + object);
        }

        @Override
        Request read(int object) {
            return list(object);
        }
    };

    static final String ABSENT = "absent";

    private static final String HISTORY = "/v3/admin/cs/history";
    private static final String MARKS = "/v3/admin/core/import/marks";
    private static final List<Object> WHOLE_PAGE = List.of("pageSize", 500);
    private static final long TOKEN_EXPIRY_MILLIS =
            System.currentTimeMillis() + Duration.ofDays(1).toMillis();
    private static final String PRESENT = "present";
    static final String DONE = "done";
    private static final String DECLINED = "declined";

    private static final String NEVER = "(?!)";
    private static final String FALSE = "\"data\":false";
    private static final String EXISTS = "already exist";
    private static final String NOT_FOUND = "service not found|no ips found|no matched ip";
    private static final Pattern READ_ABSENT = Pattern.compile(NOT_FOUND + "|not exist");

    record Request(String method, String path, List<Object> parameters) {}

    /** A request with what it must do to each state. */
    record Write(String description, Request request, Function<String, Effect> specification) {}

    /** The MD5s of an entry's plain text and of its gray release, and the release's percentage; each may be absent. */
    private record Texts(String plain, String gray, String percent) {
        static Texts only(String plain) {
            return new Texts(plain, ABSENT, ABSENT);
        }

        static Texts of(String state) {
            String[] words = state.split(" ", -1);
            return words.length == 1 ? only(state) : new Texts(words[0], words[1], words[2]);
        }

        boolean hasRelease() {
            return !gray.equals(ABSENT);
        }

        String state() {
            return hasRelease() ? plain + " " + gray + " " + percent : plain;
        }
    }

    private final String path;
    private final String declining;

    /** @param declining matches the answer to a write that the object's state did not allow */
    Stored(String path, String declining) {
        this.path = path;
        this.declining = declining;
    }

    /**
     * Chooses a write.
     *
     * @param value from 1 to 10,000; another one for each write to the object
     * @param presumed the state that the writes before this one have probably left
     */
    abstract Write write(int object, int value, String presumed, Random random);

    abstract List<Object> key(int object);

    Request read(int object) {
        return request("GET", object);
    }

    String state(JsonNode data) {
        return data.required("pageItems").isEmpty() ? ABSENT : PRESENT;
    }

    /** For a kind whose {@link #read} shows other objects too. */
    String state(JsonNode data, int object) {
        return state(data);
    }

    /** Returns how many objects may exist: a user's tokens are limited, and all marks must fit on one page. */
    final int objectsMax() {
        return this == TOKEN ? 90 : this == IMPORT_MARK ? 490 : Integer.MAX_VALUE;
    }

    private static String field(JsonNode page, String keyField, String key, String field) {
        return page.required("pageItems")
                .valueStream()
                .filter(item -> item.required(keyField).asString().equals(key))
                .map(item -> item.required(field).asString())
                .findAny()
                .orElse(ABSENT);
    }

    /** Returns the state that a member shows, or null if it did not say. */
    @Nullable
    String shown(Function<Request, Answer> member, int object) {
        Answer answer = member.apply(read(object));
        if (answer.status() == 200) {
            return state(answer.data(), object);
        }
        return READ_ABSENT.matcher(answer.body()).find() ? ABSENT : null;
    }

    /** Returns the result of a write, or null if its outcome is unknown. */
    final @Nullable String result(Answer answer) {
        if (Pattern.compile(declining).matcher(answer.body()).find()) {
            return DECLINED;
        }
        // These two refusals say, as a confirmation would, that the thing is absent now.
        boolean absent =
                answer.body().contains("nobody was deleted") || answer.body().contains("namespace not exist");
        return answer.status() == 200 || absent ? DONE : null;
    }

    /** Publishes a text, by compare-and-set unless the expected MD5 is {@link #ABSENT}. That always creates an absent entry. */
    static Write publish(int object, String text, String expected) {
        String md5 = md5(text);
        if (expected.equals(ABSENT)) {
            return new Write(
                    "publish " + md5, CONFIGURATION.request("POST", object, "content", text), state -> done(md5));
        }
        return new Write(
                "compare " + expected + " and set " + md5,
                CONFIGURATION.request("POST", object, "content", text, "casMd5", expected),
                state -> state.equals(ABSENT) || state.equals(expected) ? done(md5) : declined(state));
    }

    /** Lists all versions of a configuration entry. */
    static Request versions(int object) {
        return new Request(
                "GET",
                HISTORY + "/list",
                CONFIGURATION
                        .request("GET", object, "pageNo", 1, "pageSize", 100)
                        .parameters());
    }

    /** Rolls an entry back to an item of {@link #versions}, if it is in the expected state. */
    static Write rollBack(int object, JsonNode version, String expected) {
        String md5 = version.required("md5").asString();
        Request named = CONFIGURATION.request(
                "POST",
                object,
                "nid",
                version.required("id").asString(),
                "casMd5",
                expected.equals(ABSENT) ? "" : expected);
        return new Write(
                "compare " + expected + " and roll back to " + md5,
                new Request("POST", HISTORY + "/rollback", named.parameters()),
                state -> state.equals(expected) ? done(md5) : declined(state));
    }

    final Request request(String method, int object, Object... more) {
        List<Object> parameters = new ArrayList<>(key(object));
        parameters.addAll(List.of(more));
        return new Request(method, path, parameters);
    }

    final Request list(int object) {
        return new Request(
                "GET",
                path + "/list",
                request("GET", object, "pageNo", 1, "pageSize", 1).parameters());
    }

    private static List<Object> instance(int object) {
        return List.of("serviceName", "service-" + object, "ip", "127.9.0.1", "port", 9, "ephemeral", false);
    }

    /** Mostly undoes the last write, which looks unnecessary to a member that has not applied that one yet. */
    private static boolean removes(String presumed, Random random) {
        return presumed.equals(ABSENT) == (random.nextInt(5) == 0);
    }

    private static Effect create(String state, String value) {
        return state.equals(ABSENT) ? done(value) : declined(state);
    }

    private static Effect removeIfPresent(String state) {
        return state.equals(ABSENT) ? declined(state) : done(ABSENT);
    }

    static Effect done(String state) {
        return new Effect(state, DONE);
    }

    private static Effect declined(String state) {
        return new Effect(state, DECLINED);
    }

    private static String md5(String text) {
        return DigestUtils.md5DigestAsHex(text.getBytes(StandardCharsets.UTF_8));
    }
}

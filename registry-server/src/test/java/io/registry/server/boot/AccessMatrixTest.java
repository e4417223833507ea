package io.registry.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.proto.payload.RequestPayload;
import io.registry.server.boot.AccessTable.Addressing;
import io.registry.server.boot.AccessTable.Caller;
import io.registry.server.boot.AccessTable.Mode;
import io.registry.server.boot.AccessTable.Row;
import io.registry.server.grpc.GrpcCounters;
import io.registry.server.http.Route;
import io.registry.server.testkit.Http;
import io.registry.server.testkit.Http.Response;
import io.registry.server.testkit.Message;
import io.registry.server.testkit.SdkConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks every mapping and request type that the server declares against a table of required permissions, for every
 * kind of caller and every scope of services. Anything without a row in the table fails.
 */
@Tag("access")
@Tag("slow")
class AccessMatrixTest {

    @Nested
    class Required extends Matrix {
        Required() {
            super(Mode.REQUIRED);
        }
    }

    @Nested
    class OpenToClients extends Matrix {
        OpenToClients() {
            super(Mode.CLIENTS_OPEN);
        }
    }

    @Nested
    class Open extends Matrix {
        Open() {
            super(Mode.OPEN);
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Matrix {

        private final Mode mode;
        private AccessServer server;

        Matrix(Mode mode) {
            this.mode = mode;
        }

        @BeforeAll
        void start(@TempDir Path directory) {
            server = AccessServer.start(directory.resolve("data"), mode);
        }

        @AfterAll
        void stop() {
            server.close();
        }

        @Test
        void everyMappingRequiresWhatTheTableSpecifies() throws IOException {
            Map<String, Row> table = AccessTable.read("access/mappings.txt");
            Map<String, String> wrong = new TreeMap<>();
            List<String> mappings = new ArrayList<>();
            for (Route route : server.routes()) {
                String pattern = route.path().replaceAll("\\{\\w+}", "{}");
                String mapping = route.method() + " " + pattern;
                mappings.add(mapping);
                // One that is in no row is found below.
                Row row = table.get(mapping);
                if (row != null) {
                    for (Addressing addressing : row.ways(mode)) {
                        String path = addressing.path(pattern) + "?" + addressing.query();
                        findWrong(row, addressing, route.method(), path, addressing.form(), wrong);
                    }
                }
            }

            assertThat(mappings).containsExactlyInAnyOrderElementsOf(table.keySet());
            assertThat(wrong).isEmpty();
        }

        @Test
        void everyRequestTypeRequiresWhatTheTableSpecifies() throws IOException {
            Map<String, Row> table = AccessTable.read("access/payloads.txt");
            Map<String, String> wrong = new TreeMap<>();
            Set<String> types = new LinkedHashSet<>(types(RequestPayload.class));
            types.addAll(new GrpcCounters().requests().keySet());
            for (Caller caller : server.callers()) {
                // Each has a connection of its own: one that is used by a caller who may not do what goes on for it,
                // ends.
                try (SdkConnection connection = SdkConnection.openAt("127.0.0.1", server.grpcPort())) {
                    connection.check();
                    connection.setup(SdkConnection.SETUP);
                    connection.awaitPush("SetupAckRequest");
                    for (String type : types) {
                        Row row = table.get(type);
                        if (row != null) {
                            findWrong(row, type, caller, connection, wrong);
                        }
                    }
                }
            }

            assertThat(types).containsExactlyInAnyOrderElementsOf(table.keySet());
            assertThat(wrong).isEmpty();
        }

        /** Clients ask for the status alone before they trust a server; what else the same call tells is for operators. */
        @Test
        void moreThanTheStatusAsksForAnOperator() {
            Map<String, String> wrong = new TreeMap<>();
            Row row = Row.of("operator", "discover", "all");
            for (String path : List.of("/v1/ns/operator/metrics", "/v2/ns/ops/metrics", "/v3/admin/ns/ops/metrics")) {
                findWrong(row, Addressing.UNSPACED, "GET", path + "?onlyStatus=false", "", wrong);
            }

            assertThat(wrong).isEmpty();
        }

        @Test
        void disablingAHealthCheckNeedsOnlyAnOperator() {
            Map<String, String> wrong = new TreeMap<>();
            Map<String, String> needs = Map.of(
                    "{\"type\":\"NONE\"}",
                    "operator",
                    "{\"type\":\"TCP\"}",
                    "checker",
                    "{\"type\":\"NONE\",\"type\":\"HTTP\"}",
                    "checker");
            Addressing addressing = Addressing.UNSPACED;
            for (String path : List.of("/v1/ns/cluster", "/v3/admin/ns/cluster", "/v3/console/ns/service/cluster")) {
                needs.forEach((checker, need) -> {
                    String query = "?healthChecker=" + Http.encode(checker) + "&" + addressing.query();
                    findWrong(
                            Row.of(need, "operate", "service"),
                            addressing,
                            "PUT",
                            path + query,
                            addressing.form(),
                            wrong);
                });
            }

            assertThat(wrong).isEmpty();
        }

        @Test
        void metricsRequireAnyUserWhereTheyAreNotOpenAndHealthRequiresNoLogin() {
            Map<String, String> wrong = new TreeMap<>();
            findWrong(
                    Row.of(mode == Mode.REQUIRED ? "account" : "open", "-", "-"),
                    Addressing.UNSPACED,
                    "GET",
                    "/actuator/prometheus",
                    "",
                    wrong);
            for (String probe : List.of("", "/liveness", "/readiness")) {
                findWrong(
                        Row.of("open", "-", "-", "200"),
                        Addressing.UNSPACED,
                        "GET",
                        "/actuator/health" + probe,
                        "",
                        wrong);
            }

            assertThat(wrong).isEmpty();
        }

        /** Has a call made by all callers for whom this way to say it makes a difference, at once. */
        private void findWrong(
                Row row,
                Addressing addressing,
                String method,
                String pathAndQuery,
                String form,
                Map<String, String> wrong) {
            Map<Caller, CompletableFuture<Response>> answers = new LinkedHashMap<>();
            for (Caller caller : server.callers()) {
                if (caller.isKnown() || addressing == Addressing.UNSPACED) {
                    answers.put(caller, server.send(method, pathAndQuery, form, caller.token()));
                }
            }
            answers.forEach((caller, coming) -> {
                Response answer = coming.join();
                String expected = row.refusal(caller, addressing, mode);
                if (!isRight(answer, row, expected)) {
                    String body = answer.body();
                    wrong.put(
                            method + " " + pathAndQuery + " " + form + " by " + caller.name(),
                            expected + ", but " + answer.statusCode() + " "
                                    + body.substring(0, Math.min(200, body.length())));
                }
            });
        }

        private static boolean says(String message, String why) {
            return message.equals(why) || (why.equals(AccessTable.DENIED) && message.startsWith(why + " (missing "));
        }

        private static boolean isRight(Response answer, Row row, @Nullable String why) {
            int status = answer.statusCode();
            if (why != null && answer.uri().getPath().startsWith("/nacos/eureka/")) {
                return status == 401
                        && answer.body().isEmpty()
                        && says(answer.headers().firstValue("Registry-Error").orElse(""), why);
            }
            if (why != null) {
                return status == 403
                        && answer.body().contains(why)
                        && answer.body()
                                .contains(
                                        answer.uri().getPath().startsWith("/nacos/v3/")
                                                ? "{\"code\":10001,"
                                                : "\"Forbidden\"");
            }
            return row.status() == 0 ? status < 500 && status != 401 && status != 403 : status == row.status();
        }

        private void findWrong(
                Row row, String type, Caller caller, SdkConnection connection, Map<String, String> wrong) {
            Map<String, String> headers = caller.token() == null ? Map.of() : Map.of("accessToken", caller.token());
            for (Addressing addressing : row.ways(mode)) {
                if (addressing == Addressing.GROUPED) {
                    // Over gRPC the name of a service has no group in it.
                    continue;
                }
                Message answer = connection.request(type, addressing.body(type), headers);
                String expected = row.refusal(caller, addressing, mode);
                if (expected != null && type.equals("ConfigBatchListenRequest")) {
                    // Entries are authorized one by one, and the response has one text for all reasons.
                    expected = AccessTable.DENIED;
                }
                if (!isRight(answer, row, addressing, expected)) {
                    wrong.put(type + " " + addressing + " by " + caller.name(), expected + ", but " + answer);
                }
            }
        }

        private static boolean isRight(Message answer, Row row, Addressing addressing, @Nullable String why) {
            int error = answer.errorCode();
            if (why != null) {
                return error == 403
                        && answer.resultCode() == 500
                        && says(answer.text("message"), why)
                        && !answer.type().equals("ErrorResponse");
            }
            if (row.status() != 0) {
                return error == row.status();
            }
            // What names nothing is refused for that, but not before it is looked at who asks.
            return addressing == Addressing.NOTHING
                    ? error < 500 && error != 403 && !answer.type().equals("ErrorResponse")
                    : answer.resultCode() == 200;
        }
    }

    private static List<String> types(Class<?> family) {
        List<String> types = new ArrayList<>();
        for (Class<?> each : Objects.requireNonNullElse(family.getPermittedSubclasses(), new Class<?>[0])) {
            if (each.isRecord()) {
                types.add(each.getSimpleName());
            } else {
                types.addAll(types(each));
            }
        }
        return types;
    }
}

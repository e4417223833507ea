package io.registry.client.http;

import io.registry.client.runtime.ClientLoop;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.Network;
import io.registry.client.runtime.Network.HttpAnswer;
import io.registry.client.runtime.Network.HttpCall;
import io.registry.client.runtime.Outcome;
import io.registry.client.server.AddressRound;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends an HTTP call to the addresses of its host, until one serves it. Calls stay with an address until it fails.
 *
 * <p>If a name has an underscore, nginx accepts calls only at the address that DNS lists first. Calls stay with their
 * address when that order changes.
 *
 * <p><b>Threading</b>: called and completed on the client loop.
 */
final class HostCalls {

    /** When a call may go to a further address. */
    enum Repeat {
        /** Only if it was not sent, because it is a write. */
        IF_UNSENT,
        AFTER_FAILURE,
        /** Also while an address is silent. */
        HEDGED
    }

    /**
     * A response.
     *
     * @param moved whether it comes from another address than the host's previous one
     */
    record Served(HttpAnswer answer, boolean moved) {}

    /** A response with status 502 to 504, after which another server should be tried. */
    static final class Unavailable extends IOException {

        private static final long serialVersionUID = 1L;

        private Unavailable(HttpAnswer answer) {
            super(answer.describe());
        }
    }

    /** The only field of a login's form. */
    static final String PASSWORD_FIELD = "password";

    private static final String LOGIN_FORM = PASSWORD_FIELD + "=";

    private final ClientLoop loop;
    private final Network network;
    private final ProbedCalls calls;

    /** The address to begin with, for each host that has several. */
    private final Map<String, InetAddress> current = new HashMap<>();

    HostCalls(ClientRuntime runtime, String contextPath) {
        this.loop = runtime.loop();
        this.network = runtime.network();
        this.calls = new ProbedCalls(network, contextPath);
    }

    /**
     * Sends a call, and never throws. Cancelling the result aborts the call.
     *
     * @param host a URL that is the same for all calls to one host and port; without a path if a call has a secret
     */
    CompletableFuture<Served> call(String host, HttpCall call, Repeat repeat) {
        CompletableFuture<Served> result = new CompletableFuture<>();
        Outcome.of(guarded(() -> network.addresses(call.url())), (addresses, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.isDone()) {
                CompletableFuture<Served> sent = addresses.size() > 1
                        ? sendToAny(host, addresses, call, repeat)
                        : send(host, call, answer -> new Served(answer, current.remove(host) != null));
                Outcome.givesUp(result, sent);
                Outcome.of(sent, (served, cause) -> Outcome.complete(result, served, cause));
            }
        });
        return result;
    }

    private CompletableFuture<Served> sendToAny(
            String host, List<InetAddress> addresses, HttpCall call, Repeat repeat) {
        InetAddress before = current.get(host);
        List<InetAddress> order = new ArrayList<>(addresses);
        Collections.rotate(order, -Math.max(0, order.indexOf(before)));
        AddressRound<InetAddress, Served> round = new AddressRound<>(
                loop,
                order,
                repeat == Repeat.HEDGED,
                failure -> repeat != Repeat.IF_UNSENT || failure instanceof ConnectException,
                address -> send(host, call.at(address), answer -> {
                    current.put(host, address);
                    return new Served(answer, !address.equals(before));
                }));
        return Outcome.mapFailure(round.start(), failure -> {
            if (failure == null) {
                return null;
            }
            current.put(host, Objects.requireNonNullElse(round.next(), order.get(0)));
            List<String> causes = round.failures().stream()
                    .map(HostCalls::describe)
                    .distinct()
                    .toList();
            return causes.size() > 1 ? new IOException(String.join("; ", causes), failure) : failure;
        });
    }

    static String describe(Throwable failure) {
        return failure instanceof Unavailable ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    private CompletableFuture<Served> send(String host, HttpCall call, Function<HttpAnswer, Served> served) {
        CompletableFuture<Served> result = new CompletableFuture<>();
        CompletableFuture<HttpAnswer> sent = calls.send(host, call, isLogin(call));
        Outcome.givesUp(result, sent);
        Outcome.of(sent, (answer, failure) -> {
            if (failure != null) {
                calls.failed();
                result.completeExceptionally(failure);
            } else if (answer.status() >= HttpURLConnection.HTTP_BAD_GATEWAY
                    && answer.status() <= HttpURLConnection.HTTP_GATEWAY_TIMEOUT) {
                calls.failed();
                result.completeExceptionally(new Unavailable(withoutSecrets(call, answer)));
            } else {
                result.complete(served.apply(answer.succeeded() ? answer : withoutSecrets(call, answer)));
            }
        });
        return result;
    }

    private static boolean isLogin(HttpCall call) {
        String form = call.form();
        return form != null && form.startsWith(LOGIN_FORM);
    }

    /** The text of an error goes into messages, and a proxy's page may repeat the request. */
    private static HttpAnswer withoutSecrets(HttpCall call, HttpAnswer error) {
        String text = new String(error.body(), StandardCharsets.UTF_8);
        String form = call.form();
        String token = call.bearer();
        if (form != null && isLogin(call)) {
            // Only with the field's name: a mask over a known word of the answer would reveal a password that is this
            // word.
            text = text.replace(form, LOGIN_FORM + "***")
                    .replace(URLDecoder.decode(form, StandardCharsets.UTF_8), LOGIN_FORM + "***");
        } else if (token != null && !token.isEmpty()) {
            text = text.replace(token, "***");
        }
        return new HttpAnswer(error.status(), error.process(), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Turns any exception or error into a failed future, so that no caller waits for ever. */
    static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> task) {
        try {
            return task.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}

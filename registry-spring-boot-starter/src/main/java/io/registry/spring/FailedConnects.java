package io.registry.spring;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/** Tells a call that could not connect from one that may have arrived. In doubt, it may have arrived. */
final class FailedConnects {

    /** A chain of causes can be a circle. */
    private static final int CAUSES_MAX = 16;

    /** Far longer than a live instance takes to accept, and short beside the connect timeout that has just passed. */
    private static final int PROBE_MILLIS = 250;

    private FailedConnects() {}

    /** Returns whether a failure is that of a connect. */
    static boolean isOne(Throwable failure) {
        return causes(failure).anyMatch(FailedConnects::isOfConnecting);
    }

    /**
     * Returns whether a call has failed without reaching an instance. May block for a moment.
     *
     * <p>A client that follows a redirect connects again after the call has arrived, and the JDK's exception does not
     * say where to. So the instance must refuse this process too.
     */
    static boolean neverReached(ServiceInstance instance, String method, Throwable failure) {
        return isOne(failure)
                && causes(failure).noneMatch(cause -> mayBeOfResending(cause, method))
                && !accepts(instance);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    /** HttpURLConnection, Apache's client and Jetty tell a connect timeout from a read timeout only in words. */
    private static boolean isOfConnecting(Throwable cause) {
        return cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException
                || (cause instanceof SocketTimeoutException
                        && String.valueOf(cause.getMessage())
                                .toLowerCase(Locale.ROOT)
                                .contains("connect time"));
    }

    /**
     * Some libraries connect again when a provider dies over a request, and report only that this has failed. The stack
     * of HttpURLConnection shows when it does. That of Apache's client and of OkHttp does not, so a call that changes
     * something is never repeated if they might have sent it twice.
     */
    private static boolean mayBeOfResending(Throwable cause, String method) {
        return Stream.of(cause.getStackTrace()).anyMatch(frame -> {
            String type = frame.getClassName();
            return (type.equals("sun.net.www.http.HttpClient")
                            && frame.getMethodName().startsWith("parseHTTP"))
                    || (type.startsWith("org.apache.hc.") && (method.equals("PUT") || method.equals("DELETE")))
                    || (type.startsWith("okhttp3.") && !method.equals("GET"));
        });
    }

    private static boolean accepts(ServiceInstance instance) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(instance.getHost(), instance.getPort()), PROBE_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}

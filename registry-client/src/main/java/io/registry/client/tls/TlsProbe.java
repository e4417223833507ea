package io.registry.client.tls;

import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps secrets from an HTTP port that requires TLS. Such a port rejects a plain request only after it has crossed the
 * network. So a secret goes to a plain port only if that port has passed a {@link Check} since its latest failure. gRPC
 * needs no probe, because each connection begins with an anonymous check.
 *
 * <p><b>Threading</b>: thread-safe.
 */
public final class TlsProbe {

    private static final int TOO_MANY_REQUESTS = 429;
    private static final int UPGRADE_REQUIRED = 426;

    /**
     * An HTTP port.
     *
     * @param url the server's URL, the same for all calls
     * @param address null if the caller does not choose one
     */
    public record Port(String url, @Nullable InetAddress address) {

        public boolean isPlain() {
            return url.startsWith("http:");
        }

        /** Written out, since a record's own would take 4% of a command's start. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Port port && url.equals(port.url) && Objects.equals(address, port.address);
        }

        @Override
        public int hashCode() {
            return url.hashCode();
        }
    }

    /**
     * A response.
     *
     * @param ours whether it has the header by which our server marks its responses
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared as a whole
    public record Reply(int status, boolean ours, byte[] body) {

        /** Returns whether a port that requires TLS may answer so. Only one that serves asks for a login, or limits. */
        public boolean isDoubtful() {
            return !ours
                    && status >= HttpURLConnection.HTTP_MULT_CHOICE
                    && status < HttpURLConnection.HTTP_INTERNAL_ERROR
                    && status != HttpURLConnection.HTTP_UNAUTHORIZED
                    && status != TOO_MANY_REQUESTS;
        }

        public boolean isRedirect() {
            return status >= HttpURLConnection.HTTP_MULT_CHOICE && status < HttpURLConnection.HTTP_BAD_REQUEST;
        }

        /** Returns whether a doubtful reply counts without a handshake: TLS may be behind the port, or beside it. */
        private boolean turnsAway() {
            return isRedirect() || status == HttpURLConnection.HTTP_BAD_REQUEST || status == UPGRADE_REQUIRED;
        }
    }

    /** What the caller of a {@link Check} does next. */
    public enum Step {
        SEND,
        /** The next anonymous call. */
        PROBE,
        /** It ends with {@link Check#refusal}. */
        STOP
    }

    private volatile @Nullable Port answering;

    /** A port whose plain proxy turns the first probe away. A further one would use up its limit on logins each time. */
    private volatile @Nullable Port selective;

    /** Returns whether a call would go unencrypted to a port that is not known to take it. */
    public boolean isDue(Port port) {
        return port.isPlain() && !port.equals(answering);
    }

    /** Notes the response to any call. */
    public void answered(Port port, Reply reply) {
        if (!reply.isDoubtful()) {
            answering = port;
        } else if (reply.turnsAway()) {
            answering = null;
        }
    }

    /** Notes a failed call: the server may return with other settings. */
    public void failed() {
        answering = null;
    }

    public Check check(Port port) {
        return new Check(port);
    }

    /**
     * Judges a port by anonymous calls to different paths, of which a working proxy passes at least one. A port that requires
     * TLS refuses or drops them all alike. A {@link TlsHello} alone proves nothing, since a port may take both. For one thread.
     */
    public final class Check {

        private final Port port;
        private @Nullable Boolean speaksTls;
        private @Nullable Reply earlier;
        private boolean dropped;

        private Check(Port port) {
            this.port = port;
        }

        /** Returns whether {@link #hello} must come before {@link #next}. */
        public boolean needsHello(@Nullable Reply reply, boolean last) {
            return speaksTls == null && (reply == null ? last : reply.isDoubtful());
        }

        public void hello(boolean answered) {
            speaksTls = answered;
        }

        /**
         * Takes the outcome of an anonymous call.
         *
         * @param reply null if the port has dropped it
         * @param last whether the caller has no further one
         */
        public Step next(@Nullable Reply reply, boolean last) {
            Reply before = earlier;
            if (reply == null) {
                dropped = true;
                return !last ? Step.PROBE : before != null && !speaksTls() ? pass() : Step.STOP;
            }
            if (!reply.isDoubtful()
                    || (before != null && !isAlike(before, reply))
                    || (!speaksTls() && (!reply.turnsAway() || dropped || port.equals(selective)))) {
                return pass();
            }
            earlier = reply;
            return last || (before != null && speaksTls()) ? Step.STOP : Step.PROBE;
        }

        private Step pass() {
            if (earlier != null && !speaksTls()) {
                selective = port;
            }
            answering = port;
            return Step.SEND;
        }

        /** A server behind a plain proxy may share its status: Nacos 2 lacks some paths, and misses parameters on others. */
        private boolean isAlike(Reply one, Reply other) {
            if (one.isRedirect() || other.isRedirect()) {
                return one.isRedirect() && other.isRedirect();
            }
            return one.status() == other.status()
                    && ((speaksTls() && one.status() != HttpURLConnection.HTTP_NOT_FOUND)
                            || Arrays.equals(one.body(), other.body()));
        }

        private boolean speaksTls() {
            return Boolean.TRUE.equals(speaksTls);
        }

        /** Returns why the check has stopped; null if the port has dropped all calls, and speaks no TLS either. */
        public @Nullable String refusal() {
            if (speaksTls()) {
                return "the port requires TLS";
            }
            return earlier == null
                    ? null
                    : "the port requires TLS, or a proxy turns every call away with status " + earlier.status();
        }
    }
}

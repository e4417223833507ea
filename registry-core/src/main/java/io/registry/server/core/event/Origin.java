package io.registry.server.core.event;

import io.registry.distro.model.NodeId;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.net.ip.CallerAddress;
import io.registry.server.net.ip.CallerId;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request, for the audit log and for counting what a host holds. It never decides on access.
 *
 * @param address the proven IP address; empty if unknown
 * @param user the authenticated user, or the name given in a denied request; null if there is none
 * @param via the member that received the request; null for this one
 * @param apparentAddress see {@link CallerAddress#apparent}; for the history, and not sent to other members
 * @param application the name that the caller's own connection declares, if any; not sent to other members either
 */
public record Origin(
        Protocol protocol,
        String address,
        @Nullable String user,
        @Nullable NodeId via,
        String apparentAddress,
        @Nullable String application) {

    /** A user's name has no blank, so none reads like a token. */
    private static final String TOKEN = " (token ";

    private static final int USER_MAX = Account.NAME_MAX + TOKEN.length() + ApiToken.NAME_MAX + 1;

    /** Truncates a name that is longer than any caller's. */
    public Origin {
        user = user == null ? null : UntrustedText.truncate(user, user.contains(TOKEN) ? USER_MAX : Account.NAME_MAX);
    }

    public Origin(Protocol protocol, String address, @Nullable String user, @Nullable NodeId via) {
        this(protocol, address, user, via, address, null);
    }

    /** Names a user who acts through an API token. */
    public static String label(String user, String token) {
        return user + TOKEN + token + ")";
    }

    /** Returns whether a recorded caller is the given one, or a token of that user. */
    public static boolean isOf(String recorded, String user) {
        return recorded.equals(user) || recorded.startsWith(user) && recorded.startsWith(TOKEN, user.length());
    }

    public enum Protocol {
        HTTP(0, "http"),
        GRPC(1, "grpc"),
        /** A port that only members use. */
        PEER(2, "peer");

        private final int number;
        private final String label;

        Protocol(int number, String label) {
            this.number = number;
            this.label = label;
        }

        /** Returns the name used in API responses. */
        public String label() {
            return label;
        }

        /** Returns the number used between members. */
        public int number() {
            return number;
        }

        /** Decodes a number. Only members send numbers, so an unknown one maps to {@link #PEER}. */
        public static Protocol of(int number) {
            return number == HTTP.number ? HTTP : number == GRPC.number ? GRPC : PEER;
        }
    }

    /** Returns an anonymous caller of this member. */
    public static Origin of(Protocol protocol, String address) {
        return new Origin(protocol, address, null, null);
    }

    /** Returns an anonymous caller of this member, which may be behind a proxy. */
    public static Origin of(Protocol protocol, CallerAddress address) {
        return new Origin(protocol, address.proven(), null, null, address.apparent(), null);
    }

    /** Returns whose work in progress the request counts for. */
    public CallerId callerId() {
        return new CallerId(address, user == null ? "" : user);
    }

    /** Returns a copy without what the caller has declared. */
    public Origin proven() {
        return new Origin(protocol, address, user, via);
    }

    /** Returns a copy with the given user; null for anonymous. */
    public Origin as(@Nullable String name) {
        return new Origin(protocol, address, name, via, apparentAddress, application);
    }

    /** Returns a copy with the given application; null for none. */
    public Origin declaring(@Nullable String name) {
        return new Origin(protocol, address, user, via, apparentAddress, name);
    }

    /** Returns a copy that names the forwarding member, unless one is named already. */
    public Origin through(NodeId node) {
        return via == null ? new Origin(protocol, address, user, node, apparentAddress, application) : this;
    }
}

package io.registry.server.remote;

import java.util.regex.Pattern;

/** Who makes the calls to a server. Implementations are thread-safe. */
public interface Credentials {

    Credentials NONE = () -> "";

    /** The form of a token that fits into a header. */
    Pattern TOKEN = Pattern.compile("[!-~]{1,16384}");

    /** Returns the value of the {@code Authorization} header; empty for none. */
    String authorization();

    /** Called when a call with this header was denied. Returns whether to repeat it with the present one. */
    default boolean renew(String denied) throws RemoteException, InterruptedException {
        return false;
    }

    /** Returns what to tell the user of the reason that the server gave for a denial. */
    default String explain(String denial) {
        return denial;
    }

    /** Called after each successful call. */
    default void accepted() {}

    /** Returns the password, which no message may quote; empty for none. */
    default String password() {
        return "";
    }
}

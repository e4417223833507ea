package io.registry.server.testkit;

/** The administrator of every server that tests start: the one place where calls get what they log in with. */
public final class Administrator {

    /** The password. */
    public static final String PASSWORD = "a password of the tests";

    /** The option that gives servers this password. */
    static final String OPTION = "--registry.access.admin-password=";

    /** What calls say in the header {@code Authorization}. */
    public static final String AUTHORIZATION = Http.basic("nacos", PASSWORD);

    private Administrator() {}
}

package io.registry.server.auth;

import org.jspecify.annotations.Nullable;

/**
 * The access requirement of a call. Every call has one.
 *
 * @param verb the permission required on the resource; null for none
 * @param refusesApiTokens true if the call can create access that would outlast the token or exceed it
 * @param partSuffices true if the permission on any part of the resource admits the call
 */
public record Rule(Need need, @Nullable Verb verb, boolean refusesApiTokens, boolean partSuffices) {

    public Rule(Need need, @Nullable Verb verb) {
        this(need, verb, false, false);
    }

    public enum Need {
        /** No requirement. */
        NOTHING,
        /** A permitted user, if clients must log in. */
        CLIENT,
        /** A permitted user, if operators must log in. */
        OPERATOR,
        /** A permitted user, always, because health checks make the server connect to other hosts. */
        CHECKER,
        /** Any user, if operators must log in. */
        USER,
        /** An administrator, if operators must log in. */
        NAMESPACE_ADMIN,
        /** Any user, always. */
        ACCOUNT,
        /** An administrator, always. */
        ADMINISTRATOR,
        /** Any user, if metrics require a login. */
        METRICS
    }

    /** Probes and the login itself. */
    public static final Rule OPEN = new Rule(Need.NOTHING, null);

    /** A client registers or deregisters an instance. */
    public static final Rule REGISTER = new Rule(Need.CLIENT, Verb.REGISTER);

    /** A client queries or subscribes. */
    public static final Rule DISCOVER = new Rule(Need.CLIENT, Verb.DISCOVER);

    /** A client publishes or removes a configuration entry. */
    public static final Rule CONFIGURE = new Rule(Need.CLIENT, Verb.OPERATE);

    /** A call whose handler authorizes each requested item. */
    public static final Rule PER_ITEM = new Rule(Need.OPERATOR, null);

    /** An operator reads state, including state hidden from clients. */
    public static final Rule INSPECT = new Rule(Need.OPERATOR, Verb.DISCOVER);

    /** An operator lists what it may read. The handler must leave out the rest. */
    public static final Rule BROWSE = new Rule(Need.OPERATOR, Verb.DISCOVER, false, true);

    /** An operator changes services, instances or configuration. */
    public static final Rule OPERATE = new Rule(Need.OPERATOR, Verb.OPERATE);

    /** An operator imports entries. The handler must authorize each. */
    public static final Rule IMPORT = new Rule(Need.OPERATOR, Verb.OPERATE, false, true);

    /** An operator configures health checks. */
    public static final Rule CHECK = new Rule(Need.CHECKER, Verb.OPERATE);

    /** Data that every user may read. */
    public static final Rule ANY_USER = new Rule(Need.USER, null);

    /** Creating, changing and deleting namespaces. */
    public static final Rule MANAGE_NAMESPACES = new Rule(Need.NAMESPACE_ADMIN, null);

    /** A user's own account. */
    public static final Rule OWN_ACCOUNT = new Rule(Need.ACCOUNT, null);

    /** Administration of the node, the cluster or its users. */
    public static final Rule ADMINISTER = new Rule(Need.ADMINISTRATOR, null);

    /** A user sets a password or creates an API token. */
    public static final Rule SET_CREDENTIALS = new Rule(Need.ACCOUNT, null, true, false);

    /** Changing users, roles and permissions. */
    public static final Rule CHANGE_ACCOUNTS = new Rule(Need.ADMINISTRATOR, null, true, false);

    public static final Rule METRICS = new Rule(Need.METRICS, null);

    /** Returns the rule that asks a client for the permission that this one asks of an operator. */
    public Rule forClients() {
        if (need != Need.OPERATOR) {
            throw new IllegalStateException("rule of a client call: " + this + " (expected: that of an operator)");
        }
        return new Rule(Need.CLIENT, verb);
    }

    /** Returns whether this is {@link #PER_ITEM}, for operators or for clients. */
    public boolean isPerItem() {
        return verb == null && (need == Need.OPERATOR || need == Need.CLIENT);
    }
}

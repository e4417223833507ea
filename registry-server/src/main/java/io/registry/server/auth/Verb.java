package io.registry.server.auth;

/** The actions that a permission grants. */
public enum Verb {
    /** Register and deregister instances. */
    REGISTER,
    /** List services and their instances. */
    DISCOVER,
    /** Change service settings and the instances of other clients. */
    OPERATE
}

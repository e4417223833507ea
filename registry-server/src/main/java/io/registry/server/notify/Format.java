package io.registry.server.notify;

/** The protocol of a target. */
public enum Format {
    /** One event for each call, signed as the Standard Webhooks specification says. */
    JSON,
    SLACK,
    DINGTALK,
    FEISHU,
    WECOM;

    boolean isChat() {
        return this != JSON;
    }
}

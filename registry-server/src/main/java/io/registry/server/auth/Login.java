package io.registry.server.auth;

import io.registry.server.core.model.account.Account;
import java.time.Duration;

/** The response to a login, as Nacos's clients read it. {@code tokenTtl} is in seconds. */
public record Login(String accessToken, long tokenTtl, boolean globalAdmin, String username) {

    public static Login of(Account account, String token, Duration life) {
        return new Login(token, life.toSeconds(), account.isAdministrator(), account.name());
    }

    @Override
    public String toString() {
        return "Login[" + username + ", ***]";
    }
}

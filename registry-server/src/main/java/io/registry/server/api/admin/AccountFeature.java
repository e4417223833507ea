package io.registry.server.api.admin;

import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.DenialReport;
import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.ExternalUsers;
import io.registry.server.auth.Logins;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.TokenOperator;
import io.registry.server.auth.Tokens;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Routes;
import io.registry.server.metrics.Meters;

/** The HTTP calls of logins, users, API tokens, roles and permissions. */
public final class AccountFeature implements Feature {

    private final NodeContext node;
    private final AccountOperator accounts;
    private final ExternalUsers externalUsers;
    private final ExternalLogins external;
    private final TokenOperator apiTokens;
    private final Logins logins;
    private final Tokens tokens;
    private final Secrets secrets;
    private final DenialReport denials;

    public AccountFeature(
            NodeContext node,
            AccountOperator accounts,
            ExternalUsers externalUsers,
            ExternalLogins external,
            Logins logins,
            Tokens tokens,
            Secrets secrets,
            DenialReport denials) {
        this.node = node;
        this.accounts = accounts;
        this.externalUsers = externalUsers;
        this.external = external;
        this.apiTokens =
                new TokenOperator(node.log(), node.core().local().store(), tokens, secrets, node.clock()::wallMillis);
        this.logins = logins;
        this.tokens = tokens;
        this.secrets = secrets;
        this.denials = denials;
    }

    @Override
    public void routes(Routes routes) {
        new LoginRoutes(logins, external, tokens, node.policy(), node.readiness()).addTo(routes);
        new AccountRoutes(accounts, node.policy(), secrets, tokens, node.clock()::wallMillis).addTo(routes);
        new RightsRoutes(accounts, externalUsers, node.policy()).addTo(routes);
        new TokenRoutes(apiTokens, node.policy(), node.clock()::wallMillis).addTo(routes);
        new AccessReportRoutes(denials).addTo(routes);
    }

    @Override
    public void serving() {
        apiTokens.recordUses(node.loop());
    }

    @Override
    public void meters(Meters meters) {
        meters.counter("registry.access.refused", node.policy()::refused);
        meters.counter("registry.access.reported", denials::count);
    }
}

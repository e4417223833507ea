package io.registry.server.oidc;

import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.Login;
import io.registry.server.auth.Tokens;
import io.registry.server.core.model.Fault;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Access;
import io.registry.server.http.Audit;
import io.registry.server.http.Operation;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Routes;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** Adds the OpenID provider as a login source, and the routes by which browsers sign in. */
public final class OidcFeature implements Feature {

    /** {@code loginUrl} is null if people cannot sign in through a provider. */
    private record SignInOffer(@Nullable String loginUrl) {}

    private final NodeContext node;
    private @Nullable ProviderDiscovery discovery;
    private @Nullable BrowserSignIn browsers;

    /** {@code config} is null while OIDC is off. */
    public OidcFeature(NodeContext node, @Nullable OidcConfig config, ExternalLogins logins, Tokens tokens) {
        this.node = node;
        if (config == null) {
            return;
        }
        ProviderClient client = new ProviderClient(config, node.threads().pool("registry-oidc-http", 2));
        discovery = new ProviderDiscovery(config, client, node.threads().scheduler("registry-oidc-keys", 1));
        Provider provider = new Provider(config, discovery, node.clock()::wallMillis);
        logins.add(provider);
        URI console = config.console();
        if (console != null) {
            CodeFlow flow = new CodeFlow(
                    config, console.resolve(BrowserSignIn.PATH + "/callback"), client, discovery, provider);
            browsers = new BrowserSignIn(console, flow, logins, tokens, node.policy(), node.nanos());
        }
    }

    @Override
    public void start() {
        if (discovery != null) {
            discovery.start();
        }
    }

    @Override
    public void routes(Routes routes) {
        routes.under("/" + BrowserSignIn.PATH, Access.OPEN)
                .get("/config", configOperation())
                .get("/login", loginOperation())
                .post("/session", sessionOperation())
                .with(Access.OPEN.audited(Audit.LOGIN))
                .get("/callback", callbackOperation());
    }

    private Operation configOperation() {
        SignInOffer offer = new SignInOffer(browsers == null ? null : browsers.loginUrl());
        return Operation.of("Says where a browser begins to sign in through OIDC.", call -> RecordJson.success(offer))
                .returns(SignInOffer.class);
    }

    private Operation loginOperation() {
        return Operation.of(
                        "Sends a browser to the OpenID provider.",
                        call -> browsers().begin())
                .returnsNothing(302);
    }

    private Operation callbackOperation() {
        return Operation.of(
                        "Takes the provider's response, and sends the browser to the console.",
                        call -> browsers().callback(call))
                .params(BrowserSignIn.callbackParams())
                .returnsNothing(302);
    }

    private Operation sessionOperation() {
        return Operation.of(
                        "Exchanges the cookie of a finished sign-in for its token.",
                        call -> browsers().collect(call))
                .returnsBare(Login.class);
    }

    private BrowserSignIn browsers() {
        if (browsers == null) {
            throw Fault.SOURCE_OFF.error(
                    "OIDC sign-in is off (expected: a server with registry.access.oidc.issuer, .client-id and .redirect-base)",
                    "OIDC");
        }
        if (node.readiness().isStarting()) {
            throw Fault.STARTING.error("server is starting, please try again later!");
        }
        return browsers;
    }
}

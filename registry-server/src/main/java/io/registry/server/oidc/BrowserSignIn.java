package io.registry.server.oidc;

import com.nimbusds.jose.util.Base64URL;
import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.Login;
import io.registry.server.auth.LoginSource.RefusedException;
import io.registry.server.auth.Tokens;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.account.Account;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Input;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.net.RateLimitedLog;
import java.net.URI;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads a browser to the provider and back to the console. One short-lived cookie holds first the secret of the {@link
 * CodeFlow}, and then the token or the error until the console collects it, so neither stands in a URL. No other route reads it.
 *
 * <p><b>Threading</b>: thread-safe.
 */
final class BrowserSignIn {

    static final String PATH = "v1/auth/oidc";

    private static final Logger LOG = LoggerFactory.getLogger(BrowserSignIn.class);

    private static final Param.Given<String> STATE =
            Param.text("state", "Ties the response to the browser's request.").orElse("");
    private static final Param<String> CODE = Param.text("code", "The authorization code.");
    private static final Param<String> ISSUER = Param.text("iss", "The provider's issuer.");
    private static final Param<String> ERROR = Param.text("error", "Why there is no code.");
    private static final Param.Given<String> DESCRIPTION =
            Param.text("error_description", "Explains the error.").orElse("");

    private enum Content {
        SECRET(600),
        TOKEN(60),
        FAILURE(60),
        NOTHING(0);

        private final int seconds;

        Content(int seconds) {
            this.seconds = seconds;
        }
    }

    private final URI console;
    private final boolean secure;
    private final CodeFlow flow;
    private final ExternalLogins logins;
    private final Tokens tokens;
    private final AccessPolicy policy;
    private final RateLimitedLog failureLog;

    BrowserSignIn(
            URI console, CodeFlow flow, ExternalLogins logins, Tokens tokens, AccessPolicy policy, LongSupplier nanos) {
        this.console = console;
        this.secure = console.getScheme().equals("https");
        this.flow = flow;
        this.logins = logins;
        this.tokens = tokens;
        this.policy = policy;
        this.failureLog = new RateLimitedLog(nanos);
    }

    static Input[] callbackParams() {
        return new Input[] {STATE, CODE, ISSUER, ERROR, DESCRIPTION};
    }

    /** It is absolute, because the cookie must be set for the host of the callback. */
    String loginUrl() {
        return console + PATH + "/login";
    }

    Response begin() {
        String secret = CodeFlow.newSecret();
        try {
            return redirect(flow.begin(secret).toASCIIString(), cookie(Content.SECRET, secret));
        } catch (RegistryException e) {
            return failure(503, e.getMessage());
        }
    }

    Response callback(HttpCall call) {
        String secret = read(call, Content.SECRET);
        String state = call.params().get(STATE);
        String issuer = call.params().get(ISSUER);
        String code = call.params().get(CODE);
        String error = call.params().get(ERROR);
        String description = call.params().get(DESCRIPTION);
        try {
            flow.checkResponse(secret, state, issuer);
            if (error != null || code == null) {
                throw new RefusedException("the provider answered "
                        + (error == null ? "without a code" : (error + " " + description).strip()));
            }
            Account account = logins.signIn(flow.source(), flow.finish(secret, code), call.origin());
            return redirect(landing(), cookie(Content.TOKEN, tokens.issue(account, logins.sessionLife())));
        } catch (RefusedException e) {
            return failure(403, "sign-in refused: " + e.getMessage());
        } catch (RegistryException e) {
            return failure(503, e.getMessage());
        }
    }

    Response collect(HttpCall call) {
        String token = read(call, Content.TOKEN);
        Account account = policy.accounts().user(tokens.check(token).principal().name());
        String failure = read(call, Content.FAILURE);
        Response response = account == null
                ? Response.text(403, failure.isEmpty() ? "this browser has no finished sign-in" : failure)
                : RecordJson.bare(Login.of(account, token, logins.sessionLife()));
        return response.with(Map.of("Set-Cookie", cookie(Content.NOTHING, "")));
    }

    private String landing() {
        return console + "#/?login=oidc";
    }

    private static Response redirect(String target, String cookie) {
        return Response.bare(302, "").with(Map.of("Location", target, "Set-Cookie", cookie));
    }

    /** Has the status for programs and the audit log; a browser goes on to the console, which shows the message. */
    private Response failure(int status, String cause) {
        String message = UntrustedText.sanitize(cause, 500);
        if (failureLog.tryAcquire()) {
            LOG.warn("OIDC sign-in failed (logged at most every 30 s): {}", message);
        }
        return Response.text(status, message)
                .with(Map.of("Refresh", "0; url=" + landing(), "Set-Cookie", cookie(Content.FAILURE, message)));
    }

    /** Under HTTPS the name's prefix keeps other hosts of the domain from planting the cookie. It demands the path {@code /}. */
    private String start(Content content) {
        return (secure ? "__Host-" : "") + "registry-sign-in=" + content + ".";
    }

    private String cookie(Content content, String text) {
        return start(content) + Base64URL.encode(text) + "; Max-Age=" + content.seconds
                + "; HttpOnly; SameSite=Lax; Path=" + (secure ? "/; Secure" : console.getRawPath() + PATH);
    }

    /** Returns the empty string if the cookie is absent or holds something else. */
    private String read(HttpCall call, Content content) {
        String start = start(content);
        return Stream.of(call.header("Cookie").split(";", -1))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(start))
                .findFirst()
                .map(cookie -> new Base64URL(cookie.substring(start.length())).decodeToString())
                .orElse("");
    }
}

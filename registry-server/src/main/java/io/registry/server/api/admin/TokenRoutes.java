package io.registry.server.api.admin;

import io.registry.server.auth.AccessPolicy;
import io.registry.server.auth.TokenOperator;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.query.Page;
import io.registry.server.core.query.Paging;
import io.registry.server.http.Access;
import io.registry.server.http.Expiry;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.PageBody;
import io.registry.server.http.PageParams;
import io.registry.server.http.Param;
import io.registry.server.http.ParamGroup;
import io.registry.server.http.Params;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import io.registry.server.http.Watch;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** API tokens. Users manage their own, and administrators those of all. */
final class TokenRoutes {

    private static final Param<String> USER =
            Param.text("username", "The user; by default the caller. Only administrators may name others.");
    private static final Param<String> OF_USER =
            Param.text("username", "Only this user. Only administrators see others.");
    private static final Param<String> NAME = Param.text("name", "The name, unique among the user's tokens.");
    private static final Param.Given<String> NEW_NAME = RequiredParams.of(NAME);
    private static final Param<String> ID = Param.text("id", "The id, instead of the name.");
    private static final Param.Given<Boolean> READ_ONLY = Param.bool(
                    "readOnly", "Whether it may only read services and configuration.")
            .orElse(false);
    private static final List<String> CREATION =
            List.of(USER.name(), NAME.name(), READ_ONLY.name(), Expiry.AFTER.name(), Expiry.AT.name(), "accessToken");
    private static final ParamGroup<Paging> PAGING = PageParams.positive(100);

    /** Only the response to its creation has the token. A time of 0 means never. A token that was stored below level 11 has no creator. */
    record TokenRow(
            @Nullable String token,
            String id,
            String username,
            String name,
            boolean readOnly,
            long createdAtMillis,
            long expiresAtMillis,
            long lastUsedMillis,
            boolean expired,
            @Nullable String creator) {}

    private final TokenOperator tokens;
    private final AccessPolicy policy;
    private final LongSupplier wallMillis;

    TokenRoutes(TokenOperator tokens, AccessPolicy policy, LongSupplier wallMillis) {
        this.tokens = tokens;
        this.policy = policy;
        this.wallMillis = wallMillis;
    }

    void addTo(Routes routes) {
        routes.under("/v3/auth/token", Access.SET_CREDENTIALS)
                .post("", createOperation())
                .with(Access.OWN_ACCOUNT)
                .delete("", revokeOperation())
                .get("/list", listOperation(), Watch.LOCAL);
    }

    private Operation createOperation() {
        return Operation.of("Creates an API token, and returns it this once.", this::create)
                .params(USER, NEW_NAME, READ_ONLY, Expiry.AT, Expiry.AFTER)
                .returns(TokenRow.class);
    }

    private Response create(HttpCall call) {
        if (call.caller().roles() != null) {
            throw Fault.TOKEN_NOT_ENOUGH.error(AccessPolicy.NOT_ALLOWED + " A provider's JWT cannot create API tokens");
        }
        Params params = call.params();
        // A misspelled limit must not yield a token without it.
        params.asMap().keySet().stream()
                .filter(name -> !CREATION.contains(name))
                .findAny()
                .ifPresent(name -> {
                    throw Params.refusal(UntrustedText.truncate(name), "given", "only " + String.join(", ", CREATION));
                });
        String user = policy.managedUser(call.caller(), params.get(USER));
        TokenOperator.Created created = call.await(tokens.create(
                call.caller().name(),
                user,
                params.get(NEW_NAME),
                params.get(READ_ONLY),
                Expiry.read(params, wallMillis.getAsLong())));
        return RecordJson.success(row(created.token(), created.text()));
    }

    private Operation revokeOperation() {
        return Operation.of("Revokes an API token, and the logins made with it.", this::revoke)
                .params(USER, NAME, ID)
                .returns(String.class);
    }

    private Response revoke(HttpCall call) {
        if (call.caller().isReadOnly()) {
            throw Fault.NOT_ALLOWED.error(AccessPolicy.NOT_ALLOWED);
        }
        Params params = call.params();
        String id = params.get(ID);
        String name = params.get(NAME);
        if (id != null) {
            call.await(tokens.revoke(
                    id,
                    visible(call, USER)
                            .and(token -> token.id().equals(id)
                                    && (name == null || token.name().equals(name)))));
        } else if (name != null) {
            String user = policy.managedUser(call.caller(), params.get(USER));
            call.await(tokens.revoke(
                    name + " of " + user,
                    token -> token.user().equals(user) && token.name().equals(name)));
        } else {
            throw RequiredParams.missing(NAME);
        }
        return RecordJson.success("revoke token ok!");
    }

    private Operation listOperation() {
        return Operation.of("Lists API tokens with their last use.", this::list)
                .params(OF_USER, PAGING)
                .returns(Page.class, TokenRow.class);
    }

    private Response list(HttpCall call) {
        List<ApiToken> found = policy.accounts().tokens().values().stream()
                .filter(visible(call, OF_USER))
                .sorted(Comparator.comparing(ApiToken::user).thenComparing(ApiToken::name))
                .toList();
        return RecordJson.success(PageBody.rows(call.params().get(PAGING).of(found), token -> row(token, null)));
    }

    private Predicate<ApiToken> visible(HttpCall call, Param<String> filter) {
        String asked = call.params().get(filter);
        if (asked == null && policy.isAdministrator(call.caller())) {
            return token -> true;
        }
        String user = policy.managedUser(call.caller(), asked);
        return token -> token.user().equals(user);
    }

    private TokenRow row(ApiToken token, @Nullable String text) {
        return new TokenRow(
                text,
                token.id(),
                token.user(),
                token.name(),
                token.readOnly(),
                token.createdAtMillis(),
                token.expiresAtMillis(),
                tokens.lastUsedMillis(token),
                token.isExpired(wallMillis.getAsLong()),
                token.creator().isEmpty() ? null : token.creator());
    }
}

package io.registry.server.ldap;

import io.registry.server.auth.ExternalLogins;
import io.registry.server.auth.PasswordMemory;
import io.registry.server.auth.PasswordMemory.Mark;
import io.registry.server.core.member.PeerCall;
import io.registry.server.core.member.Problem;
import io.registry.server.core.model.Fault;
import io.registry.server.feature.Feature;
import io.registry.server.feature.NodeContext;
import io.registry.server.http.Access;
import io.registry.server.http.HttpCall;
import io.registry.server.http.Operation;
import io.registry.server.http.Param;
import io.registry.server.http.RecordJson;
import io.registry.server.http.Response;
import io.registry.server.http.Routes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the directory as a login source, and the call that tests its settings. */
public final class LdapFeature implements Feature {

    private static final Param<String> USER =
            bounded(Param.text("username", "A user to look up, with groups and roles."));
    private static final Param<String> PASSWORD = bounded(
            Param.text("password", "That user's password, to check it too.").untrimmed());

    private static final PeerCall<Mark, Mark> WRONG_PASSWORD =
            PeerCall.json("ldap.wrong-password", Mark.class, Mark.class);
    private static final PeerCall<Mark, Mark> RIGHT_PASSWORD =
            PeerCall.json("ldap.right-password", Mark.class, Mark.class);

    /** A member that misses the news costs the user one more failed bind, or keeps its pause. */
    private static final long TELL_MILLIS_MAX = 500;

    private record LdapReport(boolean ok, List<LdapConnection.Step> steps) {}

    private final @Nullable Directory directory;

    /** {@code config} is null while LDAP is off. */
    public LdapFeature(NodeContext node, @Nullable LdapConfig config, ExternalLogins logins) {
        PasswordMemory memory = new PasswordMemory(
                mark -> tell(node, WRONG_PASSWORD, mark), mark -> tell(node, RIGHT_PASSWORD, mark), node.nanos());
        listen(node, WRONG_PASSWORD, memory::markWrong);
        listen(node, RIGHT_PASSWORD, memory::markRight);
        this.directory = config == null ? null : new Directory(config, logins.groupRoles(), memory, node.nanos());
        if (directory != null) {
            logins.add(directory);
        }
    }

    private static void tell(NodeContext node, PeerCall<Mark, Mark> call, Mark mark) {
        node.members()
                .askOthers(call, mark)
                .completeOnTimeout(List.of(), TELL_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    private static void listen(NodeContext node, PeerCall<Mark, Mark> call, Consumer<Mark> listener) {
        node.members().handleAsync(call, mark -> {
            listener.accept(mark);
            return CompletableFuture.completedFuture(mark);
        });
    }

    private static Param<String> bounded(Param<String> param) {
        return param.map(text -> {
            if (text.length() > Directory.TEXT_MAX) {
                throw param.refusal(text.length() + " characters", "at most " + Directory.TEXT_MAX);
            }
            return text;
        });
    }

    @Override
    public void problems(Consumer<Problem> found) {
        if (directory != null) {
            directory.problems(found);
        }
    }

    @Override
    public void routes(Routes routes) {
        routes.under("/v3/auth/ldap", Access.ADMINISTER).post("/test", testOperation());
    }

    private Operation testOperation() {
        return Operation.of("Tests this member's LDAP settings step by step, at every address.", this::test)
                .params(USER, PASSWORD)
                .returns(LdapReport.class);
    }

    private Response test(HttpCall call) {
        String user = call.params().get(USER);
        String password = call.params().get(PASSWORD);
        if (directory == null) {
            throw Fault.SOURCE_OFF.error("LDAP is off (expected: a server with registry.access.ldap.url)", "LDAP");
        }
        if (user == null && password != null) {
            throw PASSWORD.refusal("***", "only together with username");
        }
        List<LdapConnection.Step> steps = directory.test(user, password);
        return RecordJson.success(new LdapReport(steps.stream().allMatch(LdapConnection.Step::ok), steps));
    }
}

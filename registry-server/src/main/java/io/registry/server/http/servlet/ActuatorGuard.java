package io.registry.server.http.servlet;

import io.registry.api.error.RegistryException;
import io.registry.server.auth.AccessPolicy;
import io.registry.server.http.Access;
import io.registry.server.http.AuthFilter;
import io.registry.server.http.Cost;
import io.registry.server.http.ErrorPage;
import io.registry.server.http.HttpCall;
import io.registry.server.http.NacosDialect;
import io.registry.server.http.Params;
import io.registry.server.http.Permits;
import io.registry.server.http.RejectedRequest;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the paths that Spring serves. The health paths are open. All others, known or not, require {@link
 * Access#METRICS}.
 *
 * <p><b>Threading</b>: stateless.
 */
public final class ActuatorGuard implements Filter {

    /** The attribute of an authorized request that holds its {@code Principal}. */
    public static final String CALLER = ActuatorGuard.class.getName() + ".caller";

    private static final Set<String> OPEN =
            Set.of("/actuator/health", "/actuator/health/liveness", "/actuator/health/readiness");

    private final AuthFilter auth;
    private final Permits permits;

    public ActuatorGuard(AuthFilter auth, Permits permits) {
        this.permits = permits;
        this.auth = auth;
    }

    @Override
    public void doFilter(ServletRequest servletRequest, ServletResponse servletResponse, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest request = (HttpServletRequest) servletRequest;
        HttpServletResponse response = (HttpServletResponse) servletResponse;
        Permits.Permit permit;
        try {
            permit = admit(request);
        } catch (RejectedRequest e) {
            ResponseWriter.write(e.response(NacosDialect.V1), response);
            return;
        }
        try (permit) {
            chain.doFilter(request.getMethod().equals("OPTIONS") ? asGet(request) : request, response);
        }
    }

    /** HAProxy probes with {@code OPTIONS}, which Spring would answer with 200 whatever the health. */
    private static HttpServletRequest asGet(HttpServletRequest request) {
        return new HttpServletRequestWrapper(request) {
            @Override
            public String getMethod() {
                return "GET";
            }
        };
    }

    /** Returns no permit for a health path. */
    private Permits.@Nullable Permit admit(HttpServletRequest request) {
        String uri = request.getRequestURI();
        String path = RequestPath.below(uri, request.getContextPath().length());
        if (path == null) {
            throw new RejectedRequest(ErrorPage.of(400, RequestPath.MALFORMED, uri));
        }
        if (OPEN.contains(path)) {
            return null;
        }
        try {
            HttpCall call = new HttpCall(
                    request.getMethod(),
                    path,
                    Params.parse(request.getQueryString(), new byte[0]),
                    request::getHeader,
                    request.getRemoteAddr());
            AccessPolicy.Decision decision = auth.decide(Access.METRICS, call);
            request.setAttribute(CALLER, decision.principal());
            String why = decision.refusal();
            if (why != null) {
                throw new RejectedRequest(ErrorPage.of(403, why, uri));
            }
            return permits.take(Cost.URGENT, call.by(decision.principal()).origin());
        } catch (RegistryException e) {
            throw new RejectedRequest(NacosDialect.V1.error(e.code(), e.getMessage()));
        }
    }
}

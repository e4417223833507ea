package io.registry.spring;

import io.registry.api.ClientStatus;
import io.registry.api.NamingService;
import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.api.model.Departure;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An application's own client. Methods that a test does not script keep their default implementations. */
@SuppressWarnings("FutureReturnValueIgnored") // the stub hands futures to the starter
final class StubClient {

    static final ClientStatus CONNECTED =
            new ClientStatus(ClientStatus.State.CONNECTED, "127.0.0.1:8848", 0, 0, 0, 0, Map.of());
    static final ClientStatus STARTING = new ClientStatus(ClientStatus.State.STARTING, "", 0, 0, 0, 0, Map.of());

    private final Map<String, Function<Object[], @Nullable Object>> script = new ConcurrentHashMap<>();

    final NamingService naming = (NamingService) Proxy.newProxyInstance(
            NamingService.class.getClassLoader(), new Class<?>[] {NamingService.class}, this::invoke);

    /** Scripts all overloads of a method. */
    StubClient on(String method, Function<Object[], @Nullable Object> answer) {
        script.put(method, answer);
        return this;
    }

    StubClient failing(String method, ErrorCode code) {
        return on(method, arguments -> {
            throw new RegistryException(code, "as scripted");
        });
    }

    /** Answers as a Mockito mock does: with null, or in newer versions with a completed stage of null. */
    StubClient unstubbed(boolean completedStages) {
        for (Method method : NamingService.class.getMethods()) {
            if (CompletionStage.class.isAssignableFrom(method.getReturnType())) {
                on(method.getName(), arguments -> completedStages ? CompletableFuture.completedFuture(null) : null);
            }
        }
        return on("status", arguments -> null);
    }

    private @Nullable Object invoke(Object self, Method method, Object[] arguments) throws Throwable {
        Function<Object[], @Nullable Object> answer = script.get(method.getName());
        if (answer != null) {
            return answer.apply(arguments);
        }
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(self, method, arguments);
        }
        return switch (method.getName()) {
            case "status" -> CONNECTED;
            case "fuzzyWatch" -> new CompletableFuture<>();
            case "getSubscribeServices" -> List.of();
            case "deregisterAndAwait" -> Departure.UNCERTAIN;
            case "hashCode" -> hashCode();
            case "equals" -> self == arguments[0];
            case "toString" -> "stub";
            default -> null;
        };
    }
}

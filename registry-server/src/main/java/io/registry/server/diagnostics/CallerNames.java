package io.registry.server.diagnostics;

import io.registry.server.codec.UntrustedText;
import io.registry.server.core.Core;
import io.registry.server.core.client.ConnectionDetails;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Names the application that runs at an address. That is only a guess of who made a call from there, so show it as one.
 * An address that several applications share has no name.
 */
public final class CallerNames {

    private static final int NAME_MAX = 128;

    /** Empty for a shared address. */
    private final Map<String, String> byAddress = new HashMap<>();

    private final Providers providers;

    private CallerNames(Core core) {
        providers = new Providers(core, any -> true);
        core.clients().connections().values().forEach(connection -> {
            String name = declared(connection);
            if (name != null) {
                byAddress.merge(connection.address().proven(), name, CallerNames::shared);
            }
        });
    }

    /** Returns the name that a connection declares, as people are shown it. */
    public static @Nullable String declared(ConnectionDetails connection) {
        String name = ApplicationNames.declared(connection.appName());
        return name == null ? null : UntrustedText.sanitize(name, NAME_MAX);
    }

    /** Also asks what is registered there, so it is not for the loop. The names reveal services of any namespace. */
    public static CallerNames declaredOrInferred(Core core) {
        return new CallerNames(core);
    }

    private static String shared(String name, String other) {
        return name.equals(other) ? name : "";
    }

    public @Nullable String at(String address) {
        String name = byAddress.computeIfAbsent(
                address,
                any -> providers
                        .mainsAt(address)
                        .filter(main -> main.instance().ephemeral())
                        .map(ApplicationNames::inferred)
                        .reduce(CallerNames::shared)
                        .orElse(""));
        return name.isEmpty() ? null : name;
    }
}

package io.registry.server.diagnostics;

import io.registry.api.model.ServiceKey;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.command.ClientCatalog.Published;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what people are shown as the name of a client: the one that it declares, or else that of what it registers. An
 * inferred name is for display only. Access, gray releases and Nacos's routes know only the declared one.
 */
public final class ApplicationNames {

    private static final int NAME_MAX = 128;

    private static final Comparator<Published> NAMING = Comparator.comparing(
                    (Published each) -> isDubboInterface(each.service()))
            .thenComparing(Published::service);

    private ApplicationNames() {}

    /** Returns null for what clients send when they have no name. */
    public static @Nullable String declared(String sent) {
        return sent.isBlank() || sent.equals("unknown") ? null : sent;
    }

    /** Returns the instance that names a process which has registered these, at least one. */
    public static Published main(Collection<Published> instances) {
        return Collections.min(instances, NAMING);
    }

    /** Returns the name of the process whose {@link #main} instance this is. */
    public static String inferred(Published main) {
        return UntrustedText.sanitize(
                Objects.requireNonNullElse(ofInterface(main), main.service().name()), NAME_MAX);
    }

    /** Returns the name of the application, where the service is only one of its interfaces. */
    public static @Nullable String ofInterface(Published published) {
        return isDubboInterface(published.service())
                ? published.instance().metadata().get("application")
                : null;
    }

    public static boolean isDubboInterface(ServiceKey service) {
        return service.name().startsWith("providers:") || service.name().startsWith("consumers:");
    }
}

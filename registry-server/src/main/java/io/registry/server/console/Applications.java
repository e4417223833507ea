package io.registry.server.console;

import io.registry.distro.model.ClientId;
import io.registry.server.auth.Grant;
import io.registry.server.auth.Resource;
import io.registry.server.core.Core;
import io.registry.server.core.command.ClientCatalog.Published;
import io.registry.server.core.model.Dubbo;
import io.registry.server.core.push.ConfigListenerView;
import io.registry.server.diagnostics.ApplicationNames;
import io.registry.server.diagnostics.Providers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the applications behind this member's subscribers and listeners, for one query.
 *
 * <p><b>Threading</b>: one thread.
 */
final class Applications {

    /** {@code guessed} is whether only an IP address ties the subscriber to the provider. */
    record Match(Providers.Provider provider, boolean guessed) {}

    private final Core core;
    private final boolean infers;
    private final Predicate<Resource> readable;
    private final Map<String, Providers> byNamespace = new HashMap<>();
    private final Map<ClientId, Optional<String>> subscribers = new HashMap<>();
    private final Map<String, List<String>> namesByAddress = new HashMap<>();
    private final Providers everywhere;

    /** An inferred name reveals a service, so it needs one of {@code readable}. */
    Applications(Core core, List<Grant> readable) {
        this.core = core;
        this.infers = !readable.isEmpty();
        this.readable = Grant.anyOf(readable);
        this.everywhere = new Providers(core, any -> true);
    }

    /** Returns what the process of a subscriber has registered in a namespace, whoever may see it. */
    Optional<Match> match(String namespace, ClientId client, Consumers.Identity who) {
        Providers providers = providersIn(namespace);
        String declared = ApplicationNames.declared(who.application());
        Providers.Provider certain = providers.registeredBy(client.value(), declared);
        if (certain != null) {
            return Optional.of(new Match(certain, false));
        }
        // Behind a proxy, only the declared address can be that of an instance.
        Providers.Provider guessed = providers.guess(who.clientIp().isEmpty() ? who.ip() : who.clientIp(), declared);
        return guessed == null || callsItsNeighbour(client, guessed)
                ? Optional.empty()
                : Optional.of(new Match(guessed, true));
    }

    Providers providersIn(String namespace) {
        return byNamespace.computeIfAbsent(
                namespace, any -> new Providers(core, key -> key.namespace().equals(namespace)));
    }

    /** A Dubbo provider subscribes to its own interfaces, but whoever follows its application only shares its host. */
    private boolean callsItsNeighbour(ClientId client, Providers.Provider provider) {
        return Dubbo.hasRegistered(provider.main().instance())
                && core.pushes().subscriptions(client).keySet().stream()
                        .anyMatch(service -> provider.services().contains(service) && !Dubbo.isInterface(service));
    }

    /** Returns the name of a subscriber that declares none, or null: that of what it registers, or else of its address. */
    @Nullable
    String inferred(String namespace, ClientId client, Consumers.Identity who) {
        if (!infers || ApplicationNames.declared(who.application()) != null) {
            return null;
        }
        return subscribers
                .computeIfAbsent(
                        client,
                        any -> match(namespace, client, who)
                                .map(match -> nameOf(match.provider().main()))
                                .or(() -> onlyNameAt(who.ip(), who.clientIp())))
                .filter(name -> !name.isEmpty())
                .orElse(null);
    }

    /**
     * Returns the name of a listener that declares none, or null. It has a connection of its own, often to another member,
     * so only its addresses tie it to an application.
     */
    @Nullable
    String inferred(ConfigListenerView listener) {
        if (!infers || ApplicationNames.declared(listener.application()) != null) {
            return null;
        }
        return onlyNameAt(listener.address(), listener.claims().address()).orElse(null);
    }

    /** Returns the name that a client has sent, or else that of its addresses; empty if there is none. */
    String at(String sent, String... addresses) {
        return ApplicationNames.declared(sent) != null
                ? sent
                : onlyNameAt(addresses).orElse("");
    }

    private Optional<String> onlyNameAt(String... addresses) {
        List<String> names = Stream.of(addresses)
                .flatMap(address -> namesByAddress.computeIfAbsent(address, this::namesAt).stream())
                .distinct()
                .toList();
        return names.size() == 1 && !names.get(0).isEmpty() ? Optional.of(names.get(0)) : Optional.empty();
    }

    /** Returns at most two names, since a proxy's address has those of all applications. One that names no client is empty. */
    private List<String> namesAt(String address) {
        return everywhere.mainsAt(address).map(this::nameOf).distinct().limit(2).toList();
    }

    /** Empty if the user may not see it, or if it is persistent, which is usually no client but a database or the like. */
    private String nameOf(Published main) {
        return main.instance().ephemeral() && readable.test(Resource.of(main.service()))
                ? ApplicationNames.inferred(main)
                : "";
    }

    /** Returns the name to show, sort and search by; empty if there is none. */
    static String shown(String sent, @Nullable String inferred) {
        String declared = ApplicationNames.declared(sent);
        return declared != null ? declared : inferred == null ? "" : inferred;
    }
}

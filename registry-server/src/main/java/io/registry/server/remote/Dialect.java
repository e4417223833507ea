package io.registry.server.remote;

import io.registry.server.remote.RemoteServer.Product;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Which calls another server has. This follows from the version that it states, and never from how it refuses a call:
 * Nacos answers the paths that it has dropped with 404, 410 or 501, by version and path.
 *
 * @param version as the server states it; empty if it was not asked
 */
public record Dialect(Product product, String version) {

    private static final String STATE_V3 = "v3/admin/core/state";
    private static final String STATE_V1 = "v1/console/server/state";

    /** The calls that state a version, and need no login. The first one that a server answers counts. */
    public static final List<String> STATES = List.of(STATE_V3, STATE_V1);

    /** For a server of this project. */
    static final Dialect OWN = new Dialect(Product.REGISTRY, "");

    /** For a server that states no version, such as one behind a proxy that passes only the calls of clients. */
    public static final Dialect UNSTATED = new Dialect(Product.NACOS_2, "");

    private static final Pattern VERSION = Pattern.compile("[1-9]\\.[\\w.+-]{1,30}");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    /** A state is parsed as a whole, and has about 1 KB. */
    private static final int STATE_BYTES_MAX = 64 << 10;

    /** Like {@link #of}, but returns nothing if the body states no version. */
    public static Optional<Dialect> statedIn(String path, byte[] body) {
        try {
            return body.length > STATE_BYTES_MAX ? Optional.empty() : Optional.of(of(path, Json.parse(body), ""));
        } catch (RemoteException | JacksonException e) {
            return Optional.empty();
        }
    }

    /** Reads the answer to one of the {@link #STATES}, with or without its envelope. */
    static Dialect of(String path, JsonNode answer, String address) throws RemoteException {
        String version = Json.text(RemoteServer.data(answer), "version");
        if (!VERSION.matcher(version).matches()) {
            throw RemoteException.unusable(address + " states no version");
        }
        if (path.equals(STATE_V3)) {
            // This project states the version of Nacos 2 whose protocol it speaks.
            return new Dialect(version.startsWith("2.") ? Product.REGISTRY : Product.NACOS_3, version);
        }
        return new Dialect(version.startsWith("1.") ? Product.NACOS_1 : Product.NACOS_2, version);
    }

    String state() {
        return speaksV3() ? STATE_V3 : STATE_V1;
    }

    /** Returns whether the calls below {@code v3} are those to use, instead of those below {@code v1}. */
    public boolean speaksV3() {
        return product == Product.NACOS_3 || product == Product.REGISTRY;
    }

    /** Returns whether one call names the services of all namespaces, created or not. */
    public boolean namesAllServices() {
        return product != Product.NACOS_3;
    }

    /** Returns whether the history names an entry's gray releases, which Nacos does not list. */
    public boolean hasReleasesInHistory() {
        return isAtLeast(2, 5, 0);
    }

    /** Returns whether a gray release can have any name, and is read, written and stopped by that. */
    public boolean hasNamedReleases() {
        return isAtLeast(3, 2, 2);
    }

    /** Returns whether the clients' call of v1 exists, which alone shows a tagged text in older versions. */
    public boolean servesTagsInV1() {
        return product == Product.REGISTRY || !isAtLeast(3, 2, 0);
    }

    /** Returns whether an entry can have a schema that no call shows. Each publication without it erases it. */
    public boolean hidesSchemas() {
        return product == Product.NACOS_3 && !isAtLeast(3, 3, 0);
    }

    /** This project has what the latest Nacos has. */
    private boolean isAtLeast(int... least) {
        int[] stated = new int[least.length];
        Matcher numbers = NUMBER.matcher(version);
        for (int i = 0; i < stated.length && numbers.find(); i++) {
            stated[i] = Integer.parseInt(numbers.group());
        }
        return product == Product.REGISTRY || Arrays.compare(stated, least) >= 0;
    }
}

package io.registry.server.oidc;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.openid.connect.sdk.SubjectType;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.registry.api.error.RegistryException;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.Fault;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the provider's endpoints and keys in the background. The last ones stay in use while it is down.
 *
 * <p><b>Threading</b>: thread-safe. Only the scheduler's one thread loads and publishes; a probe waits for it.
 */
final class ProviderDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(ProviderDiscovery.class);

    /** After a load that a caller has asked for; anybody can send a token with an unknown key. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final int WAITING_MAX = 16;

    /** {@code keys} stays the same object until the keys change. */
    record Published(OIDCProviderMetadata metadata, JWKSet keys) {}

    private final OidcConfig config;
    private final ProviderClient client;
    private final ScheduledExecutorService scheduler;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    /** Completes when the requested load ends, and is removed after the pause. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> requested = new AtomicReference<>();

    private volatile @Nullable Published published;
    private volatile @Nullable String problem;
    private List<String> skippedBefore = List.of();

    ProviderDiscovery(OidcConfig config, ProviderClient client, ScheduledExecutorService scheduler) {
        this.config = config;
        this.client = client;
        this.scheduler = scheduler;
    }

    /** Starts the periodic loads. The probes make the first, and repeat one that has failed. */
    void start() {
        after(config.keysRefresh(), () -> {
            load(true);
            start();
        });
    }

    /**
     * Loads the keys, because an outage must not find this member without one that another has accepted. Returns the
     * discovery document and the keys, each in one line.
     */
    String probe() throws IOException {
        runOnScheduler(() -> load(problem != null));
        String failure = problem;
        Published known = published;
        if (failure != null || known == null) {
            throw new IOException(failure);
        }
        return known.metadata().toJSONObject().toJSONString() + "\n" + known.keys();
    }

    void recall(String memo) {
        runOnScheduler(() -> publishSaved(memo));
    }

    private void runOnScheduler(Runnable task) {
        try {
            scheduler.submit(task).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("loading the OIDC keys failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("the server is stopping");
        }
    }

    private void publishSaved(String memo) {
        try {
            if (published == null) {
                String[] lines = memo.split("\n", 2);
                published = new Published(metadata(lines[0]), JWKSet.parse(lines[1]));
                LOG.info("OIDC keys of the last contact are in use: issuer={}", config.issuer());
            }
        } catch (IOException | ParseException | java.text.ParseException | RuntimeException e) {
            LOG.warn("OIDC keys of the last contact ignored: {}", UntrustedText.sanitize(e.toString(), 400));
        }
    }

    CompletionStage<?> whenLoaded() {
        return Objects.requireNonNullElse(requested.get(), CompletableFuture.completedFuture(true));
    }

    private void after(Duration delay, Runnable task) {
        var unused = scheduler.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Returns whether the provider is known to give a person another subject for each application. */
    boolean isPairwise() {
        Published known = published;
        return known != null && known.metadata().getSubjectTypes().equals(List.of(SubjectType.PAIRWISE));
    }

    /** Returns what was loaded last; before the first load, it is like {@link #reloaded}. */
    Published current(boolean mayBlock) {
        Published known = published;
        return known == null ? reloaded(mayBlock) : known;
    }

    /**
     * Asks the provider again, unless that has just been done.
     *
     * @throws RegistryException {@code NOT_READY} if that has failed or has not ended
     */
    Published reloaded(boolean mayBlock) {
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        CompletableFuture<Boolean> load = requested.compareAndExchange(null, mine);
        if (load == null) {
            load = mine;
            scheduler.execute(() -> {
                load(true);
                mine.complete(true);
                after(PAUSE, () -> requested.set(null));
            });
        }
        boolean ended = load.isDone() || (mayBlock && await(load));
        String failure = problem;
        Published known = published;
        if (!ended || failure != null || known == null) {
            throw unavailable(failure == null ? "still waiting for the keys of " + config.issuer() : failure);
        }
        return known;
    }

    private boolean await(CompletableFuture<Boolean> load) {
        if (!waiting.tryAcquire()) {
            return false;
        }
        try {
            // A load makes two requests.
            return load.get(2 * config.timeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException notLoaded) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiting.release();
        }
    }

    private void load(boolean withDocument) {
        try {
            Published before = published;
            URI document = URI.create(config.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
            OIDCProviderMetadata metadata =
                    withDocument || before == null ? metadata(client.get(document)) : before.metadata();
            JWKSet keys = readableKeys(client.get(metadata.getJWKSetURI()));
            if (before != null && problem == null && before.keys().equals(keys)) {
                keys = before.keys();
            } else {
                LOG.info("OIDC keys loaded: issuer={} keys={}", config.issuer(), keys.size());
            }
            published = new Published(metadata, keys);
            problem = null;
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()));
        } catch (ParseException | java.text.ParseException | RuntimeException e) {
            // Nimbus also throws unchecked exceptions for malformed documents.
            failed(config.issuer() + ": malformed discovery document or keys: " + e.getMessage());
        }
    }

    /** Skips a key that it cannot read, as RFC 7517 asks in section 5. Nimbus would reject the whole set. */
    private JWKSet readableKeys(String document) throws java.text.ParseException {
        List<Object> all = JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(document), "keys");
        if (all == null) {
            throw new java.text.ParseException("the key set has no member \"keys\"", 0);
        }
        List<JWK> keys = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            try {
                keys.addAll(JWKSet.parse(Map.of("keys", Collections.singletonList(all.get(i))))
                        .getKeys());
            } catch (java.text.ParseException | RuntimeException e) {
                skipped.add("key " + (i + 1) + ": "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
        if (!skipped.isEmpty() && !skipped.equals(skippedBefore)) {
            LOG.warn(
                    "unreadable OIDC keys skipped: issuer={} {}",
                    config.issuer(),
                    UntrustedText.sanitize(String.join("; ", skipped), 400));
        }
        skippedBefore = skipped;
        return new JWKSet(keys).toPublicJWKSet();
    }

    private OIDCProviderMetadata metadata(String document) throws IOException, ParseException {
        OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(document);
        if (!metadata.getIssuer().getValue().equals(config.issuer())) {
            throw new IOException(
                    "it names the issuer " + metadata.getIssuer() + " (expected: exactly " + config.issuer() + ")");
        }
        checkEndpoint("jwks_uri", metadata.getJWKSetURI());
        if (config.console() != null) {
            checkEndpoint("authorization_endpoint", metadata.getAuthorizationEndpointURI());
            checkEndpoint("token_endpoint", metadata.getTokenEndpointURI());
            if (metadata.getUserInfoEndpointURI() != null) {
                checkEndpoint("userinfo_endpoint", metadata.getUserInfoEndpointURI());
            }
        }
        return metadata;
    }

    private void checkEndpoint(String name, @Nullable URI uri) throws IOException {
        String schemes = config.issuer().startsWith("https:") ? "https" : "https?";
        if (uri == null || !String.valueOf(uri.getScheme()).matches(schemes)) {
            throw new IOException(name + ": " + uri + " (expected: a URL, with https if the issuer has it)");
        }
    }

    private void failed(String cause) {
        String line = UntrustedText.sanitize(cause, 400);
        if (!line.equals(problem)) {
            LOG.warn("OIDC provider unavailable: {}", line);
        }
        problem = line;
    }

    static RegistryException unavailable(String cause) {
        return Fault.SOURCE_DOWN.error("the OIDC provider is unavailable: " + cause, "OIDC");
    }
}

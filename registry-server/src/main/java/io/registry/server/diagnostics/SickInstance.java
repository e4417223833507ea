package io.registry.server.diagnostics;

import io.registry.api.model.Instance;
import io.registry.server.codec.UntrustedText;
import io.registry.server.core.model.naming.Sickness;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An instance that is alive and does not work.
 *
 * @param lasting whether that has gone on for a minute, which an ordinary start, stop or blip does not. The word
 *     of one consumer among several never lasts
 */
public record SickInstance(String address, Diagnosis diagnosis, long sinceMillis, boolean lasting) {

    /** Who says so. */
    public enum Source {
        PROVIDER,
        CHECK,
        CONSUMERS;

        /** The name in the API. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Why an instance is sick. It is part of the API.
     *
     * @param cause the provider's own reason, the result of the check, or what most of the consumers report
     * @param consumers how many avoid it, on all members
     */
    public record Diagnosis(Source source, String cause, int consumers) {

        private static final int CAUSE_MAX = 80;

        /** Returns what an instance of a view is marked with, or null. */
        public static @Nullable Diagnosis of(Instance shown, int consumers) {
            Sickness sickness = Sickness.of(shown);
            if (sickness == null) {
                return null;
            }
            String cause = UntrustedText.sanitize(UntrustedText.fit(sickness.reason(), CAUSE_MAX), CAUSE_MAX);
            return new Diagnosis(
                    sickness.kind() == Sickness.Kind.OWN_WORD ? Source.PROVIDER : Source.CHECK,
                    cause.isBlank() ? "no reason given" : cause,
                    consumers);
        }

        /** Returns a clause that has the instance as "it". */
        public String inEnglish() {
            String avoided = consumers == 1 ? "1 consumer avoids it" : consumers + " consumers avoid it";
            String also = consumers == 0 ? "" : ", and " + avoided;
            return switch (source) {
                case PROVIDER -> "it reports being unhealthy (" + cause + ")" + also;
                case CHECK -> "it fails the registry's check (" + cause + ")" + also;
                case CONSUMERS -> avoided + " (" + cause + ")";
            };
        }
    }
}

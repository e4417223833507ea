package io.registry.server.http;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.proto.json.TruthWords;

/** Reads numbers and truth words from the texts of parameters. A refusal has the parameter, the value and the rule. */
public final class Values {

    private Values() {}

    /** Reads an integer. */
    public static int integer(String name, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw refusal(name, text, "a whole number");
        }
    }

    /** Reads an integer that may be long. */
    public static long wide(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw refusal(name, text, "a whole number");
        }
    }

    /** Reads a decimal number; NaN and infinities are read as such, for their range is checked by whoever asks. */
    public static double real(String name, String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw refusal(name, text, "a number");
        }
    }

    /** Reads a yes or no, in all words that languages and people have for it. */
    public static boolean bool(String name, String text) {
        Boolean value = TruthWords.read(text);
        if (value == null) {
            throw refusal(name, text, "true or false");
        }
        return value;
    }

    /** Returns the number that is written with as few digits as the given one, which widening would not keep. */
    public static double shown(float value) {
        return Double.parseDouble(Float.toString(value));
    }

    /** Returns the refusal of a parameter. */
    public static RegistryException refusal(String name, String value, String expected) {
        return new RegistryException(
                ErrorCode.INVALID_PARAMETER,
                "Parameter '" + name + "': " + MetadataText.shown(value) + " (expected: " + expected + ")");
    }
}

package io.registry.server.syntax;

import io.registry.api.error.RegistryException;
import io.registry.api.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The values of a text by their paths, which are spelled as in Spring: {@code db.hosts[0]}. A path in a second document
 * begins with {@code "#2 "}. Strings of JSON have quotes, and those of YAML where Spring would read another value without.
 */
final class KeyedText {

    /** Bounds the trees of the parsers. */
    private static final int TEXT_CHARS_MAX = 1 << 20;

    /** Each path repeats its parents, so all of them can be much longer than the text. */
    private static final int CHARS_MAX = 8 << 20;

    private static final int CHARS_PER_KEY = 64;

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final SortedMap<String, String> values = new TreeMap<>();
    private final String quote;
    private long chars;

    private KeyedText(String quote) {
        this.quote = quote;
    }

    /** Returns null if the text is malformed, too large or too slow to read, or its format has no keys. */
    static @Nullable SortedMap<String, String> of(Syntax syntax, String text, LongSupplier nanos) {
        List<@Nullable Object> documents = new ArrayList<>();
        if (text.length() > TEXT_CHARS_MAX
                || !parse(syntax, SavedText.stripBom(text), new Deadline(nanos), documents)) {
            return null;
        }
        KeyedText keyed = new KeyedText(syntax == Syntax.JSON ? "\"" : "");
        for (int i = 0; i < documents.size(); i++) {
            keyed.add(i == 0 ? "" : "#" + (i + 1) + " ", "", documents.get(i));
        }
        return keyed.chars > CHARS_MAX ? null : keyed.values;
    }

    private static boolean parse(Syntax syntax, String text, Deadline deadline, List<@Nullable Object> documents) {
        try {
            switch (syntax) {
                case YAML -> {
                    return YamlSyntax.read(text, deadline, documents::add) == null;
                }
                case JSON -> documents.add(JSON.readValue(deadline.reader(text), Object.class));
                case PROPERTIES -> {
                    for (String document : text.split("(?m)^[#!]---$", CHARS_MAX / CHARS_PER_KEY)) {
                        Properties properties = new Properties();
                        properties.load(deadline.reader(document));
                        documents.add(properties);
                    }
                }
                case XML -> {
                    return false;
                }
            }
            return true;
        } catch (JacksonException | IllegalArgumentException | RegistryException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@code dot} is empty for a whole document, which has no value if it is empty. */
    private void add(String path, String dot, @Nullable Object node) {
        chars += CHARS_PER_KEY + path.length();
        if (chars > CHARS_MAX) {
            return;
        }
        if (node instanceof Map<?, ?> map && (dot.isEmpty() || !map.isEmpty())) {
            map.forEach((key, value) -> add(chars > CHARS_MAX ? "" : path + dot + key, ".", value));
        } else if (node instanceof Collection<?> list && !list.isEmpty()) {
            int index = 0;
            for (Object item : list) {
                add(chars > CHARS_MAX ? "" : path + "[" + index++ + "]", ".", item);
            }
        } else if (node instanceof Object[] pair) {
            add(path, dot, Arrays.asList(pair));
        } else if (!dot.isEmpty() || !"".equals(node)) {
            values.put(path, node instanceof String string ? quote + string + quote : String.valueOf(node));
        }
    }
}

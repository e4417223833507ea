package io.registry.spring.internal.config;

import java.io.StringReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;

/** Spring expands YAML aliases without a limit, so a few lines could fill the heap. Needs snakeyaml. */
public final class YamlAliases {

    static final int NODES_MAX = 100_000;

    /** A long scalar counts as many nodes, since each of its aliases is scanned and compared. */
    private static final int CHARACTERS_PER_NODE = 100;

    private record Open(@Nullable String anchor, long nodesBefore) {}

    private YamlAliases() {}

    /** Whether the aliases of a text stand for more than {@link #NODES_MAX} nodes. Throws if it is no YAML. */
    public static boolean expandTooFar(String yaml) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        Map<String, Long> sizes = new HashMap<>();
        Deque<Open> open = new ArrayDeque<>();
        long written = 0;
        long expanded = 0;
        for (Event event : new Yaml(options).parse(new StringReader(yaml))) {
            if (event instanceof AliasEvent alias) {
                expanded += sizes.getOrDefault(alias.getAnchor(), 1L);
                if (expanded > NODES_MAX) {
                    return true;
                }
            } else if (event instanceof ScalarEvent scalar) {
                long size = 1L + scalar.getValue().length() / CHARACTERS_PER_NODE;
                written += size;
                if (scalar.getAnchor() != null) {
                    sizes.put(scalar.getAnchor(), size);
                }
            } else if (event instanceof CollectionStartEvent start) {
                open.push(new Open(start.getAnchor(), written + expanded));
                written++;
            } else if (event instanceof CollectionEndEvent) {
                Open ended = open.pop();
                if (ended.anchor != null) {
                    sizes.put(ended.anchor, written + expanded - ended.nodesBefore);
                }
            }
        }
        return false;
    }
}

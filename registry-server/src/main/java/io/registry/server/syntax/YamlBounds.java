package io.registry.server.syntax;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.Parser;

/**
 * Passes on the events of a parser while the tree that they describe stays small. An alias counts as a copy of what it
 * names, since that is what an application makes of it.
 */
final class YamlBounds implements Parser {
    /** Keys, values and collections of all documents. The library needs about 200 bytes for each. */
    private static final int NODES_MAX = 250_000;

    /** Of aliases within aliases. The library itself limits the nesting of the text to 50. */
    private static final int DEPTH_MAX = 200;

    /** Of all that aliases stand for. The library quotes a duplicate key whole, and a key may be a collection. */
    private static final int COPIED_CHARS_MAX = 2_000_000;

    private static final class Subtree {
        final int nodesBefore;
        final int charsBefore;

        /** 0 until its end. */
        int nodes;

        int chars;
        int height;

        Subtree(int nodesBefore, int charsBefore) {
            this.charsBefore = charsBefore;
            this.nodesBefore = nodesBefore;
        }
    }

    private final Parser parser;
    private final Consumer<Event> observer;
    private final Deque<Subtree> open = new ArrayDeque<>();
    private final Map<String, Subtree> anchors = new HashMap<>();
    private int nodes;
    private int chars;
    private int copiedChars;
    private Mark position = new Mark("", 0, 0, 0, new int[0], 0);

    YamlBounds(Parser parser, Consumer<Event> observer) {
        this.parser = parser;
        this.observer = observer;
    }

    /** Returns where the last event began. */
    Mark position() {
        return position;
    }

    @Override
    public boolean checkEvent(Event.ID id) {
        return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }

    @Override
    public Event getEvent() {
        Event event = parser.getEvent();
        position = event.getStartMark();
        if (event instanceof AliasEvent alias) {
            copy(alias.getAnchor());
        } else if (event instanceof NodeEvent node) {
            Subtree subtree = new Subtree(nodes++, chars);
            chars += event instanceof ScalarEvent scalar ? scalar.getValue().length() : 0;
            if (node.getAnchor() != null) {
                anchors.put(node.getAnchor(), subtree);
            }
            if (event instanceof CollectionStartEvent) {
                open.push(subtree);
            } else {
                end(subtree);
            }
        } else if (event instanceof CollectionEndEvent) {
            end(open.pop());
        }
        if (nodes > NODES_MAX) {
            throw new YamlSyntax.Malformed("more than " + NODES_MAX + " keys and values, aliases expanded", position);
        }
        observer.accept(event);
        return event;
    }

    private void copy(String anchor) {
        Subtree named = anchors.get(anchor);
        // The library reports an undefined alias.
        if (named != null) {
            if (named.nodes == 0) {
                throw new YamlSyntax.Malformed("the alias " + anchor + " is inside what it names", position);
            }
            copiedChars += named.chars;
            if (copiedChars > COPIED_CHARS_MAX) {
                throw new YamlSyntax.Malformed("aliases for more than " + COPIED_CHARS_MAX + " characters", position);
            }
            nodes += named.nodes;
            chars += named.chars;
            addToParent(named);
        }
    }

    private void end(Subtree subtree) {
        subtree.nodes = nodes - subtree.nodesBefore;
        subtree.chars = chars - subtree.charsBefore;
        addToParent(subtree);
    }

    private void addToParent(Subtree child) {
        if (open.size() + child.height > DEPTH_MAX) {
            throw new YamlSyntax.Malformed("more than " + DEPTH_MAX + " levels, aliases expanded", position);
        }
        Subtree parent = open.peek();
        if (parent != null) {
            parent.height = Math.max(parent.height, child.height + 1);
        }
    }
}

package io.registry.server.syntax;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;

/** Passes the plain scalars of a YAML text to {@link Slips}. What is quoted or in a block is taken as meant. */
final class YamlSlips implements Consumer<Event> {
    /** Without its indentation. */
    private static final Pattern LINE = Pattern.compile("[^ \\t\\r\\n][^\\r\\n]*+");

    private static final class Parent {
        final boolean mapping;
        final boolean flow;
        int children;

        Parent(CollectionStartEvent start) {
            mapping = start.is(Event.ID.MappingStart);
            flow = start.isFlow();
        }
    }

    private final String text;
    private final Slips slips;
    private final Deque<Parent> open = new ArrayDeque<>();
    private int keyLine = -1;
    private int codePoints;
    private int index;

    YamlSlips(String text, Slips slips) {
        this.text = text;
        this.slips = slips;
    }

    @Override
    public void accept(Event event) {
        if (event instanceof CollectionEndEvent) {
            open.pop();
        } else if (event instanceof NodeEvent) {
            Parent parent = open.peek();
            boolean key = parent != null && parent.mapping && parent.children++ % 2 == 0;
            int line = event.getStartMark().getLine();
            if (event instanceof CollectionStartEvent start) {
                open.push(new Parent(start));
            } else if (event instanceof ScalarEvent scalar
                    && scalar.isPlain()
                    && !scalar.getValue().isEmpty()) {
                // The elements of lists are often such as host:80 or Path=/orders.
                check(scalar, key, parent == null || (parent.mapping && (key ? parent.flow : line > keyLine)));
            }
            if (key) {
                keyLine = line;
            }
        }
    }

    private void check(ScalarEvent scalar, boolean key, boolean mayBePair) {
        Matcher line = LINE.matcher(text).region(indexOf(scalar.getStartMark()), indexOf(scalar.getEndMark()));
        for (boolean first = true; line.find(); first = false) {
            if (mayBePair || !first) {
                slips.checkSeparator(line.start(), line.end());
            }
            if (key) {
                slips.checkKey(line.start(), line.end());
            } else {
                slips.checkValue(line.start(), line.end());
            }
        }
    }

    /** The library counts code points. */
    private int indexOf(Mark mark) {
        index = text.offsetByCodePoints(index, mark.getIndex() - codePoints);
        codePoints = mark.getIndex();
        return index;
    }
}

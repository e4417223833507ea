package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.constructor.AbstractConstruct;
import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Loads YAML as Spring Boot does: any number of documents, no duplicate keys, and no dates. It also takes the tags of other
 * programs, and checks only the structure below them. No tag makes it load a class.
 */
final class YamlSyntax extends SafeConstructor {
    /** Longer ones are numbers only by a tag, and take quadratic time to convert. */
    private static final int NUMBER_CHARS_MAX = 1_024;

    private static final List<String> NO_COLON =
            List.of("could not find expected ':'", "mapping values are not allowed here");

    /** A line that is neither blank nor a comment. */
    private static final Pattern CONTENT = Pattern.compile("(?m)^[ -]*+([^#\\s].*+)");

    /** The start of a string that, without quotes, looks like a quoted or tagged one, or like an empty collection. */
    private static final Pattern NO_STRING = Pattern.compile("[\"!]|\\[]$|\\{}$");

    private final Resolver resolver = new WithoutDates();
    private final Deadline deadline;
    private final boolean asWritten;

    private YamlSyntax(LoaderOptions options, Deadline deadline, boolean asWritten) {
        super(options);
        this.asWritten = asWritten;
        this.deadline = deadline;
        setAllowDuplicateKeys(false);
        yamlConstructors.put(null, new CustomTag());
    }

    static @Nullable SyntaxError check(String text, Deadline deadline, Slips slips) {
        return load(text, deadline, new YamlSlips(text, slips), false, document -> {});
    }

    /** Passes on each document as maps, lists and strings. Two scalars are equal only if Spring reads them alike. */
    static @Nullable SyntaxError read(String text, Deadline deadline, Consumer<@Nullable Object> documents) {
        return load(text, deadline, event -> {}, true, documents);
    }

    private static @Nullable SyntaxError load(
            String text,
            Deadline deadline,
            Consumer<Event> observer,
            boolean asWritten,
            Consumer<@Nullable Object> each) {
        // YamlBounds and the limit on texts take the place of these.
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setCodePointLimit(Integer.MAX_VALUE);
        options.setAllowRecursiveKeys(true);
        options.setTagInspector(tag -> true);
        StreamReader reader = new StreamReader(deadline.reader(text));
        YamlBounds events = new YamlBounds(new ParserImpl(reader, options), observer);
        try {
            YamlSyntax documents = new YamlSyntax(options, deadline, asWritten);
            documents.setComposer(new Composer(events, documents.resolver, options));
            while (documents.checkData()) {
                each.accept(documents.getData());
            }
            return null;
        } catch (MarkedYAMLException e) {
            SyntaxError unseparated = unseparated(text, e);
            if (unseparated != null) {
                return unseparated;
            }
            Mark start = e.getContextMark();
            String context = e.getContext() == null || start == null
                    ? ""
                    : " (" + e.getContext() + " from line " + (start.getLine() + 1) + ")";
            return error(
                    e.getProblemMark() == null ? reader.getMark() : e.getProblemMark(),
                    // A password that begins with * or ! is taken for one of these.
                    String.valueOf(e.getProblem()).replaceFirst("(undefined (alias|tag handle)) .*", "$1") + context,
                    fault(e));
        } catch (ReaderException e) {
            String code = "U+%04X".formatted(e.getCodePoint());
            return SyntaxError.at(
                    text,
                    firstUnprintable(text),
                    "the character " + code + " is not allowed",
                    Fault.BAD_CHARACTER.with(code));
        } catch (YAMLException e) {
            return error(events.position(), String.valueOf(e.getMessage()), Fault.BAD_SYNTAX.with());
        } catch (IllegalArgumentException e) {
            return error(reader.getMark(), "malformed escape or number", Fault.BAD_SYNTAX.with());
        }
    }

    /** The library notices a key without its colon only at the next key, whose line is correct. */
    private static @Nullable SyntaxError unseparated(String text, MarkedYAMLException e) {
        if (e.getProblemMark() == null || !NO_COLON.contains(e.getProblem())) {
            return null;
        }
        int noticed = text.offsetByCodePoints(0, e.getProblemMark().getIndex());
        Slips slips = new Slips(text);
        CONTENT.matcher(text)
                .results()
                .takeWhile(line -> line.end() <= noticed)
                .reduce((earlier, later) -> later)
                .filter(line -> !(line.group() + " ").contains(": "))
                .ifPresent(line -> slips.checkSeparator(line.start(1), line.end()));
        return slips.warnings().stream().findFirst().orElse(null);
    }

    /** The library reads ahead, and reports a position in its buffer. */
    private static int firstUnprintable(String text) {
        int index = 0;
        while (index < text.length() && StreamReader.isPrintable(text.codePointAt(index))) {
            index = text.offsetByCodePoints(index, 1);
        }
        return index;
    }

    /** The library tells the usual mistakes apart only by its words. */
    private static String fault(MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        int line = e.getContextMark() == null ? 0 : e.getContextMark().getLine() + 1;
        if (problem.startsWith("could not find expected ':'")) {
            return Fault.YAML_COLON.with(line);
        }
        if ("while scanning a quoted scalar".equals(e.getContext())) {
            return Fault.YAML_OPEN_QUOTE.with(line);
        }
        if (problem.contains("cannot start any token")) {
            return (problem.contains("\\t(TAB)") ? Fault.YAML_TAB : Fault.YAML_QUOTES).with();
        }
        if (problem.endsWith("not allowed here") || problem.startsWith("expected <block end>")) {
            return Fault.YAML_INDENTATION.with();
        }
        return (e instanceof DuplicateKeyException ? Fault.DUPLICATE_KEY : Fault.BAD_SYNTAX).with();
    }

    private static SyntaxError error(Mark mark, String message, String fault) {
        return new SyntaxError(mark.getLine() + 1, mark.getColumn() + 1, message, fault);
    }

    @Override
    protected Object constructObject(Node node) {
        deadline.check();
        boolean number = node.getTag().equals(Tag.INT) || node.getTag().equals(Tag.FLOAT);
        if (number && node instanceof ScalarNode scalar && scalar.getValue().length() > NUMBER_CHARS_MAX) {
            throw new Malformed("a number of more than " + NUMBER_CHARS_MAX + " characters", node.getStartMark());
        }
        try {
            return asWritten && node instanceof ScalarNode scalar ? written(scalar) : super.constructObject(node);
        } catch (MarkedYAMLException e) {
            throw e;
        } catch (YAMLException | IllegalArgumentException | ClassCastException | IndexOutOfBoundsException e) {
            throw new Malformed(
                    "not a valid " + node.getTag().getValue().replace(Tag.PREFIX, "!!"), node.getStartMark());
        }
    }

    /** Returns a scalar as it is written, but with its quotes or tag only if they change what Spring reads. */
    private String written(ScalarNode scalar) {
        String text = scalar.getValue();
        Tag implied = resolver.resolve(NodeId.scalar, text, true);
        if (!scalar.getTag().equals(Tag.STR)) {
            return scalar.getTag().equals(implied)
                    ? text
                    : scalar.getTag().getValue().replace(Tag.PREFIX, "!!") + " " + text;
        }
        boolean needsQuotes = implied.equals(Tag.STR) ? NO_STRING.matcher(text).lookingAt() : !survives(implied, text);
        return needsQuotes ? '"' + text + '"' : text;
    }

    /** Returns whether a boolean, number or null prints as it is written, as 5 does and 010 does not. */
    private boolean survives(Tag tag, String text) {
        try {
            Node plain = new ScalarNode(tag, text, null, null, DumperOptions.ScalarStyle.PLAIN);
            return text.equals(Objects.toString(getConstructor(plain).construct(plain), ""));
        } catch (YAMLException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return false;
        }
    }

    /** Keeps the tag with the value, since keys with different tags differ. */
    private final class CustomTag extends AbstractConstruct {
        @Override
        public Object construct(Node node) {
            Object value = node instanceof MappingNode mapping
                    ? constructMapping(mapping)
                    : node instanceof SequenceNode sequence
                            ? constructSequence(sequence)
                            : constructScalar((ScalarNode) node);
            return List.of(node.getTag(), value);
        }
    }

    /** An error that the library does not report, or not with its position. */
    static final class Malformed extends MarkedYAMLException {
        private static final long serialVersionUID = 1L;

        Malformed(String problem, Mark mark) {
            super(null, null, problem, mark);
        }
    }

    private static final class WithoutDates extends Resolver {
        @Override
        public void addImplicitResolver(Tag tag, Pattern pattern, String first, int limit) {
            if (!tag.equals(Tag.TIMESTAMP)) {
                super.addImplicitResolver(tag, pattern, first, limit);
            }
        }
    }
}

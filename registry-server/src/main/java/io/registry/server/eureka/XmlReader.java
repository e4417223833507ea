package io.registry.server.eureka;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.http.RecordJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Turns a registration in XML into its JSON, so that both have one set of rules. It reads no DTD and no entity.
 *
 * <p>A registration may have 10000 elements and attributes, with 131072 characters in each element. In any format, a
 * list of vips may have 16384 characters.
 */
final class XmlReader extends DefaultHandler {

    /** The deepest field is in {@code instance/dataCenterInfo/metadata}; this leaves room for unknown ones. */
    private static final int DEPTH_MAX = 8;

    /** Far more than the metadata of an instance may hold. */
    private static final int ELEMENTS_MAX = 10_000;

    /** Of one element. No setting allows that much metadata. */
    private static final int TEXT_MAX = 128 * 1024;

    /** The escapes of {@link XmlWriter}. */
    private static final Pattern ESCAPE = Pattern.compile("__|_\\.(\\p{XDigit}{4})");

    private record Element(String name, Map<String, Object> children, StringBuilder text) {

        Element(String name) {
            this(name, new LinkedHashMap<>(), new StringBuilder());
        }
    }

    private final Element document = new Element("");
    private final Deque<Element> open = new ArrayDeque<>();
    private int elements;

    private XmlReader() {
        open.push(document);
    }

    /** Throws {@link RegistryException} if the body is not well formed or beyond the bounds. */
    static byte[] toJson(byte[] body) {
        XmlReader reader = new XmlReader();
        try {
            parser().parse(new ByteArrayInputStream(body), reader);
        } catch (SAXParseException e) {
            throw invalid("malformed at line " + e.getLineNumber() + ", column " + e.getColumnNumber());
        } catch (SAXException | IOException e) {
            throw invalid("not readable in its encoding");
        }
        return RecordJson.bytes(reader.document.children());
    }

    private static SAXParser parser() {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            return factory.newSAXParser();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("the JDK's parser has this option", e);
        }
    }

    @Override
    public void startElement(String uri, String localName, String name, Attributes attributes) {
        elements += 1 + attributes.getLength();
        if (open.size() > DEPTH_MAX || elements > ELEMENTS_MAX) {
            throw invalid("more than " + DEPTH_MAX + " levels or " + ELEMENTS_MAX + " elements and attributes");
        }
        Element element = new Element(ESCAPE.matcher(name).replaceAll(XmlReader::unescaped));
        String enabled = attributes.getValue("enabled");
        if (enabled != null && isPort(element, open.element())) {
            element.children().put("@enabled", enabled);
        }
        open.push(element);
    }

    @Override
    public void characters(char[] text, int start, int length) {
        if (open.element().text().length() + length > TEXT_MAX) {
            throw invalid("more than " + TEXT_MAX + " characters in an element");
        }
        open.element().text().append(text, start, length);
    }

    /** An empty field is an absent one, because Go's clients write all fields. Only metadata may have empty values. */
    @Override
    public void endElement(String uri, String localName, String name) {
        Element element = open.pop();
        Element parent = open.element();
        String text = element.text().toString();
        if (isPort(element, parent) && !text.isBlank()) {
            element.children().put("$", text.strip());
        }
        if (!element.children().isEmpty()) {
            parent.children().put(element.name(), element.children());
        } else if (parent.name().equals("metadata")) {
            parent.children().put(element.name(), text);
        } else if (!text.isBlank()) {
            parent.children().put(element.name(), text.strip());
        }
    }

    private static boolean isPort(Element element, Element parent) {
        return parent.name().equals("instance")
                && (element.name().equals("port") || element.name().equals("securePort"));
    }

    private static String unescaped(MatchResult escape) {
        String digits = escape.group(1);
        return digits == null ? "_" : Matcher.quoteReplacement(String.valueOf((char) HexFormat.fromHexDigits(digits)));
    }

    private static RegistryException invalid(String what) {
        return new RegistryException(
                ErrorCode.INVALID_PARAMETER, "body: " + what + " (expected: an instance in XML, without a DOCTYPE)");
    }
}

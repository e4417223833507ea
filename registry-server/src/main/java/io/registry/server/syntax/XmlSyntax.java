package io.registry.server.syntax;

import io.registry.server.core.model.Fault;
import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.Locale;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.XMLReader;
import org.xml.sax.ext.DefaultHandler2;

/**
 * Checks that XML is well-formed. A document may name a DTD or an external entity, but neither is ever read.
 *
 * <p>A document may declare 500 entities and attributes.
 */
final class XmlSyntax extends DefaultHandler2 {
    private static final int LOOKAHEAD = 64;
    private static final int DEPTH_MAX = 500;
    private static final int ENTITY_CHARS_MAX = 2_000_000;

    /** The parser recurses into nested entities, and applies each declared attribute to each element. */
    private static final int DECLARATIONS_MAX = 500;

    private final Deadline deadline;
    private @Nullable Locator locator;
    private int declarations;
    private boolean hasRoot;

    private XmlSyntax(Deadline deadline) {
        this.deadline = deadline;
    }

    static @Nullable SyntaxError check(String text, Deadline deadline) {
        XmlSyntax handler = new XmlSyntax(deadline);
        XMLReader reader = handler.newReader();
        try {
            reader.parse(new InputSource(text.contains("<!DOCTYPE") ? handler.guarded(text) : deadline.reader(text)));
            return null;
        } catch (SAXException e) {
            String message = String.valueOf(e.getMessage()).replaceFirst("^JAXP\\d+: ", "");
            // What the parser takes for a name may be a piece of a password with & or <.
            message = message.contains("end-tag") ? message : message.replaceAll(" \"[\\p{L}_:][^\"]*\"", "");
            return e instanceof SAXParseException at && at.getLineNumber() > 0
                    ? new SyntaxError(
                            at.getLineNumber(), Math.max(1, at.getColumnNumber()), message, Fault.BAD_SYNTAX.with())
                    : SyntaxError.at(text, text.length(), message, Fault.BAD_SYNTAX.with());
        } catch (IOException e) {
            return SyntaxError.at(
                    text, text.length(), "the text ends before its root element", Fault.ENDS_EARLY.with());
        }
    }

    /**
     * The JDK prints a stack trace if a text ends within its DTD, so this reader fails first. It gives the parser some
     * spaces before that, since looking ahead may also reach the end.
     */
    private Reader guarded(String text) {
        return new FilterReader(deadline.reader(text)) {
            private final Reader spaces = new StringReader(" ".repeat(LOOKAHEAD));

            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                if (count >= 0 || hasRoot) {
                    return count;
                }
                count = spaces.read(buffer, offset, length);
                if (count < 0) {
                    throw new IOException("no root element");
                }
                return count;
            }
        };
    }

    private XMLReader newReader() {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            XMLReader reader = factory.newSAXParser().getXMLReader();
            reader.setFeature("http://xml.org/sax/features/external-general-entities", false);
            reader.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
            reader.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            reader.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
            reader.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
            reader.setProperty("jdk.xml.totalEntitySizeLimit", ENTITY_CHARS_MAX);
            reader.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
            reader.setProperty("http://xml.org/sax/properties/declaration-handler", this);
            reader.setContentHandler(this);
            reader.setErrorHandler(this);
            return reader;
        } catch (ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("the JDK's parser has these options", e);
        }
    }

    @Override
    public void setDocumentLocator(Locator locator) {
        this.locator = locator;
    }

    @Override
    public void startElement(String uri, String localName, String name, Attributes attributes) {
        hasRoot = true;
        deadline.check();
    }

    @Override
    public void internalEntityDecl(String name, String value) throws SAXException {
        countDeclaration();
    }

    @Override
    public void attributeDecl(String element, String name, String type, String mode, String value) throws SAXException {
        countDeclaration();
    }

    private void countDeclaration() throws SAXException {
        if (++declarations > DECLARATIONS_MAX) {
            throw new SAXParseException("more than " + DECLARATIONS_MAX + " declared entities and attributes", locator);
        }
    }
}

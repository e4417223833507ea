package io.registry.server.eureka;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** Parses XML strictly, into one line for each attribute and each element without children. Not thread-safe. */
final class Xml {

    private final DocumentBuilder parser;

    Xml() {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
        try {
            parser = factory.newDocumentBuilder();
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns lines such as {@code /instance/port=80} and {@code /instance/port@enabled=true}. */
    List<String> lines(String text) {
        try {
            List<String> lines = new ArrayList<>();
            add(parser.parse(new InputSource(new StringReader(text))).getDocumentElement(), "", lines);
            return lines;
        } catch (IOException | SAXException e) {
            throw new AssertionError("not well formed: " + text, e);
        }
    }

    private static void add(Element element, String parent, List<String> lines) {
        String path = parent + "/" + element.getTagName();
        NamedNodeMap attributes = element.getAttributes();
        for (int i = 0; i < attributes.getLength(); i++) {
            lines.add(path + "@" + attributes.item(i).getNodeName() + "="
                    + attributes.item(i).getNodeValue());
        }
        if (element.getElementsByTagName("*").getLength() == 0) {
            lines.add(path + "=" + element.getTextContent());
        }
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element inner) {
                add(inner, path, lines);
            }
        }
    }
}

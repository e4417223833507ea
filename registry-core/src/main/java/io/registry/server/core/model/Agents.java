package io.registry.server.core.model;

/** Reads the version in the user agent of a client, such as {@code Nacos-Java-Client:v2.3.2}. */
public final class Agents {

    private Agents() {}

    /** Returns whether it is nacos-client for Java, of at least this version. */
    public static boolean isNacosJava(String agent, String least) {
        return agent.startsWith("Nacos-Java-Client") && isAtLeast(agent, least);
    }

    /** Returns false for an agent without a version. */
    public static boolean isAtLeast(String agent, String least) {
        int mark = agent.indexOf(":v");
        String version = mark < 0 ? "" : agent.substring(mark + 2);
        if (version.isEmpty() || !Character.isDigit(version.charAt(0))) {
            return false;
        }
        int at = 0;
        int atLeast = 0;
        for (int part = 0; part < 3; part++) {
            int have = number(version, at);
            int want = number(least, atLeast);
            if (have != want) {
                return have > want;
            }
            at = next(version, at);
            atLeast = next(least, atLeast);
        }
        return true;
    }

    /** Parses up to nine digits; returns 0 if there are none. */
    private static int number(String text, int from) {
        int number = 0;
        for (int i = from; i < text.length() && i < from + 9 && Character.isDigit(text.charAt(i)); i++) {
            number = number * 10 + Character.digit(text.charAt(i), 10);
        }
        return number;
    }

    private static int next(String text, int from) {
        int dot = text.indexOf('.', from);
        return dot < 0 ? text.length() : dot + 1;
    }
}

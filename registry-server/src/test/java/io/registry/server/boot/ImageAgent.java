package io.registry.server.boot;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.Charset;
import java.security.KeyPairGenerator;
import java.util.Map;
import java.util.Objects;
import javax.naming.CommunicationException;
import javax.naming.directory.InitialDirContext;
import javax.security.sasl.Sasl;

/** A Java agent for {@link ImageIT}. It also uses the parts of the JDK that are found by name, which jlink may lose. */
public final class ImageAgent implements ClassFileTransformer {

    @SuppressWarnings("BanJNDI") // no server answers
    public static void premain(String options, Instrumentation instrumentation) throws Exception {
        instrumentation.addTransformer(new ImageAgent());
        for (String scheme : new String[] {"ldap", "ldaps", "dns"}) {
            try {
                // Nothing listens there, in the container's own network. A missing provider throws another exception.
                new InitialDirContext().getAttributes(scheme + "://127.0.0.1:1/o=test");
            } catch (CommunicationException e) {
                System.out.println("agent has " + scheme);
            }
        }
        Objects.requireNonNull(
                Sasl.createSaslClient(new String[] {"EXTERNAL"}, null, "ldap", "localhost", Map.of(), null));
        System.out.println("agent has "
                + KeyPairGenerator.getInstance("EC")
                        .generateKeyPair()
                        .getPublic()
                        .getAlgorithm());
        System.out.println("agent has " + Charset.forName("ISO-2022-CN"));
    }
}

package io.registry.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.testkit.TestCertificates;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which HTTPS connections BoringSSL serves. A client cannot tell, so {@code TlsTest} would pass with none. */
@Tag("slow")
class NativeTlsTest {

    private static final List<String> BOTH = List.of("TLSv1.3", "TLSv1.2");

    private static KeyManagerFactory keys;

    private final NativeTls tls = new NativeTls();

    @BeforeAll
    static void issue(@TempDir Path directory) {
        keys = TestCertificates.managers(directory).getKeyManagerFactory();
    }

    @Test
    void itServesTheClientsThatOfferTheNewestProtocol() throws NoSuchAlgorithmException, SSLException {
        tls.use(keys, SSLContext.getDefault().getDefaultSSLParameters());

        assertThat(tls.newEngine(BOTH)).isNotNull();
        assertThat(tls.newEngine(List.of("TLSv1.2"))).isNull();
    }

    @Test
    void itServesNobodyIfTheJdkForbidsOneOfItsCipherSuites() throws SSLException {
        tls.use(keys, new SSLParameters(new String[] {"TLS_AES_256_GCM_SHA384"}, BOTH.toArray(String[]::new)));

        assertThat(tls.newEngine(BOTH)).isNull();
    }

    @Test
    void itServesNobodyIfTheJdkForbidsItsProtocol() throws NoSuchAlgorithmException, SSLException {
        SSLParameters permitted = SSLContext.getDefault().getDefaultSSLParameters();
        permitted.setProtocols(new String[] {"TLSv1.2"});
        tls.use(keys, permitted);

        assertThat(tls.newEngine(BOTH)).isNull();
    }
}

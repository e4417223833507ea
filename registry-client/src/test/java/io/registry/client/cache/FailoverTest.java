package io.registry.client.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.registry.api.model.Instance;
import io.registry.api.model.ServiceKey;
import io.registry.client.runtime.ClientRuntime;
import io.registry.client.runtime.ClientThreads;
import io.registry.client.stub.Await;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailoverTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void switchAndServicesMayHaveAByteOrderMarkAndNulls(String encoding, @TempDir Path directory) throws IOException {
        Charset charset = Charset.forName(encoding);
        Files.writeString(directory.resolve(Failover.SWITCH), "\ufeff1\r\n", charset);
        Files.writeString(
                directory.resolve("orders"),
                "\ufeff{\"name\":\"orders\",\"groupName\":\"G\",\"hosts\":[{\"ip\":\"127.0.0.9\",\"port\":80,"
                        + "\"weight\":null,\"healthy\":null,\"enabled\":null}]}",
                charset);

        ClientRuntime runtime = new ClientThreads();
        try {
            Failover failover = new Failover(runtime, directory, "public");
            runtime.loop()
                    .call(() -> {
                        failover.start();
                        return CompletableFuture.completedFuture(null);
                    })
                    .join();

            Await.until("the files apply", () -> !failover.all().isEmpty());
            assertThat(failover.instances(new ServiceKey("public", "G", "orders")))
                    .extracting(Instance::ip, Instance::weight, Instance::healthy, Instance::enabled)
                    .containsExactly(tuple("127.0.0.9", 1.0, true, true));
        } finally {
            runtime.close();
        }
    }
}

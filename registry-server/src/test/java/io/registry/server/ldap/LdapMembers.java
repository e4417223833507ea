package io.registry.server.ldap;

import io.registry.server.auth.LoginFixture;
import io.registry.server.auth.PasswordMemory;
import io.registry.server.auth.Secrets;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.PersistentStore;
import io.registry.server.settings.RegistryProperties;
import io.registry.server.settings.Settings;
import io.registry.server.testkit.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** The logins of three members that share a directory, their users and a virtual clock. */
final class LdapMembers {

    static final int COUNT = 3;

    private record Member(Directory directory, LoginFixture logins) {}

    private final AtomicLong millis = new AtomicLong(1_800_000_000_000L);
    private final PersistentStore store = new PersistentStore();
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Path files;

    LdapMembers(Path files) {
        this.files = files;
        store.apply(new AccountCommand.FoundAccess("nacos", "hash", new Secrets().signingKey(now())));
    }

    /** Reads settings for the account that searches in {@link TestDirectory}, and further ones. */
    static LdapConfig config(String url, String... more) {
        Map<String, Object> properties = new HashMap<>();
        Stream.concat(
                        Stream.of(
                                "url=" + url,
                                "base=" + TestDirectory.BASE,
                                "bind-dn=" + TestDirectory.READER,
                                "bind-password=" + TestDirectory.READER_PASSWORD,
                                "timeout=30s"),
                        Stream.of(more))
                .map(setting -> setting.split("=", 2))
                .forEach(parts -> properties.put("registry.access.ldap." + parts[0], parts[1]));
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        return Objects.requireNonNull(RegistryProperties.read(Settings.of(environment))
                .access()
                .sources()
                .ldap());
    }

    /** Starts or restarts a member, which keeps only its files, and returns whether its first probe has succeeded. */
    boolean start(int index, LdapConfig config) throws IOException {
        PasswordMemory memory = new PasswordMemory(
                mark -> others(index).forEach(other -> other.markWrong(mark)),
                mark -> others(index).forEach(other -> other.markRight(mark)),
                this::nanos);
        Directory directory = new Directory(config, LoginFixture.ROLES, memory, this::nanos);
        Path dataDir = Files.createDirectories(files.resolve("member" + index));
        members.put(index, new Member(directory, new LoginFixture(store, directory, dataDir, this::now)));
        return at(index).probe();
    }

    private Stream<PasswordMemory> others(int index) {
        return members.entrySet().stream()
                .filter(each -> each.getKey() != index)
                .map(each -> each.getValue().directory().passwords());
    }

    LoginFixture at(int index) {
        return Objects.requireNonNull(members.get(index)).logins();
    }

    /** Returns whether {@code ldap/test} succeeds. */
    boolean test(int index, @Nullable String user, @Nullable String password) {
        return Objects.requireNonNull(members.get(index)).directory().test(user, password).stream()
                .allMatch(LdapConnection.Step::ok);
    }

    long now() {
        return millis.get();
    }

    private long nanos() {
        return now() * 1_000_000;
    }

    void pass(Duration time) {
        millis.addAndGet(time.toMillis());
    }
}

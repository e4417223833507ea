package io.registry.server.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.registry.server.auth.Principal;
import io.registry.server.auth.Secrets;
import io.registry.server.auth.Tokens;
import io.registry.server.core.FakeLog;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.persistent.AccountCommand;
import io.registry.server.core.persistent.CommandResult;
import io.registry.server.core.persistent.FeatureLevel;
import io.registry.server.core.persistent.PersistentCommand;
import io.registry.server.core.persistent.PersistentState;
import io.registry.server.core.persistent.PersistentStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which logins a cluster accepts after a restore, with a manually advanced clock. */
class RestoredLoginsTest {

    private static final Duration LIFE = Duration.ofHours(5);
    private static final String OTHER_KEY = "Invalid signature";

    private final Secrets secrets = new Secrets();
    private long now = 1_800_000_000_000L;
    private final Cluster production = new Cluster().withShop();

    @TempDir
    Path directory;

    @Test
    void aLoginSurvivesAlsoIfItIsDaysYoungerThanTheBackup() throws IOException {
        BackupFile backup = production.backup();
        pass(Duration.ofDays(9));
        String login = production.logIn();
        pass(Duration.ofHours(1));

        Cluster restored = new Cluster().restore(backup);

        assertThat(restored.tokens.check(login).principal().name()).isEqualTo("shop");
        pass(Duration.ofHours(4).plusSeconds(16));
        assertThat(restored.problem(login)).isEqualTo("token expired!");
    }

    @Test
    void theOldKeyIsTrustedForOneLifeOfALogin() throws IOException {
        Cluster spare = new Cluster().restore(production.backup());
        pass(LIFE);
        String later = production.logIn();
        assertThat(spare.problem(later)).isNull();

        pass(Duration.ofSeconds(16));

        assertThat(spare.problem(later)).isEqualTo(OTHER_KEY);
        assertThat(new Cluster().restore(spare.backup()).problem(later)).isEqualTo(OTHER_KEY);
    }

    @Test
    void theLoginsOfBothEarlierClustersSurviveASecondRestore() throws IOException {
        String first = production.logIn();
        Cluster second = new Cluster().restore(production.backup());

        Cluster third = new Cluster().restore(second.backup());

        assertThat(third.problem(first)).isNull();
        assertThat(third.problem(second.logIn())).isNull();
    }

    @Test
    void aLoginAtASpareServerIsNotValidInProductionEvenAfterARestoreFromIt() throws IOException {
        Cluster spare = new Cluster().restore(production.backup());

        production.restore(spare.backup());

        assertThat(production.problem(spare.logIn())).isEqualTo(OTHER_KEY);
    }

    @Test
    void aBackupHasNoSecretAndAProofFitsOnlyItsOwnClaims() throws IOException {
        BackupFile backup = production.backup();
        Cluster restored = new Cluster().restore(backup);
        String login = production.logIn();
        assertThat(restored.problem(login)).isNull();

        assertThat(Files.readString(backup.path(), ISO_8859_1)).doesNotContain(production.key.secret());
        assertThat(List.of(
                        edited(login, "\"shop\"", "\"nacos\""),
                        edited(login, "\"exp\":18", "\"exp\":19"),
                        edited(login, "\"ver\":\"\\w+\"", "\"ver\":\"0123456789abcdef\""),
                        edited(login, "\"sig\":\"[^\"]+\"", "\"sig\":\"" + "_".repeat(86) + "\""),
                        edited(login, ",\"sig\":\"[^\"]+\"", "")))
                .allSatisfy(forged -> assertThat(restored.problem(forged)).isEqualTo(OTHER_KEY));
    }

    @Test
    void aKeyThatWasReplacedBeforeTheBackupEndsAsItWouldHave() throws IOException {
        String ended = production.logIn();
        production.rotate(Duration.ZERO);
        String kept = production.logIn();
        production.rotate(Duration.ofHours(1));

        Cluster restored = new Cluster().restore(production.backup());

        assertThat(restored.problem(ended)).isEqualTo(OTHER_KEY);
        assertThat(restored.problem(kept)).isNull();
        pass(Duration.ofHours(1));
        assertThat(restored.problem(kept)).isEqualTo(OTHER_KEY);
        assertThat(restored.problem(production.logIn())).isNull();
    }

    @Test
    void loginsThatWereEndedDoNotReturnWithARestoreIntoAClusterInUse() throws IOException {
        String login = production.logIn();
        BackupFile backup = production.backup();
        Cluster restored = new Cluster().restore(backup);
        restored.rotate(LIFE);
        assertThat(restored.problem(login)).isNull();

        for (Cluster cluster : List.of(production, restored)) {
            cluster.rotate(Duration.ZERO);
            assertThat(cluster.problem(login)).isEqualTo(OTHER_KEY);
            assertThat(cluster.restore(backup).problem(login)).isEqualTo(OTHER_KEY);
        }
    }

    @Test
    void aRestoredLoginEndsWithItsPasswordOrItsApiToken() throws IOException {
        String id = "0123456789abcdef";
        production.store.apply(new AccountCommand.CreateToken(new ApiToken(id, "shop", "ci", "h", true, 1, 0, 0, "")));
        String byToken = production.tokens.issue("shop", new Principal.Token(id, "ci", true));
        String byPassword = production.logIn();
        Cluster restored = new Cluster().restore(production.backup());
        assertThat(restored.problem(byToken)).isNull();
        assertThat(restored.problem(byPassword)).isNull();

        restored.store.apply(new AccountCommand.PutUser("shop", "another hash", null));
        restored.store.apply(new AccountCommand.RevokeToken(id));

        assertThat(restored.problem(byToken)).isNotNull();
        assertThat(restored.problem(byPassword)).isEqualTo("token invalid!");
    }

    @Test
    void theLoginsOfAConfiguredKeySurviveUnlessOnlyOthersAreConfigured() throws IOException {
        SigningKey given = new SigningKey("given-1", "b25l".repeat(11), 0, 0);
        Cluster configured = new Cluster(given).withShop();
        String login = configured.logIn();
        BackupFile backup = configured.backup();

        assertThat(new Cluster(given).restore(backup).problem(login)).isNull();
        assertThat(new Cluster().restore(backup).problem(login)).isNull();
        assertThat(new Cluster(new SigningKey("given-2", "dHdv".repeat(11), 0, 0))
                        .restore(backup)
                        .problem(login))
                .isEqualTo(OTHER_KEY);
    }

    /** A later version must sign with the same pair, or the backups of this one would not verify its logins. */
    @Test
    void aKeyKeepsItsPair() {
        assertThat(new SigningKeyPair(new SigningKey("k", "b25l", 1, 2)).publicHalf())
                .isEqualTo(new VerifyingKey("k", "MCowBQYDK2VwAyEAGRBpLjJnZuOSf//+FyscxVgMmoNSYOOM6mLvS0YxhzI=", 1, 2));
    }

    private void pass(Duration time) {
        now += time.toMillis();
    }

    private static String payload(String login) {
        return new String(Base64.getUrlDecoder().decode(login.split("\\.", -1)[1]), UTF_8);
    }

    private static String edited(String login, String pattern, String replacement) {
        String[] parts = login.split("\\.", -1);
        parts[1] = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(
                        payload(login).replaceFirst(pattern, replacement).getBytes(UTF_8));
        return String.join(".", parts);
    }

    private final class Cluster implements FakeLog {

        private final String id = UUID.randomUUID().toString();
        private final PersistentStore store = new PersistentStore();
        private final SigningKey key = secrets.signingKey(now);
        private final Tokens tokens;

        Cluster(SigningKey... given) {
            store.apply(FeatureLevel.commit(FeatureLevel.SUPPORTED));
            store.apply(new AccountCommand.FoundAccess("nacos", "hash of " + id, key));
            tokens = new Tokens(store, List.of(given), LIFE, () -> now);
        }

        @Override
        public CompletionStage<CommandResult> propose(PersistentCommand command) {
            return CompletableFuture.completedFuture(store.apply(command).result());
        }

        Cluster withShop() {
            store.apply(new AccountCommand.PutUser("shop", "hash", null));
            return this;
        }

        String logIn() {
            return tokens.issue(Objects.requireNonNull(store.state().accounts().user("shop")));
        }

        @Nullable
        String problem(String login) {
            return tokens.check(login).problem();
        }

        void rotate(Duration keep) {
            store.apply(new AccountCommand.RotateKeys(secrets.signingKey(now), now + keep.toMillis()));
        }

        BackupFile backup() throws IOException {
            Path file = Files.createTempFile(directory, "", ".backup");
            PersistentState state = store.state();
            try (OutputStream out = Files.newOutputStream(file)) {
                BackupFile.write(new BackupSource(now, "c", id), state, BackupFile.stateBytes(state), out);
            }
            return BackupFile.check(file, "backup");
        }

        Cluster restore(BackupFile backup) throws IOException {
            new Restore(this, store, Long.MAX_VALUE, tokens.acceptedFor(), id::equals, () -> now)
                    .run(backup, false, true);
            return this;
        }
    }
}

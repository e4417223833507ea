package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.ENTRY;
import static io.registry.server.core.model.HeapBytes.OBJECT;
import static io.registry.server.core.model.HeapBytes.object;
import static io.registry.server.core.model.HeapBytes.text;
import static io.registry.server.core.model.HeapBytes.texts;
import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.server.core.model.account.Account;
import io.registry.server.core.model.account.ApiToken;
import io.registry.server.core.model.account.Permission;
import io.registry.server.core.model.account.SigningKey;
import io.registry.server.core.model.account.VerifyingKey;
import io.registry.server.core.persistent.AccountCommand.AcceptKey;
import io.registry.server.core.persistent.AccountCommand.BindRole;
import io.registry.server.core.persistent.AccountCommand.CreateToken;
import io.registry.server.core.persistent.AccountCommand.DefineRole;
import io.registry.server.core.persistent.AccountCommand.DeleteRole;
import io.registry.server.core.persistent.AccountCommand.DeleteUser;
import io.registry.server.core.persistent.AccountCommand.DemoteUser;
import io.registry.server.core.persistent.AccountCommand.FoundAccess;
import io.registry.server.core.persistent.AccountCommand.Grant;
import io.registry.server.core.persistent.AccountCommand.PutExternalUser;
import io.registry.server.core.persistent.AccountCommand.PutUser;
import io.registry.server.core.persistent.AccountCommand.RecordTokenUse;
import io.registry.server.core.persistent.AccountCommand.RemoveUser;
import io.registry.server.core.persistent.AccountCommand.Revoke;
import io.registry.server.core.persistent.AccountCommand.RevokeJwts;
import io.registry.server.core.persistent.AccountCommand.RevokeToken;
import io.registry.server.core.persistent.AccountCommand.RotateKeys;
import io.registry.server.core.persistent.AccountCommand.UnbindRole;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes how users, roles, permissions, API tokens and signing keys are stored:
 * as records in snapshots and backups, and as commands in the log.
 */
public final class AccountStorage {

    public static final RecordKind<String, Account> USERS = RecordKind.encoded(
                    ContentCase.ACCOUNT,
                    in -> Map.entry(in.getAccount().getName(), fromMessage(in.getAccount())),
                    (out, name, user) -> out.setAccount(toMessage(user)))
            .inMap(
                    state -> state.accounts().users(),
                    (state, users) -> state.accounts = state.accounts.withUsers(users))
            .sized((name, user) -> bytes(user))
            .restoredBy(AccountStorage::commands)
            .replacesIf((saved, present) -> saved.passwordHash().equals(present.passwordHash())
                    && saved.roles().containsAll(present.roles()))
            .verifiedAs((name, user) -> "user " + name, AccountStorage::isRestored);

    /** The roles that outlive their users. Each is its own key. */
    static final RecordKind<String, String> ROLES = RecordKind.encoded(
                    ContentCase.ROLE,
                    in -> Map.entry(in.getRole().getName(), in.getRole().getName()),
                    (out, key, role) -> out.getRoleBuilder().setName(role))
            .listedBy(state ->
                    state.accounts().definedRoles().stream().map(role -> AccountStorage.ROLES.record(role, role)))
            .foundBy((state, key, role) -> state.accounts().definedRoles().contains(role) ? role : null)
            .loadedBy(state -> (key, role) -> state.accounts = state.accounts.withDefinedRole(role))
            .sized((key, role) -> ENTRY + text(role))
            .restoredBy((key, role) -> Stream.of(new DefineRole(role)))
            .verifiedAs((key, role) -> "role " + role);

    /** A restore compares only their hashes, because each use changes a token. */
    public static final RecordKind<String, ApiToken> TOKENS = RecordKind.encoded(
                    ContentCase.TOKEN,
                    in -> Map.entry(in.getToken().getId(), fromMessage(in.getToken())),
                    (out, id, token) -> out.setToken(toMessage(token)))
            .inMap(
                    state -> state.accounts().tokens(),
                    (state, tokens) -> state.accounts = state.accounts.withTokens(tokens))
            .sized((id, token) -> object(id, token.user(), token.name(), token.hash(), token.creator()))
            .restoredBy((id, token) -> Stream.of(new CreateToken(token)))
            .replacesIf((saved, present) -> saved.hash().equals(present.hash()))
            .verifiedAs(
                    (id, token) -> "token " + token.name() + " of " + token.user(),
                    (saved, present) -> present != null && saved.hash().equals(present.hash()));

    static final RecordKind<String, Long> REVOKED_JWTS = RecordKind.encoded(
                    ContentCase.REVOKED_JWTS,
                    in -> Map.entry(
                            in.getRevokedJwts().getSubject(),
                            in.getRevokedJwts().getIssuedUntilMillis()),
                    (out, subject, until) ->
                            out.getRevokedJwtsBuilder().setSubject(subject).setIssuedUntilMillis(until))
            .inMap(
                    state -> state.accounts().revokedJwts(),
                    (state, revoked) -> state.accounts = state.accounts.withRevokedJwts(revoked))
            .sized((subject, until) -> object(subject))
            .restoredBy((subject, until) -> Stream.of(new RevokeJwts(subject, until)))
            .verifiedAs((subject, until) -> "revoked JWTs of " + subject);

    /** By role. */
    static final RecordKind<String, Permission> PERMISSIONS = RecordKind.encoded(
                    ContentCase.PERMISSION,
                    in -> Map.entry(in.getPermission().getRole(), fromMessage(in.getPermission())),
                    (out, role, permission) -> out.setPermission(toMessage(permission)))
            .listedBy(state -> state.accounts().permissions().stream()
                    .map(permission -> AccountStorage.PERMISSIONS.record(permission.role(), permission)))
            .foundBy((state, role, permission) ->
                    state.accounts().permissions().contains(permission) ? permission : null)
            .loadedBy(state -> (role, permission) -> state.accounts =
                    state.accounts.withPermissions(state.accounts.permissions().plus(permission)))
            .sized((role, permission) -> object(role, permission.resource(), permission.action()))
            .restoredBy((role, permission) -> Stream.of(new Grant(permission)))
            .verifiedAs((role, permission) -> "permission of role " + role);

    /** Backups contain no signing keys. */
    static final RecordKind<String, SigningKey> KEYS = RecordKind.encoded(
                    ContentCase.KEY,
                    in -> Map.entry(in.getKey().getId(), fromMessage(in.getKey())),
                    (out, id, key) -> out.setKey(toMessage(key)))
            .inMap(state -> state.accounts().keys(), (state, keys) -> state.accounts = state.accounts.withKeys(keys))
            .sized((id, key) -> object(id, key.secret()));

    /**
     * Backups contain these, but they are no data: they neither make a cluster count as used, nor stand in the way of a
     * restore. So they have no commands here, and a restore decides by itself which to accept, and for how long.
     */
    static final RecordKind<String, VerifyingKey> VERIFYING_KEYS = RecordKind.encoded(
                    ContentCase.VERIFYING_KEY,
                    in -> Map.entry(in.getVerifyingKey().getId(), fromMessage(in.getVerifyingKey())),
                    (out, id, key) -> out.setVerifyingKey(toMessage(key)))
            .inMap(
                    state -> state.accounts().verifyingKeys(),
                    (state, keys) -> state.accounts = state.accounts.withVerifyingKeys(keys))
            .sized((id, key) -> object(id, key.publicKey()));

    static final List<CommandKind> COMMANDS = List.of(
            command(FoundAccess.class, CommandCase.FOUND_ACCESS)
                    .written((found, out) -> out.getFoundAccessBuilder()
                            .setAdministrator(found.administrator())
                            .setPasswordHash(found.passwordHash())
                            .setKey(toMessage(found.key())))
                    .read(in -> {
                        var found = in.getFoundAccess();
                        return new FoundAccess(
                                found.getAdministrator(), found.getPasswordHash(), fromMessage(found.getKey()));
                    }),
            command(PutUser.class, CommandCase.PUT_USER)
                    .written((put, out) -> {
                        var message =
                                out.getPutUserBuilder().setName(put.name()).setPasswordHash(put.passwordHash());
                        if (put.replaces() != null) {
                            message.setReplaces(put.replaces());
                        }
                    })
                    .read(in -> {
                        var put = in.getPutUser();
                        return new PutUser(
                                put.getName(), put.getPasswordHash(), put.hasReplaces() ? put.getReplaces() : null);
                    }),
            command(RemoveUser.class, CommandCase.REMOVE_USER)
                    .written((remove, out) -> out.getRemoveUserBuilder().setName(remove.name()))
                    .read(in -> new RemoveUser(in.getRemoveUser().getName())),
            command(BindRole.class, CommandCase.BIND_ROLE)
                    .written((bind, out) ->
                            out.getBindRoleBuilder().setRole(bind.role()).setUser(bind.user()))
                    .read(in -> new BindRole(
                            in.getBindRole().getRole(), in.getBindRole().getUser())),
            command(UnbindRole.class, CommandCase.UNBIND_ROLE)
                    .written((unbind, out) ->
                            out.getUnbindRoleBuilder().setRole(unbind.role()).setUser(unbind.user()))
                    .read(in -> new UnbindRole(
                            in.getUnbindRole().getRole(), in.getUnbindRole().getUser())),
            command(Grant.class, CommandCase.GRANT)
                    .written((grant, out) -> out.getGrantBuilder().setPermission(toMessage(grant.permission())))
                    .read(in -> new Grant(fromMessage(in.getGrant().getPermission()))),
            command(Revoke.class, CommandCase.REVOKE)
                    .written((revoke, out) -> out.getRevokeBuilder().setPermission(toMessage(revoke.permission())))
                    .read(in -> new Revoke(fromMessage(in.getRevoke().getPermission()))),
            command(DeleteUser.class, CommandCase.DELETE_USER)
                    .written((delete, out) -> out.getDeleteUserBuilder().setName(delete.name()))
                    .read(in -> new DeleteUser(in.getDeleteUser().getName())),
            command(DemoteUser.class, CommandCase.DEMOTE_USER)
                    .written((demote, out) -> out.getDemoteUserBuilder().setName(demote.name()))
                    .read(in -> new DemoteUser(in.getDemoteUser().getName())),
            command(PutExternalUser.class, CommandCase.PUT_EXTERNAL_USER)
                    .written((put, out) -> out.getPutExternalUserBuilder()
                            .setName(put.name())
                            .setPasswordHash(put.passwordHash())
                            .setExternal(toMessage(put.external())))
                    .read(in -> {
                        var put = in.getPutExternalUser();
                        return new PutExternalUser(
                                put.getName(), put.getPasswordHash(), fromMessage(put.getExternal()));
                    }),
            command(DefineRole.class, CommandCase.DEFINE_ROLE)
                    .written((define, out) -> out.getDefineRoleBuilder().setName(define.role()))
                    .read(in -> new DefineRole(in.getDefineRole().getName())),
            command(DeleteRole.class, CommandCase.DELETE_ROLE)
                    .written((delete, out) -> out.getDeleteRoleBuilder().setName(delete.role()))
                    .read(in -> new DeleteRole(in.getDeleteRole().getName())),
            command(CreateToken.class, CommandCase.CREATE_TOKEN)
                    .written((create, out) -> out.setCreateToken(toMessage(create.token())))
                    .read(in -> new CreateToken(fromMessage(in.getCreateToken()))),
            command(RevokeToken.class, CommandCase.REVOKE_TOKEN)
                    .written((revoke, out) -> out.getRevokeTokenBuilder().setId(revoke.id()))
                    .read(in -> new RevokeToken(in.getRevokeToken().getId())),
            command(RevokeJwts.class, CommandCase.REVOKE_JWTS)
                    .written((revoke, out) -> out.getRevokeJwtsBuilder()
                            .setSubject(revoke.subject())
                            .setIssuedUntilMillis(revoke.issuedUntilMillis()))
                    .read(in -> new RevokeJwts(
                            in.getRevokeJwts().getSubject(), in.getRevokeJwts().getIssuedUntilMillis())),
            command(RecordTokenUse.class, CommandCase.RECORD_TOKEN_USE)
                    .written((used, out) -> {
                        var message = out.getRecordTokenUseBuilder();
                        used.uses()
                                .forEach(use ->
                                        message.addUsesBuilder().setId(use.id()).setAtMillis(use.atMillis()));
                    })
                    .read(in -> new RecordTokenUse(in.getRecordTokenUse().getUsesList().stream()
                            .map(use -> new ApiToken.Use(use.getId(), use.getAtMillis()))
                            .toList())),
            command(AcceptKey.class, CommandCase.ACCEPT_KEY)
                    .written((accept, out) -> out.setAcceptKey(toMessage(accept.key())))
                    .read(in -> new AcceptKey(fromMessage(in.getAcceptKey()))),
            command(RotateKeys.class, CommandCase.ROTATE_KEYS)
                    .written((rotate, out) -> out.getRotateKeysBuilder()
                            .setKey(toMessage(rotate.key()))
                            .setOthersUntilMillis(rotate.othersUntilMillis()))
                    .read(in -> new RotateKeys(
                            fromMessage(in.getRotateKeys().getKey()),
                            in.getRotateKeys().getOthersUntilMillis())));

    private AccountStorage() {}

    static long bytes(@Nullable Account user) {
        if (user == null) {
            return 0;
        }
        long bytes = object(user.name(), user.passwordHash()) + texts(user.roles()) + texts(user.groupRoles());
        Account.External external = user.external();
        if (external == null) {
            return bytes;
        }
        long alias = external.alias().isEmpty() ? 0 : text(external.alias());
        return bytes + OBJECT + text(external.source()) + text(external.id()) + texts(external.groups()) + alias;
    }

    private static Stream<PersistentCommand> commands(String name, Account user) {
        Account.External external = user.external();
        PersistentCommand put = external == null
                ? new PutUser(name, user.passwordHash(), null)
                : new PutExternalUser(name, user.passwordHash(), external);
        return Stream.concat(Stream.of(put), user.roles().stream().map(role -> new BindRole(role, name)));
    }

    /** The administrator's password is not compared, because it is restored last. */
    private static boolean isRestored(Account saved, @Nullable Account present) {
        return present != null
                && present.roles().containsAll(saved.roles())
                && (saved.name().equals(Account.ADMINISTRATOR)
                        || present.passwordHash().equals(saved.passwordHash()));
    }

    private static PersistentProto.Account toMessage(Account account) {
        var out = PersistentProto.Account.newBuilder().setName(account.name()).setPasswordHash(account.passwordHash());
        account.roles()
                .forEach(role -> out.addRoles(PersistentProto.Role.newBuilder().setName(role)));
        if (account.external() != null) {
            out.setExternal(toMessage(account.external()));
        }
        return out.build();
    }

    private static Account fromMessage(PersistentProto.Account account) {
        return new Account(
                account.getName(),
                account.getPasswordHash(),
                account.getRolesList().stream()
                        .map(PersistentProto.Role::getName)
                        .toList(),
                account.hasExternal() ? fromMessage(account.getExternal()) : null);
    }

    private static PersistentProto.External toMessage(Account.External external) {
        return PersistentProto.External.newBuilder()
                .setSource(external.source())
                .setId(external.id())
                .addAllGroupRoles(external.groupRoles())
                .addAllGroups(external.groups())
                .setConfirmedMillis(external.confirmedMillis())
                .setAlias(external.alias())
                .build();
    }

    private static Account.External fromMessage(PersistentProto.External external) {
        return new Account.External(
                external.getSource(),
                external.getId(),
                external.getGroupRolesList(),
                external.getGroupsList(),
                external.getConfirmedMillis(),
                external.getAlias());
    }

    private static PersistentProto.ApiToken toMessage(ApiToken token) {
        return PersistentProto.ApiToken.newBuilder()
                .setId(token.id())
                .setUser(token.user())
                .setName(token.name())
                .setHash(token.hash())
                .setReadOnly(token.readOnly())
                .setCreatedAtMillis(token.createdAtMillis())
                .setExpiresAtMillis(token.expiresAtMillis())
                .setLastUsedMillis(token.lastUsedMillis())
                .setCreator(token.creator())
                .build();
    }

    private static ApiToken fromMessage(PersistentProto.ApiToken token) {
        return new ApiToken(
                token.getId(),
                token.getUser(),
                token.getName(),
                token.getHash(),
                token.getReadOnly(),
                token.getCreatedAtMillis(),
                token.getExpiresAtMillis(),
                token.getLastUsedMillis(),
                token.getCreator());
    }

    private static PersistentProto.Permission toMessage(Permission permission) {
        return PersistentProto.Permission.newBuilder()
                .setRole(permission.role())
                .setResource(permission.resource())
                .setAction(permission.action())
                .build();
    }

    private static Permission fromMessage(PersistentProto.Permission permission) {
        return new Permission(permission.getRole(), permission.getResource(), permission.getAction());
    }

    private static PersistentProto.VerifyingKey toMessage(VerifyingKey key) {
        return PersistentProto.VerifyingKey.newBuilder()
                .setId(key.id())
                .setPublicKey(key.publicKey())
                .setCreatedAtMillis(key.createdAtMillis())
                .setValidUntilMillis(key.validUntilMillis())
                .build();
    }

    private static VerifyingKey fromMessage(PersistentProto.VerifyingKey key) {
        return new VerifyingKey(key.getId(), key.getPublicKey(), key.getCreatedAtMillis(), key.getValidUntilMillis());
    }

    private static PersistentProto.SigningKey toMessage(SigningKey key) {
        return PersistentProto.SigningKey.newBuilder()
                .setId(key.id())
                .setSecret(key.secret())
                .setCreatedAtMillis(key.createdAtMillis())
                .setValidUntilMillis(key.validUntilMillis())
                .build();
    }

    private static SigningKey fromMessage(PersistentProto.SigningKey key) {
        return new SigningKey(key.getId(), key.getSecret(), key.getCreatedAtMillis(), key.getValidUntilMillis());
    }
}

package io.registry.server.core.persistent;

import io.registry.server.codec.Codec;

/** Users, permissions and keys, and the commands about them. */
final class AccountCodecs {

    private static final Codec<String> ROLE =
            new Codec<>("Role", (out, role) -> out.string(1, role), in -> in.string(1));

    static final Codec<Account> ACCOUNT = new Codec<>(
            "Account",
            (out, account) -> {
                out.string(1, account.name());
                out.string(2, account.passwordHash());
                out.messages(3, ROLE, account.roles());
            },
            in -> new Account(in.string(1), in.string(2), in.messages(3, ROLE)));

    static final Codec<Permission> PERMISSION = new Codec<>(
            "Permission",
            (out, value) -> {
                out.string(1, value.role());
                out.string(2, value.resource());
                out.string(3, value.action());
            },
            in -> new Permission(in.string(1), in.string(2), in.string(3)));

    static final Codec<SigningKey> SIGNING_KEY = new Codec<>(
            "SigningKey",
            (out, value) -> {
                out.string(1, value.id());
                out.string(2, value.secret());
                out.int64(3, value.createdAtMillis());
                out.int64(4, value.validUntilMillis());
            },
            in -> new SigningKey(in.string(1), in.string(2), in.int64(3), in.int64(4)));

    static final Codec<PersistentCommand.FoundAccess> FOUND_ACCESS = new Codec<>(
            "FoundAccess",
            (out, command) -> {
                out.string(1, command.administrator());
                out.string(2, command.passwordHash());
                out.message(3, SIGNING_KEY, command.key());
            },
            in -> new PersistentCommand.FoundAccess(in.string(1), in.string(2), in.message(3, SIGNING_KEY)));

    static final Codec<PersistentCommand.PutUser> PUT_USER = new Codec<>(
            "PutUser",
            (out, command) -> {
                out.string(1, command.name());
                out.string(2, command.passwordHash());
                out.optionalString(3, command.replaces());
            },
            in -> new PersistentCommand.PutUser(in.string(1), in.string(2), in.optionalString(3)));

    static final Codec<PersistentCommand.RemoveUser> REMOVE_USER = new Codec<>(
            "RemoveUser",
            (out, command) -> {
                out.string(1, command.name());
            },
            in -> new PersistentCommand.RemoveUser(in.string(1)));

    static final Codec<PersistentCommand.BindRole> BIND_ROLE = new Codec<>(
            "BindRole",
            (out, command) -> {
                out.string(1, command.role());
                out.string(2, command.user());
            },
            in -> new PersistentCommand.BindRole(in.string(1), in.string(2)));

    static final Codec<PersistentCommand.UnbindRole> UNBIND_ROLE = new Codec<>(
            "UnbindRole",
            (out, command) -> {
                out.string(1, command.role());
                out.string(2, command.user());
            },
            in -> new PersistentCommand.UnbindRole(in.string(1), in.string(2)));

    static final Codec<PersistentCommand.Grant> GRANT = new Codec<>(
            "Grant",
            (out, command) -> {
                out.message(1, PERMISSION, command.permission());
            },
            in -> new PersistentCommand.Grant(in.message(1, PERMISSION)));

    static final Codec<PersistentCommand.Revoke> REVOKE = new Codec<>(
            "Revoke",
            (out, command) -> {
                out.message(1, PERMISSION, command.permission());
            },
            in -> new PersistentCommand.Revoke(in.message(1, PERMISSION)));

    static final Codec<PersistentCommand.RotateKeys> ROTATE_KEYS = new Codec<>(
            "RotateKeys",
            (out, command) -> {
                out.message(1, SIGNING_KEY, command.key());
                out.int64(2, command.othersUntilMillis());
            },
            in -> new PersistentCommand.RotateKeys(in.message(1, SIGNING_KEY), in.int64(2)));

    private AccountCodecs() {}
}

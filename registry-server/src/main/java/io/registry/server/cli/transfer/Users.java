package io.registry.server.cli.transfer;

import io.registry.api.model.ServiceKey;
import io.registry.server.auth.AccountChecks;
import io.registry.server.auth.AccountOperator;
import io.registry.server.auth.BcryptPasswords;
import io.registry.server.auth.ExternalUsers;
import io.registry.server.auth.Glob;
import io.registry.server.auth.Passwords;
import io.registry.server.cli.shell.Workers;
import io.registry.server.core.model.account.Account;
import io.registry.server.remote.Call;
import io.registry.server.remote.Json;
import io.registry.server.remote.NacosOwn;
import io.registry.server.remote.RemoteException;
import io.registry.server.remote.RemoteServer;
import io.registry.server.remote.RemoteServer.Product;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Copies users with the hashes of their passwords, then their roles, then the permissions of the roles.
 *
 * <p>Nacos keeps the roles of deleted users, and the permissions of roles that nobody has. These grant nothing, like
 * permissions that can match nothing here, so they are left out with a note, and do not change the exit status.
 */
record Users(Inventory source, RemoteServer target, Pass pass) {

    /** The target computes a hash for each user, and logins wait for the same processors. */
    private static final int USER_THREADS = 2;

    /** Nacos keeps a directory's user under this prefix, with a well-known password that must not come along. */
    private static final String NACOS_LDAP = "LDAP_";

    private static final String LDAP = "ldap";
    private static final String NO_PASSWORD = "that of the directory";

    private static final String FOREIGN =
            "at the target, other users have a role of this name; --overwrite joins the two roles";

    /** Nacos reads a resource as a regular expression. A dot is left out: it is nearly always meant as itself. */
    private static final Pattern EXPRESSION = Pattern.compile("[\\\\|()\\[\\]{}?+^$]");

    void settle() throws IOException, InterruptedException {
        // MySQL finds a user's roles whatever the case of the name.
        Set<String> existing = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        existing.add(Account.ADMINISTRATOR);
        Set<String> held = new HashSet<>();
        Set<String> taken = ConcurrentHashMap.newKeySet();
        taken.add(Account.ADMINISTRATOR);
        Set<String> foreign = new HashSet<>();
        Set<String> given = ConcurrentHashMap.newKeySet();
        if (pass.attempt(new Item(Item.Kind.LIST, "users, and so their roles"), () -> settleUsers(existing, taken))
                && pass.attempt(
                        new Item(Item.Kind.LIST, "roles"), () -> settleRoles(existing, taken, held, foreign, given))) {
            pass.attempt(new Item(Item.Kind.LIST, "permissions"), () -> settlePermissions(held, foreign, given));
        }
    }

    /** {@code existing} receives the users of the source, and {@code taken} those that the target has too, or would. */
    private void settleUsers(Set<String> existing, Set<String> taken) throws IOException, InterruptedException {
        Map<String, String> theirs = new TreeMap<>();
        source.hashes()
                .forEach((name, hash) -> theirs.put(nameAtTarget(name), isOfDirectory(name) ? NO_PASSWORD : hash));
        theirs.keySet().removeIf(this::leavesOut);
        existing.addAll(theirs.keySet());
        Map<String, String> ours = new ServerInventory(target).hashes();
        if (theirs.containsValue(NO_PASSWORD)) {
            target
                    .list(
                            Call.get("v3/auth/account/list"),
                            row -> Map.entry(Json.required(row, "username"), Json.text(row, "source")),
                            Map.Entry::getKey)
                    .stream()
                    .filter(user -> user.getValue().equals(LDAP) && theirs.containsKey(user.getKey()))
                    .forEach(user -> ours.put(user.getKey(), NO_PASSWORD));
        }
        if (theirs.remove(Account.ADMINISTRATOR) != null) {
            pass.note("the administrator " + Account.ADMINISTRATOR + " keeps the password that it has at the target");
        }
        Passwords passwords = new BcryptPasswords(2 * USER_THREADS, BcryptPasswords.COST);
        pass.each(Item.Kind.USER, theirs.entrySet(), USER_THREADS, user -> {
            String name = user.getKey();
            String present = ours.get(name);
            Call write = user.getValue().equals(NO_PASSWORD)
                    ? Call.of("POST", "v3/auth/account")
                            .with("source", LDAP)
                            .with(
                                    "username",
                                    name.substring(
                                            ExternalUsers.plainName(LDAP, "").length()))
                    : Call.of("POST", "v3/auth/user/hash")
                            .with("username", name)
                            .with("passwordHash", user.getValue())
                            .with("overwrite", present != null);
            if (pass.settle(
                    new Item(Item.Kind.USER, name),
                    Map.of("password", user.getValue()),
                    present == null ? null : Map.of("password", present),
                    () -> {
                        if (!user.getValue().equals(NO_PASSWORD)) {
                            AccountChecks.checkImportedUser(name, user.getValue(), passwords);
                        }
                    },
                    () -> target.call(write))) {
                taken.add(name);
            }
        });
        nameOthers(Item.Kind.USER, ours.keySet(), theirs.keySet(), name -> name);
        if (!pass.writes()) {
            noteLogins(theirs, ours);
        }
    }

    /** A dump that a project ships may have accounts with public passwords. Earlier runs count, as they may have broken off. */
    private void noteLogins(Map<String, String> theirs, Map<String, String> ours) {
        List<String> names = theirs.keySet().stream()
                .filter(name -> Objects.equals(theirs.get(name), ours.get(name)))
                .toList();
        if (!names.isEmpty()) {
            pass.note("users of the source who can log in here: " + String.join(", ", names));
        }
    }

    private List<Map<String, String>> grants(String what, List<String> fields)
            throws IOException, InterruptedException {
        return source.grants(what, fields).stream()
                .filter(row -> !leavesOut(row.getOrDefault("role", "")) && !leavesOut(row.getOrDefault("username", "")))
                .toList();
    }

    /** Takes the name of a user or role, and notes if it is one that Nacos has made for itself. */
    private boolean leavesOut(String name) {
        boolean own = source.product() != Product.REGISTRY && NacosOwn.isAccount(name);
        if (own) {
            pass.note(
                    "left out: the user and roles that Nacos makes for its AI registry, whose names begin with __nacos_");
        }
        return own;
    }

    /** Nacos keeps the roles of a deleted user. At a server of this project, a user without a hash is an external one. */
    private boolean mayHaveOrphans() {
        return source.product() != Product.REGISTRY;
    }

    private static boolean isOfDirectory(String name) {
        return name.startsWith(NACOS_LDAP);
    }

    private static String nameAtTarget(String name) {
        return isOfDirectory(name) ? ExternalUsers.plainName(LDAP, name.substring(NACOS_LDAP.length())) : name;
    }

    private <T> void nameOthers(Item.Kind kind, Set<T> ours, Set<T> theirs, Function<T, String> name) {
        ours.stream()
                .filter(row -> !theirs.contains(row))
                .forEach(row -> pass.onlyAtTarget(new Item(kind, name.apply(row))));
        pass.forgetAbsent(kind, "", any -> !theirs.isEmpty());
    }

    /**
     * A user of the same name with another password may be another person, and gets no role.
     *
     * @param held receives the roles that a user has at the source
     * @param foreign receives the roles that others have at the target: joining them would give both groups more rights
     * @param given receives the roles that this pass gives to a user, or would
     */
    private void settleRoles(
            Set<String> existing, Set<String> taken, Set<String> held, Set<String> foreign, Set<String> given)
            throws IOException, InterruptedException {
        List<String> fields = List.of("role", "username");
        Set<Map<String, String>> ours = new HashSet<>(new ServerInventory(target).grants("role", fields));
        Set<Map<String, String>> theirs = new HashSet<>();
        for (Map<String, String> row : grants("role", fields)) {
            row.computeIfPresent("username", (field, name) -> nameAtTarget(name));
            theirs.add(row);
            if (existing.contains(row.getOrDefault("username", ""))) {
                held.add(row.getOrDefault("role", ""));
            }
        }
        // Even a server that has lost its data has this one, unless its administrators have retired that user.
        Map<String, String> builtIn = Map.of("role", Account.ADMIN_ROLE, "username", Account.ADMINISTRATOR);
        if (!ours.contains(builtIn)) {
            theirs.remove(builtIn);
        }
        if (!pass.overwrites()) {
            ours.stream()
                    .filter(row -> !theirs.contains(row) || !taken.contains(row.getOrDefault("username", "")))
                    .forEach(row -> foreign.add(row.getOrDefault("role", "")));
            // It means the same everywhere.
            foreign.remove(Account.ADMIN_ROLE);
        }
        pass.each(Item.Kind.ROLE, theirs, Workers.THREADS, row -> {
            Item item = new Item(Item.Kind.ROLE, role(row));
            String role = row.getOrDefault("role", "");
            if (ours.contains(row)) {
                pass.settle(item, row, row, () -> {});
            } else if (mayHaveOrphans() && !existing.contains(row.getOrDefault("username", ""))) {
                pass.note(item + " is left out: the source has no such user");
            } else if (!taken.contains(row.getOrDefault("username", ""))) {
                pass.leave(item, "its user was not taken");
            } else if (foreign.contains(role)) {
                pass.leave(item, FOREIGN);
            } else if (pass.settle(item, row, null, () -> AccountOperator.checkName("role", role), () -> grant(row))) {
                given.add(role);
            }
        });
        ours.remove(builtIn);
        theirs.remove(builtIn);
        nameOthers(Item.Kind.ROLE, ours, theirs, Users::role);
    }

    private void grant(Map<String, String> row) throws RemoteException, InterruptedException {
        // Before the call, whose response may get lost, and not in the report, which an interrupted run lacks.
        if (Account.ADMIN_ROLE.equals(row.get("role"))) {
            pass.announce("making " + row.get("username") + " an administrator, as at the source");
        }
        target.call(Call.of("POST", "v3/auth/role").with(row));
    }

    private static String role(Map<String, String> row) {
        return row.get("role") + " of " + row.get("username");
    }

    private void settlePermissions(Set<String> held, Set<String> foreign, Set<String> given)
            throws IOException, InterruptedException {
        List<String> fields = List.of("role", "resource", "action");
        Set<Map<String, String>> ours = new HashSet<>(new ServerInventory(target).grants("permission", fields));
        Set<Map<String, String>> theirs = new HashSet<>(grants("permission", fields));
        Set<String> roles = new HashSet<>(given);
        target.call(Call.get("v3/auth/role/search")).forEach(role -> roles.add(role.asString("")));
        pass.each(Item.Kind.PERMISSION, theirs, Workers.THREADS, row -> {
            Item item = new Item(Item.Kind.PERMISSION, permission(row));
            String role = row.getOrDefault("role", "");
            if (mayHaveOrphans() && !held.contains(role) && !roles.contains(role) && !ours.contains(row)) {
                pass.note(item + " is left out: no user of the source has that role");
                return;
            }
            noteOtherMeaning(item, row.getOrDefault("resource", ""));
            if (ours.contains(row)) {
                pass.settle(item, row, row, () -> {});
            } else if (AccountChecks.matchesNothing(
                    row.getOrDefault("resource", "").trim(), row.getOrDefault("action", ""))) {
                pass.note(item + " is left out: it can match no service or entry here");
            } else if (foreign.contains(role)) {
                pass.leave(item, FOREIGN);
            } else {
                pass.settle(
                        item,
                        row,
                        null,
                        () -> checkPermission(row, roles),
                        () -> target.call(Call.of("POST", "v3/auth/permission").with(row)));
            }
        });
        nameOthers(Item.Kind.PERMISSION, ours, theirs, Users::permission);
    }

    private static void checkPermission(Map<String, String> row, Set<String> roles) throws RemoteException {
        AccountChecks.checkPermission(row.getOrDefault("resource", "").trim(), row.getOrDefault("action", ""));
        if (!roles.contains(row.getOrDefault("role", ""))) {
            throw RemoteException.unusable("the target would lack its role, since no user with that role is taken");
        }
    }

    private static String permission(Map<String, String> row) {
        return row.get("action") + " on " + row.get("resource") + " of " + row.get("role");
    }

    /** An equal text may grant other things here. */
    private void noteOtherMeaning(Item item, String resource) {
        if (source.product() == Product.REGISTRY) {
            return;
        }
        String namespace = resource.split(":", 2)[0];
        if (source.product() != Product.NACOS_3
                && Glob.fits(namespace, ServiceKey.DEFAULT_NAMESPACE)
                && !Glob.fits(namespace, "")) {
            pass.note(item + " grants more here: it covers the default namespace, which Nacos spells as an empty one");
        }
        if (EXPRESSION.matcher(resource).find()) {
            pass.note(item + " grants less here: Nacos reads it as a regular expression, and here only * is special");
        }
    }
}

package io.registry.server.cli.dump;

import io.registry.server.cli.dump.Tokens.Kind;
import io.registry.server.cli.shell.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the statements of a dump into {@link Table}s. It refuses a statement that it does not know, and one whose effect
 * on a table of Nacos it cannot tell.
 */
final class Statements {

    /** Of all that is kept. In UTF-16 it takes up to twice as many bytes. */
    private static final long KEPT_MAX = 64 << 20;

    /** What a row, a table or a column counts beside its texts. */
    private static final int OVERHEAD = 512;

    private static final String MYSQL = "a dump of MySQL or MariaDB";
    private static final String PLAIN_ROWS = "rows as INSERT with plain values; load the file into MySQL and dump it";

    /** Words of PostgreSQL, Oracle, SQL Server and Derby, where a backslash is no escape. */
    private static final Set<String> OF_OTHER_DIALECTS = Set.of(("ansi_nulls bigserial client_encoding clob identity"
                    + " nextval nvarchar2 pg_catalog search_path standard_conforming_strings statement_timeout varchar2"
                    + " without")
            .split(" "));

    private static final Set<String> NO_COLUMN =
            Set.of("primary", "unique", "key", "index", "constraint", "fulltext", "foreign", "check");

    /** No entry depends on these columns, so an expression such as {@code NOW()} counts as an unknown value. */
    private static final Set<String> DISPENSABLE = Set.of("id", "md5", "gmt_modified", "src_user");

    private record Name(String database, String table) {}

    private final Tokens tokens;
    private final Literals literals;

    /** By database and name. Before a {@code USE}, the database is the empty text. */
    private final Map<String, Map<String, Table>> databases = new TreeMap<>();

    /** What a whole dump still has to contain, with the line that calls for it. */
    private final Map<String, Long> awaited = new TreeMap<>();

    private String database = "";
    private long kept;

    /** Whether the present statement may contain others, as a trigger does. */
    private boolean hasBody;

    Statements(Tokens tokens) {
        this.tokens = tokens;
        this.literals = new Literals(tokens);
    }

    /** Returns the tables by database and name. */
    Map<String, Map<String, Table>> read() throws IOException {
        while (tokens.kind() != Kind.END_OF_FILE) {
            if (tokens.kind() == Kind.DELIMITER) {
                tokens.advance();
            } else if (tokens.is("delimiter")) {
                tokens.readDelimiter();
            } else if (tokens.take("use")) {
                database = identifier();
            } else {
                statement();
            }
        }
        for (Map.Entry<String, Long> each : awaited.entrySet()) {
            throw Tokens.refusal(
                    tokens.line(), "the file is cut off", each.getKey() + ", to match line " + each.getValue());
        }
        return databases;
    }

    /** Reads up to the delimiter. */
    private void statement() throws IOException {
        String verb = tokens.word();
        long line = tokens.line();
        CommandFailure unknown = tokens.unexpected("a statement of " + MYSQL);
        if (tokens.kind() != Kind.WORD) {
            throw unknown;
        }
        tokens.advance();
        hasBody = false;
        switch (verb) {
            case "insert", "replace" -> insert(verb.equals("replace"));
            case "create" -> create();
            case "drop" -> drop();
            case "alter" -> alter();
            case "set" -> set();
            case "update" -> update(line);
            case "delete", "truncate" -> delete(verb, line);
            case "load", "rename" -> skipUnlessItChanges(verb, line);
            case "begin", "start" -> {
                if (!tokens.is("slave") && !tokens.is("replica")) {
                    awaited.put("COMMIT", line);
                }
            }
            case "commit" -> awaited.remove("COMMIT");
            case "lock" -> awaited.put("UNLOCK TABLES", line);
            case "unlock" -> awaited.remove("UNLOCK TABLES");
            case "prepare", "execute" -> {
                // The mysqldump of Percona Server tunes a storage engine in this way.
                boolean tunes = tokens.take("s")
                        && (!tokens.take("from") || tokens.word().matches("@.*(rocksdb|bulk_load).*"));
                if (!tunes) {
                    throw unknown;
                }
            }
            case "analyze", "change", "deallocate", "flush", "grant", "optimize", "select", "show", "stop" -> {}
            default -> throw unknown;
        }
        skipUntil(any -> false);
    }

    /** Passes over tokens, and returns whether it has stopped before the end of the statement. */
    private boolean skipUntil(Predicate<Tokens> wanted) throws IOException {
        for (String before = ""; tokens.kind() != Kind.DELIMITER; tokens.advance()) {
            if (tokens.kind() == Kind.END_OF_FILE) {
                throw tokens.unexpected("';'");
            }
            if (!hasBody && (tokens.is(";") || (tokens.is("into") && before.matches("insert|replace|ignore")))) {
                throw Tokens.refusal(tokens.line(), "a statement inside another", "a delimiter before it, in " + MYSQL);
            }
            if (wanted.test(tokens)) {
                return true;
            }
            before = tokens.word();
        }
        return false;
    }

    private void skipUnlessItChanges(String verb, long line) throws IOException {
        if (skipUntil(token -> token.kind() != Kind.STRING && kindOf(new Name(database, token.name())) != null)) {
            throw notUnderstood(line, verb, tokens.name());
        }
    }

    private static CommandFailure notUnderstood(long line, String verb, String table) {
        return Tokens.refusal(line, verb.toUpperCase(Locale.ROOT) + " of " + table + " is not understood", PLAIN_ROWS);
    }

    private void set() throws IOException {
        if (tokens.take("names") || tokens.take("charset") || (tokens.take("character") && tokens.take("set"))) {
            if (!tokens.name().matches("utf8(mb[34])?|binary")) {
                throw tokens.unexpected("the character set utf8mb4; dump with --default-character-set=utf8mb4");
            }
        }
        String target = "";
        String before = "";
        for (; tokens.kind() != Kind.DELIMITER && tokens.kind() != Kind.END_OF_FILE; tokens.advance()) {
            refuseOtherDialect();
            if (tokens.word().matches("into|for|;")) {
                throw tokens.unexpected("the end of SET");
            } else if (tokens.name().contains("no_backslash_escapes")) {
                throw Tokens.refusal(tokens.line(), "the mode NO_BACKSLASH_ESCAPES", PLAIN_ROWS);
            } else if (tokens.is("=")) {
                target = before;
                if (target.equals("@old_sql_mode")) {
                    awaited.put("SET SQL_MODE=@OLD_SQL_MODE", tokens.line());
                }
            } else if (target.matches("(@@)?sql_mode")) {
                if (before.equals("=")) {
                    tokens.setAnsiQuotes(tokens.name().contains("ansi"));
                }
                if (tokens.is("@old_sql_mode")) {
                    awaited.remove("SET SQL_MODE=@OLD_SQL_MODE");
                }
            }
            before = tokens.is(":") ? before : tokens.word();
        }
    }

    private void refuseOtherDialect() throws CommandFailure {
        if (OF_OTHER_DIALECTS.contains(tokens.word())) {
            throw otherDialect(tokens.word());
        }
    }

    private CommandFailure otherDialect(String sign) {
        return Tokens.refusal(tokens.line(), sign + " shows the dialect of another database", MYSQL);
    }

    private void create() throws IOException {
        boolean replaces = tokens.take("or") && tokens.take("replace");
        if (!tokens.take("table")) {
            hasBody = tokens.word().matches("definer|event|function|procedure|trigger");
            return;
        }
        boolean onlyIfAbsent = tokens.take("if") && tokens.take("not") && tokens.take("exists");
        long line = tokens.line();
        Name name = name();
        NacosTable kind = NacosTable.named(name.table());
        boolean exists = tablesOf(name.database()).containsKey(name.table());
        if (kind == null || (exists && onlyIfAbsent)) {
            return;
        }
        if (exists && !replaces) {
            throw Tokens.refusal(line, name.table() + " is created, but exists", "DROP TABLE before it");
        }
        Map<String, String> columns = columnDefinitions();
        boolean isOfNacos = columns.keySet().containsAll(kind.key());
        if (!isOfNacos && kind == NacosTable.CONFIG_INFO) {
            throw Tokens.refusal(line, "config_info has other columns", "also " + String.join(", ", kind.key()));
        }
        // Other applications have tables such as roles too.
        tablesOf(name.database()).put(name.table(), new Table(isOfNacos ? kind : null, columns));
        if (skipUntil(token -> token.is("select"))) {
            throw notUnderstood(line, "create", name.table());
        }
    }

    private Map<String, String> columnDefinitions() throws IOException {
        Map<String, String> columns = new LinkedHashMap<>();
        expect("(");
        do {
            if (!NO_COLUMN.contains(tokens.word())) {
                String column = identifier();
                String otherwise = "";
                for (int depth = 0; depth > 0 || !literals.atEnd(); ) {
                    refuseOtherDialect();
                    if (tokens.take("default")) {
                        otherwise = Objects.requireNonNullElse(literals.read(), "");
                    } else if (tokens.kind() == Kind.END_OF_FILE) {
                        throw tokens.unexpected("')'");
                    } else {
                        depth += tokens.is("(") ? 1 : tokens.is(")") ? -1 : 0;
                        tokens.advance();
                    }
                }
                keep(OVERHEAD + otherwise.length());
                columns.put(column, otherwise);
            }
            literals.skip();
        } while (tokens.take(","));
        expect(")");
        return columns;
    }

    private void drop() throws IOException {
        boolean whole = tokens.take("database") || tokens.take("schema");
        if (whole || tokens.take("table") || tokens.take("tables")) {
            if (tokens.take("if")) {
                expect("exists");
            }
            do {
                Name name = name();
                if (whole) {
                    databases.remove(name.table());
                } else {
                    tablesOf(name.database()).remove(name.table());
                }
            } while (tokens.take(","));
        }
    }

    /** Tools add keys and counters after the rows. Anything that moves or removes a column would change their meaning. */
    private void alter() throws IOException {
        long line = tokens.line();
        tokens.take("ignore");
        if (tokens.take("table")) {
            Name name = name();
            if (kindOf(name) != null && skipUntil(token -> token.word().matches("drop|rename|change|after|first"))) {
                throw notUnderstood(line, "alter", name.table());
            }
            if (skipUntil(token -> token.is("rename"))) {
                skipUnlessItChanges("alter", line);
            }
        }
    }

    private void delete(String verb, long line) throws IOException {
        tokens.take(verb.equals("delete") ? "from" : "table");
        Name name = name();
        if (tokens.kind() == Kind.DELIMITER) {
            table(name).clear();
        } else if (kindOf(name) != null) {
            throw notUnderstood(line, verb, name.table());
        }
        skipUnlessItChanges(verb, line);
    }

    private void update(long line) throws IOException {
        Name name = name();
        NacosTable kind = kindOf(name);
        if (kind != null && !(kind == NacosTable.CONFIG_INFO && replaceInText(table(name)))) {
            throw notUnderstood(line, "update", name.table());
        }
        skipUnlessItChanges("update", line);
    }

    /**
     * Reads the one form of {@code UPDATE} with which projects patch a shipped entry, and returns false for any other:
     * {@code SET content = REPLACE(content, 'a', 'b') [, md5 = '…'] WHERE id = 1 [AND data_id = '…']}.
     */
    private boolean replaceInText(Table table) throws IOException {
        if (!takeAll("set", "content", "=", "replace", "(", "content", ",")) {
            return false;
        }
        String old = literals.read();
        String replacement = tokens.take(",") && !tokens.is("null") ? literals.read() : null;
        if (old == null || old.isEmpty() || replacement == null || !tokens.take(")")) {
            return false;
        }
        String md5 = !tokens.take(",") ? "" : takeAll("md5", "=") ? literals.read() : null;
        Map<String, String> row = md5 != null && takeAll("where", "id", "=") ? table.byId.get(literals.read()) : null;
        if (md5 == null
                || row == null
                || (tokens.take("and")
                        && !(takeAll("data_id", "=") && Objects.equals(row.get("data_id"), literals.read())))
                || tokens.kind() != Kind.DELIMITER) {
            return false;
        }
        String text = row.getOrDefault("content", "");
        long occurrences = ((long) text.length() - text.replace(old, "").length()) / old.length();
        if (text.length() + occurrences * replacement.length() > Tokens.LENGTH_MAX) {
            throw tokens.tooLong();
        }
        keep(occurrences * replacement.length());
        row.put("content", text.replace(old, replacement));
        row.put("md5", md5);
        return true;
    }

    private boolean takeAll(String... names) throws IOException {
        for (String name : names) {
            if (tokens.kind() == Kind.STRING || !tokens.name().equals(name)) {
                return false;
            }
            tokens.advance();
        }
        return true;
    }

    private void insert(boolean replaces) throws IOException {
        while (tokens.word().matches("delayed|(low|high)_priority")) {
            tokens.advance();
        }
        boolean ignores = tokens.take("ignore");
        tokens.take("into");
        Table table = table(name());
        NacosTable kind = table.kind;
        if (kind == null) {
            countRows(table);
            return;
        }
        List<String> named = tokens.take("(") ? columnNames(table, kind) : List.of();
        if (!tokens.take("values") && !tokens.take("value")) {
            throw tokens.unexpected("VALUES, for " + kind);
        }
        do {
            long line = tokens.line();
            Map<String, String> row = row(table, kind, named);
            List<Map<String, String>> conflicts = table.conflicts(row);
            if (replaces || conflicts.isEmpty()) {
                table.put(row);
            } else if (!ignores && !conflicts.stream().allMatch(row::equals)) {
                throw Tokens.refusal(line, "a second row with the same id or name in " + kind, "each row once");
            }
        } while (tokens.take(","));
        if (tokens.kind() != Kind.DELIMITER) {
            throw tokens.unexpected("',' or ';' after a row of " + kind);
        }
    }

    private void countRows(Table table) throws IOException {
        if (skipUntil(token -> token.is("values") || token.is("value"))) {
            tokens.advance();
            while (tokens.take("(")) {
                do {
                    literals.skip();
                } while (tokens.take(","));
                expect(")");
                table.counted++;
                tokens.take(",");
            }
        }
    }

    private List<String> columnNames(Table table, NacosTable kind) throws IOException {
        Set<String> unnamed = new HashSet<>(kind.columns());
        unnamed.addAll(table.columns.keySet());
        List<String> names = new ArrayList<>();
        do {
            if (!unnamed.remove(tokens.name()) && tokens.kind() != Kind.STRING) {
                throw tokens.unexpected("a column of " + kind + ", once");
            }
            names.add(identifier());
        } while (tokens.take(","));
        expect(")");
        return names;
    }

    /** Without names, the values come in the order of {@code CREATE TABLE}, or else in that of Nacos. */
    private Map<String, String> row(Table table, NacosTable kind, List<String> named) throws IOException {
        boolean assumed = named.isEmpty() && table.columns.isEmpty();
        List<String> columns = assumed ? kind.columns() : named.isEmpty() ? List.copyOf(table.columns.keySet()) : named;
        Map<String, String> row = new HashMap<>();
        kind.kept().forEach(column -> row.put(column, table.columns.getOrDefault(column, "")));
        long line = tokens.line();
        int count = 0;
        expect("(");
        do {
            String column = count < columns.size() ? columns.get(count) : "";
            if (row.containsKey(column) && !tokens.take("default")) {
                String value = literals.read();
                if (value != null && literals.atEnd()) {
                    row.put(column, value);
                } else if (!DISPENSABLE.contains(column)) {
                    throw tokens.unexpected("a plain value for " + kind + "." + column + ", then ',' or ')'");
                }
            }
            literals.skip();
            count++;
        } while (tokens.take(","));
        expect(")");
        boolean beforeDataKeys = assumed && count == columns.indexOf("encrypted_data_key");
        if (count != columns.size() && !beforeDataKeys) {
            throw Tokens.refusal(line, count + " values in a row of " + kind, Integer.toString(columns.size()));
        }
        keep(OVERHEAD + row.values().stream().mapToLong(String::length).sum());
        return row;
    }

    private void keep(long size) throws CommandFailure {
        kept += size;
        if (kept > KEPT_MAX) {
            throw Tokens.refusal(
                    tokens.line(),
                    "too many entries and accounts",
                    "at most " + (KEPT_MAX >> 20) + " MB; import from a running Nacos, or dump each namespace");
        }
    }

    private Map<String, Table> tablesOf(String name) throws CommandFailure {
        keep(databases.containsKey(name) ? 0 : OVERHEAD);
        return databases.computeIfAbsent(name, any -> new TreeMap<>());
    }

    /** A dump without {@code CREATE TABLE} relies on the tables that Nacos has made. */
    private Table table(Name name) throws CommandFailure {
        Map<String, Table> tables = tablesOf(name.database());
        keep(tables.containsKey(name.table()) ? 0 : OVERHEAD);
        return tables.computeIfAbsent(name.table(), any -> new Table(NacosTable.named(any), Map.of()));
    }

    private @Nullable NacosTable kindOf(Name name) {
        Table table = databases.getOrDefault(name.database(), Map.of()).get(name.table());
        return table == null ? NacosTable.named(name.table()) : table.kind;
    }

    private Name name() throws IOException {
        String first = identifier();
        if (!tokens.take(".")) {
            return new Name(database, first);
        }
        if (first.equals("public") || first.equals("dbo")) {
            throw otherDialect("the schema " + first);
        }
        // A script without USE is loaded into a database that it may well name.
        if (database.isEmpty() && !databases.containsKey(first)) {
            databases.put(first, tablesOf(""));
            databases.remove("");
            database = first;
        }
        return new Name(first, identifier());
    }

    private String identifier() throws IOException {
        if (tokens.kind() == Kind.STRING || tokens.is("[")) {
            throw otherDialect("a name in double quotes or brackets");
        }
        if (tokens.kind() != Kind.WORD && tokens.kind() != Kind.QUOTED_NAME) {
            throw tokens.unexpected("a name");
        }
        String name = tokens.name();
        tokens.advance();
        return name;
    }

    private void expect(String word) throws IOException {
        if (!tokens.take(word)) {
            throw tokens.unexpected("'" + word + "'");
        }
    }
}

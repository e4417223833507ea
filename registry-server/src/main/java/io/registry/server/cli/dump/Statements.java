package io.registry.server.cli.dump;

import io.registry.server.cli.dump.Tokens.Kind;
import io.registry.server.cli.shell.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Reads the statements of a dump into {@link Table}s. It refuses a statement that it does not know, and one whose effect
 * on a table of Nacos it cannot tell.
 *
 * <p>A text is taken as the client {@code mysql} would store it, so an unescaped CR LF becomes LF. A cut between two
 * statements shows only in a transaction, under {@code LOCK TABLES}, or if the dump saves {@code @OLD_SQL_MODE}, as
 * {@code mysqldump} does. What is copied takes about 2.5 KB of heap for each entry, beside its text.
 */
final class Statements {

    /** Of all that is kept. In UTF-16 it takes up to twice as many bytes. */
    private static final long KEPT_MAX = 64 << 20;

    /** What a row, a table or a column counts beside its texts. */
    private static final int OVERHEAD = 512;

    private static final String MYSQL = "a dump of MySQL or MariaDB";
    private static final String STATEMENT = "a statement of " + MYSQL;
    private static final String PLAIN_ROWS = "rows as INSERT with plain values; load the file into MySQL and dump it";

    /** Words of PostgreSQL, Oracle, SQL Server and Derby, where a backslash is no escape. */
    private static final Set<String> OF_OTHER_DIALECTS = Set.of(("ansi_nulls bigserial client_encoding clob identity"
                    + " nextval nvarchar2 pg_catalog search_path standard_conforming_strings statement_timeout varchar2"
                    + " without")
            .split(" "));

    /** No entry depends on these columns, so an expression such as {@code NOW()} counts as an unknown value. */
    private static final Set<String> DISPENSABLE = Set.of("id", "md5", "gmt_modified", "src_user");

    private final Tokens tokens;

    /** By database and name. Before a {@code USE}, the database is the empty text. */
    private final Map<String, Map<String, Table>> databases = new TreeMap<>();

    /** What a whole dump still has to contain, with the line that calls for it. */
    private final Map<String, Long> awaited = new TreeMap<>();

    private String database = "";
    private long kept;

    /** The first word of the present statement. */
    private String verb = "";

    /** Where the present statement or row begins. */
    private long line;

    /** Whether the present statement may contain others, as a trigger does. */
    private boolean hasBody;

    Statements(Tokens tokens) {
        this.tokens = tokens;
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
                try {
                    statement();
                } catch (CommandFailure e) {
                    throw database.isEmpty() ? e : new CommandFailure(e.getMessage() + ", in the database " + database);
                }
            }
        }
        for (Map.Entry<String, Long> each : awaited.entrySet()) {
            throw tokens.refusal("the file is cut off", each.getKey() + ", to match line " + each.getValue());
        }
        return databases;
    }

    /** Reads up to the delimiter. */
    private void statement() throws IOException {
        verb = tokens.word();
        line = tokens.line();
        hasBody = false;
        if (tokens.take("insert", "replace")) {
            insert();
        } else if (tokens.take("create")) {
            create();
        } else if (tokens.take("drop")) {
            drop();
        } else if (tokens.take("alter")) {
            alter();
        } else if (tokens.take("set")) {
            set();
        } else if (tokens.take("update")) {
            update();
        } else if (tokens.take("delete", "truncate")) {
            delete();
        } else if (tokens.take("load", "rename")) {
            refuseTablesOfNacos();
        } else if (tokens.take("begin", "start")) {
            awaited.put("COMMIT", line);
        } else if (tokens.take("commit")) {
            awaited.remove("COMMIT");
        } else if (tokens.take("lock")) {
            awaited.put("UNLOCK TABLES", line);
        } else if (tokens.take("unlock")) {
            awaited.remove("UNLOCK TABLES");
        } else if (tokens.take("prepare", "execute")) {
            // The mysqldump of Percona Server tunes a storage engine in this way.
            if (!tokens.take("s") || (tokens.take("from") && !tokens.word().matches("@.*(rocksdb|bulk_load).*"))) {
                throw Tokens.refusal(line, "'" + verb + "'", STATEMENT);
            }
        } else if (!tokens.take("analyze", "change", "deallocate", "flush", "grant", "optimize", "select", "show")) {
            throw tokens.unexpected(STATEMENT);
        }
        skipUntil(any -> false);
    }

    /** Passes over tokens, and returns whether it has stopped before the end of the statement. */
    private boolean skipUntil(Predicate<Tokens> wanted) throws IOException {
        for (String before = ""; tokens.isInStatement(); tokens.advance()) {
            if (!hasBody && (tokens.is(";") || (tokens.is("into") && before.matches("insert|replace|ignore")))) {
                throw tokens.refusal("a statement inside another", "a delimiter before it, in " + MYSQL);
            }
            if (wanted.test(tokens)) {
                return true;
            }
            before = tokens.word();
        }
        return false;
    }

    /** Passes over the rest of a column's definition or of a value, but stops at a word that is wanted. */
    private void skipItem(Predicate<Tokens> wanted) throws IOException {
        for (long depth = 0; tokens.isInStatement(); tokens.advance()) {
            if (depth == 0 && (tokens.is(",", ")") || wanted.test(tokens))) {
                return;
            }
            refuseOtherDialect();
            depth += tokens.is("(") ? 1 : tokens.is(")") ? -1 : 0;
        }
    }

    private static boolean namesTableOfNacos(Tokens token) {
        return token.kind() != Kind.STRING && NacosTable.named(token.name()) != null;
    }

    private void refuseTablesOfNacos() throws IOException {
        if (skipUntil(Statements::namesTableOfNacos)) {
            throw notUnderstood(tokens.name());
        }
    }

    private CommandFailure notUnderstood(String table) {
        return Tokens.refusal(line, verb.toUpperCase(Locale.ROOT) + " of " + table + " is not understood", PLAIN_ROWS);
    }

    private void set() throws IOException {
        boolean isCharset = tokens.take("names", "charset") || (tokens.take("character") && tokens.take("set"));
        if (isCharset && !tokens.name().matches("utf8(mb[34])?|binary")) {
            throw tokens.unexpected("the character set utf8mb4; dump with --default-character-set=utf8mb4");
        }
        while (tokens.isInStatement()) {
            refuseOtherDialect();
            if (tokens.is("into", "for", ";")) {
                throw tokens.unexpected("the end of SET");
            } else if (tokens.name().matches("(?s).*\\b(ansi|ansi_quotes|no_backslash_escapes)\\b.*")) {
                throw tokens.refusal("the mode ANSI or NO_BACKSLASH_ESCAPES", "a dump in MySQL's default SQL mode");
            } else if (!tokens.take("@old_sql_mode")) {
                tokens.advance();
            } else if (tokens.is("=", ":")) {
                awaited.put("SET SQL_MODE=@OLD_SQL_MODE", line);
            } else {
                awaited.remove("SET SQL_MODE=@OLD_SQL_MODE");
            }
        }
    }

    private void refuseOtherDialect() throws CommandFailure {
        if (OF_OTHER_DIALECTS.contains(tokens.word())) {
            throw otherDialect(tokens.word());
        }
    }

    private CommandFailure otherDialect(String sign) {
        return tokens.refusal(sign + " shows the dialect of another database", MYSQL);
    }

    private void create() throws IOException {
        tokens.takeAll("or", "replace");
        if (!tokens.take("table")) {
            hasBody = tokens.is("definer", "event", "function", "procedure", "trigger");
            return;
        }
        tokens.takeAll("if", "not", "exists");
        Table table = table();
        NacosTable kind = NacosTable.named(table.name);
        if (kind == null) {
            return;
        }
        if (!table.columns.isEmpty() || table.size() > 0) {
            throw Tokens.refusal(line, table.name + " is created, but exists", "DROP TABLE before it");
        }
        columnDefinitions(table.columns);
        // Other applications have tables such as users too. Further columns pass only in what may be Nacos's database.
        Set<String> columns = table.columns.keySet();
        boolean mayHaveMore = database.isEmpty() || table.isBesideEntries();
        table.kind = columns.containsAll(kind.key) && (mayHaveMore || kind.columns.containsAll(columns)) ? kind : null;
        if (skipUntil(token -> token.is("select"))) {
            throw notUnderstood(table.name);
        }
    }

    private void columnDefinitions(Map<String, String> columns) throws IOException {
        expect("(");
        do {
            if (!tokens.is("primary", "unique", "key", "index", "constraint", "fulltext", "foreign", "check")) {
                String column = identifier();
                skipItem(token -> token.is("default"));
                String otherwise = tokens.take("default") ? Objects.requireNonNullElse(Literal.read(tokens), "") : "";
                keep(OVERHEAD + otherwise.length());
                columns.put(column, otherwise);
            }
            skipItem(any -> false);
        } while (tokens.take(","));
        expect(")");
    }

    private void drop() throws IOException {
        if (tokens.take("database", "schema")) {
            tokens.takeAll("if", "exists");
            databases.remove(identifier());
        } else if (tokens.take("table", "tables")) {
            tokens.takeAll("if", "exists");
            do {
                Table table = table();
                table.deleteRows();
                table.columns.clear();
            } while (tokens.take(","));
        }
    }

    /** Tools add keys and counters after the rows. Anything that moves or removes a column would change their meaning. */
    private void alter() throws IOException {
        skipUntil(token -> token.is("rename") || namesTableOfNacos(token));
        String table = tokens.name();
        if (tokens.is("rename")) {
            refuseTablesOfNacos();
        } else if (skipUntil(token -> token.is("drop", "rename", "change", "after", "first"))) {
            throw notUnderstood(table);
        }
    }

    private void delete() throws IOException {
        tokens.take("from", "table");
        Table table = table();
        if (!tokens.isInStatement()) {
            table.deleteRows();
        } else if (table.kind != null) {
            throw notUnderstood(table.name);
        }
        refuseTablesOfNacos();
    }

    /**
     * The entries take only the form with which projects patch a shipped one:
     * {@code SET content = REPLACE(content, 'a', 'b') [, md5 = '…'] WHERE id = 1 [AND data_id = '…']}.
     */
    private void update() throws IOException {
        if (!tokens.name().equals("config_info")) {
            refuseTablesOfNacos();
            return;
        }
        Table table = table();
        String old = valueAfter("set", "content", "=", "replace", "(", "content", ",");
        String replacement = valueAfter(",");
        expect(")");
        String md5 = tokens.take(",") ? valueAfter("md5", "=") : "";
        Map<String, String> row = table.byId.get(valueAfter("where", "id", "="));
        if (row == null
                || (tokens.take("and") && !valueAfter("data_id", "=").equals(row.get("data_id")))
                || tokens.isInStatement()
                || old.isEmpty()) {
            throw notUnderstood(table.name);
        }
        String text = row.getOrDefault("content", "");
        long occurrences = ((long) text.length() - text.replace(old, "").length()) / old.length();
        keep(occurrences * replacement.length());
        row.put("content", text.replace(old, replacement));
        row.put("md5", md5);
    }

    private String valueAfter(String... words) throws IOException {
        for (String word : words) {
            if (tokens.kind() == Kind.STRING || !tokens.name().equals(word)) {
                throw notUnderstood("config_info");
            }
            tokens.advance();
        }
        String value = tokens.is("null") ? null : Literal.read(tokens);
        if (value == null) {
            throw notUnderstood("config_info");
        }
        return value;
    }

    /** {@code REPLACE} and {@code IGNORE} matter only to a second row of the same name, and that is refused. */
    private void insert() throws IOException {
        tokens.takeAll("delayed", "low_priority", "high_priority", "ignore", "into");
        Table table = table();
        NacosTable kind = table.kind;
        if (kind == null) {
            countRows(table);
            return;
        }
        List<String> columns = tokens.take("(") ? columnNames(table, kind) : List.copyOf(table.columns.keySet());
        if (!tokens.take("values", "value")) {
            throw tokens.unexpected("VALUES, for " + kind);
        }
        do {
            line = tokens.line();
            if (!table.add(kind.key, row(table, kind, columns))) {
                throw Tokens.refusal(line, "a second row with the same id or name in " + kind, "each row once");
            }
        } while (tokens.take(","));
        if (tokens.isInStatement()) {
            throw tokens.unexpected("',' or ';' after a row of " + kind);
        }
    }

    private void countRows(Table table) throws IOException {
        skipUntil(token -> token.is("values", "value"));
        while (tokens.take("values", "value", ",") && tokens.take("(")) {
            do {
                skipItem(any -> false);
            } while (tokens.take(","));
            expect(")");
            table.counted++;
        }
    }

    private List<String> columnNames(Table table, NacosTable kind) throws IOException {
        Set<String> unnamed = new HashSet<>(kind.columns);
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

    /** If the dump states no columns, the values come in the order of Nacos. */
    private Map<String, String> row(Table table, NacosTable kind, List<String> stated) throws IOException {
        List<String> columns = stated.isEmpty() ? kind.columns : stated;
        Map<String, String> row = new HashMap<>();
        kind.kept.forEach(column -> row.put(column, table.columns.getOrDefault(column, "")));
        int count = 0;
        expect("(");
        do {
            String column = count < columns.size() ? columns.get(count) : "";
            if (row.containsKey(column) && !tokens.take("default")) {
                String value = Literal.read(tokens);
                if (value != null && tokens.is(",", ")")) {
                    row.put(column, value);
                } else if (!DISPENSABLE.contains(column)) {
                    throw tokens.unexpected("a plain value for " + kind + "." + column + ", then ',' or ')'");
                }
            }
            skipItem(any -> false);
            count++;
        } while (tokens.take(","));
        expect(")");
        boolean beforeDataKeys = stated.isEmpty() && count == columns.indexOf("encrypted_data_key");
        if (count != columns.size() && !beforeDataKeys) {
            throw Tokens.refusal(line, count + " values in a row of " + kind, Integer.toString(columns.size()));
        }
        keep(OVERHEAD + row.values().stream().mapToLong(String::length).sum());
        return row;
    }

    private void keep(long size) throws CommandFailure {
        kept += size;
        if (kept > KEPT_MAX) {
            throw tokens.refusal(
                    "too many entries and accounts",
                    "at most " + (KEPT_MAX >> 20) + " MB; import from a running Nacos, or dump each namespace");
        }
    }

    /** Reads the name of a table. A dump without {@code CREATE TABLE} relies on those that Nacos has made. */
    private Table table() throws IOException {
        String within = database;
        String name = identifier();
        if (tokens.take(".")) {
            within = name;
            if (within.matches("public|dbo")) {
                throw otherDialect("the schema " + within);
            }
            // A script without USE is loaded into a database that it may well name.
            if (database.isEmpty()) {
                databases.put(within, Objects.requireNonNullElseGet(databases.remove(""), TreeMap::new));
                database = within;
            }
            name = identifier();
        }
        Map<String, Table> tables = databases.computeIfAbsent(within, any -> new TreeMap<>());
        keep(tables.containsKey(name) ? 0 : OVERHEAD);
        return tables.computeIfAbsent(name, each -> new Table(each, tables));
    }

    private String identifier() throws IOException {
        if (tokens.kind() == Kind.STRING || tokens.is("[")) {
            throw otherDialect("a name in double quotes or brackets");
        }
        String name = tokens.name();
        if (name.isEmpty() || tokens.kind() == Kind.SYMBOL) {
            throw tokens.unexpected("a name");
        }
        tokens.advance();
        return name;
    }

    private void expect(String symbol) throws IOException {
        if (!tokens.take(symbol)) {
            throw tokens.unexpected("'" + symbol + "'");
        }
    }
}

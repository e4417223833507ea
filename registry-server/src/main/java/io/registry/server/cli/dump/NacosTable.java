package io.registry.server.cli.dump;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables whose rows are read, as {@code mysql-schema.sql} of Nacos 1.x to 3.x defines them. */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum NacosTable {
    CONFIG_INFO(
            "id data_id group_id content md5 gmt_create gmt_modified src_user src_ip app_name tenant_id c_desc c_use"
                    + " effect type c_schema encrypted_data_key",
            "tenant_id group_id data_id",
            "id content md5 gmt_modified src_user app_name c_desc c_use effect type c_schema encrypted_data_key"),
    CONFIG_TAGS_RELATION(
            "id tag_name tag_type data_id group_id tenant_id nid", "tenant_id group_id data_id tag_name", ""),
    CONFIG_INFO_BETA(
            "id data_id group_id app_name content beta_ips md5 gmt_create gmt_modified src_user src_ip tenant_id"
                    + " encrypted_data_key",
            "tenant_id group_id data_id",
            ""),
    CONFIG_INFO_TAG(
            "id data_id group_id tenant_id tag_id app_name content md5 gmt_create gmt_modified src_user src_ip",
            "tenant_id group_id data_id tag_id",
            ""),
    CONFIG_INFO_GRAY(
            "id data_id group_id content md5 src_user src_ip gmt_create gmt_modified app_name tenant_id gray_name"
                    + " gray_rule encrypted_data_key",
            "tenant_id group_id data_id gray_name",
            ""),
    TENANT_INFO(
            "id kp tenant_id tenant_name tenant_desc create_source gmt_create gmt_modified",
            "kp tenant_id",
            "id tenant_name tenant_desc"),
    USERS("username password enabled", "username", "password"),
    ROLES("username role", "username role", ""),
    PERMISSIONS("role resource action", "role resource action", "");

    final List<String> columns;

    /** The columns that tell one row from another. */
    final List<String> key;

    /** The columns that are read. */
    final List<String> kept;

    NacosTable(String columns, String key, String values) {
        this.columns = List.of(columns.split(" "));
        this.key = List.of(key.split(" "));
        this.kept = List.of((key + " " + values).split(" "));
    }

    static @Nullable NacosTable named(String name) {
        return Stream.of(values())
                .filter(table -> table.toString().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

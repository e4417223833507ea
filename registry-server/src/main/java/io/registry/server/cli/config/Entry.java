package io.registry.server.cli.config;

import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import io.registry.server.remote.Json;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An entry, a gray release or a version as the server shows it. A row of a list has no text. */
record Entry(JsonNode json) {

    static final String DATA_KEY = "encryptedDataKey";

    /** What an entry has beside its text, named as in responses, requests and the metadata of an export. */
    static final List<String> DETAILS = List.of("type", "appName", "desc", "configTags");

    static String name(ConfigKey key) {
        return key.group() + "/" + key.dataId();
    }

    String name() {
        return field("groupName") + "/" + field("dataId");
    }

    String field(String name) {
        return Json.text(json, name);
    }

    long millis(String name) {
        return json.path(name).asLong(0);
    }

    /** That of a gray release. */
    GrayRule rule() {
        GrayRule.Kind kind = Stream.of(GrayRule.Kind.values())
                .filter(each -> json.hasNonNull(each.parameter()))
                .findFirst()
                .orElse(GrayRule.Kind.ADDRESSES);
        return GrayRules.of(field("grayName"), kind, field(kind.parameter()));
    }

    String text() {
        return field("content");
    }

    /** That of the stored text, which is not the shown one if the server decrypts it. */
    String md5() {
        return field("md5");
    }

    boolean isEncrypted() {
        return !field(DATA_KEY).isEmpty();
    }

    boolean showsCiphertext() {
        return isEncrypted() && !json.path("decrypted").asBoolean(false);
    }

    /** Returns whether nothing was written between two reads. Null stands for an absent entry. */
    static boolean isUntouched(@Nullable Entry before, @Nullable Entry after) {
        if (before == null || after == null) {
            return before == null && after == null;
        }
        return Stream.of("id", "md5", "modifyTime")
                .allMatch(name -> before.field(name).equals(after.field(name)));
    }
}

package io.registry.server.remote;

import io.registry.api.error.ErrorCode;
import io.registry.api.error.RegistryException;
import io.registry.server.core.config.GrayRules;
import io.registry.server.core.model.config.ConfigKey;
import io.registry.server.core.model.config.GrayRule;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An entry, a gray release or a version as the server shows it. A row of a list has no text. */
public record Entry(JsonNode json) {

    public static final String DATA_KEY = "encryptedDataKey";

    /** What an entry has beside its text, named as in responses, requests and the metadata of an export. */
    public static final List<String> DETAILS = List.of("type", "appName", "desc", "configTags");

    public static String name(ConfigKey key) {
        return key.group() + "/" + key.dataId();
    }

    public ConfigKey key(String namespace) {
        return new ConfigKey(namespace, field("groupName"), field("dataId"));
    }

    public String name() {
        return field("groupName") + "/" + field("dataId");
    }

    public String field(String name) {
        return Json.text(json, name);
    }

    public long id() {
        return json.path("id").asLong(0);
    }

    public long millis(String name) {
        return json.path(name).asLong(0);
    }

    /** Returns whether this version has created its entry or gray release. */
    public boolean isCreation() {
        return operation().equals("I");
    }

    /** Returns whether this version has deleted its entry or ended its gray release. */
    public boolean isDeletion() {
        return operation().equals("D");
    }

    /** Returns I, U or D for a version. Nacos pads the letter. */
    public String operation() {
        return field("opType").strip();
    }

    /** That of a gray release. */
    public GrayRule rule() {
        GrayRule.Kind kind = Stream.of(GrayRule.Kind.values())
                .filter(each -> json.hasNonNull(each.parameter()))
                .findFirst()
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.INVALID_PARAMETER, "a gray release has no rule that this build knows"));
        return GrayRules.of(field("grayName"), kind, field(kind.parameter()));
    }

    public String text() {
        return field("content");
    }

    /** That of the stored text, which is not the shown one if the server decrypts it. */
    public String md5() {
        return field("md5");
    }

    public boolean isEncrypted() {
        return !field(DATA_KEY).isEmpty();
    }

    public boolean showsCiphertext() {
        return isEncrypted() && !json.path("decrypted").asBoolean(false);
    }

    /** Returns whether nothing was written between two reads. Null stands for an absent entry. */
    public static boolean isUntouched(@Nullable Entry before, @Nullable Entry after) {
        if (before == null || after == null) {
            return before == null && after == null;
        }
        return Stream.of("id", "md5", "modifyTime")
                .allMatch(name -> before.field(name).equals(after.field(name)));
    }
}

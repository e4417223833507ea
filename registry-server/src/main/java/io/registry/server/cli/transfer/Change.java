package io.registry.server.cli.transfer;

/** What has happened to an item since it was last equal on both sides, and whether the source's is then copied. */
enum Change {
    NONE("equal"),
    NEW("missing at the target"),
    AT_SOURCE("changed at the source"),
    AT_TARGET("edited at the target"),
    ON_BOTH_SIDES("changed on both sides"),
    UNKNOWN("no mark tells which side changed it"),
    DELETED_AT_TARGET("deleted at the target"),
    DELETED_AT_TARGET_AND_CHANGED("deleted at the target, and changed at the source"),
    DELETED_AT_SOURCE("gone at the source"),
    DELETED_AT_SOURCE_AND_EDITED("gone at the source, and edited at the target"),
    ONLY_AT_TARGET("not known to be a copy");

    final String text;

    Change(String text) {
        this.text = text;
    }

    /** Takes three fingerprints; that of something absent is empty. */
    static Change of(String mark, String source, String target) {
        if (source.equals(target)) {
            return NONE;
        }
        if (mark.isEmpty()) {
            return target.isEmpty() ? NEW : source.isEmpty() ? ONLY_AT_TARGET : UNKNOWN;
        }
        if (source.isEmpty()) {
            return target.equals(mark) ? DELETED_AT_SOURCE : DELETED_AT_SOURCE_AND_EDITED;
        }
        if (target.isEmpty()) {
            return source.equals(mark) ? DELETED_AT_TARGET : DELETED_AT_TARGET_AND_CHANGED;
        }
        return target.equals(mark) ? AT_SOURCE : source.equals(mark) ? AT_TARGET : ON_BOTH_SIDES;
    }

    /** {@code targetIsNewer} is by the clocks of both sides, which decide only where the mark cannot. */
    boolean isCopied(Item item, Options options, boolean targetIsNewer) {
        boolean entry = item.kind() == Item.Kind.ENTRY || item.kind() == Item.Kind.RELEASE;
        // A gray release that was stopped at the target must not reach clients again.
        boolean recreates = options.recreate() || options.replacesTarget() && item.kind() != Item.Kind.RELEASE;
        return switch (this) {
            case NEW -> true;
            // An import replaces its own copy, but an export replaces an original.
            case AT_SOURCE -> options.imports() || options.follow() || options.overwrite();
            case AT_TARGET -> options.overwrite() && !(entry && (options.follow() || options.keepNewer()));
            case ON_BOTH_SIDES, UNKNOWN -> options.overwrite() && !(options.keepNewer() && targetIsNewer);
            case DELETED_AT_TARGET -> recreates;
            case DELETED_AT_TARGET_AND_CHANGED -> recreates || entry && options.overwrite();
            case NONE, DELETED_AT_SOURCE, DELETED_AT_SOURCE_AND_EDITED, ONLY_AT_TARGET -> false;
        };
    }
}

package io.registry.server.auth;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A tree of permissions by namespace, group and name, so that a check tries only those that may fit. A pattern is filed
 * under its text before the first wildcard.
 */
final class PermissionIndex {

    private final Map<String, PermissionIndex> byName = new HashMap<>();
    private final Map<String, PermissionIndex> byPrefix = new HashMap<>();
    private final BitSet prefixLengths = new BitSet();
    private final List<PermissionPattern> permissions = new ArrayList<>();

    private PermissionIndex() {}

    static PermissionIndex of(List<PermissionPattern> permissions) {
        PermissionIndex root = new PermissionIndex();
        for (PermissionPattern permission : permissions) {
            PermissionIndex node = root;
            for (String name : permission.names()) {
                node = node.child(name);
            }
            node.permissions.add(permission);
        }
        return root;
    }

    private PermissionIndex child(String pattern) {
        int star = pattern.indexOf(Resource.ALL);
        if (star < 0) {
            return byName.computeIfAbsent(pattern, any -> new PermissionIndex());
        }
        prefixLengths.set(star);
        return byPrefix.computeIfAbsent(pattern.substring(0, star), any -> new PermissionIndex());
    }

    boolean allows(Verb verb, Resource resource) {
        return allows(this, List.of(resource.namespace(), resource.group(), resource.service()), 0, verb, resource);
    }

    private static boolean allows(
            @Nullable PermissionIndex node, List<String> names, int depth, Verb verb, Resource resource) {
        if (node == null) {
            return false;
        }
        if (depth == names.size()) {
            return node.permissions.stream().anyMatch(permission -> permission.allows(verb, resource));
        }
        String name = names.get(depth);
        for (int length = node.prefixLengths.previousSetBit(name.length());
                length >= 0;
                length = node.prefixLengths.previousSetBit(length - 1)) {
            if (allows(node.byPrefix.get(name.substring(0, length)), names, depth + 1, verb, resource)) {
                return true;
            }
        }
        return allows(node.byName.get(name), names, depth + 1, verb, resource);
    }
}

package io.registry.server.core.persistent;

import static io.registry.server.core.model.HeapBytes.object;
import static io.registry.server.core.persistent.CommandKind.command;

import io.registry.api.model.ServiceKey;
import io.registry.server.core.model.naming.CheckRule;
import io.registry.server.core.model.naming.CheckRules;
import io.registry.server.core.model.naming.Traffic;
import io.registry.server.core.persistent.CheckCommand.PutCheckRule;
import io.registry.server.core.persistent.CheckCommand.RemoveCheckRule;
import io.registry.server.schema.PersistentProto;
import io.registry.server.schema.PersistentProto.Entry.CommandCase;
import io.registry.server.schema.PersistentProto.Record.ContentCase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes how the checks of ephemeral instances are stored: as records in snapshots and backups, and as commands. */
final class CheckStorage {

    static final RecordKind<ServiceKey, CheckRule> RULES = RecordKind.encoded(
                    ContentCase.CHECK_RULE,
                    in -> Map.entry(
                            NamingStorage.fromMessage(in.getCheckRule().getScope()), fromMessage(in.getCheckRule())),
                    (out, scope, rule) -> out.setCheckRule(toMessage(scope, rule)))
            .inMap(state -> state.checks().byScope(), (state, rules) -> state.checks = new CheckRules(rules))
            .sized((scope, rule) ->
                    ServiceBytes.key(scope) + object(rule.check().path()))
            .restoredBy((scope, rule) -> Stream.of(new PutCheckRule(scope, rule)))
            .verifiedAs((scope, rule) -> "health check of " + (Traffic.isDefault(scope) ? scope.namespace() : scope));

    static final List<CommandKind> COMMANDS = List.of(
            command(PutCheckRule.class, CommandCase.PUT_CHECK_RULE)
                    .written((put, out) -> out.setPutCheckRule(toMessage(put.scope(), put.rule())))
                    .read(in -> new PutCheckRule(
                            NamingStorage.fromMessage(in.getPutCheckRule().getScope()),
                            fromMessage(in.getPutCheckRule()))),
            command(RemoveCheckRule.class, CommandCase.REMOVE_CHECK_RULE)
                    .written((remove, out) ->
                            out.getRemoveCheckRuleBuilder().setScope(NamingStorage.toMessage(remove.scope())))
                    .read(in -> new RemoveCheckRule(
                            NamingStorage.fromMessage(in.getRemoveCheckRule().getScope()))));

    private CheckStorage() {}

    private static PersistentProto.CheckRule toMessage(ServiceKey scope, CheckRule rule) {
        return PersistentProto.CheckRule.newBuilder()
                .setScope(NamingStorage.toMessage(scope))
                .setCheck(NamingStorage.toMessage(rule.check()))
                .setPort(rule.port())
                .build();
    }

    private static CheckRule fromMessage(PersistentProto.CheckRule rule) {
        return new CheckRule(NamingStorage.fromMessage(rule.getCheck()), rule.getPort());
    }
}

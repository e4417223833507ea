package io.registry.server.api.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A member as Nacos's JSON describes it. Its tools expect the parts that are constant here. */
record NacosMember(
        String ip,
        int port,
        String state,
        ExtendInfo extendInfo,
        String address,
        int failAccessCnt,
        Abilities abilities,
        boolean grpcReportEnabled) {

    private static final Abilities ABILITIES =
            new Abilities(new RemoteAbility(true, true), new ConfigAbility(false), new NamingAbility(true));

    record ExtendInfo(
            long lastRefreshTime,
            RaftMetaData raftMetaData,
            String raftPort,
            boolean readyToUpgrade,
            boolean supportGrayModel,
            String version) {}

    record RaftMetaData(Map<String, RaftGroup> metaDataMap) {

        /** Nacos's Raft groups. Here one Raft log serves them all. */
        private static final List<String> GROUPS = List.of(
                "naming_instance_metadata",
                "naming_persistent_service",
                "naming_persistent_service_v2",
                "naming_service_metadata");

        /** Takes Raft addresses. */
        static RaftMetaData of(String leader, List<String> members) {
            Map<String, RaftGroup> groups = new LinkedHashMap<>();
            GROUPS.forEach(group -> groups.put(group, new RaftGroup(leader, members, 1)));
            return new RaftMetaData(groups);
        }
    }

    record RaftGroup(String leader, List<String> raftGroupMember, int term) {}

    record Abilities(RemoteAbility remoteAbility, ConfigAbility configAbility, NamingAbility namingAbility) {}

    record RemoteAbility(boolean supportRemoteConnection, boolean grpcReportEnabled) {}

    record ConfigAbility(boolean supportRemoteMetrics) {}

    record NamingAbility(boolean supportJraft) {}

    static NacosMember of(String ip, int port, boolean up, int raftPort, RaftMetaData raft, long startedMillis) {
        ExtendInfo info =
                new ExtendInfo(startedMillis, raft, String.valueOf(raftPort), true, true, NodeInfo.PROTOCOL_VERSION);
        return new NacosMember(ip, port, up ? "UP" : "DOWN", info, ip + ":" + port, 0, ABILITIES, true);
    }
}

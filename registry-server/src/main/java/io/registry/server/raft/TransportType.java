package io.registry.server.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Plugs our transport into Ratis. Ratis instantiates this class by name, so it is public and receives the transport
 * through {@link Parameters}.
 */
public final class TransportType implements RpcType {

    private static final String TRANSPORT = "registry.transport";

    interface Maker {

        RaftServerRpc make(RaftServer member);

        /** Observes a new appender for a follower. */
        default void track(FollowerAppender appender) {}
    }

    static Parameters parameters(Maker maker) {
        Parameters parameters = new Parameters();
        parameters.put(TRANSPORT, maker, Maker.class);
        return parameters;
    }

    @Override
    public String name() {
        return TransportType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Maker maker = parameters.getNonNull(TRANSPORT, Maker.class);
        return new ServerFactory() {
            @Override
            public RaftServerRpc newRaftServerRpc(RaftServer member) {
                return maker.make(member);
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division member, LeaderState leader, FollowerInfo follower) {
                FollowerAppender appender = new FollowerAppender(member, leader, follower);
                maker.track(appender);
                return appender;
            }

            @Override
            public RpcType getRpcType() {
                return TransportType.this;
            }
        };
    }
}

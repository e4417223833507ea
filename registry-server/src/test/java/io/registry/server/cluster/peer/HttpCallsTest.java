package io.registry.server.cluster.peer;

/** Calls over HTTP. */
class HttpCallsTest extends PeerCallsContract {

    HttpCallsTest() {
        super(PeerFixture.Over.HTTP);
    }
}

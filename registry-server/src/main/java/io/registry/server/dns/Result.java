package io.registry.server.dns;

import org.xbill.DNS.Rcode;

/** How a query ends. The names are the values of a metric's tag. */
enum Result {
    ANSWER(Rcode.NOERROR),
    NODATA(Rcode.NOERROR),
    NXDOMAIN(Rcode.NXDOMAIN),
    REFUSED(Rcode.REFUSED),
    FORMERR(Rcode.FORMERR),
    NOTIMP(Rcode.NOTIMP),
    BADVERS(Rcode.BADVERS),
    SERVFAIL(Rcode.SERVFAIL),
    /** No reply. */
    DROPPED(-1);

    final int rcode;

    Result(int rcode) {
        this.rcode = rcode;
    }
}

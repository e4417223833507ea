package io.registry.benchmark;

import io.registry.proto.envelope.Envelope;
import java.util.ArrayList;
import java.util.List;

/**
 * What the benchmark needs of a list of instances. Each instance has a number, which its address encodes.
 *
 * @param lastRefTime the server's timestamp, by which a client recognizes an outdated list
 * @param probes the listed instances from {@link #FIRST_PROBE} on, whose coming and going is timed
 */
record InstanceList(long lastRefTime, Fingerprint fingerprint, List<Integer> probes) {

    static final int FIRST_PROBE = 100 << 16;

    /** Instance 0 is 127.1.0.0, clear of the addresses that servers usually have. */
    private static final int FIRST_ADDRESS = 1 << 16;

    private static final Needle IP = new Needle("\"ip\":\"127.");
    private static final Needle LAST_REF_TIME = new Needle("\"lastRefTime\":");

    /** Returns a loopback address, so that a server which checks its instances reaches no other machine. */
    static String address(int instance) {
        int address = FIRST_ADDRESS + instance;
        return "127." + (address >> 16) + "." + (address >> 8 & 0xff) + "." + (address & 0xff);
    }

    static InstanceList scan(Envelope message) {
        return scan(message.array(), message.offset(), message.offset() + message.length());
    }

    /** Scans JSON without spaces between its tokens, as servers send it. */
    static InstanceList scan(byte[] json, int from, int to) {
        List<Integer> probes = new ArrayList<>();
        int count = 0;
        long sum = 0;
        int lastInstanceAt = from;
        for (int at = IP.after(json, from, to); at >= 0; at = IP.after(json, at, to)) {
            int instance = instanceAt(json, at, to);
            count++;
            sum += Fingerprint.hash(instance);
            if (instance >= FIRST_PROBE) {
                probes.add(instance);
            }
            lastInstanceAt = at;
        }
        // The timestamp usually follows the instances, which then need no second pass.
        int timeAt = LAST_REF_TIME.after(json, lastInstanceAt, to);
        if (timeAt < 0) {
            timeAt = LAST_REF_TIME.after(json, from, lastInstanceAt);
        }
        if (timeAt < 0) {
            throw new BenchmarkException("a list of instances has no lastRefTime");
        }
        return new InstanceList(numberAt(json, timeAt, to), new Fingerprint(count, sum), List.copyOf(probes));
    }

    /** For a response over HTTP, which in v3 has no timestamp. */
    static Fingerprint fingerprintOf(byte[] json) {
        Fingerprint listed = Fingerprint.EMPTY;
        for (int at = IP.after(json, 0, json.length); at >= 0; at = IP.after(json, at, json.length)) {
            listed = listed.with(instanceAt(json, at, json.length));
        }
        return listed;
    }

    private static int instanceAt(byte[] json, int from, int to) {
        int address = 0;
        int octet = 0;
        for (int at = from; at < to && json[at] != '"'; at++) {
            if (json[at] == '.') {
                address = (address + octet) << 8;
                octet = 0;
            } else {
                octet = octet * 10 + json[at] - '0';
            }
        }
        return address + octet - FIRST_ADDRESS;
    }

    private static long numberAt(byte[] json, int from, int to) {
        long number = 0;
        for (int at = from; at < to && json[at] >= '0' && json[at] <= '9'; at++) {
            number = number * 10 + json[at] - '0';
        }
        return number;
    }
}

package io.registry.server.testkit;

import java.util.stream.DoubleStream;

/** What a server has shown to Prometheus at one moment. */
public record Metrics(String text) {

    public static Metrics of(Http http) {
        return new Metrics(http.get("/actuator/prometheus").ok());
    }

    public static Metrics of(TestServer server) {
        return of(server.http());
    }

    /** Returns the value of the series with exactly this name and these labels, and fails without it. */
    public double value(String series) {
        return values(series + " ").findFirst().orElseThrow(() -> new AssertionError("no metric " + series));
    }

    /** Returns the sum of the series whose name and labels begin so, which is 0 without one. */
    public double sum(String begin) {
        return values(begin).sum();
    }

    private DoubleStream values(String begin) {
        return text.lines()
                .filter(line -> line.startsWith(begin))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
    }
}

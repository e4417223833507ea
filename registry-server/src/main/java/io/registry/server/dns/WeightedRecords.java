package io.registry.server.dns;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.xbill.DNS.Record;

/** Records with weights, of which a query draws the first. Immutable. */
final class WeightedRecords {

    private final List<Record> records;

    /** For each record, the sum of the weights up to and including its own. */
    private final double[] sums;

    WeightedRecords(List<Record> records, DoubleStream weights) {
        this.records = records;
        sums = weights.toArray();
        for (int i = 1; i < sums.length; i++) {
            sums[i] += sums[i - 1];
        }
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Returns a view of all records, rotated to begin with the one that a number from 0 to below 1 draws. */
    List<Record> rotated(double draw) {
        int size = records.size();
        if (size < 2) {
            return records;
        }
        int found = Arrays.binarySearch(sums, draw * sums[size - 1]);
        int first = found < 0 ? -found - 1 : found + 1;
        return new AbstractList<>() {
            @Override
            public Record get(int index) {
                return records.get((first + index) % size);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}

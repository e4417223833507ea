package io.registry.server.dns;

import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;

/**
 * Makes each record when it is first read. A reply holds few of a large service's records, and all other queries wait
 * while they are made.
 *
 * <p><b>Threading</b>: any thread.
 */
final class LazyRecords<T> extends AbstractList<Record> {

    private final List<T> sources;
    private final Function<T, Record> make;
    private final AtomicReferenceArray<@Nullable Record> made;

    LazyRecords(List<T> sources, Function<T, Record> make) {
        this.sources = sources;
        this.make = make;
        this.made = new AtomicReferenceArray<>(sources.size());
    }

    @Override
    public Record get(int index) {
        Record record = made.get(index);
        if (record == null) {
            record = make.apply(sources.get(index));
            made.set(index, record);
        }
        return record;
    }

    @Override
    public int size() {
        return sources.size();
    }
}

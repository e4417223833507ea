package io.registry.spring;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * A caller's modifiable view of a shared list, which is copied on the first write. Unlike {@code
 * CopyOnWriteArrayList}, it copies only once and supports writes through iterators.
 *
 * <p><b>Threading</b>: as {@link ArrayList}.
 */
final class CopyOnWriteView<E> extends AbstractList<E> implements RandomAccess {

    private List<E> elements;
    private boolean copied;

    CopyOnWriteView(List<E> shared) {
        this.elements = shared;
    }

    @Override
    public E get(int index) {
        return elements.get(index);
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public E set(int index, E element) {
        return writable().set(index, element);
    }

    @Override
    public void add(int index, E element) {
        writable().add(index, element);
        modCount++;
    }

    @Override
    public E remove(int index) {
        E removed = writable().remove(index);
        modCount++;
        return removed;
    }

    private List<E> writable() {
        if (!copied) {
            elements = new ArrayList<>(elements);
            copied = true;
        }
        return elements;
    }
}

package io.kvorum.model;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;

/** An unmodifiable list that computes an element each time it is read, and keeps none. As thread-safe as its function. */
public final class MappedList<T> extends AbstractList<T> {
    private final int size;
    private final IntFunction<T> element;

    public MappedList(int size, IntFunction<T> element) {
        this.size = size;
        this.element = element;
    }

    public static <S, T> List<T> of(List<S> source, Function<S, T> mapping) {
        return new MappedList<>(source.size(), index -> mapping.apply(source.get(index)));
    }

    @Override
    public T get(int index) {
        return element.apply(Objects.checkIndex(index, size));
    }

    @Override
    public int size() {
        return size;
    }
}

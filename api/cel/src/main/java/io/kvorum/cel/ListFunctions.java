package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.ELEMENT;
import static io.kvorum.cel.KubernetesFunctions.INTEGER;
import static io.kvorum.cel.KubernetesFunctions.LIST;
import static io.kvorum.cel.KubernetesFunctions.T;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/** The CEL list library. Stateless. */
final class ListFunctions {
    private static final int LONGEST = 100_000;

    private ListFunctions() {}

    static void addTo(Functions functions) {
        functions
                .member("isSorted", SimpleType.BOOL, LIST, ListFunctions::isSorted)
                .member("min", T, LIST, list -> end(list, Collections::min, "min"))
                .member("max", T, LIST, list -> end(list, Collections::max, "max"))
                .member("indexOf", SimpleType.INT, LIST, ELEMENT, (list, each) ->
                        (long) new ArrayList<Object>(list).indexOf(each))
                .member("lastIndexOf", SimpleType.INT, LIST, ELEMENT, (list, each) ->
                        (long) new ArrayList<Object>(list).lastIndexOf(each))
                .member("reverse", ListType.create(T), LIST, list -> new ArrayList<Object>(list).reversed())
                .global("lists.range", ListType.create(SimpleType.INT), INTEGER, ListFunctions::range);
        sum(functions, SimpleType.INT, 0L);
        sum(functions, SimpleType.DOUBLE, 0.0);
        sum(functions, SimpleType.DURATION, Duration.ZERO);
    }

    private static void sum(Functions functions, CelType type, Object zero) {
        functions.member("sum", type, new Parameter<>(ListType.create(type), Collection.class), list -> {
            Object sum = list.isEmpty() ? zero : null;
            for (Object each : list) {
                sum = sum == null ? each : add(sum, each);
            }
            return Objects.requireNonNull(sum);
        });
    }

    private static Object add(Object one, Object other) {
        return switch (one) {
            case Long number when other instanceof Long more -> Math.addExact(number, more);
            case Double number when other instanceof Double more -> number + more;
            case Duration span when other instanceof Duration more -> span.plus(more);
            default -> throw Functions.failed("no such overload");
        };
    }

    private interface End {
        Object of(Collection<Object> list, Comparator<Object> order);
    }

    private static Object end(Collection<?> list, End end, String name) {
        if (list.isEmpty()) {
            throw Functions.failed(name + " called on empty list");
        }
        return end.of(new ArrayList<>(list), ListFunctions::compare);
    }

    private static boolean isSorted(Collection<?> list) {
        List<Object> elements = new ArrayList<>(list);
        for (int i = 1; i < elements.size(); i++) {
            if (compare(elements.get(i - 1), elements.get(i)) > 0) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked")
    private static int compare(Object one, Object other) {
        if (one instanceof Comparable<?> comparable && one.getClass() == other.getClass()) {
            return ((Comparable<Object>) comparable).compareTo(other);
        }
        throw Functions.failed("no such overload");
    }

    private static List<Long> range(long end) {
        if (end > LONGEST) {
            throw Functions.failed("a list has at most " + LONGEST + " elements");
        }
        return LongStream.range(0, end).boxed().toList();
    }
}

package io.kvorum.registry;

import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import java.util.ArrayList;
import java.util.List;

/** Additional conditions and writes for the transaction that writes an object. */
record Reservation(List<Compare> compares, List<Operation> writes) {
    static final Reservation NONE = new Reservation(List.of(), List.of());

    Reservation {
        compares = List.copyOf(compares);
        writes = List.copyOf(writes);
    }

    Reservation and(Reservation more) {
        List<Compare> allCompares = new ArrayList<>(compares);
        allCompares.addAll(more.compares);
        List<Operation> allWrites = new ArrayList<>(writes);
        allWrites.addAll(more.writes);
        return new Reservation(allCompares, allWrites);
    }

    boolean isNone() {
        return compares.isEmpty() && writes.isEmpty();
    }
}

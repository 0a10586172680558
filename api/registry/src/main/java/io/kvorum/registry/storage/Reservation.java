package io.kvorum.registry.storage;

import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import java.util.ArrayList;
import java.util.List;

/** Additional conditions and writes for the transaction that writes an object. */
public record Reservation(List<Compare> compares, List<Operation> writes) {
    public static final Reservation NONE = new Reservation(List.of(), List.of());

    public Reservation {
        compares = List.copyOf(compares);
        writes = List.copyOf(writes);
    }

    public Reservation and(Reservation more) {
        List<Compare> allCompares = new ArrayList<>(compares);
        allCompares.addAll(more.compares);
        List<Operation> allWrites = new ArrayList<>(writes);
        allWrites.addAll(more.writes);
        return new Reservation(allCompares, allWrites);
    }

    public boolean isNone() {
        return compares.isEmpty() && writes.isEmpty();
    }
}

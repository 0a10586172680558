package io.kvorum.network.probe;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Selects other nodes in turn, in an order of this node's own. It lists the nodes once per cycle, so the cost of a selection does not
 * grow with their number. Not thread-safe.
 */
final class PeerRotation {
    private final Supplier<List<String>> names;
    private final Function<String, Optional<ProbePeer>> find;
    private final RandomGenerator random;
    private final Deque<String> remaining = new ArrayDeque<>();

    /** @param names those of the other nodes */
    PeerRotation(Supplier<List<String>> names, Function<String, Optional<ProbePeer>> find, RandomGenerator random) {
        this.names = names;
        this.find = find;
        this.random = random;
    }

    Optional<ProbePeer> find(String name) {
        return find.apply(name);
    }

    /** Returns empty if no node but the excluded one can be probed. */
    Optional<ProbePeer> next(String excluded) {
        return poll(excluded).or(() -> {
            List<String> all = new ArrayList<>(names.get());
            Collections.shuffle(all, random);
            remaining.addAll(all);
            return poll(excluded);
        });
    }

    private Optional<ProbePeer> poll(String excluded) {
        while (!remaining.isEmpty()) {
            Optional<ProbePeer> peer = Optional.of(remaining.remove())
                    .filter(name -> !name.equals(excluded))
                    .flatMap(find);
            if (peer.isPresent()) {
                return peer;
            }
        }
        return Optional.empty();
    }
}

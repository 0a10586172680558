package io.kvorum.e2e.isolation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * The model of the host that has one node name, and the actions that change it.
 *
 * <p>A hostile holder has the agent token and requests what it can, but runs no kubelet.
 */
enum NameHolder {
    NONE,
    AGENT,
    SERVER,
    HOSTILE,
    REVOKED;

    enum Action {
        JOIN_AGENT,
        JOIN_SERVER,
        /** Must be refused unless the name is free. */
        JOIN_HOSTILE,
        DELETE,
        /** Keeps /etc/rancher/node. */
        REINSTALL,
        CLONE,
        /** Moves the disk to another host. */
        MOVE,
        REVOKE,
        ALLOW
    }

    /** Returns the next holder; empty if an operator would not take this action. */
    Optional<NameHolder> after(Action action) {
        boolean runs = this == AGENT || this == SERVER;
        return Optional.ofNullable(
                switch (action) {
                    case JOIN_AGENT -> this == NONE ? AGENT : null;
                    case JOIN_SERVER -> this == NONE || this == HOSTILE ? SERVER : null;
                    case JOIN_HOSTILE -> this == NONE ? HOSTILE : this;
                    case DELETE -> runs || this == HOSTILE ? NONE : null;
                    case REINSTALL, CLONE, MOVE -> runs ? this : null;
                    case REVOKE -> this == SERVER || this == REVOKED ? null : REVOKED;
                    case ALLOW -> this == REVOKED ? NONE : null;
                });
    }

    /** Returns possible actions from a free name, and prefers those that it has used least. */
    static List<Action> sequence(Random random, int length) {
        List<Action> actions = new ArrayList<>();
        for (NameHolder holder = NONE;
                actions.size() < length;
                holder = holder.after(actions.getLast()).orElseThrow()) {
            List<Action> possible = new ArrayList<>(List.of(Action.values()));
            Collections.shuffle(possible, random);
            NameHolder current = holder;
            actions.add(possible.stream()
                    .filter(action -> current.after(action).isPresent())
                    .limit(2)
                    .min(Comparator.comparingInt(action -> Collections.frequency(actions, action)))
                    .orElseThrow());
        }
        return actions;
    }
}

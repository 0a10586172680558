package io.kvorum.client.reconcile;

import java.time.Duration;

/** The result of reconciling a key: done until the next change, or requeue after a delay. */
public sealed interface Result {
    Result DONE = new Done();

    record Done() implements Result {}

    record Again(Duration in) implements Result {}

    static Result done() {
        return DONE;
    }

    static Result again(Duration in) {
        return new Again(in);
    }
}

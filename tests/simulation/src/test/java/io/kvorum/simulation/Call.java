package io.kvorum.simulation;

import io.kvorum.model.LazyTimer;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One blocking store call on a dedicated thread. The simulation waits for it wherever the next step would otherwise be nondeterministic.
 */
final class Call<T> {
    private final Supplier<T> act;
    private final Consumer<Outcome<T>> then;
    private @Nullable Thread thread;
    private volatile @Nullable Outcome<T> outcome;

    /** Written and read by the simulation's thread. */
    private boolean isDelivered;

    Call(Supplier<T> act, Consumer<Outcome<T>> then) {
        this.act = act;
        this.then = then;
    }

    void start(Consumer<Call<?>> whenOver) {
        thread = Thread.ofVirtual().name("call").start(() -> {
            try {
                outcome = new Outcome.Answered<>(act.get());
            } catch (RuntimeException e) {
                outcome = new Outcome.Failed<>(e);
            }
            whenOver.accept(this);
        });
    }

    /** Returns true if its thread is waiting for another thread. */
    boolean isParked() {
        Thread its = thread;
        return its != null
                && (its.getState() == Thread.State.TIMED_WAITING || LockSupport.getBlocker(its) instanceof LazyTimer);
    }

    boolean isOver() {
        return outcome != null;
    }

    void deliver() {
        Outcome<T> its = outcome;
        finish(its == null ? new Outcome.Silence<>() : its);
    }

    void abandon() {
        finish(new Outcome.Silence<>());
    }

    private void finish(Outcome<T> its) {
        if (!isDelivered) {
            isDelivered = true;
            then.accept(its);
        }
    }
}

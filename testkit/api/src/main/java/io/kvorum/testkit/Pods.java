package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import java.time.Duration;
import java.util.List;

/**
 * Causes events in simulated pods. Each method waits until at least one selected pod is running, changes all selected pods that are
 * running, and returns their names. Immutable.
 */
public final class Pods {
    private final Session session;
    private final String selectorType;
    private final String selector;
    private final Duration timeout;

    Pods(Session session, String selectorType, String selector, Duration timeout) {
        this.session = session;
        this.selectorType = selectorType;
        this.selector = selector;
        this.timeout = timeout;
    }

    /** Returns the same selection with another timeout, in real time. The default is 20 seconds. */
    public Pods within(Duration limit) {
        return new Pods(session, selectorType, selector, limit);
    }

    /** Makes the containers exit with code 0. The pod succeeds, unless its restart policy is {@code Always}. */
    public List<String> finish() {
        return change("exit", 0);
    }

    /**
     * Makes the containers exit with an error. The pod fails if its restart policy is {@code Never}. Otherwise the containers restart: at
     * once the first time, and later after a {@code CrashLoopBackOff} of 10 seconds that doubles up to 5 minutes.
     *
     * @param exitCode from 1 to 255
     */
    public List<String> fail(int exitCode) {
        if (exitCode < 1 || exitCode > 255) {
            throw new IllegalArgumentException("the exit code of a failure must be from 1 to 255, got " + exitCode);
        }
        return change("exit", exitCode);
    }

    /** Evicts the pod as a kubelet does under memory pressure: it fails with the reason {@code Evicted}. */
    public List<String> evict() {
        return change("evict", "");
    }

    /** Makes the readiness probes succeed or fail from now on. */
    public List<String> ready(boolean isReady) {
        return change("ready", isReady);
    }

    private List<String> change(String change, Object value) {
        return List.copyOf(session.call("change-pods", selectorType, selector, timeout, change, value));
    }
}

package io.kvorum.model.task;

import io.kvorum.model.EnvironmentFailed;
import java.time.Duration;

/** A failure during startup that the node tolerates, and that only a restart can end. It is reported as a retrying task. */
public final class StartupProblem extends EnvironmentFailed {
    private StartupProblem(String reason) {
        super(reason + "; correct this and restart the service");
    }

    /** Reports the problem until the returned task is closed. */
    public static BackgroundTask report(String task, String subject, String reason) {
        return BackgroundTask.named(task)
                .subject(subject)
                .expecting(StartupProblem.class)
                .backoff(Duration.ofSeconds(15), Duration.ofHours(1))
                .start(() -> {
                    throw new StartupProblem(reason);
                });
    }
}

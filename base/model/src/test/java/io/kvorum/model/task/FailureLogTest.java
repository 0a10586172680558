package io.kvorum.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class FailureLogTest {
    @Test
    void eachObjectIsLoggedOnceWhenItFailsAndOnceWhenItRecovers() {
        Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
        var log = new FailureLog(new EventRecordingLogger(new SubstituteLogger("test", events, false), events));

        log.succeeded("a").log("a");
        log.failed("a").log("a");
        log.failed("b").log("b");
        log.failed("a").log("a");
        log.succeeded("a").log("a");
        log.succeeded("a").log("a");
        log.failed("a").log("a");

        assertThat(events)
                .extracting(event -> event.getLevel() + " " + event.getMessage())
                .containsExactly("WARN a", "WARN b", "DEBUG a", "INFO a", "WARN a");
    }
}

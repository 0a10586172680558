package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RepeatedLogFilterTest {
    private final AtomicLong time = new AtomicLong();
    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> output = new ListAppender<>();

    private Logger logger(String name) {
        context.addTurboFilter(new RepeatedLogFilter("library", Logging.ROUTINE_RAFT_MESSAGES, time::get));
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        output.start();
        root.addAppender(output);
        return context.getLogger(name);
    }

    @Test
    void repeatedLibraryMessageIsLoggedOnceAMinute() {
        Logger library = logger("library.core");

        for (int quarter = 0; quarter < 8 * 60; quarter++) {
            library.error("cannot reach {}", quarter);
            time.addAndGet(Duration.ofMillis(250).toNanos());
        }

        assertThat(output.list).hasSize(2);
    }

    @Test
    void routineRaftMessagesAreDroppedAndErrorsAreKept() {
        Logger library = logger("library.core");

        library.error("Fail to init sending channel to {}, group: {}.", "peer", "kvorum");
        library.warn("Node {} PreVote to {} error: {}.", "self", "peer", "refused");
        library.error("Fail to init log storage.");

        assertThat(output.list).extracting(ILoggingEvent::getMessage).containsExactly("Fail to init log storage.");
    }

    @Test
    void disabledMessageDoesNotSuppressAnEnabledOne() {
        Logger library = logger("library.core");

        library.info("steps down");
        library.warn("steps down");

        assertThat(output.list).hasSize(1);
    }

    @Test
    void otherLoggersAreNotFiltered() {
        Logger ours = logger("io.kvorum");

        ours.warn("again");
        ours.warn("again");

        assertThat(output.list).hasSize(2);
    }
}

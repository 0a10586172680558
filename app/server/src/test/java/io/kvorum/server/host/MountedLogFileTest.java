package io.kvorum.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MountedLogFileTest {
    private boolean isMounted;
    private long nanos;

    @Test
    void eventsGoToTheFileOnlyWhileItsDiskIsMounted() {
        var file = new ListAppender<ILoggingEvent>();
        var fallback = new ListAppender<ILoggingEvent>();
        fallback.start();
        var log = new MountedLogFile(
                Path.of("/disk"),
                () -> isMounted,
                () -> {
                    file.start();
                    return file;
                },
                fallback,
                () -> nanos);
        log.start();

        for (String message : new String[] {"before", "mounted", "after"}) {
            isMounted = message.equals("mounted");
            nanos += Duration.ofSeconds(10).toNanos();
            var event = new LoggingEvent();
            event.setMessage(message);
            log.doAppend(event);
        }

        assertThat(file.list).extracting(ILoggingEvent::getMessage).containsExactly("mounted");
        assertThat(fallback.list).extracting(ILoggingEvent::getMessage).containsExactly("before", "after");
    }
}

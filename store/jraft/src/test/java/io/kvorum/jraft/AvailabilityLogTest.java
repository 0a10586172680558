package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.kvorum.jraft.membership.AvailabilityLog;
import io.kvorum.raft.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class AvailabilityLogTest {
    private static final List<String> ONE_OUTAGE = List.of(
            "cannot connect to an etcd member",
            "no quorum: writes fail until a majority of the servers is running",
            "an etcd member is reachable again",
            "quorum is restored");

    private final Logger logger = (Logger) LoggerFactory.getLogger(AvailabilityLog.class);
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }
    };
    private final List<Member> two = List.of(TestMember.voter(1), TestMember.voter(2));
    private final AtomicLong time = new AtomicLong();
    private final AtomicBoolean isDown = new AtomicBoolean();
    private final AvailabilityLog log = new AvailabilityLog(
            id -> "server-" + id,
            id -> isDown.get() && id.value() == 2 ? Optional.of("refused") : Optional.empty(),
            time::get);

    @BeforeEach
    void capture() {
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    @AfterEach
    void release() {
        logger.detachAppender(appender);
        logger.setLevel(null);
    }

    private void run(int seconds, boolean isOutage) {
        isDown.set(isOutage);
        for (int i = 0; i < seconds; i++) {
            log.update(two, !isOutage);
            time.addAndGet(Duration.ofSeconds(1).toNanos());
        }
    }

    private List<String> messages() {
        return events.stream().map(ILoggingEvent::getMessage).toList();
    }

    @Test
    void longOutageIsLoggedAtItsStartAndEndWithTheMemberName() {
        run(900, true);
        run(60, false);

        assertThat(messages()).isEqualTo(ONE_OUTAGE);
        assertThat(events.getFirst().getKeyValuePairs().getFirst().value).isEqualTo("server-2");
    }

    @Test
    void shortOutagesAreNotLogged() {
        for (int i = 0; i < 10; i++) {
            run(3, true);
            run(1, false);
        }

        assertThat(events).isEmpty();
    }

    @Test
    void memberLogsTheLossAndReturnOfItsPeer(@TempDir Path directory) {
        var keys = new TestKeys("members");
        List<JRaftLogConfig> configs = two.stream()
                .map(each -> TestMember.config(directory.resolve(each.id().toString()), each, two, keys.of(each.id())))
                .toList();
        try (TestMember first = TestMember.start(configs.getFirst())) {
            try (TestMember _ = TestMember.start(configs.getLast())) {
                first.write("one");
            }
            Eventually.until("the outage is logged", () -> messages().containsAll(ONE_OUTAGE.subList(0, 2)));
            try (TestMember _ = TestMember.start(configs.getLast())) {
                Eventually.until("the recovery is logged", () -> messages().containsAll(ONE_OUTAGE));
            }
        }
    }
}

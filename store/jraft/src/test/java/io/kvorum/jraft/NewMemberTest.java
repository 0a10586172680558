package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests what the leader's log reports while a member joins. */
@Tag("slow")
class NewMemberTest {
    @TempDir
    private Path directory;

    private final TestKeys authority = new TestKeys("members");

    @Test
    void memberWithASlowFirstHandshakeIsAddedWithoutAnError() throws IOException {
        Member first = TestMember.voter(1);
        var second = new MemberId(2);
        InetSocketAddress behind = FreePorts.address();
        var output = new ListAppender<ILoggingEvent>();
        output.start();
        var logger = (Logger) LoggerFactory.getLogger("com.alipay.sofa.jraft");
        try (var listener = new SlowListener(behind);
                TestMember lone = TestMember.start(TestMember.config(
                        directory.resolve("first"), first, List.of(first), authority.of(first.id())));
                TestMember joiner = TestMember.start(reachedBy(listener.address(), new Member(second, behind, true)))) {
            lone.awaitLead();
            lone.write("before");
            logger.addAppender(output);

            lone.log.addLearner(new Member(second, listener.address(), true), TestMember.SOON);

            joiner.awaitEntry("before");
        } finally {
            logger.detachAppender(output);
        }
        assertThat(List.copyOf(output.list))
                .filteredOn(event -> event.getLevel() == Level.ERROR)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(text -> text.contains(second.toString()))
                .isEmpty();
    }

    private JRaftLogConfig reachedBy(InetSocketAddress address, Member joiner) {
        JRaftLogConfig plain =
                TestMember.config(directory.resolve("second"), joiner, List.of(), authority.of(joiner.id()));
        return new JRaftLogConfig(
                plain.directory(),
                plain.self(),
                plain.bind(),
                address,
                plain.initialMembers(),
                plain.timings(),
                plain.snapshotEntries(),
                plain.security(),
                plain.limits());
    }

    /** A listener that responds slowly, like a host that is still starting. */
    private static final class SlowListener implements AutoCloseable {
        private static final Duration DELAY = Duration.ofMillis(500);

        private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

        SlowListener(InetSocketAddress behind) throws IOException {
            Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        Socket client = listener.accept();
                        Thread.ofVirtual().start(() -> connect(client, behind));
                    }
                } catch (IOException e) {
                    // closed
                }
            });
        }

        InetSocketAddress address() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort());
        }

        private static void connect(Socket client, InetSocketAddress behind) {
            LockSupport.parkNanos(DELAY.toNanos());
            try (client;
                    var server = new Socket(behind.getAddress(), behind.getPort())) {
                Thread back = Thread.ofVirtual().start(() -> pass(server, client));
                pass(client, server);
                back.join();
            } catch (IOException e) {
                // one side has closed
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private static void pass(Socket from, Socket to) {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
                to.shutdownOutput();
            } catch (IOException e) {
                // one side has closed
            }
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }
}

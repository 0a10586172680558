package io.kvorum.apiserver.fairness;

import static io.kvorum.apiserver.fairness.Seats.Outcome.FULL;
import static io.kvorum.apiserver.fairness.Seats.Outcome.SEATED;
import static io.kvorum.apiserver.fairness.Seats.Outcome.TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.fairness.Seats.Outcome;
import io.kvorum.apiserver.fairness.WaitingRequests.Ticket;
import io.kvorum.model.share.ClientKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uses ten seats: four for nodes, which lend none, and six for lists, which lend half. */
@Timeout(30)
class SeatsTest {
    private static final LevelSettings NODES = new LevelSettings("nodes", "", false, 40, 0, -1, 0, 0);
    private static final LevelSettings LISTS = new LevelSettings("lists", "", false, 60, 50, -1, 3, 2);

    private final Seats seats = new Seats(10);

    @BeforeEach
    void configure() {
        seats.configure(List.of(NODES, LISTS));
    }

    private Outcome take(LevelSettings level, String flow, int width) throws InterruptedException {
        return seats.take(level, ticket(flow, width), Duration.ZERO);
    }

    private static Ticket ticket(String user, int width) {
        return new Ticket(ClientKey.ofUser(user), user, width);
    }

    @Test
    void namespacesWithManyServiceAccountsLeaveSeatsForOthers() throws Exception {
        var large = new Seats(300);
        large.configure(List.of(LISTS));
        for (int i = 0; i < 600; i++) {
            large.take(LISTS, ticket("system:serviceaccount:shop" + i / 300 + ":a" + i, 1), Duration.ZERO);
        }

        assertThat(large.figure("lists", PriorityLevel::held)).isEqualTo(240 + 48);
        assertThat(large.take(LISTS, ticket("system:serviceaccount:web:a", 10), Duration.ZERO))
                .isEqualTo(SEATED);
    }

    @Test
    void nonLendableSeatsAreAlwaysAvailable() throws Exception {
        for (int i = 0; i < 6; i++) {
            assertThat(take(LISTS, "a" + i, 1)).isEqualTo(SEATED);
        }
        assertThat(take(LISTS, "a", 1)).isEqualTo(TIMED_OUT);
        for (int i = 0; i < 4; i++) {
            assertThat(take(NODES, "h" + i, 1)).isEqualTo(SEATED);
        }
        assertThat(take(NODES, "h1", 1)).isEqualTo(FULL);
    }

    @Test
    void priorityLevelBorrowsUnusedSeats() throws Exception {
        for (int i = 0; i < 7; i++) {
            assertThat(take(NODES, "h" + i, 1)).isEqualTo(SEATED);
        }
        assertThat(take(NODES, "h1", 1)).isEqualTo(FULL);
        assertThat(take(LISTS, "a", 3)).isEqualTo(SEATED);
        assertThat(take(LISTS, "a", 1)).isEqualTo(TIMED_OUT);
    }

    @Test
    void requestWiderThanItsLevelRunsAlone() throws Exception {
        var wide = ticket("a", 20);
        assertThat(seats.take(LISTS, wide, Duration.ZERO)).isEqualTo(SEATED);
        assertThat(take(LISTS, "b", 1)).isEqualTo(TIMED_OUT);
        seats.release(LISTS, wide);
        assertThat(take(LISTS, "b", 1)).isEqualTo(SEATED);
    }

    /** One flow that floods the server does not keep another one waiting behind it. */
    @Test
    void flowWithTheFewestSeatsIsServedNextAndAFullQueueRejects() throws Exception {
        var running = ticket("flood", 6);
        assertThat(seats.take(LISTS, running, Duration.ZERO)).isEqualTo(SEATED);
        var served = new LinkedBlockingQueue<String>();
        begin("flood", served, 1);
        begin("flood", served, 2);
        assertThat(take(LISTS, "flood", 6)).as("two of a flow may wait").isEqualTo(FULL);
        begin("quiet", served, 3);
        assertThat(take(LISTS, "third", 6)).as("three of a level may wait").isEqualTo(FULL);

        seats.release(LISTS, running);

        assertThat(served.poll(20, TimeUnit.SECONDS)).isEqualTo("flood");
        assertThat(served.poll(20, TimeUnit.SECONDS)).isEqualTo("quiet");
        assertThat(served.poll(20, TimeUnit.SECONDS)).isEqualTo("flood");
    }

    @Test
    void requestBehindAWideRequestStartsWhenThatOneIsCancelled() throws Exception {
        assertThat(take(LISTS, "a", 4)).isEqualTo(SEATED);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Outcome> wide = threads.submit(() -> seats.take(LISTS, ticket("wide", 4), Duration.ofSeconds(20)));
            awaitWaiting(1);
            Future<Outcome> narrow =
                    threads.submit(() -> seats.take(LISTS, ticket("narrow", 1), Duration.ofSeconds(20)));
            awaitWaiting(2);
            wide.cancel(true);
            assertThat(narrow.get(10, TimeUnit.SECONDS)).isEqualTo(SEATED);
        }
    }

    private void awaitWaiting(int requests) {
        while (seats.figure("lists", level -> level.waiting().size()) < requests) {
            Thread.onSpinWait();
        }
    }

    /** Acquires all seats of the level on a new thread, and releases them immediately. */
    private void begin(String flow, LinkedBlockingQueue<String> served, int waiting) {
        var ticket = ticket(flow, 6);
        Thread.startVirtualThread(() -> {
            try {
                if (seats.take(LISTS, ticket, Duration.ofSeconds(20)) == SEATED) {
                    served.add(flow);
                    seats.release(LISTS, ticket);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        awaitWaiting(waiting);
    }
}

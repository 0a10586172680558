package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.fairness.WaitingRequests.Ticket;

/** The seats and the queue of one priority level. Not thread-safe. */
final class PriorityLevel {
    /** A client must leave one seat free for each four that it holds, so that seats remain even if several clients stall. */
    private static final int HELD_PER_FREE_SEAT = 4;

    private final WaitingRequests waiting = new WaitingRequests();
    private final RetryAfter advice = new RetryAfter();
    private LevelSettings settings;
    private int nominal;
    private int reserved;
    private long most;
    private int inUse;

    PriorityLevel(LevelSettings settings) {
        this.settings = settings;
    }

    /** @param totalShares the sum of the shares of all priority levels */
    void configure(LevelSettings now, int totalSeats, long totalShares) {
        settings = now;
        nominal = totalShares == 0 ? 0 : (int) Math.ceilDiv(totalSeats * now.shares(), totalShares);
        reserved = nominal - (int) Math.round(nominal * now.lendablePercent() / 100.0);
        most = now.borrowingPercent() < 0
                ? Integer.MAX_VALUE
                : nominal + Math.round(nominal * now.borrowingPercent() / 100.0);
    }

    LevelSettings settings() {
        return settings;
    }

    int nominal() {
        return nominal;
    }

    WaitingRequests waiting() {
        return waiting;
    }

    /** Returns the number of seats that other levels cannot borrow: those in use and those that are not lendable. */
    int held() {
        return Math.max(reserved, inUse);
    }

    /**
     * Returns true if a request can start. An idle level admits a request of any width, so that none starves.
     *
     * @param free seats of the server that no level holds
     */
    private boolean hasSpace(Ticket ticket, int free) {
        int wanted = inUse + ticket.seats() + waiting.seatsOfClient(ticket) / HELD_PER_FREE_SEAT;
        boolean mayBorrow = wanted <= most && wanted - held() <= free;
        return inUse == 0 || wanted <= reserved || mayBorrow;
    }

    /** Returns true if a new request has space, and its client holds fewer seats than all clients that wait. */
    boolean mayStart(Ticket ticket, int free) {
        Ticket next = waiting.next();
        return (next == null || waiting.seatsOfClient(ticket) < waiting.seatsOfClient(next)) && hasSpace(ticket, free);
    }

    /** Returns true if the queue has space. A client with several flows leaves as much of the queue free as it uses. */
    boolean mayWait(Ticket ticket) {
        int ofFlow = waiting.sizeOfFlow(ticket);
        int ofOtherFlows = waiting.sizeOfClient(ticket) - ofFlow;
        return waiting.size() + ofOtherFlows < settings.maxWaiting() && ofFlow < settings.maxWaitingPerFlow();
    }

    void begin(Ticket ticket) {
        inUse += ticket.seats();
        waiting.use(ticket);
    }

    void end(Ticket ticket) {
        inUse -= ticket.seats();
        waiting.release(ticket);
    }

    /** Rejects a request and returns its Retry-After in seconds. */
    int reject(long now) {
        return advice.reject(Math.max(1, nominal), now);
    }

    /** Returns true if a queued request can start. */
    boolean isReady(int free) {
        Ticket next = waiting.next();
        return next != null && hasSpace(next, free);
    }

    /** Returns the fraction of this level's share that is in use. The level with the lowest fraction is served first. */
    double use() {
        return nominal == 0 ? inUse : (double) inUse / nominal;
    }

    boolean isIdle() {
        return inUse == 0 && waiting.size() == 0;
    }
}

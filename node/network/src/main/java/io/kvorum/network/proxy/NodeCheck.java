package io.kvorum.network.proxy;

import java.time.Duration;

/**
 * Whether one node answers, judged by the questions it was asked. Times are those of {@link System#nanoTime}. One thread.
 *
 * <pre>
 *   answers -- {@value #MOST_UNANSWERED} questions in a row without an answer --> silent -- takes connections for a while --> answers
 * </pre>
 *
 * One that has never answered is not silent: a firewall may keep the question from it.
 */
final class NodeCheck {
    /** What came of a question. */
    enum Answer {
        /** The node agent listens. */
        TAKEN,
        /** The machine runs, and so may its pods while the node agent starts anew. */
        REFUSED
    }

    /** Packets get lost, and a busy machine is late. */
    static final int MOST_UNANSWERED = 6;
    /** Between questions while an answer is due; one from the same site takes a millisecond. */
    static final Duration AGAIN = Duration.ofMillis(100);
    /**
     * A node that had no power has to find out which of its pods run, and to tell the API. A link that comes and goes is not
     * relied on either.
     */
    static final Duration RETURN = Duration.ofSeconds(10);

    private long nextAt;
    private int unanswered;
    /** What slow answers took lately: behind a slow link, or at a busy machine, there is more time for the next one. */
    private long slowNanos;

    private boolean hasAnswered;
    private boolean hasTaken;
    private boolean isSilent;
    private boolean isReturning;
    private long backSince;

    NodeCheck(long firstAt) {
        this.nextAt = firstAt;
    }

    /** How long there is nothing to ask; not above zero when a question is due. */
    long nanosUntilNext(long now) {
        return nextAt - now;
    }

    /**
     * To be called with each question, when it is due and all answers so far have been {@linkplain #answered told}.
     *
     * @param usual between questions while the node answers, or has long not done so
     */
    void asked(long now, Duration usual) {
        if (unanswered >= MOST_UNANSWERED) {
            isSilent |= hasAnswered;
            isReturning = false;
        }
        unanswered++;
        nextAt = now + (unanswered > MOST_UNANSWERED ? usual.toNanos() : Math.max(AGAIN.toNanos(), slowNanos));
    }

    /** @param askedAt when the question was asked, which need not be the last one */
    void answered(Answer answer, long askedAt, long now, Duration usual) {
        slowNanos = Math.max(now - askedAt, slowNanos - slowNanos / 16);
        unanswered = 0;
        hasAnswered = true;
        hasTaken |= answer == Answer.TAKEN;
        nextAt = now + usual.toNanos();
        boolean isBack = answer == Answer.TAKEN || !hasTaken; // a firewall may refuse in the node's name
        if (!isBack || !isReturning) {
            backSince = now;
        }
        isReturning = isSilent && isBack;
        isSilent &= !isReturning || now - backSince < RETURN.toNanos();
    }

    boolean isSilent() {
        return isSilent;
    }
}

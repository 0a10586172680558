package io.kvorum.network.kernel;

import io.kvorum.model.IpFamily;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Detects that rules were removed from an nftables table. It reads the table only after some ruleset has changed. Not thread-safe. */
public final class RuleCounter {
    private static final NetlinkQuery GENERATION = new NetlinkQuery(NetlinkQuery.NETFILTER, 0xa10, 4);
    private static final NetlinkQuery RULES = new NetlinkQuery(NetlinkQuery.NETFILTER, 0xa07, 4);
    private static final int NFTA_GEN_ID = 1;
    private static final int NFTA_RULE_TABLE = 1;

    /** The pause after a count, as a multiple of its duration, so that a large table that keeps changing costs little CPU time. */
    private static final int PAUSE_FACTOR = 10;

    private final IpFamily family;
    private final String table;
    private int countedGeneration;
    private long nextNanos = System.nanoTime();

    public RuleCounter(IpFamily family, String table) {
        this.family = family;
        this.table = table;
    }

    /** Returns a number that changes with every nftables transaction on this host. */
    public static int generation() {
        // Unlike the attributes of routing messages, this one is in network byte order.
        return ByteBuffer.wrap(GENERATION
                        .get(0, "")
                        .flatMap(reply -> reply.attribute(NFTA_GEN_ID))
                        .orElseThrow())
                .getInt();
    }

    /** Runs exactly one transaction of the table's owner. It causes no count unless there was another transaction. */
    public void ignoring(Runnable transaction) {
        boolean wasCounted = generation() == countedGeneration;
        transaction.run();
        if (wasCounted && generation() == countedGeneration + 1) {
            countedGeneration++;
        }
    }

    public boolean hasFewerThan(LongSupplier expected) {
        long startNanos = System.nanoTime();
        int generation = generation();
        if (generation == countedGeneration || startNanos - nextNanos < 0) {
            return false;
        }
        var count = new AtomicLong();
        RULES.dump(NetworkDevice.code(family), NFTA_RULE_TABLE, table, _ -> count.incrementAndGet());
        nextNanos = startNanos + PAUSE_FACTOR * (System.nanoTime() - startNanos);
        countedGeneration = generation;
        // A concurrent transaction can make the kernel skip rules.
        return count.get() < expected.getAsLong() && (count.get() == 0 || generation == generation());
    }
}

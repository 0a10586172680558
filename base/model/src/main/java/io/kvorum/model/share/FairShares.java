package io.kvorum.model.share;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A budget, such as a number of connections, that one client can use completely until others need it. When the budget is full, the
 * client that holds the most loses its oldest expendable claim, or else its newest claim. An address loses its oldest instead.
 *
 * <p>Authenticated clients, remote addresses and loopback addresses have separate budgets, because one host can use many addresses.
 * Thread-safe; the monitor of this object guards all state.
 */
public final class FairShares {
    private final LimitLog log;
    private final Budget authenticated;
    private final Budget remote;
    private final Budget loopback;

    /** @param name of the limit, for the log */
    public FairShares(String name, long authenticatedCapacity, long unauthenticatedCapacity) {
        this.log = new LimitLog(name);
        this.authenticated = new Budget(authenticatedCapacity);
        this.remote = new Budget(unauthenticatedCapacity);
        this.loopback = new Budget(unauthenticatedCapacity);
    }

    /**
     * Creates a claim that holds nothing yet.
     *
     * @param isExpendable must not block or lock
     * @param evict frees the resource; runs on another client's thread and must not block
     */
    public Claim claim(BooleanSupplier isExpendable, Runnable evict) {
        return new Claim(isExpendable, evict);
    }

    /** Claims one unit for a client that has not authenticated. */
    public Claim admit(ClientKey address, Runnable evict) {
        Claim claim = claim(() -> true, evict);
        if (!claim.hold(address, 1)) {
            evict.run();
        }
        return claim;
    }

    private Budget budget(ClientKey client) {
        return switch (client.kind()) {
            case USER, NAMESPACE -> authenticated;
            case ADDRESS -> remote;
            case LOOPBACK -> loopback;
        };
    }

    /** The part of a budget that one connection or request holds. */
    public final class Claim implements AutoCloseable {
        private final BooleanSupplier isExpendable;
        private final Runnable evict;
        private @Nullable Share share;
        private long amount;
        private boolean isClosed;

        private Claim(BooleanSupplier isExpendable, Runnable evict) {
            this.isExpendable = isExpendable;
            this.evict = evict;
        }

        /**
         * Sets the client and the amount, and evicts other claims if necessary.
         *
         * @return false, with the claim unchanged, if it is closed or the client has used up its share
         */
        public boolean hold(ClientKey client, long wanted) {
            List<Claim> evicted = new ArrayList<>();
            ClientKey limited = null;
            boolean isHeld = true;
            synchronized (FairShares.this) {
                if (isClosed) {
                    return false;
                }
                ClientKey previous = share == null ? null : share.client;
                long previousAmount = amount;
                assign(client, wanted);
                Budget budget = budget(client);
                while (isHeld && budget.used > budget.capacity) {
                    Share largest = budget.largest();
                    limited = largest.client;
                    Claim victim = largest.victim();
                    if (victim.equals(this)) {
                        assign(previous, previousAmount);
                        isHeld = false;
                    } else {
                        victim.close();
                        evicted.add(victim);
                    }
                }
            }
            if (limited != null) {
                log.reachedBy(limited);
                evicted.forEach(victim -> victim.evict.run());
            }
            return isHeld;
        }

        /** Releases the claim permanently. Idempotent. */
        @Override
        public void close() {
            synchronized (FairShares.this) {
                isClosed = true;
                assign(null, 0);
            }
        }

        private void assign(@Nullable ClientKey client, long newAmount) {
            if (share != null) {
                budget(share.client).remove(share, this);
            }
            amount = newAmount;
            share = client == null ? null : budget(client).add(client, this);
        }
    }

    private static final class Budget {
        private final long capacity;
        /** In order of arrival, so that a new client does not lose against older ones that hold as much. */
        private final Map<ClientKey, Share> shares = new LinkedHashMap<>();

        private long used;

        Budget(long capacity) {
            this.capacity = capacity;
        }

        Share add(ClientKey client, Claim claim) {
            Share share = shares.computeIfAbsent(client, Share::new);
            share.claims.add(claim);
            share.used += claim.amount;
            used += claim.amount;
            return share;
        }

        void remove(Share share, Claim claim) {
            share.claims.remove(claim);
            share.used -= claim.amount;
            used -= claim.amount;
            if (share.claims.isEmpty()) {
                shares.remove(share.client);
            }
        }

        Share largest() {
            return Collections.max(shares.values(), Comparator.comparingLong(share -> share.used));
        }
    }

    private static final class Share {
        private final ClientKey client;
        private final SequencedSet<Claim> claims = new LinkedHashSet<>();
        private long used;

        Share(ClientKey client) {
            this.client = client;
        }

        /** Many clients can be behind one address, so its newer claims, which may not have had time to show activity, are spared. */
        Claim victim() {
            boolean isAddress = !client.isAuthenticated();
            return claims.stream()
                    .limit(isAddress ? claims.size() / 2 : claims.size())
                    .filter(claim -> claim.isExpendable.getAsBoolean())
                    .findFirst()
                    .orElseGet(isAddress ? claims::getFirst : claims::getLast);
        }
    }
}

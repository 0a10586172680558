package io.kvorum.scheduler.state;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A number of pods per topology domain. Domains without pods take no memory. Not thread-safe. */
public final class DomainCounts {
    private final Map<String, int[]> byDomain = new HashMap<>();
    private int total;
    private int least;
    /** The number of domains that have {@link #least} pods; 0 if both must be computed again. */
    private int domainsAtLeast;

    DomainCounts() {}

    public int of(@Nullable String domain) {
        int[] count = domain == null ? null : byDomain.get(domain);
        return count == null ? 0 : count[0];
    }

    /** Returns the number of pods, including those on nodes that are in no domain. */
    public int total() {
        return total;
    }

    /** Returns the smallest count, given the number of domains that exist. */
    public int least(int domains) {
        if (byDomain.isEmpty() || byDomain.size() < domains) {
            return 0;
        }
        if (domainsAtLeast == 0) {
            least = Integer.MAX_VALUE;
            for (int[] count : byDomain.values()) {
                observe(count[0]);
            }
        }
        return least;
    }

    public int most() {
        int most = 0;
        for (int[] count : byDomain.values()) {
            most = Math.max(most, count[0]);
        }
        return most;
    }

    void add(@Nullable String domain, int sign) {
        total += sign;
        if (domain == null) {
            return;
        }
        int[] count = byDomain.computeIfAbsent(domain, _ -> new int[1]);
        int before = count[0];
        count[0] += sign;
        if (count[0] == 0) {
            byDomain.remove(domain);
        }
        if (domainsAtLeast > 0) {
            domainsAtLeast -= before == least ? 1 : 0;
            if (count[0] > 0) {
                observe(count[0]);
            }
        }
    }

    private void observe(int count) {
        if (count < least) {
            least = count;
            domainsAtLeast = 1;
        } else if (count == least) {
            domainsAtLeast++;
        }
    }
}

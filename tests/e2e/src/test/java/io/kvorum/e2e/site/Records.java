package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes Secrets continuously, and lines to the application's volume on request, and remembers the acknowledged ones. Thread-safe. */
final class Records implements AutoCloseable {
    private static final String NAMESPACE = "records";

    /** The arguments of kubectl that print the names of the Secrets. */
    static final List<String> LIST_SECRETS = List.of("get", "secrets", "-n", NAMESPACE, "-o", "name");

    /** The arguments of kubectl that print the lines. */
    static final List<String> LIST_LINES = List.of("exec", "ledger-0", "--", "cat", "/page/records");

    private final Site site;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger next = new AtomicInteger();
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();

    Records(Site site) {
        this.site = site;
    }

    void start() {
        site.retry("create", "namespace", NAMESPACE);
        appendLine();
        var _ = timer.scheduleWithFixedDelay(this::createSecret, 0, 2, TimeUnit.SECONDS);
    }

    private void createSecret() {
        int number = next.incrementAndGet();
        String host = Site.HOSTS.get(number % Site.HOSTS.size());
        try {
            site.cluster()
                    .kubectl(host, "create", "secret", "generic", "-n", NAMESPACE, "r" + number, "--from-literal=a=b");
            acknowledged.add("secret/r" + number);
        } catch (AssertionError _) {
            // The host is off, or the write was not acknowledged.
        }
    }

    void appendLine() {
        String line = "line/" + next.incrementAndGet();
        site.retry("exec", "ledger-0", "--", "sh", "-ec", "echo $0 >>/page/records; sync /page/records /page", line);
        acknowledged.add(line);
    }

    Set<String> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    void checkComplete() {
        Set<String> missing = acknowledged();
        for (List<String> listing : List.of(LIST_SECRETS, LIST_LINES)) {
            site.retry(listing.toArray(String[]::new)).lines().forEach(missing::remove);
        }
        assertThat(missing).as("acknowledged records that are lost").isEmpty();
    }

    @Override
    public void close() {
        timer.close();
    }
}

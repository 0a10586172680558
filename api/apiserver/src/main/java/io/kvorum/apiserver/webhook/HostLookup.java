package io.kvorum.apiserver.webhook;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names for one webhook, with a timeout. The system resolver cannot be interrupted, so a hanging lookup keeps one thread
 * while its callers time out. Thread-safe.
 */
final class HostLookup {
    /** The system resolver, or a fake in tests. */
    @FunctionalInterface
    interface Resolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private record Question(String host, FutureTask<List<InetAddress>> answer) {}

    private final Resolver resolver;
    private @Nullable Question underWay;

    HostLookup(Resolver resolver) {
        this.resolver = resolver;
    }

    /** @param host a host name or IP address */
    List<InetAddress> addresses(String host, Duration timeout) throws IOException {
        try {
            return List.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException e) {
            return answer(ask(host), host, timeout);
        }
    }

    private synchronized FutureTask<List<InetAddress>> ask(String host) {
        Question known = underWay;
        if (known != null && !known.answer.isDone() && known.host.equals(host)) {
            return known.answer;
        }
        FutureTask<List<InetAddress>> answer = new FutureTask<>(() -> List.of(resolver.addresses(host)));
        underWay = new Question(host, answer);
        Threads.startPlatform("webhook-host-lookup", answer);
        return answer;
    }

    private static List<InetAddress> answer(FutureTask<List<InetAddress>> answer, String host, Duration timeout)
            throws IOException {
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new UnknownHostException(host + " (the DNS lookup timed out)");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while looking up " + host);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }
}

package io.kvorum.etcdctl.wire;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects an endpoint for each call: the first reachable one, from a random starting point. Not thread-safe. */
public final class EtcdConnection implements AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final ConnectionSettings settings;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private int preferred;
    private boolean isQuick = true;
    private @Nullable String token;

    private EtcdConnection(ConnectionSettings settings) {
        this.settings = settings;
        this.preferred = new Random().nextInt(Math.max(1, settings.endpoints().size()));
    }

    /** Creates the channels and authenticates. Nothing connects before the first call. */
    public static EtcdConnection open(ConnectionSettings settings) {
        if (settings.endpoints().isEmpty()) {
            throw new ConnectionException(ConnectionException.Stage.FILES, "no available endpoints");
        }
        EtcdConnection wire = new EtcdConnection(settings);
        TlsFiles tls = wire.needsTls() ? TlsFiles.read(settings) : null;
        for (String endpoint : settings.endpoints()) {
            wire.endpoints.add(new Endpoint(endpoint, settings, settings.secure(endpoint) ? tls : null));
        }
        wire.logIn();
        return wire;
    }

    private boolean needsTls() {
        return !settings.cacert().isEmpty()
                || !settings.cert().isEmpty()
                || settings.endpoints().stream().anyMatch(settings::secure);
    }

    private void logIn() {
        if (!settings.credentials().complete()) {
            return;
        }
        var request = AuthenticateRequest.newBuilder()
                .setName(settings.credentials().user())
                .setPassword(settings.credentials().password())
                .build();
        try {
            token = read(channel -> AuthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(settings.commandTimeout())
                    .authenticate(request)
                    .getToken());
        } catch (StatusRuntimeException e) {
            String text = Failures.text(e);
            if (!text.endsWith("authentication is not enabled")) {
                close();
                throw new ConnectionException(ConnectionException.Stage.AUTHENTICATION, text);
            }
        }
    }

    /** Makes a read-only call, and fails over to other endpoints until the deadline. */
    public <T> T read(Function<Channel, T> call) {
        long end = System.nanoTime() + settings.commandTimeout().toNanos();
        while (true) {
            Channel channel = quick(end);
            try {
                return call.apply(channel);
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || System.nanoTime() - end >= 0) {
                    throw e;
                }
                preferred = (preferred + 1) % endpoints.size();
                pause();
            }
        }
    }

    /** Makes a mutating call, which is sent only once. */
    public <T> T write(Function<Channel, T> call) {
        return call.apply(quick(System.nanoTime() + settings.commandTimeout().toNanos()));
    }

    /** A connected endpoint, for long-running calls. */
    public Channel reachable() {
        return reachable(System.nanoTime() + settings.commandTimeout().toNanos());
    }

    /** Like {@link #reachable}, but prefers lightweight connections while an endpoint accepts them. */
    private Channel quick(long end) {
        for (int i = 0; i < endpoints.size() && isQuick; i++) {
            var channel = endpoints.get(preferred).quick(timeout(end));
            if (channel.isPresent()) {
                return authenticated(channel.get());
            }
            preferred = (preferred + 1) % endpoints.size();
        }
        isQuick = false;
        return reachable(end);
    }

    private Channel reachable(long end) {
        while (System.nanoTime() - end < 0) {
            for (int i = 0; i < endpoints.size(); i++) {
                ManagedChannel channel = endpoints.get(preferred).channel();
                if (connected(channel, timeout(end))) {
                    return authenticated(channel);
                }
                preferred = (preferred + 1) % endpoints.size();
            }
            pause();
        }
        throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    }

    /**
     * Returns the deadline for trying one endpoint. If there is only one endpoint, it gets all the remaining time, because the host may
     * be slow.
     */
    private long timeout(long end) {
        long timeout = System.nanoTime() + settings.dialTimeout().toNanos();
        return endpoints.size() == 1 || timeout - end > 0 ? end : timeout;
    }

    private static boolean connected(ManagedChannel channel, long end) {
        while (true) {
            ConnectivityState state = channel.getState(true);
            if (state == ConnectivityState.READY) {
                return true;
            }
            CountDownLatch changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, changed::countDown);
            if (!await(changed, end - System.nanoTime())
                    || channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                return channel.getState(false) == ConnectivityState.READY;
            }
        }
    }

    private static boolean await(CountDownLatch changed, long nanoseconds) {
        try {
            return changed.await(nanoseconds, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
        }
    }

    private static void pause() {
        await(new CountDownLatch(1), PAUSE.toNanos());
    }

    private Channel authenticated(Channel channel) {
        if (token == null) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public void close() {
        endpoints.forEach(Endpoint::close);
    }
}

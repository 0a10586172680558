package io.kvorum.notifications;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.snapshot.s3.BucketFailure;
import io.kvorum.snapshot.s3.ProxyRules;
import io.kvorum.status.SiteSummary;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Sends notifications to one receiver over HTTP. Thread-safe. */
final class ReceiverClient {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Pattern PROXY_STATUS = Pattern.compile("Proxy returns \"HTTP/\\S+ (\\d{3})");

    private final Receiver receiver;
    private final String site;
    private final Supplier<List<HealthProblem>> advice;
    private final Supplier<HttpURLConnection> connections;
    private volatile Supplier<Optional<SiteSummary>> summary = Optional::empty;

    ReceiverClient(Receiver receiver, String site, Supplier<List<HealthProblem>> advice, ProxyRules proxies) {
        this.receiver = receiver;
        this.site = site;
        this.advice = advice;
        this.connections = proxies.connections(receiver.target());
    }

    /** Adds the site's summary to each JSON body. */
    ReceiverClient with(Supplier<Optional<SiteSummary>> source) {
        summary = source;
        return this;
    }

    /**
     * Sends the notification once.
     *
     * @param isBacklog true if the previous notification was delayed, and was delivered just now
     * @throws DeliveryFailed unless the receiver accepts it in time
     */
    void send(Notification notification, boolean isBacklog) {
        try {
            BoundedCall.start(LIMIT, () -> switch (receiver.format()) {
                        case JSON, HEARTBEAT -> post(Payload.json(site, notification, advice.get(), summary.get()));
                        case SLACK -> post(Payload.slack(site, notification));
                        case NTFY -> post(Payload.ntfy(site, notification));
                        case ALERTMANAGER -> postAlerts(notification, isBacklog);
                    })
                    .result();
        } catch (ExecutionException e) {
            throw failure(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /**
     * Resolves alerts at Alertmanager's time, because this host's clock may be wrong. Alertmanager does not forward an alert that is
     * resolved as soon as it fires, so the alerts of a backlog are left to expire.
     */
    private Instant postAlerts(Notification notification, boolean isBacklog) throws IOException {
        List<HealthProblem> firing = new ArrayList<>(notification.started());
        firing.addAll(notification.ongoing());
        Instant time = post(Payload.alerts(site, firing, null));
        return isBacklog || notification.resolved().isEmpty()
                ? time
                : post(Payload.alerts(site, notification.resolved(), time));
    }

    /** Returns the time in the response's Date header, or 1970 if there is none. */
    private Instant post(Payload payload) throws IOException {
        byte[] body = payload.body().getBytes(StandardCharsets.UTF_8);
        HttpURLConnection connection = connections.get();
        try {
            connection.setRequestMethod("POST");
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("User-Agent", "kvorum");
            connection.setRequestProperty("Connection", "close");
            payload.headers().forEach(connection::setRequestProperty);
            receiver.authorization().ifPresent(value -> connection.setRequestProperty("Authorization", value));
            connection.setDoOutput(true);
            connection.setFixedLengthStreamingMode(body.length);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
            int status = connection.getResponseCode();
            if (status / 100 != 2) {
                throw new DeliveryFailed(status);
            }
            return Instant.ofEpochMilli(connection.getDate());
        } finally {
            connection.disconnect();
        }
    }

    /** Uses only messages that cannot contain the URL. With some services, even the hostname is secret. */
    private static DeliveryFailed failure(Throwable cause) {
        Matcher proxy = PROXY_STATUS.matcher(String.valueOf(cause.getMessage()));
        return switch (cause) {
            case DeliveryFailed failed -> failed;
            case HttpRetryException rejected -> new DeliveryFailed(rejected.responseCode());
            case BucketFailure invalidProxy -> new DeliveryFailed(String.valueOf(invalidProxy.getMessage()));
            case UnknownHostException _ -> new DeliveryFailed("cannot resolve the hostname of the receiver or proxy");
            case TimeoutException _, SocketTimeoutException _ ->
                new DeliveryFailed("no response within %d seconds".formatted(LIMIT.toSeconds()));
            case SSLException _ ->
                new DeliveryFailed("TLS failed; check the receiver's certificate, and this host's CAs and clock");
            case SocketException _ -> new DeliveryFailed("the connection to the receiver or proxy failed");
            case IOException _
            when proxy.find() -> new DeliveryFailed("the proxy responded with status " + proxy.group(1));
            default ->
                new DeliveryFailed("the request failed with " + cause.getClass().getSimpleName());
        };
    }
}

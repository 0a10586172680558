package io.kvorum.kubelet.probe;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.HTTPHeader;
import io.kvorum.http.RequestHead;
import io.kvorum.http.ResponseHead;
import io.kvorum.pki.InsecureTrustManager;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** One HTTP probe or hook. Redirects are followed while they stay on the same host. Used once, by one thread. */
final class HttpCheck {
    private static final int MAX_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private static final int MAX_BODY_BYTES = 1024;

    /** A hook succeeds with any response, and a probe only with a status from 200 to 399. */
    enum Purpose {
        PROBE,
        HOOK
    }

    private final Purpose purpose;
    private final HTTPGetAction get;
    private final long deadline;
    private boolean isFallback;

    HttpCheck(Purpose purpose, HTTPGetAction get, Duration timeout) {
        this.purpose = purpose;
        this.get = get;
        this.deadline = System.nanoTime() + timeout.toNanos();
    }

    /** The target of a request; {@code path} is encoded as in the request line. */
    private record Target(boolean tls, String host, int port, String path) {
        String url() {
            return "%s://%s%s".formatted(tls ? "https" : "http", Checks.authority(host, port), path);
        }

        /** @param location an absolute URL, or one relative to this target */
        Target redirected(String location) throws IOException {
            try {
                String withoutQuery = path.substring(0, path.indexOf('?') < 0 ? path.length() : path.indexOf('?'));
                URI next = new URI(new Target(tls, host, port, withoutQuery).url()).resolve(new URI(location));
                boolean secure = "https".equalsIgnoreCase(next.getScheme());
                String name = Objects.requireNonNullElse(next.getHost(), "").replaceAll("[\\[\\]]", "");
                String query = next.getRawQuery() == null ? "" : "?" + next.getRawQuery();
                return new Target(
                        secure,
                        name,
                        next.getPort() < 0 ? (secure ? 443 : 80) : next.getPort(),
                        (next.getRawPath().isEmpty() ? "/" : next.getRawPath()) + query);
            } catch (URISyntaxException | IllegalArgumentException malformed) {
                throw new IOException("cannot follow the redirect to \"" + location + "\"", malformed);
            }
        }
    }

    private record Answer(int status, Optional<String> location, String body) {}

    CheckOutcome run(String host, int port) {
        String path = escaped(Optional.ofNullable(get.getPath()).orElse(""));
        return follow(
                new Target("HTTPS".equals(get.getScheme()), host, port, path.startsWith("/") ? path : "/" + path));
    }

    private static String escaped(String path) {
        StringBuilder text = new StringBuilder();
        for (byte each : path.split("#", -1)[0].getBytes(StandardCharsets.UTF_8)) {
            text.append(each > ' ' && each < 0x7f ? String.valueOf((char) each) : "%%%02X".formatted(each));
        }
        return text.toString();
    }

    private CheckOutcome follow(Target first) {
        Target target = first;
        try {
            for (int requests = 1; ; requests++) {
                Answer answer = ask(target);
                if (answer.location().isEmpty()) {
                    return judge(answer);
                }
                target = target.redirected(answer.location().get());
                if (!target.host().equalsIgnoreCase(first.host())) {
                    return judge(answer);
                }
                if (requests == MAX_REDIRECTS) {
                    return failed(answer.location().get(), "stopped after %d redirects".formatted(MAX_REDIRECTS));
                }
            }
        } catch (SocketTimeoutException late) {
            return failed(target.url(), "context deadline exceeded (Client.Timeout exceeded while awaiting headers)");
        } catch (ConnectException | NoRouteToHostException | UnknownHostException unreachable) {
            return failed(target.url(), Checks.dialError(target.host(), target.port(), unreachable));
        } catch (IOException | GeneralSecurityException failure) {
            boolean isPlainServer = failure instanceof SSLException
                    && String.valueOf(failure.getMessage()).contains("nrecognized SSL message");
            if (isPlainServer && purpose == Purpose.HOOK && first.tls()) {
                isFallback = true;
                return follow(new Target(false, first.host(), first.port(), first.path()));
            }
            return failed(
                    target.url(),
                    isPlainServer
                            ? "http: server gave HTTP response to HTTPS client"
                            : String.valueOf(failure.getMessage()));
        }
    }

    private static CheckOutcome failed(String url, String why) {
        return CheckOutcome.unhealthy("Get \"%s\": %s".formatted(url, why));
    }

    private CheckOutcome judge(Answer answer) {
        if (purpose == Purpose.HOOK || answer.status() / 100 == 2) {
            return CheckOutcome.HEALTHY;
        }
        return answer.status() / 100 == 3
                ? CheckOutcome.warning("Probe terminated redirects, Response body: " + answer.body())
                : CheckOutcome.unhealthy("HTTP probe failed with statuscode: " + answer.status());
    }

    private Answer ask(Target target) throws IOException, GeneralSecurityException {
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(target.host(), target.port()), left(deadline));
            plain.setSoTimeout(left(deadline));
            try (Socket socket =
                    target.tls() ? unverifiedTls().createSocket(plain, target.host(), target.port(), true) : plain) {
                request(target).writeTo(socket.getOutputStream());
                return answer(new BufferedInputStream(untilDeadline(socket), 1024));
            }
        }
    }

    /** As in upstream, a probe does not verify the certificate. */
    private static SSLSocketFactory unverifiedTls() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new InsecureTrustManager()}, null);
        return context.getSocketFactory();
    }

    private InputStream untilDeadline(Socket socket) throws IOException {
        return new FilterInputStream(socket.getInputStream()) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                socket.setSoTimeout(left(deadline));
                return super.read(buffer, offset, length);
            }
        };
    }

    /** Reads the body only for the warning about a redirect, and only if it has a length. */
    private static Answer answer(InputStream in) throws IOException {
        ResponseHead head = ResponseHead.readPartial(in);
        int length = head.headers()
                .first("Content-Length")
                .filter(text -> head.status() / 100 == 3 && head.status() != 304 && text.matches("[0-9]{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
        return new Answer(
                head.status(),
                head.headers().first("Location").filter(_ -> REDIRECTS.contains(head.status())),
                new String(in.readNBytes(Math.min(length, MAX_BODY_BYTES)), StandardCharsets.ISO_8859_1));
    }

    private static int left(long deadline) throws SocketTimeoutException {
        long millis = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (millis <= 0) {
            throw new SocketTimeoutException("timed out waiting for a response");
        }
        return (int) Math.min(millis, Integer.MAX_VALUE);
    }

    /** Builds the request head. The probe's headers replace the default headers; an empty User-Agent or Accept value omits that header. */
    private RequestHead request(Target target) {
        List<HTTPHeader> own = Optional.ofNullable(get.getHttpHeaders()).orElse(List.of());
        Map<String, String> usual = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        usual.put("Accept", "*/*");
        if (purpose == Purpose.PROBE) {
            usual.put("Connection", "close");
            usual.put("User-Agent", "kube-probe/1.36");
        } else {
            usual.put("Accept-Encoding", "gzip");
            usual.put("User-Agent", "kube-lifecycle/1.36");
        }
        own.forEach(header -> usual.remove(header.getName()));
        RequestHead head = new RequestHead("GET", target.path());
        if (own.stream().noneMatch(header -> header.getName().equalsIgnoreCase("Host"))) {
            head.header("Host", Checks.authority(target.host(), target.port()));
        }
        usual.forEach(head::header);
        own.stream()
                .filter(header -> !isLeftOut(header))
                .forEach(header -> head.header(oneLine(header.getName()), oneLine(header.getValue())));
        return head;
    }

    private boolean isLeftOut(HTTPHeader header) {
        if (isFallback && header.getName().equalsIgnoreCase("Authorization")) {
            return true; // it was meant to be sent encrypted
        }
        boolean empty = header.getValue() == null || header.getValue().isEmpty();
        return empty && Set.of("accept", "user-agent").contains(header.getName().toLowerCase(Locale.ROOT));
    }

    private static String oneLine(String text) {
        return text.replace("\r", "").replace("\n", "");
    }
}

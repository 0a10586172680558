package io.kvorum.site.release;

import io.kvorum.snapshot.s3.BucketFailure;
import io.kvorum.snapshot.s3.ProxyRules;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A release directory, at an HTTP URL or on this host. Its messages omit the URL's password. Thread-safe. */
public final class ReleaseSource {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.+-]{0,99}");
    private static final int MAX_SMALL_FILE_BYTES = 16 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Supplier<String> location;
    private final ProxyRules proxies;

    /** @param location supplies the URL or the path; empty if it is unknown */
    public ReleaseSource(Supplier<String> location, ProxyRules proxies) {
        this.location = location;
        this.proxies = proxies;
    }

    public String versionOf(String channel) throws IOException {
        String version = new String(
                        read("channels/" + checked(channel)).orElseThrow(() -> missing("channel " + channel)),
                        StandardCharsets.UTF_8)
                .strip();
        if (!NAME.matcher(version).matches()) {
            throw new IOException("the channel %s does not contain a version".formatted(channel));
        }
        return version;
    }

    public boolean has(String version) throws IOException {
        return read("download/%s/sha256sum-%s.txt".formatted(checked(version), Release.ownArchitecture()))
                .isPresent();
    }

    /** Downloads the checksums, and verifies them. */
    public Release find(String version) throws IOException {
        Map<String, Release.Checksums> checksums = new TreeMap<>();
        for (String architecture : Release.ARCHITECTURES) {
            String name = "download/%s/sha256sum-%s.txt".formatted(checked(version), architecture);
            Optional<byte[]> text = read(name);
            if (text.isPresent()) {
                checksums.put(
                        architecture,
                        new Release.Checksums(
                                new String(text.get(), StandardCharsets.UTF_8),
                                read(name + ".sig")
                                        .map(Base64.getEncoder()::encodeToString)
                                        .orElse("")));
            }
        }
        if (checksums.isEmpty()) {
            throw missing("release " + version);
        }
        var release = new Release(version, checksums);
        var _ = release.verifiedChecksum(Release.ownArchitecture());
        return release;
    }

    public ReleaseFiles.Source binary(Release release, String architecture) {
        return (offset, reader) -> {
            try (InputStream body = open(
                    "download/%s/%s".formatted(checked(release.version()), Release.binaryName(architecture)), offset)) {
                reader.read(body);
            }
        };
    }

    private static String checked(String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("a version or channel consists of letters, digits and the characters ._+-");
        }
        return name;
    }

    private IOException missing(String what) {
        return new IOException("there is no %s in %s".formatted(what, shown()));
    }

    private String shown() {
        return location.get().replaceFirst("//[^/]*@", "//");
    }

    private Optional<byte[]> read(String name) throws IOException {
        try (InputStream body = open(name, 0)) {
            return Optional.of(body.readNBytes(MAX_SMALL_FILE_BYTES));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private InputStream open(String name, long offset) throws IOException {
        String base = location.get().replaceFirst("^file://", "").replaceFirst("/+$", "");
        if (base.isEmpty()) {
            throw new IOException("the release directory is unknown; run: k3s site set upgrade-url=URL");
        }
        if (base.startsWith("/")) {
            return Channels.newInputStream(FileChannel.open(Path.of(base, name)).position(offset));
        }
        try {
            return request(URI.create(base + "/" + name), offset);
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException | IllegalArgumentException | BucketFailure e) {
            throw new IOException(
                    "failed to download %s from %s: %s"
                            .formatted(name, shown(), e.toString().replaceAll("//[^/ ]*@", "//")),
                    e);
        }
    }

    private InputStream request(URI url, long offset) throws IOException {
        HttpURLConnection connection = proxies.connections(url).get();
        connection.setInstanceFollowRedirects(true);
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis() * 3);
        if (url.getUserInfo() != null) {
            connection.setRequestProperty(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(url.getUserInfo().getBytes(StandardCharsets.UTF_8)));
        }
        if (offset > 0) {
            connection.setRequestProperty("Range", "bytes=" + offset + "-");
        }
        int status = connection.getResponseCode();
        if (status != 200 && status != 206) {
            connection.disconnect();
            // A bucket responds with 403 for a missing file.
            throw status == 404 || status == 403
                    ? new NoSuchFileException(url.getPath())
                    : new IOException("status " + status);
        }
        InputStream body = connection.getInputStream();
        if (status == 200) {
            body.skipNBytes(offset);
        }
        return body;
    }
}

package io.kvorum.snapshot.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Plain objects below the folder of a bucket. Methods throw {@link BucketFailure} if the server rejects a request, and {@link
 * IOException} if a retry may help. Thread-safe.
 */
public final class S3Objects implements AutoCloseable {
    private final S3Settings settings;
    private final SdkHttpClient http;
    private final S3Client client;
    private final S3Requests requests;

    /** The content of an object. The receiver closes the stream. */
    public record Content(long length, InputStream stream) {}

    /** @param uploads wraps each request body, for a bandwidth limit */
    public S3Objects(S3Settings settings, UnaryOperator<InputStream> uploads) {
        this.settings = settings;
        this.http = new FilteredUploads(S3Clients.http(settings.connection()), uploads);
        this.client = S3Clients.client(settings, http);
        this.requests = new S3Requests(client, bucket(), this::limit);
    }

    public OptionalLong size(String name) throws IOException {
        try {
            Long size = attempt(() -> client.headObject(
                            request -> request.bucket(bucket()).key(key(name)).overrideConfiguration(this::limit)))
                    .contentLength();
            return size == null ? listedSize(name) : OptionalLong.of(size);
        } catch (NoSuchFileException _) {
            return OptionalLong.empty();
        }
    }

    private OptionalLong listedSize(String name) throws IOException {
        List<S3Object> found = new ArrayList<>();
        pages(
                key(name),
                null,
                page -> page.contents().stream()
                        .filter(object -> object.key().equals(key(name)))
                        .forEach(found::add));
        return found.stream().mapToLong(S3Objects::sizeOf).findFirst();
    }

    /** @throws NoSuchFileException if the object does not exist, or ends before the offset */
    public Content get(String name, long offset, long length) throws IOException {
        ResponseInputStream<GetObjectResponse> body = attempt(() -> client.getObject(request -> request.bucket(bucket())
                .key(key(name))
                .range("bytes=" + offset + "-" + (offset + length - 1))
                .overrideConfiguration(this::limit)));
        try {
            return part(body, offset, length);
        } catch (IOException e) {
            body.abort();
            throw e;
        }
    }

    /** A server may ignore the range, and a proxy may remove the length. */
    private static Content part(ResponseInputStream<GetObjectResponse> body, long offset, long length)
            throws IOException {
        long skipped = body.response().sdkHttpResponse().statusCode() == 206
                        || body.response().contentRange() != null
                ? 0
                : offset;
        body.skipNBytes(skipped);
        Long sent = body.response().contentLength();
        if (sent != null) {
            return new Content(Math.min(length, sent - skipped), body);
        }
        try (body) {
            byte[] bytes = body.readNBytes(Math.toIntExact(length));
            return new Content(bytes.length, new ByteArrayInputStream(bytes));
        }
    }

    /** @param delay extends the timeout by the time that the bandwidth limit takes */
    public void put(String name, Path file, Duration delay) throws IOException {
        attempt(() -> new Upload(
                        client,
                        bucket(),
                        key(name),
                        file,
                        Deadline.in(settings.timeout().plus(delay)))
                .send(Map.of(), _ -> {}));
    }

    /** Also succeeds if the object does not exist. */
    public void delete(String name) throws IOException {
        attempt(() -> requests.delete(key(name)));
    }

    /** Passes the last name and the size of each object below a directory, without the empty objects that stand for directories. */
    public void list(String directory, ObjLongConsumer<String> objects) throws IOException {
        pages(
                prefix(directory),
                null,
                page -> page.contents().stream()
                        .filter(object -> !object.key().endsWith("/"))
                        .forEach(object -> objects.accept(lastName(object.key()), sizeOf(object))));
    }

    public List<String> directories(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        pages(
                prefix(directory),
                "/",
                page -> page.commonPrefixes()
                        .forEach(each -> names.add(lastName(each.prefix().replaceFirst("/$", "")))));
        return names;
    }

    /**
     * Deletes an object, and finds out if the bucket keeps it. Removes the versions that the deletion has left, if that is allowed.
     *
     * @throws BucketFailure only if the deletion fails
     */
    public BucketVersioning deleteAndInspect(String name) throws IOException {
        return attempt(() -> new VersioningProbe(requests, key(name)).run());
    }

    private void pages(String prefix, @Nullable String delimiter, Consumer<ListObjectsV2Response> pages)
            throws IOException {
        try {
            attempt(() -> {
                requests.list(prefix, delimiter, pages);
                return prefix;
            });
        } catch (
                NoSuchFileException
                        e) { // A missing directory has an empty listing, so the bucket or the endpoint is wrong.
            throw new BucketFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private String prefix(String directory) {
        return key(directory.isEmpty() ? "" : directory + "/");
    }

    private static long sizeOf(S3Object object) {
        return Objects.requireNonNullElse(object.size(), 0L);
    }

    private <T> T attempt(Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (SdkException e) {
            String message = "bucket %s at %s: %s"
                    .formatted(bucket(), settings.connection().route(), e.getMessage());
            int status = e instanceof AwsServiceException rejection ? rejection.statusCode() : 0;
            if (S3Requests.isMissing(e) || status == 416) {
                throw new NoSuchFileException(message);
            }
            if (Set.of(401, 403, 404, 507).contains(status)) {
                throw new BucketFailure(message, e);
            }
            throw new IOException(message, e);
        }
    }

    private void limit(AwsRequestOverrideConfiguration.Builder request) {
        request.apiCallTimeout(settings.timeout());
    }

    private String bucket() {
        return settings.place().bucket();
    }

    private String key(String name) {
        return settings.place().prefix() + name;
    }

    private static String lastName(String key) {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    @Override
    public void close() {
        client.close();
        http.close();
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    /** Wraps a body only when it is sent, because the SDK also reads it for the signature. */
    private record FilteredUploads(SdkHttpClient http, UnaryOperator<InputStream> filter) implements SdkHttpClient {
        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            HttpExecuteRequest.Builder filtered = HttpExecuteRequest.builder().request(request.httpRequest());
            request.contentStreamProvider()
                    .ifPresent(body -> filtered.contentStreamProvider(() -> filter.apply(body.newStream())));
            return http.prepareRequest(filtered.build());
        }

        @Override
        public void close() {
            http.close();
        }
    }
}

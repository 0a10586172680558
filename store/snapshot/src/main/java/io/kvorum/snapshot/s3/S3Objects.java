package io.kvorum.snapshot.s3;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/**
 * Plain objects below the folder of a bucket. Methods throw {@link BucketFailure} if the server rejects a request, and {@link
 * IOException} if a retry may help. Thread-safe.
 */
public final class S3Objects implements AutoCloseable {
    private static final int MAX_PAGES = 1000;

    private final S3Settings settings;
    private final SdkHttpClient http;
    private final S3Client client;

    /** The content of an object. The receiver closes the stream. */
    public record Content(long length, InputStream stream) {}

    /** @param uploads wraps each request body, for a bandwidth limit */
    public S3Objects(S3Settings settings, UnaryOperator<InputStream> uploads) {
        this.settings = settings;
        this.http = new FilteredUploads(S3Clients.http(settings.connection()), uploads);
        this.client = S3Clients.client(settings, http);
    }

    public OptionalLong size(String name) throws IOException {
        try {
            return OptionalLong.of(attempt(() -> client.headObject(
                            request -> request.bucket(bucket()).key(key(name)).overrideConfiguration(this::limit))
                    .contentLength()));
        } catch (NoSuchFileException _) {
            return OptionalLong.empty();
        }
    }

    /** @throws NoSuchFileException if the object does not exist, or ends before the offset */
    public Content get(String name, long offset, long length) throws IOException {
        ResponseInputStream<GetObjectResponse> body = attempt(() -> client.getObject(request -> request.bucket(bucket())
                .key(key(name))
                .range("bytes=" + offset + "-" + (offset + length - 1))
                .overrideConfiguration(this::limit)));
        return new Content(body.response().contentLength(), body);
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

    public void delete(String name) throws IOException {
        attempt(() -> client.deleteObject(
                request -> request.bucket(bucket()).key(key(name)).overrideConfiguration(this::limit)));
    }

    /** Passes the last name and the size of each object below a directory. */
    public void list(String directory, ObjLongConsumer<String> objects) throws IOException {
        pages(
                directory,
                null,
                page -> page.contents().forEach(object -> objects.accept(lastName(object.key()), object.size())));
    }

    public List<String> directories(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        pages(
                directory,
                "/",
                page -> page.commonPrefixes()
                        .forEach(each -> names.add(lastName(each.prefix().replaceFirst("/$", "")))));
        return names;
    }

    private void pages(String directory, @Nullable String delimiter, Consumer<ListObjectsV2Response> pages)
            throws IOException {
        String next = null;
        for (int count = 0; count < MAX_PAGES; count++) {
            String from = next;
            ListObjectsV2Response page = attempt(() -> client.listObjectsV2(request -> request.bucket(bucket())
                    .prefix(key(directory.isEmpty() ? "" : directory + "/"))
                    .delimiter(delimiter)
                    .continuationToken(from)
                    .overrideConfiguration(this::limit)));
            pages.accept(page);
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return;
            }
            next = page.nextContinuationToken();
        }
        throw new BucketFailure("the listing of %s is too long".formatted(key(directory)));
    }

    private <T> T attempt(Request<T> request) throws IOException {
        try {
            return request.send();
        } catch (SdkException e) {
            String message = "bucket %s at %s: %s"
                    .formatted(bucket(), settings.connection().route(), e.getMessage());
            int status = e instanceof AwsServiceException rejection ? rejection.statusCode() : 0;
            if (e instanceof NoSuchKeyException || status == 416) {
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

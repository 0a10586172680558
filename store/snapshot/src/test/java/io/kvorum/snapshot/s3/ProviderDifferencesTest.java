package io.kvorum.snapshot.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.snapshot.catalogue.SnapshotName;
import io.kvorum.snapshot.s3.BucketVersioning.Deleted;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the responses in which implementations of S3 differ. The server sends no lengths, and responds with 404 by default. */
class ProviderDifferencesTest {
    private static final String ENABLED = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    private record Response(int status, String body, Map<String, String> headers) {}

    /** By the method, followed by the first query parameter or else the key. */
    private final Map<String, Response> responses = new ConcurrentHashMap<>();

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private S3Settings settings;
    private S3Objects objects;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
        settings = new S3Settings(
                new S3Settings.Place("bucket", "us-east-1", "shop"),
                new S3Settings.Connection(
                        "127.0.0.1:" + server.getAddress().getPort(),
                        S3Settings.Lookup.PATH,
                        true,
                        false,
                        "",
                        ProxyRules.NONE),
                Optional.of(new S3Settings.Credentials("key", "secret", "")),
                Duration.ofSeconds(30));
        objects = new S3Objects(settings, UnaryOperator.identity());
    }

    @AfterEach
    void stop() {
        objects.close();
        server.stop(0);
    }

    @Test
    void aSnapshotIsDeletedAlthoughDeletingItsMissingMetadataFails() {
        respond("HEAD shop/snapshot-1", 200, "");
        respond("DELETE shop/snapshot-1", 204, "");

        try (var bucket = new S3Bucket(settings)) {
            assertThat(bucket.delete(new SnapshotName("snapshot-1"), new Grounds.Command("test")))
                    .isTrue();
        }

        assertThat(requests).endsWith("DELETE shop/.metadata/snapshot-1", "DELETE shop/snapshot-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NoSuchKey", "NotFound"})
    void deletingAMissingObjectSucceeds(String code) throws IOException {
        respond("DELETE shop/a", 404, error(code));

        objects.delete("a");

        assertThat(requests).containsExactly("DELETE shop/a");
    }

    @Test
    void aMissingBucketIsNeitherADeletionNorAnEmptyListing() {
        respond("DELETE shop/a", 404, error("NoSuchBucket"));

        assertThatThrownBy(() -> objects.delete("a")).isInstanceOf(BucketFailure.class);
        assertThatThrownBy(() -> objects.directories("a")).isInstanceOf(BucketFailure.class);
    }

    @Test
    void aPartIsReadFromAServerThatIgnoresTheRange() throws IOException {
        respond("GET shop/a", 200, "0123456789");

        S3Objects.Content part = objects.get("a", 2, 3);

        assertThat(part.length()).isEqualTo(3);
        assertThat(part.stream()).hasContent("234");
    }

    @Test
    void aListingSuppliesAMissingSizeAndOmitsDirectoryMarkers() throws IOException {
        respond("HEAD shop/d/a", 200, "");
        respond(
                "GET list-type",
                200,
                "<ListBucketResult><Contents><Key>shop/d/</Key></Contents><Contents><Key>shop/d/a</Key><Size>7</Size></Contents></ListBucketResult>");
        List<String> names = new ArrayList<>();

        objects.list("d", (name, _) -> names.add(name));

        assertThat(names).containsExactly("a");
        assertThat(objects.size("d/a")).hasValue(7);
    }

    @Test
    void aListingThatCannotBeContinuedFails() {
        respond("GET list-type", 200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>");

        try (var bucket = new S3Bucket(settings)) {
            assertThatThrownBy(bucket::list).hasMessageContaining("is incomplete");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Enabled, <Filter/>, '', EXPIRED_LATER",
        "Enabled, <Prefix>shop/</Prefix>, '', EXPIRED_LATER",
        "Disabled, <Filter/>, '', KEPT_FOREVER",
        "Enabled, <Filter><Prefix>logs/</Prefix></Filter>, '', KEPT_FOREVER",
        "Enabled, <Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>, '', KEPT_FOREVER",
        "Enabled, <Filter/>, <NewerNoncurrentVersions>1</NewerNoncurrentVersions>, KEPT_FOREVER"
    })
    void onlyARuleThatCoversAllVersionsBelowThePrefixIsAnExpiry(
            String status, String filter, String retained, Deleted expected) throws IOException {
        respond("GET versioning", 200, ENABLED);
        respond("GET lifecycle", 200, """
                <LifecycleConfiguration><Rule><Status>%s</Status>%s
                <NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays>%s</NoncurrentVersionExpiration>
                </Rule></LifecycleConfiguration>""".formatted(status, filter, retained));

        assertThat(objects.deleteAndInspect("a").deleted()).isEqualTo(expected);
    }

    @Test
    void objectLockWithoutLifecycleRulesKeepsEverything() throws IOException {
        respond("GET lifecycle", 404, error("NoSuchLifecycleConfiguration"));
        respond("GET object-lock", 200, """
                <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
                <Rule><DefaultRetention><Days>90</Days></DefaultRetention></Rule></ObjectLockConfiguration>""");

        assertThat(objects.deleteAndInspect("a"))
                .isEqualTo(new BucketVersioning(Deleted.KEPT_FOREVER, 0, "object lock for 90 days"));
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 405, 501})
    void aDeleteMarkerRevealsVersioningIfTheSettingsAreNotReadable(int status) throws IOException {
        List.of("versioning", "lifecycle", "object-lock")
                .forEach(call -> respond("GET " + call, status, error("Denied")));
        assertThat(objects.deleteAndInspect("a").deleted()).isEqualTo(Deleted.PROBABLY_REMOVED);

        responses.put(
                "DELETE shop/a", new Response(204, "", Map.of("x-amz-delete-marker", "true", "x-amz-version-id", "2")));

        assertThat(objects.deleteAndInspect("a").deleted()).isEqualTo(Deleted.KEPT_FOR_UNKNOWN_TIME);
    }

    private void respond(String request, int status, String body) {
        responses.put(request, new Response(status, body, Map.of()));
    }

    private static String error(String code) {
        return "<Error><Code>%s</Code></Error>".formatted(code);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String subject = Objects.requireNonNullElse(
                    exchange.getRequestURI().getQuery(),
                    exchange.getRequestURI().getPath().replace("/bucket/", ""));
            String request = exchange.getRequestMethod() + " " + subject.replaceFirst("[=&].*", "");
            requests.add(request);
            Response response = responses.getOrDefault(request, new Response(404, error("NoSuchKey"), Map.of()));
            response.headers().forEach(exchange.getResponseHeaders()::set);
            boolean hasBody = !response.body().isEmpty() && !request.startsWith("HEAD");
            exchange.sendResponseHeaders(response.status(), hasBody ? 0 : -1);
            if (hasBody) {
                exchange.getResponseBody().write(response.body().getBytes(UTF_8));
            }
        }
    }
}

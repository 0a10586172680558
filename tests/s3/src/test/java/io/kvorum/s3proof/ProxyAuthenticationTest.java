package io.kvorum.s3proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.snapshot.s3.BucketFailure;
import io.kvorum.snapshot.s3.ProxyRules;
import io.kvorum.snapshot.s3.S3Bucket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** S3 through a proxy that requires authentication. */
@Tag("slow")
class ProxyAuthenticationTest {
    @TempDir
    static Path directory;

    private static S3Server server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        server = S3Server.start(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void credentialsAreSentToTheProxy() throws IOException {
        try (var proxy = new AuthenticatingProxy(server.port(), "shop", "pass:word");
                var bucket = new S3Bucket(
                        server.settings(S3Server.KEYS, proxy.address("shop:pass%3Aword"), Duration.ofSeconds(20)))) {
            assertThat(bucket.list()).isEmpty();
            assertThat(proxy.passed()).isPositive();
        }
    }

    /** Runs in a process with the product's JVM options, because by default Java sends no Basic credentials for a tunnel. */
    @Test
    void credentialsAreSentToTheProxyForATunnel() throws Exception {
        try (var proxy = new AuthenticatingProxy(server.securePort(), "shop", "word")) {
            assertThat(listed(proxy.address("shop:word"))).contains("listed 0");
            assertThat(proxy.passed()).isPositive();
            assertThat(proxy.wrong()).isZero();

            assertThat(listed(proxy.address("shop:other")))
                    .contains("refused")
                    .contains("407")
                    .contains("through the proxy 127.0.0.1:")
                    .doesNotContain("shop:other");
            // once per attempt, as for any failed request
            assertThat(proxy.wrong()).isBetween(1, 5);
        }
    }

    private static String listed(String proxy) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@" + Path.of("../../dist/launcher/jvm.options").toRealPath(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ProxyAuthenticationTest.class.getName(),
                        Integer.toString(server.securePort()),
                        server.certificate().toString(),
                        proxy)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output, StandardCharsets.UTF_8);
    }

    /** Lists the bucket once. */
    public static void main(String[] arguments) {
        var settings = S3Server.secureSettings(
                Integer.parseInt(arguments[0]), arguments[1], false, new ProxyRules(arguments[2], Map.of()));
        try (var bucket = new S3Bucket(settings)) {
            System.out.println("listed " + bucket.list().size());
        } catch (BucketFailure e) {
            System.out.println("refused: " + e.getMessage());
        }
    }
}

package io.kvorum.snapshot.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;

class EndpointTest {
    @ParameterizedTest
    @CsvSource({
        // the public S3 is found by the region
        "s3.amazonaws.com, https://backups.s3.eu-west-1.amazonaws.com/a",
        "s3.eu-west-1.amazonaws.com, https://backups.s3.eu-west-1.amazonaws.com/a",
        "s3-us-west-2.amazonaws.com, https://backups.s3.eu-west-1.amazonaws.com/a",
        // a private network, certified cryptography, IPv6
        "bucket.vpce-1a2b-3c4d.s3.eu-west-1.vpce.amazonaws.com,"
                + " https://backups.bucket.vpce-1a2b-3c4d.s3.eu-west-1.vpce.amazonaws.com/a",
        "s3-fips.us-east-1.amazonaws.com, https://backups.s3-fips.us-east-1.amazonaws.com/a",
        "s3-fips.dualstack.us-east-1.amazonaws.com, https://backups.s3-fips.dualstack.us-east-1.amazonaws.com/a",
        "s3.dualstack.eu-west-1.amazonaws.com, https://backups.s3.dualstack.eu-west-1.amazonaws.com/a",
        // a third-party server hosted on AWS
        "oss-cn-hangzhou.aliyuncs.com, https://backups.oss-cn-hangzhou.aliyuncs.com/a",
        "s3-minio-1.elb.eu-west-1.amazonaws.com, https://s3-minio-1.elb.eu-west-1.amazonaws.com/backups/a",
        "ec2-192-0-2-1.compute-1.amazonaws.com:9000, https://ec2-192-0-2-1.compute-1.amazonaws.com:9000/backups/a",
        "minio.example:9000, https://minio.example:9000/backups/a"
    })
    void requestsGoToTheEndpointThatIsGiven(String endpoint, String expected) {
        var settings = new S3Settings(
                new S3Settings.Place("backups", "eu-west-1", ""),
                new S3Settings.Connection(endpoint, S3Settings.Lookup.AUTO, false, false, "", ProxyRules.NONE),
                Optional.of(new S3Settings.Credentials("key", "secret", "")),
                Duration.ofSeconds(5));
        var asked = new Asked();

        try (var client = S3Clients.client(settings, asked)) {
            assertThatThrownBy(() -> client.headObject(
                            request -> request.bucket("backups").key("a")))
                    .isInstanceOf(SdkException.class);
        }

        assertThat(asked.addresses).containsOnly(expected);
    }

    /** Records the destinations of requests without sending them. */
    private static final class Asked implements SdkHttpClient {
        private final List<String> addresses = new ArrayList<>();

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            addresses.add(request.httpRequest().getUri().toString());
            throw SdkException.create("not sent", null);
        }

        @Override
        public void close() {}
    }
}

package io.kvorum.snapshot.s3;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;

/** Creates S3 clients from the settings. Stateless. */
final class S3Clients {
    /** The maximum number of attempts for a request. The backoff between attempts doubles, up to 20 seconds. */
    private static final int TRIES = 5;

    private S3Clients() {}

    static S3Client client(S3Settings settings, SdkHttpClient http) {
        S3Settings.Connection connection = settings.connection();
        var builder = S3Client.builder()
                .httpClient(http)
                .region(Region.of(settings.place().region()))
                .credentialsProvider(credentials(settings))
                .serviceConfiguration(S3Configuration.builder()
                        .pathStyleAccessEnabled(connection.hasBucketInPath())
                        .expectContinueEnabled(false)
                        // over plain HTTP; older S3-compatible servers reject per-chunk signatures
                        .chunkedEncodingEnabled(false)
                        .build())
                // parts carry an MD5, which every server checks; many S3-compatible servers reject newer checksums
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .overrideConfiguration(
                        change -> change.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(TRIES)
                                .build()));
        if (!connection.isOfRegion()) {
            builder.endpointOverride(connection.address());
        }
        return builder.build();
    }

    private static AwsCredentialsProvider credentials(S3Settings settings) {
        return settings.credentials()
                .<AwsCredentialsProvider>map(keys -> StaticCredentialsProvider.create(
                        keys.sessionToken().isEmpty()
                                ? AwsBasicCredentials.create(keys.accessKey(), keys.secretKey())
                                : AwsSessionCredentials.create(
                                        keys.accessKey(), keys.secretKey(), keys.sessionToken())))
                .orElseGet(() -> DefaultCredentialsProvider.builder().build());
    }

    static SdkHttpClient http(S3Settings.Connection connection) {
        return UrlConnectionHttpClient.create(new HttpConnections(connection));
    }
}

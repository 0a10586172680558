package io.kvorum.snapshots;

import java.util.List;
import java.util.Optional;

/**
 * An S3 option, shared by the server's flags, its configuration file and {@code etcd-snapshot}.
 *
 * @param name the flag without {@code --etcd-s3-}
 * @param variable the environment variable used when the flag is not set
 */
public record S3Option(String name, Form form, String help, Optional<String> variable) {
    /** The type of an option's value. */
    public enum Form {
        TEXT,
        /** A boolean flag, which is true when given without a value. */
        SWITCH,
        /** A string whose value is never displayed. */
        SECRET
    }

    /** All options, in the order of the help. */
    public static final List<S3Option> ALL = List.of(
            of("endpoint", Form.TEXT, "S3 endpoint (default s3.amazonaws.com)"),
            of("endpoint-ca", Form.TEXT, "CA file used to verify the S3 endpoint's certificate"),
            of("skip-ssl-verify", Form.SWITCH, "Skip verification of the S3 endpoint's certificate"),
            secret("access-key", "S3 access key", "AWS_ACCESS_KEY_ID"),
            secret("secret-key", "S3 secret key", "AWS_SECRET_ACCESS_KEY"),
            secret("session-token", "S3 session token", "AWS_SESSION_TOKEN"),
            of("bucket", Form.TEXT, "S3 bucket name"),
            of("bucket-lookup-type", Form.TEXT, "S3 bucket lookup type: auto, dns or path"),
            of("region", Form.TEXT, "S3 region (default us-east-1)"),
            of("folder", Form.TEXT, "Key prefix in the S3 bucket"),
            of("proxy", Form.SECRET, "Proxy for S3 requests, such as http://HOST:PORT"),
            of("config-secret", Form.TEXT, "Secret in kube-system that contains the S3 settings"),
            of("insecure", Form.SWITCH, "Connect to S3 over plain HTTP"),
            of("retention", Form.TEXT, "Number of snapshots to keep in S3"),
            of("timeout", Form.TEXT, "Timeout of one S3 transfer (default 5m)"));

    private static S3Option of(String name, Form form, String help) {
        return new S3Option(name, form, help, Optional.empty());
    }

    private static S3Option secret(String name, String help, String variable) {
        return new S3Option(name, Form.SECRET, help, Optional.of(variable));
    }
}

package io.kvorum.snapshots;

import java.util.List;
import java.util.Optional;

/**
 * One setting of the bucket, as the server's flags, its configuration and {@code etcd-snapshot} all take it.
 *
 * @param name the flag without {@code --etcd-s3-}
 * @param variable of the environment that says it where no flag does
 */
public record S3Option(String name, Form form, String help, Optional<String> variable) {
    /** What it holds. */
    public enum Form {
        TEXT,
        /** True when given without a value. */
        SWITCH,
        /** Text that is never shown. */
        SECRET
    }

    /** All there are, in the order of the help. */
    public static final List<S3Option> ALL = List.of(
            of("endpoint", Form.TEXT, "Address of the S3 server (default s3.amazonaws.com)"),
            of("endpoint-ca", Form.TEXT, "File with the authority of its certificate"),
            of("skip-ssl-verify", Form.SWITCH, "Do not check its certificate"),
            secret("access-key", "Access key", "AWS_ACCESS_KEY_ID"),
            secret("secret-key", "Secret key", "AWS_SECRET_ACCESS_KEY"),
            secret("session-token", "Session token", "AWS_SESSION_TOKEN"),
            of("bucket", Form.TEXT, "Name of the bucket"),
            of("bucket-lookup-type", Form.TEXT, "Where the bucket's name goes: auto, dns or path"),
            of("region", Form.TEXT, "Region (default us-east-1)"),
            of("folder", Form.TEXT, "Folder in the bucket"),
            of("proxy", Form.TEXT, "Proxy to reach it by, such as http://HOST:PORT"),
            of("config-secret", Form.TEXT, "Secret in kube-system that holds these settings"),
            of("insecure", Form.SWITCH, "Use plain HTTP"),
            of("retention", Form.TEXT, "How many to keep in the bucket"),
            of("timeout", Form.TEXT, "Deadline of one transfer (default 5m)"));

    private static S3Option of(String name, Form form, String help) {
        return new S3Option(name, form, help, Optional.empty());
    }

    private static S3Option secret(String name, String help, String variable) {
        return new S3Option(name, Form.SECRET, help, Optional.of(variable));
    }
}

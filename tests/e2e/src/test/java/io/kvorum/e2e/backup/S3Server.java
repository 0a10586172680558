package io.kvorum.e2e.backup;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.util.List;

/** SeaweedFS on a lab host, with the bucket {@code site}. */
record S3Server(String endpoint) {
    static final String TARGET = "s3://site/shop";
    static final String CREDENTIALS = "AWS_ACCESS_KEY_ID=shop AWS_SECRET_ACCESS_KEY=shop-secret";

    static S3Server start(BackupSite site, String host) {
        Shell.Outcome found = new Shell()
                .run(
                        BackupSite.LIMIT,
                        List.of(Lab.repository().resolve("tests/lab/seaweedfs").toString()));
        assumeTrue(found.exitCode() != 77, "SeaweedFS needs micromamba");
        String weed = found.expectSuccess().strip();
        String address = site.lab.address(host);
        site.lab.spawn(
                host,
                "s3",
                List.of(
                        "sh",
                        "-c",
                        ("cd /var/lib/rancher; %s exec %s server -dir=. -ip=%s -s3 -volume.max=100 -master.volumeSizeLimitMB=500"
                                        + " -filer.localSocket=/run/filer.sock -s3.localSocket=/run/s3.sock")
                                .formatted(CREDENTIALS, weed, address)));
        var server = new S3Server(address + ":8333");
        Await.until(
                "the bucket",
                BackupSite.LIMIT,
                () -> site.attempt(host, "%1$s -X PUT || true; %1$s/ready -X PUT -d yes".formatted(server.curl()))
                                .exitCode()
                        == 0,
                () -> site.lab.log(host, "s3"));
        return server;
    }

    /** Returns a command that ends with the bucket's URL. */
    String curl() {
        return "curl -sf -m 20 --aws-sigv4 aws:amz:us-east-1:s3 -u shop:shop-secret -H x-amz-content-sha256:UNSIGNED-PAYLOAD http://%s/site"
                .formatted(endpoint);
    }

    String configuration() {
        return """
                backup-target: [%s]
                backup-disable-schedule: true
                etcd-s3-endpoint: %s
                etcd-s3-insecure: true
                etcd-s3-access-key: shop
                etcd-s3-secret-key: shop-secret
                """.formatted(TARGET, endpoint);
    }

    String restoreCommand(String token) {
        return "%s k3s backup restore --backup-target %s --etcd-s3-endpoint %s --etcd-s3-insecure --token %s"
                .formatted(CREDENTIALS, TARGET, endpoint, token);
    }
}

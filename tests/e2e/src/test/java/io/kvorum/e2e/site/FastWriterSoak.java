package io.kvorum.e2e.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Updates an object of 500 KB ten times a second on one server with the default quota. */
class FastWriterSoak {
    private static final int MINUTES = Integer.getInteger("site.minutes", 60);
    private static final int WRITES_PER_MINUTE = 600;
    /** Alternates between two contents, because the server does not store an unchanged object. */
    private static final String MINUTE = """
        cd %s/server/tls
        for write in $(seq %d); do
          [ $write = 1 ] || echo next
          printf '%%s\\n' 'url = https://127.0.0.1:6443/api/v1/namespaces/default/configmaps/large' "upload-file = /run/large-$((write %% 2))" \\
            'cacert = server-ca.crt' 'cert = client-admin.crt' 'key = client-admin.key' 'noproxy = *' 'max-time = 30' \\
            'header = "Content-Type: application/json"' 'output = /dev/null' 'write-out = "%%{http_code}\\n"'
        done | curl -s --rate 10/s -K - | sort | uniq -c
        """.formatted(ScriptedCluster.DATA, WRITES_PER_MINUTE);

    @RegisterExtension
    private static final Lab lab = new Lab("writer", "10.182.5", 1);

    @Test
    void theDatastoreDoesNotFill() {
        var site = new ScriptedCluster(lab);
        site.cluster.form(List.of("h1"));
        site.run("""
            kubectl create configmap large
            for each in 0 1; do
              printf '{"metadata": {"name": "large"}, "data": {"value": "%s"}}' $(head -c 375000 /dev/urandom | base64 -w0) >/run/large-$each
            done
            """);
        long start = System.nanoTime();

        for (int minute = 1; minute <= MINUTES; minute++) {
            assertThat(site.run(MINUTE))
                    .as("the responses of minute %d", minute)
                    .isEqualTo(WRITES_PER_MINUTE + " 200");
            System.out.printf(
                    "%d writes in %d s; etcd has %s MiB%n",
                    minute * WRITES_PER_MINUTE,
                    (System.nanoTime() - start) / 1_000_000_000,
                    site.run("du -sm %s/server/db/etcd | cut -f1".formatted(ScriptedCluster.DATA)));
        }

        assertThat(site.cluster.etcdctl("h1", "alarm", "list")).doesNotContain("NOSPACE");
    }
}

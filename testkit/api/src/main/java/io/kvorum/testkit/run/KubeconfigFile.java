package io.kvorum.testkit.run;

import io.kvorum.testkit.process.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The kubeconfig of a session. The file is written on first use, and only its owner can read it. Thread-safe. */
public final class KubeconfigFile {
    private final Session session;
    private @Nullable Path path;
    private boolean isDeleted;

    public KubeconfigFile(Session session) {
        this.session = session;
    }

    public String yaml() {
        return """
                apiVersion: v1
                kind: Config
                current-context: kvorum
                clusters:
                - name: kvorum
                  cluster:
                    server: %s
                    certificate-authority-data: %s
                contexts:
                - name: kvorum
                  context:
                    cluster: kvorum
                    user: admin
                    namespace: %s
                users:
                - name: admin
                  user:
                    token: "%s"
                """.formatted(session.url(), session.caBundle(), session.namespace(), session.token());
    }

    public synchronized Path path() {
        if (isDeleted) {
            throw new IllegalStateException("this Kvorum is closed");
        }
        if (path == null) {
            try {
                Path created = Files.createTempFile("kvorum-", ".kubeconfig");
                created.toFile().deleteOnExit();
                path = Files.writeString(created, yaml());
            } catch (IOException e) {
                throw new UncheckedIOException("failed to write a kubeconfig to the temporary directory", e);
            }
        }
        return path;
    }

    public synchronized void delete() {
        isDeleted = true;
        if (path != null) {
            // Windows cannot delete a file that is open; deleteOnExit tries again.
            path.toFile().delete();
        }
    }
}

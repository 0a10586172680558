package io.kvorum.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The version of this build, which {@code dist/version} computes and the distribution stores on its class path.
 *
 * @param release the version of the Maven artifacts, such as {@code 1.0.0}
 * @param kubernetes such as {@code v1.36.0+kvorum1204.1a2b3c4d}: Kubernetes version, build number and commit
 * @param commit the full hash
 */
public record Version(String release, String kubernetes, String commit) {
    public static final Version CURRENT = read();

    private static final int SHORT_COMMIT_LENGTH = 8;

    public String shortCommit() {
        return commit.substring(0, Math.min(commit.length(), SHORT_COMMIT_LENGTH));
    }

    /** Outside a distribution, as in unit tests, the build number is 0. */
    private static Version read() {
        Properties values = new Properties();
        try (InputStream file = Version.class.getResourceAsStream("/kvorum-version.properties")) {
            if (file != null) {
                values.load(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read the version of this build", failure);
        }
        return new Version(
                values.getProperty("release", "unknown"),
                values.getProperty("version", "v1.36.0+kvorum0"),
                values.getProperty("commit", "unknown"));
    }
}

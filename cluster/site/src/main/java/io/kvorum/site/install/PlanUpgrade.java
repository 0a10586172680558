package io.kvorum.site.install;

import io.kvorum.model.OperatorError;
import io.kvorum.model.Version;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.ReleaseCheck;
import io.kvorum.site.release.Release;
import io.kvorum.site.release.ReleaseFiles;
import io.kvorum.site.release.ReleaseSource;
import io.kvorum.snapshot.s3.ProxyRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Replaces a node's binary for a Plan of the system-upgrade-controller, whose pod then restarts the node. Used by one thread. */
public record PlanUpgrade(InstallHost host, Installation installation) {
    /** @param tag the Plan's version */
    public void run(String tag) throws IOException {
        String location = host.variable("GITHUB_URL", installation.releases());
        if (location.isEmpty()) {
            throw new OperatorError(
                    "the release URL is unknown: rerun install.sh with GITHUB_URL, or set it in the Plan's upgrade.envs");
        }
        var source = new ReleaseSource(() -> location, new ProxyRules("", host.variables()));
        Release release = find(source, tag);
        String version = release.version();
        String checksum = release.verifiedChecksum(Release.ownArchitecture());
        if (ReleaseFiles.checksumOf(installation.binary()).equals(checksum)) {
            host.info("%s is already at %s".formatted(installation.binary(), version));
        } else if (Release.isOlder(version, Version.CURRENT.kubernetes())) {
            // For example a reinstalled host, for which the Plan is not done yet.
            host.info("%s is newer than %s and is not downgraded; to roll back, see docs/operating/upgrades.md"
                    .formatted(installation.binary(), version));
        } else {
            var files = new ReleaseFiles(installation.state().resolve("download"));
            download(files, checksum, source.binary(release, Release.ownArchitecture()));
            replace(files.file(checksum), version);
            files.retain(List.of());
        }
    }

    /** An image tag has a hyphen in place of the version's plus sign. */
    private Release find(ReleaseSource source, String tag) throws IOException {
        if (tag.contains("k3s")) {
            String latest = source.versionOf("stable");
            host.info("%s is a K3s version; using the latest Kvorum release, %s".formatted(tag, latest));
            return source.find(latest);
        }
        return source.find(source.has(tag) ? tag : tag.replaceFirst("-(?=[^-]*$)", "+"));
    }

    /** Continues while it makes progress. An incomplete download stays, so that the next attempt of the Job resumes it. */
    private static void download(ReleaseFiles files, String checksum, ReleaseFiles.Source source) throws IOException {
        files.retain(List.of(checksum));
        while (!Files.exists(files.file(checksum))) {
            long reached = files.downloadedBytes(checksum);
            try {
                var _ = files.download(checksum, source, () -> true);
            } catch (IOException e) {
                if (e instanceof ReleaseFiles.Unusable || files.downloadedBytes(checksum) <= reached) {
                    throw new IOException("could not download the binary: " + e.getMessage(), e);
                }
            }
        }
    }

    private void replace(Path download, String version) throws IOException {
        if (installation.hasRejected(download)) {
            throw new OperatorError("%s has failed on this node before; to try it again, delete %s"
                    .formatted(version, installation.rejectedFile()));
        }
        Path staged = installation.binary().resolveSibling(".k3s.new.plan");
        try {
            ReleaseCheck check = installation.stageAndCheck(download, staged);
            if (check.objection().isPresent()) {
                throw new OperatorError("%s was not installed, because %s"
                        .formatted(version, check.objection().get()));
            }
            installation.replace(staged, installation.isSetUp());
        } finally {
            Files.deleteIfExists(staged);
        }
    }
}

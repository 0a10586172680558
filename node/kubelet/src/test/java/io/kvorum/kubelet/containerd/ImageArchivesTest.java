package io.kvorum.kubelet.containerd;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageArchivesTest {
    private static final String IMAGE = "rancher/klipper-helm:v1";
    private static final String STAND_IN = "stand-in.invalid/traefik:bundled";

    @TempDir
    private Path place;

    /** A fake ctr that records its imports. */
    private Path ctr() throws IOException {
        Path ctr = Files.writeString(place.resolve("ctr"), "#!/bin/sh\necho \"$@\" >>" + place.resolve("told") + "\n");
        assertThat(ctr.toFile().setExecutable(true)).isTrue();
        return ctr;
    }

    /** Archives with one on-demand archive that contains this image. */
    private ImageArchives withOnDemand(String image) throws IOException {
        Path onDemand = Files.createDirectories(place.resolve("bundled/on-demand"));
        Files.writeString(
                place.resolve("index.json"),
                "{\"annotations\":{\"io.containerd.image.name\":\"docker.io/%s\"}}".formatted(image));
        Path archive = onDemand.resolve("spare.tar");
        Command.of(Duration.ofSeconds(10), "tar", "-cf", archive.toString(), "-C", place.toString(), "index.json")
                .runOrThrow();
        ctr();
        return new ImageArchives(
                ContainerdFixture.settings(place, ContainerDefaults.USUAL, ContainerdFixture.HOST),
                place.resolve("bundled"),
                Optional.empty());
    }

    /** Puts an archive with this one file into agent/images; tar compresses it according to its name. */
    private void provide(String archive, String file, String content) throws IOException {
        Files.createDirectories(NodePaths.under(place).containerdRoot());
        Path images = Files.createDirectories(NodePaths.under(place).images());
        Files.writeString(place.resolve(file), content);
        Command.of(
                        Duration.ofSeconds(10),
                        "tar",
                        "-caf",
                        images.resolve(archive).toString(),
                        "-C",
                        place.toString(),
                        file)
                .runOrThrow();
    }

    /** Creates an archive like those of the distribution. Its manifest has the digest sha256:bundled. */
    private Path bundle(String archive, String... images) throws IOException {
        Path layout = Files.createDirectories(place.resolve("layout/blobs")).getParent();
        String manifests = Stream.of(images)
                .map("{\"digest\":\"sha256:bundled\",\"annotations\":{\"io.containerd.image.name\":\"%s\"}}"::formatted)
                .collect(Collectors.joining(","));
        Files.writeString(layout.resolve("index.json"), "{\"manifests\":[" + manifests + "]}");
        Files.writeString(layout.resolve("oci-layout"), "{}");
        Files.writeString(layout.resolve("mkimage-layers"), "");
        Path file = place.resolve("bundled").resolve(archive);
        Command.of(Duration.ofSeconds(10), "tar", "-cf", file.toString(), "-C", layout.toString(), ".")
                .runOrThrow();
        return file;
    }

    @Test
    void aStandInTakesNeitherTheNamesNorTheFilesOfTheAdministrator() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        Files.writeString(ctr(), "cat >>" + place.resolve("input"), StandardOpenOption.APPEND);
        bundle("on-demand/traefik.tar", "traefik:3.7.9", "traefik:3.7.1");
        provide("traefik.tar", "manifest.json", "[{\"RepoTags\": [\"traefik:3.7.1\"]}]");

        assertThat(archives.importNew()).isEqualTo(1);
        assertThat(archives.bringBack(STAND_IN)).isTrue();

        assertThat(place.resolve("input")).content().contains(STAND_IN).doesNotContain("traefik:3.7");
        assertThat(NodePaths.under(place).images().resolve("traefik.tar"))
                .content()
                .contains("RepoTags");
        assertThat(archives.standInFor("traefik:3.7.9")).contains(STAND_IN);
        assertThat(archives.standInFor("traefik:3.7.1")).isEmpty();
    }

    @Test
    void noApplicationImageHasAStandIn() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        bundle("nginx.tar", "nginx:latest");
        bundle("busybox.tar", "busybox:latest");

        assertThat(archives.importNew()).isZero();
        assertThat(archives.standInFor("nginx")).isEmpty();
        assertThat(archives.standInFor("busybox")).isEmpty();
    }

    @Test
    void theAdministratorsArchiveWinsOverTheImagesOfComponents() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        bundle("k3s.tar", "rancher/k3s:v1", "rancher/k3s:latest");
        provide("apps.tar", "manifest.json", "[{\"RepoTags\": [\"rancher/k3s:v1\", \"%s\"]}]".formatted(IMAGE));

        archives.importNew();

        assertThat(archives.bring(IMAGE)).isFalse();
        assertThat(place.resolve("told")).content().contains("k3s.tar").endsWith("apps.tar\n");
    }

    /** ctr 2 prints hyphens as spaces and cuts names at 40 characters. */
    @Test
    void imageNamesComeFromTheArchiveAndNotFromCtr() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        Files.writeString(
                ctr(), "cat >/dev/null; echo 'docker.io/rancher/k3s:v1.28.5 k3s1 saved'\n", StandardOpenOption.APPEND);
        provide("oci.tar", "index.json", """
                {"manifests": [{"annotations": {"io.containerd.image.name": "docker.io/rancher/k3s:v1.28.5-k3s1"}}]}""");
        provide("docker.tar.gz", "./manifest.json", """
                [{"RepoTags": ["shop-till:1", "localhost:5000/a-b"]}, {"RepoTags": null}, {"RepoTags": ["shop/db:2"]}]""");

        assertThat(archives.importNew()).isEqualTo(2);

        assertThat(archives.images())
                .containsExactlyInAnyOrder(
                        "docker.io/rancher/k3s:v1.28.5-k3s1",
                        "docker.io/library/shop-till:1",
                        "localhost:5000/a-b:latest",
                        "docker.io/shop/db:2");
    }

    @Test
    void anOnDemandImageIsImportedWhenAPodRequestsIt() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);

        assertThat(archives.importNew()).isZero();
        assertThat(archives.bring("busybox:1")).isFalse();
        assertThat(archives.bring("rancher/klipper-helm:v2")).isFalse();
        assertThat(place.resolve("told")).doesNotExist();
        assertThat(archives.bring(IMAGE)).isTrue();
        assertThat(place.resolve("told"))
                .content()
                .contains("images import --snapshotter overlayfs " + place.resolve("bundled/on-demand/spare.tar"));
        assertThat(archives.bring("docker.io/" + IMAGE)).isTrue();
    }

    @Test
    void aFailedImportIsRetriedAlthoughAnotherSucceeded() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        Files.writeString(ctr(), "case $* in *till.tar) exit 1;; esac\n", StandardOpenOption.APPEND);
        provide("till.tar", "manifest.json", "[{\"RepoTags\": [\"till:1\"]}]");
        provide("shop.tar", "manifest.json", "[{\"RepoTags\": [\"shop:1\"]}]");
        assertThat(archives.importNew()).isEqualTo(1);
        ctr();

        assertThat(archives.importNew()).isEqualTo(1);
    }

    @Test
    void aDamagedRecordOfImportsIsRebuilt() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        provide("a.tar", "manifest.json", "[{\"RepoTags\": [\"till:1\"]}]");
        archives.importNew();
        Path record = NodePaths.under(place).containerdRoot().resolve("imported-archives");
        String text = Files.readString(record);

        for (String damaged : List.of(text.substring(0, text.length() - 6), "a=\\" + "uZ\n")) {
            Files.writeString(record, damaged);
            assertThat(archives.importNew()).isEqualTo(1);
            assertThat(archives.images()).containsExactly("docker.io/library/till:1");
        }
    }

    /** For example by crictl rmi --prune on an air-gapped node. */
    @Test
    void aRemovedImageIsImportedAgainFromItsArchive() throws IOException {
        ImageArchives archives = withOnDemand(IMAGE);
        provide("till.tar", "manifest.json", "[{\"RepoTags\": [\"till:latest\"]}]");
        assertThat(archives.importNew()).isEqualTo(1);
        assertThat(archives.importNew()).isZero();
        Files.delete(place.resolve("told"));

        assertThat(archives.bringBack("till:2")).isFalse();
        assertThat(place.resolve("told")).doesNotExist();
        assertThat(archives.bringBack("till")).isTrue();
        assertThat(place.resolve("told")).content().contains("till.tar");
    }

    @Test
    void anImageForAnyVersionIsImportedUnderTheRequestedTag() throws IOException {
        ImageArchives archives = withOnDemand("rancher/k3s-upgrade:any");

        assertThat(archives.bring("rancher/k3s:v1")).isFalse();
        assertThat(archives.bring("rancher/k3s-upgrade:v1.36.1-k3s1")).isTrue();
        assertThat(place.resolve("told"))
                .content()
                .contains("tag --force docker.io/rancher/k3s-upgrade:any docker.io/rancher/k3s-upgrade:v1.36.1-k3s1");
    }
}

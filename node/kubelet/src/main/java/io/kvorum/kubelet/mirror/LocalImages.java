package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageReferences;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.ImageRecords;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.kubelet.image.ImageName;
import io.kvorum.kubelet.image.PullRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/** The images in this node's runtime that a namespace may use. Thread-safe. */
record LocalImages(CriClient cri, PullRecords records, Blobs blobs, Supplier<String> architecture) {
    /** Returns no digest if the image's manifests are missing or invalid. */
    Set<String> blobsOf(ImageRecords.Target image) {
        try {
            return ImageParts.read(image.digest(), architecture.get(), blobs::file)
                    .digests()
                    .collect(Collectors.toSet());
        } catch (IOException | JacksonException _) {
            return Set.of();
        }
    }

    /** Returns the blobs of the versions of the key's repository that its namespace may use. */
    Set<String> blobsOfRepository(ImagePlan.Key key) {
        String repository = ImageReferences.repository(key.image());
        return cri.records().all().entrySet().stream()
                .filter(image -> ImageReferences.repository(image.getKey()).equals(repository))
                .filter(image -> usable(key, image.getKey()).isPresent())
                .flatMap(image -> blobsOf(image.getValue()).stream())
                .collect(Collectors.toSet());
    }

    boolean has(ImagePlan.Key key, ImageVersion version) {
        return usable(key, version.reference(key.image())).isPresent();
    }

    boolean hasName(ImagePlan.Key key) {
        return usable(key, key.image()).isPresent();
    }

    /** Describes the image that has the key's name. Empty for other runtimes than containerd, which report no manifest. */
    Optional<Holding.Content> describe(ImagePlan.Key key) {
        return usable(key, key.image())
                .filter(_ -> cri.isContainerd())
                .flatMap(image -> (image.getRepoDigestsCount() == 0
                                ? Stream.of(image.getId())
                                : image.getRepoDigestsList().stream())
                        .flatMap(reference -> ImageVersion.of(key.image(), reference).stream())
                        .findFirst()
                        .flatMap(version -> content(key, version, image, true)));
    }

    /** An ID could name any image, so the image must also have a name in the key's repository. */
    Optional<Holding.Content> describe(ImagePlan.Key key, ImageVersion version) {
        String repository = ImageReferences.repository(key.image());
        return usable(key, version.reference(key.image()))
                .filter(image -> Stream.concat(image.getRepoTagsList().stream(), image.getRepoDigestsList().stream())
                        .anyMatch(name -> ImageReferences.repository(name).equals(repository)))
                .flatMap(image -> content(key, version, image, false));
    }

    private Optional<Holding.Content> content(ImagePlan.Key key, ImageVersion version, Image image, boolean isNamed) {
        return cri.records()
                .find(version.reference(key.image()))
                .map(target -> new Holding.Content(
                        version, target, records.isPrivate(image.getId()), isNamed, importMillis(key, version)));
    }

    /** Returns 0 unless this version was imported here, and still has the key's name. */
    private long importMillis(ImagePlan.Key key, ImageVersion version) {
        if (!version.isImported()) {
            return 0;
        }
        return usable(key, key.image())
                .filter(image -> image.getId().equals(version.digest()))
                .flatMap(_ -> cri.records().updateTime(ImageReferences.fullName(key.image())))
                .map(Instant::toEpochMilli)
                .orElse(0L);
    }

    private Optional<Image> usable(ImagePlan.Key key, String reference) {
        return !ImageName.isValid(key.image())
                ? Optional.empty()
                : cri.imageStatus(reference).filter(image -> records.allows(image.getId(), key.namespace()));
    }
}

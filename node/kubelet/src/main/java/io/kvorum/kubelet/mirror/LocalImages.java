package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImagePlan;
import io.kvorum.client.image.ImageReferences;
import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.image.ImageName;
import io.kvorum.kubelet.image.PullRecords;
import java.util.Optional;
import java.util.stream.Stream;

/** The images in this node's runtime that a namespace may use. Thread-safe. */
record LocalImages(CriClient cri, PullRecords records) {
    boolean has(ImagePlan.Key key, ImageVersion version) {
        return usable(key, version.reference(key.image())).isPresent();
    }

    boolean hasName(ImagePlan.Key key) {
        return usable(key, key.image()).isPresent();
    }

    /** Describes the image that has the key's name. */
    Optional<Holding.Content> describe(ImagePlan.Key key) {
        return usable(key, key.image())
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
                .map(target -> new Holding.Content(version, target, records.isPrivate(image.getId()), isNamed));
    }

    private Optional<Image> usable(ImagePlan.Key key, String reference) {
        return !ImageName.isValid(key.image())
                ? Optional.empty()
                : cri.imageStatus(reference).filter(image -> records.allows(image.getId(), key.namespace()));
    }
}

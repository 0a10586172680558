package io.kvorum.client.image;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies the content of an image.
 *
 * @param digest that of the registry's manifest, or the ID of an imported image, which no registry knows
 */
public record ImageVersion(String digest, boolean isImported) {
    private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");

    /** The tag of an imported image's copy. Its own tag would hide a newer import on another node. */
    private static final String COPY_TAG = ":kvorum-copy-";

    public ImageVersion {
        if (!isDigest(digest)) {
            throw new IllegalArgumentException("the image digest is invalid");
        }
    }

    public static boolean isDigest(String text) {
        return DIGEST.matcher(text).matches();
    }

    /**
     * Returns empty unless the reference can be a version of the image.
     *
     * @param reference a repository with a digest, or an image ID, as in a container's {@code imageID}
     */
    public static Optional<ImageVersion> of(String image, String reference) {
        int at = reference.indexOf('@');
        String digest = reference.substring(at + 1);
        boolean isOfImage = at < 0 || reference.substring(0, at).equals(ImageReferences.repository(image));
        return isOfImage && isDigest(digest)
                ? Optional.of(new ImageVersion(digest, at < 0)).filter(version -> version.canBeOf(image))
                : Optional.empty();
    }

    /** Returns true for the name under which a container of a copy runs. */
    public static boolean namesCopy(String reference) {
        return reference.contains(COPY_TAG) || reference.contains("@sha256:");
    }

    /** A name with a digest has only that version. */
    public boolean canBeOf(String image) {
        return !image.contains("@") || (!isImported && image.endsWith("@" + digest));
    }

    /** Returns the reference by which the runtime finds this version. */
    public String reference(String image) {
        return isImported ? digest : copyName(image);
    }

    /** Returns the name that a copy gets in the runtime. */
    public String copyName(String image) {
        return ImageReferences.repository(image) + (isImported ? COPY_TAG + digest.substring(7, 19) : "@" + digest);
    }
}

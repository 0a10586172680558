package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.kvorum.cri.runtime.SecurityProfile;
import io.kvorum.cri.runtime.SecurityProfile.ProfileType;
import io.kvorum.kubelet.desired.SetupFailed;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Converts seccomp profiles to CRI.
 *
 * @param directory contains the Localhost profiles
 * @param byDefault true if the default is RuntimeDefault instead of Unconfined
 */
public record SeccompProfiles(Path directory, boolean byDefault) {
    static SecurityProfile runtimeDefault() {
        return profile(ProfileType.RuntimeDefault);
    }

    SecurityProfile of(@Nullable SeccompProfile wanted) {
        if (wanted == null || wanted.getType() == null) {
            return profile(byDefault ? ProfileType.RuntimeDefault : ProfileType.Unconfined);
        }
        return switch (wanted.getType()) {
            case "RuntimeDefault" -> runtimeDefault();
            case "Localhost" ->
                SecurityProfile.newBuilder()
                        .setProfileType(ProfileType.Localhost)
                        .setLocalhostRef(file(wanted.getLocalhostProfile()).toString())
                        .build();
            default -> profile(ProfileType.Unconfined);
        };
    }

    /**
     * Returns the file of a Localhost profile and rejects an invalid path. The API server validates the path too, but static pods
     * bypass that validation, and stored pods are not validated again.
     */
    private Path file(String name) {
        Path file = directory.resolve(name).normalize();
        if (name.startsWith("/") || !file.startsWith(directory.normalize())) {
            throw new SetupFailed(
                    "CreateContainerConfigError",
                    "seccomp localhostProfile \"%s\" must be a relative path below %s".formatted(name, directory));
        }
        return file;
    }

    private static SecurityProfile profile(ProfileType type) {
        return SecurityProfile.newBuilder().setProfileType(type).build();
    }
}

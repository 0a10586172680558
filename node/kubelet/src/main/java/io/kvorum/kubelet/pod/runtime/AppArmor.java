package io.kvorum.kubelet.pod.runtime;

import io.fabric8.kubernetes.api.model.AppArmorProfile;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.runtime.SecurityProfile;
import io.kvorum.cri.runtime.SecurityProfile.ProfileType;
import java.util.Optional;

/** Converts a container's AppArmor profile to CRI. Pure. */
final class AppArmor {
    /** The deprecated annotation prefix, followed by the container's name. */
    private static final String ANNOTATION = "container.apparmor.security.beta.kubernetes.io/";

    private static final String LOCALHOST = "localhost/";

    private AppArmor() {}

    /** The container's profile, otherwise the pod's; empty if the runtime's default applies. */
    static Optional<SecurityProfile> of(Pod pod, Container container) {
        return Optional.ofNullable(container.getSecurityContext())
                .flatMap(context -> Optional.ofNullable(context.getAppArmorProfile()))
                .map(AppArmor::ofField)
                .or(() -> Optional.ofNullable(pod.getMetadata().getAnnotations())
                        .flatMap(all -> Optional.ofNullable(all.get(ANNOTATION + container.getName())))
                        .map(AppArmor::ofAnnotation))
                .or(() -> Optional.ofNullable(pod.getSpec().getSecurityContext())
                        .flatMap(context -> Optional.ofNullable(context.getAppArmorProfile()))
                        .map(AppArmor::ofField));
    }

    private static SecurityProfile ofField(AppArmorProfile profile) {
        return switch (String.valueOf(profile.getType())) {
            case "Localhost" -> onMachine(String.valueOf(profile.getLocalhostProfile()));
            case "Unconfined" -> profile(ProfileType.Unconfined);
            default -> profile(ProfileType.RuntimeDefault);
        };
    }

    private static SecurityProfile ofAnnotation(String text) {
        if (text.startsWith(LOCALHOST)) {
            return onMachine(text.substring(LOCALHOST.length()));
        }
        return profile(text.equals("unconfined") ? ProfileType.Unconfined : ProfileType.RuntimeDefault);
    }

    private static SecurityProfile onMachine(String name) {
        return SecurityProfile.newBuilder()
                .setProfileType(ProfileType.Localhost)
                .setLocalhostRef(name)
                .build();
    }

    private static SecurityProfile profile(ProfileType type) {
        return SecurityProfile.newBuilder().setProfileType(type).build();
    }
}

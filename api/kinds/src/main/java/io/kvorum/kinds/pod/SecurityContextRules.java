package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.kinds.pod.volume.Paths;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the security contexts of a pod and its containers, and the namespaces that it shares with the host. Stateless. */
final class SecurityContextRules {
    private static final Pattern SYSCTL =
            Pattern.compile("([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?");
    private static final Pattern IPC_SYSCTL = Pattern.compile(
            "kernel\\.(sem|shm|shmall|shmmax|shmmni|shm_rmid_forced|msg|msgmax|msgmnb|msgmni)|fs\\.mqueue\\..*");
    private static final int MAX_SYSCTL_CHARS = 253;
    private static final int MAX_APPARMOR_PROFILE_BYTES = 4095;
    private static final List<String> PROFILE_TYPES = List.of("Localhost", "RuntimeDefault", "Unconfined");

    private SecurityContextRules() {}

    static void pod(Field spec) {
        Field context = spec.get("securityContext");
        common(context);
        id(context.get("fsGroup"));
        context.get("supplementalGroups").items().forEach(SecurityContextRules::id);
        sysctls(context.get("sysctls"), spec);
        context.get("fsGroupChangePolicy").oneOfIfPresent(List.of("Always", "OnRootMismatch"));
        context.get("supplementalGroupsPolicy").oneOfIfPresent(List.of("Merge", "Strict"));
        context.get("seLinuxChangePolicy").oneOfIfPresent(List.of("Recursive"));
        Field sharing = spec.get("shareProcessNamespace");
        if (sharing.flag() && spec.get("hostPID").flag()) {
            sharing.reportedAt(context.get("shareProcessNamespace"))
                    .invalid("ShareProcessNamespace and HostPID cannot both be enabled");
        }
        if (hasUserNamespace(spec)) {
            userNamespace(spec);
        }
    }

    static void container(Field context, Field spec) {
        common(context);
        Field procMount = context.get("procMount");
        procMount.oneOfIfPresent(List.of("Default", "Unmasked"));
        // An unmasked /proc exposes the host's kernel unless the pod has a user namespace.
        if (procMount.is("Unmasked") && !hasUserNamespace(spec)) {
            procMount.invalid("`hostUsers` must be false to use `Unmasked`");
        }
        Field escalation = context.get("allowPrivilegeEscalation");
        if (escalation.isPresent() && !escalation.flag()) {
            if (context.get("privileged").flag()) {
                context.invalid("cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
            }
            if (context.get("capabilities", "add").texts().contains("CAP_SYS_ADMIN")) {
                context.invalid("cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN");
            }
        }
    }

    private static void common(Field context) {
        id(context.get("runAsUser"));
        id(context.get("runAsGroup"));
        context.get("seccompProfile").ifPresent(SecurityContextRules::seccomp);
        context.get("appArmorProfile").ifPresent(SecurityContextRules::appArmor);
        context.get("windowsOptions").ifPresent(OsRules::windowsOptions);
    }

    private static void id(Field id) {
        id.between(0, Integer.MAX_VALUE);
    }

    private static boolean hasUserNamespace(Field spec) {
        return spec.get("hostUsers").isPresent() && !spec.get("hostUsers").flag();
    }

    private static void userNamespace(Field spec) {
        String why = "when `hostUsers` is false";
        for (String name : List.of("hostNetwork", "hostPID", "hostIPC")) {
            if (spec.get(name).flag()) {
                spec.get(name.equals("hostNetwork") ? name : "H" + name.substring(1))
                        .forbidden(why);
            }
        }
        Containers.all(spec).stream()
                .map(container -> container.get("volumeDevices"))
                .filter(devices -> !devices.isEmpty())
                .forEach(devices -> devices.forbidden(why));
    }

    private static void sysctls(Field sysctls, Field spec) {
        Set<String> names = new HashSet<>();
        for (Field sysctl : sysctls.items()) {
            Field name = sysctl.get("name");
            if (!name.require()) {
                continue;
            }
            if (name.text().length() > MAX_SYSCTL_CHARS
                    || !SYSCTL.matcher(name.text()).matches()) {
                name.invalid(
                        "must have at most %d characters and match regex ^%s$".formatted(MAX_SYSCTL_CHARS, SYSCTL));
            } else if (!names.add(name.text())) {
                name.duplicate();
            }
            String dotted = name.text().replace('/', '.');
            if (spec.get("hostNetwork").flag() && dotted.startsWith("net.")) {
                name.invalid("may not be specified when 'hostNetwork' is true");
            } else if (spec.get("hostIPC").flag() && IPC_SYSCTL.matcher(dotted).matches()) {
                name.invalid("may not be specified when 'hostIPC' is true");
            }
        }
    }

    private static void seccomp(Field profile) {
        profileType(profile.get("type"), "seccompProfile");
        Field path = profile.get("localhostProfile");
        if (!profile.get("type").is("Localhost")) {
            path.ifPresent(_ -> path.invalid("can only be set when seccomp type is Localhost"));
        } else if (path.isPresent()) {
            Paths.descending(path);
        } else {
            path.required("must be set when seccomp type is Localhost");
        }
    }

    private static void appArmor(Field profile) {
        Field type = profile.get("type");
        Field name = profile.get("localhostProfile");
        profileType(type, "appArmorProfile");
        if (type.is("Localhost")) {
            if (name.isEmpty()) {
                name.required("must be set when AppArmor type is Localhost");
            } else if (!name.is(name.text().strip())) {
                name.invalid("must not be padded with whitespace");
            }
            name.maxBytes(MAX_APPARMOR_PROFILE_BYTES);
        } else if (PROFILE_TYPES.contains(type.text()) && name.isPresent()) {
            name.invalid("can only be set when AppArmor type is Localhost");
        }
    }

    private static void profileType(Field type, String profile) {
        if (type.isEmpty()) {
            type.required("type is required when " + profile + " is set");
        } else {
            type.oneOf(PROFILE_TYPES);
        }
    }
}

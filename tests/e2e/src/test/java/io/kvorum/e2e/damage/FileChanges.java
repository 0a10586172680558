package io.kvorum.e2e.damage;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checksums of a host's files before the damage, after it, and after the start, with the rules for what a start may change. */
record FileChanges(Map<String, String> intact, Map<String, String> damaged, Map<String, String> after) {
    /** Files that define the cluster, so that new content is not a repair. */
    private static final Pattern IDENTITY =
            Pattern.compile("/server/(tls/.*-ca\\.(crt|key)|tls/service\\.key|token|cred/encryption-config\\.json)$");
    /** Files whose damage would take effect later, even if the start does not read them. */
    private static final Pattern USED_LATER =
            Pattern.compile("\\.(crt|key|backup)$|token$|^/etc/rancher/|/agent/etc/|/data/cni/|/fs/");

    private static final Pattern KEPT_BY_REFUSAL =
            Pattern.compile("/k3s/server/|^/etc/rancher/|/agent/[^/]+$|^/var/lib/kubelet/pods/");
    private static final Pattern WITHOUT_DATA = Pattern.compile("(lock|lock\\.mdb|-shm|\\.so|/reserve)$");

    boolean isStillDamaged(String file) {
        return isSame(damaged, after, file) && !isSame(intact, after, file);
    }

    boolean lacksRepair(String file) {
        return USED_LATER.matcher(file).find() && isStillDamaged(file);
    }

    List<String> replacedIdentity() {
        return changed().filter(IDENTITY.asPredicate()).toList();
    }

    List<String> forbiddenForRefusal() {
        return changed()
                .filter(KEPT_BY_REFUSAL.asPredicate())
                .filter(WITHOUT_DATA.asPredicate().negate())
                .toList();
    }

    /** The files that the start created, deleted or changed, other than back to their intact content. */
    private Stream<String> changed() {
        return Stream.concat(damaged.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(file -> !isSame(damaged, after, file) && !isSame(intact, after, file));
    }

    private static boolean isSame(Map<String, String> one, Map<String, String> other, String file) {
        return one.getOrDefault(file, "").equals(other.getOrDefault(file, ""));
    }
}

package io.kvorum.kubelet.config;

import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.CpuSet;
import io.kvorum.kubelet.linux.CpuTopology;
import io.kvorum.kubelet.linux.KernelDefaults;
import io.kvorum.model.argument.UnsupportedValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks kubelet settings against this host, without changing it. Each method throws {@link IllegalArgumentException}. Stateless. */
public final class SettingChecks {
    private SettingChecks() {}

    /** Returns true for the certificate and key that the node creates and renews itself, which CIS remediations name explicitly. */
    public static boolean isGeneratedServingFile(String file) {
        return file.endsWith("/agent/serving-kubelet.crt") || file.endsWith("/agent/serving-kubelet.key");
    }

    static void servingFile(String file) {
        if (!isGeneratedServingFile(file)) {
            readable(file);
        }
    }

    static void readable(String file) {
        if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException("cannot read " + file);
        }
    }

    static void healthPort(int port) {
        if (port == 0) {
            throw new UnsupportedValue("k3s doctor needs the health endpoint on 127.0.0.1");
        }
    }

    static void cpuManagerPolicy(String policy) {
        if (policy.equals("static") && !new Cgroups().hasController("cpuset")) {
            throw new IllegalArgumentException("the static policy requires the cpuset cgroup controller");
        }
    }

    static void reservedCpus(CpuSet reserved) {
        CpuSet online = CpuTopology.ofHost().online();
        if (!online.containsAll(reserved) || online.equals(reserved)) {
            throw new IllegalArgumentException("must be some, but not all, of the online CPUs " + online);
        }
    }

    static void kernelDefaults(boolean isProtected) {
        if (isProtected) {
            kernelDefaultsIn(Path.of("/proc/sys"));
        }
    }

    static void kernelDefaultsIn(Path sysctls) {
        List<String> differences = new KernelDefaults(sysctls).differences();
        if (!differences.isEmpty()) {
            throw new IllegalArgumentException(
                    "set these kernel parameters in /etc/sysctl.d: " + String.join(", ", differences));
        }
    }
}

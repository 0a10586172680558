package io.kvorum.kubelet.linux;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The two layouts of the cgroups of pods, with upstream's names. */
public enum CgroupDriver {
    /** The kubelet and the runtime create directories: {@code /kubepods/burstable/pod1-2/ID}. */
    CGROUPFS("cgroupfs"),
    /** systemd creates units: {@code /kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1_2.slice}. */
    SYSTEMD("systemd");

    private static final Pattern POD_DIRECTORY = Pattern.compile("pod(.+)");
    private static final Pattern POD_SLICE = Pattern.compile("kubepods(?:-[a-z]+)?-pod(.+)\\.slice");

    private final String text;

    CgroupDriver(String text) {
        this.text = text;
    }

    /** The value of the kubelet's {@code cgroup-driver}. */
    public String text() {
        return text;
    }

    /** The path of a cgroup that is named like {@code /kubepods/burstable}. */
    public String path(String name) {
        if (this == CGROUPFS) {
            return name;
        }
        StringBuilder path = new StringBuilder();
        String slice = "";
        for (String level : name.substring(1).split("/")) {
            slice += (slice.isEmpty() ? "" : "-") + level.replace('-', '_');
            path.append('/').append(slice).append(".slice");
        }
        return path.toString();
    }

    /** The path of the cgroup that containerd creates for a container. */
    public String containerPath(String podName, String containerId) {
        return path(podName) + "/" + (this == CGROUPFS ? containerId : "cri-containerd-" + containerId + ".scope");
    }

    /** The UID in the directory name of a pod's cgroup; empty for other directories. */
    public Optional<String> podUid(String directory) {
        Matcher name = (this == CGROUPFS ? POD_DIRECTORY : POD_SLICE).matcher(directory);
        return name.matches() ? Optional.of(name.group(1).replace('_', '-')) : Optional.empty();
    }
}

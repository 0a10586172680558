package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.CgroupValues;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.meter.Histograms;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Creates and removes cgroups by name, with the node's cgroup driver. Thread-safe, with one thread for each cgroup. */
public final class CgroupManager {
    private final CgroupDriver driver;
    private final Cgroups files;
    private final SystemdSlices slices;
    private final Histograms durations;
    /** One entry for each existing cgroup, so that unchanged values cost no call to systemd. */
    private final Map<String, CgroupValues> knownToSystemd = new ConcurrentHashMap<>();

    public CgroupManager(CgroupDriver driver, Cgroups files, SystemdSlices slices, Histograms durations) {
        this.driver = driver;
        this.files = files;
        this.slices = slices;
        this.durations = durations;
    }

    CgroupDriver driver() {
        return driver;
    }

    Cgroups files() {
        return files;
    }

    /**
     * Applies the values to the cgroup. Writes the cgroup files with either driver, because systemd applies values asynchronously and
     * has no settings for huge pages.
     *
     * @throws io.kvorum.process.CommandFailed if systemd rejects the slice
     */
    void apply(String name, CgroupValues values) {
        String path = driver.path(name);
        long startNanos = System.nanoTime();
        boolean exists = files.exists(path);
        try {
            if (driver == CgroupDriver.SYSTEMD && !(values.equals(knownToSystemd.get(name)) && exists)) {
                slices.apply(path, values);
                knownToSystemd.put(name, values);
            }
            files.create(path, values);
        } finally {
            durations.observeSince(startNanos, exists ? "update" : "create");
        }
    }

    /** Removes the cgroup. A process in the cgroup may prevent the removal; the next call tries again. */
    void remove(String name) {
        String path = driver.path(name);
        knownToSystemd.remove(name);
        long startNanos = System.nanoTime();
        try {
            if (driver == CgroupDriver.SYSTEMD && files.exists(path)) {
                slices.stop(path);
            }
            files.remove(path);
        } finally {
            durations.observeSince(startNanos, "destroy");
        }
    }
}

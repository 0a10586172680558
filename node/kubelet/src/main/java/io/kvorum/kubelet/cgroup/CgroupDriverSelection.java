package io.kvorum.kubelet.cgroup;

import io.kvorum.kubelet.desired.QosClass;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.Cgroups;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Selects the cgroup driver at the start of a node. Stateless. */
public final class CgroupDriverSelection {
    private static final Logger LOG = LoggerFactory.getLogger(CgroupDriverSelection.class);

    private CgroupDriverSelection() {}

    /**
     * Selects the cgroup driver. The default is the systemd driver on hosts with cgroup v2 and systemd. Running pods cannot be moved, so
     * their driver remains in use until they are gone.
     */
    public static CgroupDriver select(Cgroups cgroups, boolean hasSystemd, Optional<CgroupDriver> configured) {
        if (!cgroups.isUnified() || !hasSystemd) {
            if (configured.equals(Optional.of(CgroupDriver.SYSTEMD))) {
                LOG.atWarn().log("the systemd cgroup driver needs cgroup v2, systemd and D-Bus; using cgroupfs");
            }
            return CgroupDriver.CGROUPFS;
        }
        CgroupDriver wanted = configured.orElse(CgroupDriver.SYSTEMD);
        CgroupDriver selected = Stream.concat(Stream.of(wanted), Stream.of(CgroupDriver.values()))
                .filter(driver -> cgroups.isPopulated(driver.path(QosClass.GUARANTEED.cgroup())))
                .findFirst()
                .orElse(wanted);
        if (selected != wanted) {
            LOG.atInfo()
                    .addKeyValue("driver", selected.text())
                    .addKeyValue("afterReboot", wanted.text())
                    .log("keeping the cgroup driver of the running pods");
        }
        return selected;
    }
}

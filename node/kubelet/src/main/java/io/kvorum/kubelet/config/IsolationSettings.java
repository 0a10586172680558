package io.kvorum.kubelet.config;

/**
 * The kubelet's settings for the cgroups of pods.
 *
 * @param podMaxPids the limit on the processes and threads of each pod; zero for none, or {@link #AUTOMATIC}
 * @param enforcesAllocatable true if all pods together are limited to the capacity minus what is reserved
 * @param singleProcessOomKill true if, on cgroup v2 too, the OOM killer kills one process instead of the whole container
 */
public record IsolationSettings(long podMaxPids, boolean enforcesAllocatable, boolean singleProcessOomKill) {
    public static final long AUTOMATIC = -1;

    public static final IsolationSettings DEFAULT = of(KubeletSettings.DEFAULTS);

    static IsolationSettings of(KubeletSettings settings) {
        return new IsolationSettings(
                settings.isSet(KubeletOptions.POD_MAX_PIDS) ? settings.get(KubeletOptions.POD_MAX_PIDS) : AUTOMATIC,
                settings.get(KubeletOptions.ENFORCE_NODE_ALLOCATABLE).contains("pods"),
                settings.get(KubeletOptions.SINGLE_PROCESS_OOM_KILL));
    }
}

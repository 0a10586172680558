package io.kvorum.kubelet.config;

/**
 * The kubelet's settings for the cgroups of pods.
 *
 * @param podMaxPids the limit on the processes and threads of each pod; zero for none
 * @param enforcesAllocatable true if all pods together are limited to the capacity minus what is reserved
 * @param singleProcessOomKill true if, on cgroup v2 too, the OOM killer ends one process instead of the whole container
 */
public record IsolationSettings(long podMaxPids, boolean enforcesAllocatable, boolean singleProcessOomKill) {
    public static final IsolationSettings DEFAULT = new IsolationSettings(0, true, false);
}

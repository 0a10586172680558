package io.kvorum.status.doctor.probe;

/** The paths of the supervisor routes that serve facts. */
public final class DoctorPaths {
    /** Responds with the time in milliseconds since the epoch. */
    public static final String CLOCK = "/v1-k3s/doctor/clock";

    /** Responds with a {@code ServerReport}. */
    public static final String SERVER = "/v1-k3s/doctor/server";

    /** Responds with {@code HostFacts}. */
    public static final String HOST = "/v1-k3s/doctor/host";

    /** Tries the targets of snapshots and backups on a POST, and responds with a {@code TargetTrial} for each. */
    public static final String TARGETS = "/v1-k3s/doctor/targets";

    private DoctorPaths() {}
}

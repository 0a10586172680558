package io.kvorum.server.health;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.status.doctor.DoctorRoutes;
import io.kvorum.status.doctor.facts.ServerReport;
import io.kvorum.supervisor.ServerComponent;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;

/** Creates the routes that {@code k3s doctor} queries on each server. */
public final class DoctorStartup {
    private DoctorStartup() {}

    public static ServerComponent create(ServerConfig config, ClusterMembership membership, InstantSource clock) {
        return new DoctorRoutes(
                () -> report(config, membership), () -> DoctorSettings.host(config, clock.instant()), clock);
    }

    private static ServerReport report(ServerConfig config, ClusterMembership membership) {
        List<ServerReport.Member> members = membership.servers().stream()
                .filter(ClusterMember::isEtcdMember)
                .map(DoctorStartup::member)
                .toList();
        List<String> others = membership.otherServers().stream()
                .map(url -> DoctorSettings.host(URI.create(url)))
                .toList();
        return new ServerReport(DoctorSettings.profile(config), members, others);
    }

    /** Converts a member for the report. A member's name is its node's name followed by a random suffix. */
    private static ServerReport.Member member(ClusterMember member) {
        String address = member.peerUrls().stream()
                .map(url -> DoctorSettings.host(URI.create(url)))
                .findFirst()
                .orElse("");
        return new ServerReport.Member(
                member.id().toString(), member.name().replaceFirst("-[^-]*$", ""), address, member.isLearner());
    }
}

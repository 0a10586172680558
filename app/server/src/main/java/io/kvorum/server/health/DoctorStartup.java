package io.kvorum.server.health;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.server.store.EmbeddedEtcd;
import io.kvorum.status.doctor.DoctorRoutes;
import io.kvorum.status.doctor.facts.ServerReport;
import io.kvorum.supervisor.ServerComponent;
import java.net.URI;
import java.util.List;

/** Creates the routes that {@code k3s doctor} queries on each server. */
final class DoctorStartup {
    private DoctorStartup() {}

    static List<ServerComponent> create(ServerContext context) {
        return List.of(new DoctorRoutes(
                () -> report(context),
                () -> DoctorSettings.host(context.config(), context.clock().instant()),
                context.clock()));
    }

    private static ServerReport report(ServerContext context) {
        List<ServerReport.Member> members = context.store() instanceof EmbeddedEtcd
                ? context.membership().servers().stream()
                        .map(DoctorStartup::member)
                        .toList()
                : List.of();
        List<String> others = context.membership().otherServers().stream()
                .map(url -> DoctorSettings.host(URI.create(url)))
                .toList();
        return new ServerReport(DoctorSettings.profile(context.config()), members, others);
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
